// Serves a folder with the npm package's server, and prints its URL or an error: `node serve.mjs FOLDER [PORT]`.
import { servePage } from "../../packages/netsplit/serve.mjs";

const [root, port] = process.argv.slice(2);
try {
  // On loopback, compressing a draft takes far longer than sending it.
  console.log(await servePage(port === undefined ? undefined : Number(port), { root, compressed: false }));
  // xtask holds this pipe, so the server stops even if xtask is killed.
  process.stdin.on("end", () => process.exit()).resume();
} catch (error) {
  console.log(/** @type {Error} */ (error).message);
  process.exitCode = 1;
}
