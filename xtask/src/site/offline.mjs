// Writes the service worker of a finished page and names it in `index.html`. No file of the page may change afterwards.
import { transformSync } from "esbuild";
import { offlineHash, shortHash, withOfflineFiles } from "../../../packages/netsplit/rewrite.mjs";
import { target } from "../targets.mjs";
import { replaced, source } from "./built.mjs";

/** The line that lists the files. It is not minified, because the package's command rewrites it. */
const BUILD_LINE = "const BUILD = {};";

export function writeWorker(page) {
  // The only script without a hash in its name gets one in its address, so no cache can pair it with another build's page.
  const boot = `boot.js?v=${shortHash(page.read("boot.js"))}`;
  const tag = /src="\.\/boot\.js[^"]*"( data-worker="[^"]*")?/;
  page.write("index.html", replaced(page.text("index.html"), tag, `src="./${boot}" data-worker="./sw.js"`));

  const paths = { "index.html": "", "boot.js": boot };
  const kept = ["index.html", "manifest.webmanifest", "icon-192.png", "icon-512.png", ...page.files];
  const files = Object.fromEntries(kept.map((file) => [paths[file] ?? file, offlineHash(page.read(file))]));
  const { code } = transformSync(replaced(source("assets/sw.js"), BUILD_LINE, ""), { minify: true, target });
  page.write("sw.js", withOfflineFiles(`${BUILD_LINE}\n${code}`, files));
}
