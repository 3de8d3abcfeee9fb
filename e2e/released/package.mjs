// Observes the npm package `netsplit`: its command, and the type declarations for scripts.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { withServer } from "./server.mjs";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
/** Scripts refer to this path. */
const TYPES = "packages/netsplit/node.d.ts";
const read = (path) => readFileSync(join(ROOT, path), "utf8");
const setOf = (names) => Object.fromEntries(names.map((name) => [name, true]));

/** Runs every command and option. `copy` and `bundle` write into `outputDir`. */
export async function observePackage(request, outputDir) {
  const { name, bin, files } = JSON.parse(read("package.json"));
  const program = join(ROOT, bin.netsplit);
  mkdirSync(outputDir, { recursive: true });
  const exitCode = (...args) => spawnSync(process.execPath, [program, ...args], { cwd: outputDir }).status;
  const site = join(outputDir, "site");
  const exitCodes = { "copy DIR": exitCode("copy", site) };
  for (const arg of ["help", "--help", "-h", "--version", "-V", "no-such-command"]) exitCodes[arg] = exitCode(arg);
  for (const line of ["copy small --labs paxos,hash-ring --labs saga", "bundle --labs paxos", "bundle paxos --output long.html", "copy small --port 1"]) {
    exitCodes[line] = exitCode(...line.split(" "));
  }
  exitCodes["bundle FILE.toml --labs paxos -o talk.html"] = exitCode("bundle", join(ROOT, "fixtures/released/talk-format-1.toml"), "--labs", "paxos", "-o", "talk.html");

  const served = {};
  for (const line of ["serve --port 0", "-p 0"]) {
    served[line] = await withServer(process.execPath, [program, ...line.split(" ")], async ({ hostname, href }) => {
      return { hostname, status: (await request.get(href)).status() };
    });
  }
  return {
    name,
    exitCodes,
    served,
    copied: setOf(["index.html", "embed.js", "embed-reveal.js", "fence.js"].filter((file) => existsSync(join(site, file)))),
    written: setOf(["small/index.html", "small/fence.js", "netsplit.html", "long.html", "talk.html"].filter((file) => existsSync(join(outputDir, file)))),
    files: setOf(["dist", TYPES].filter((path) => files.includes(path))),
    declared: setOf([...read(TYPES).matchAll(/^(?:declare \w+|type| {2}readonly| ) (\w+)/gm)].map(([, name]) => name)),
  };
}
