// Packs a published page into one HTML file that opens from disk: `node single.mjs DIST OUT [LAB | FILE.toml]…`.
// The files go in unchanged, as one gzip stream; `assets/single.js` unpacks them in the browser.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { gzipSync } from "node:zlib";
import { built, replaced, sha256, source } from "./site/built.mjs";

const [folder, out, ...contents] = process.argv.slice(2);
const page = built(folder);
const own = contents.filter((name) => name.endsWith(".toml"));
const labs = contents.filter((name) => !own.includes(name));

const { CHUNKS, LABS, panesOf } = await import(`data:text/javascript;base64,${page.read(page.named("chunks.js")).toString("base64")}`);
const withGrounds = (chunk) => (CHUNKS[chunk] ? [basename(CHUNKS[chunk][0]), ...withGrounds(CHUNKS[chunk][2])] : []);
const extrasOf = (id) => (id === "own-node" ? ["sandbox.wasm", "script.js"] : [`source-${id}.json`]).map(page.named);
// A lab may build on chunks of the page itself, which every file needs.
const ofPage = new Set(withGrounds("histories"));
const chunksOf = (id) => ["kit", LABS[id], panesOf(LABS[id])].flatMap(withGrounds).filter((file) => !ofPage.has(file));
const codeOf = (ids) => new Set(ids.flatMap((id) => [...chunksOf(id), ...extrasOf(id)]));
const ofAllLabs = codeOf(Object.keys(LABS));
const wanted = labs.length > 0 ? codeOf(labs) : ofAllLabs;

const files = new Map(page.files.filter((file) => wanted.has(file) || !ofAllLabs.has(file)).map((file) => [file, page.read(file)]));
for (const file of own) {
  if (files.has(basename(file))) throw new Error(`two files are called ${basename(file)}`);
  files.set(basename(file), readFileSync(file));
}
const packed = {
  labs,
  sizes: [...files].map(([name, content]) => [name, content.length]),
  gzip: gzipSync(Buffer.concat([...files.values()])).toString("base64"),
};

// The tags that load the page wait in a template until their files are unpacked. Other links are for a hosted page.
const TAGS = / *(<link [^>]*>|<script [^>]*><\/script>)\n/g;
const index = page.text("index.html").replace(/ *<meta property=[^>]*>\n| data-worker="[^"]*"/g, "");
const tags = index.match(TAGS).filter((tag) => /<script |rel="(icon|stylesheet)"/.test(tag));
// A browser hashes an inline script with its line ends normalized.
const script = source("assets/single.js").replaceAll("\r", "");
const policy = `default-src 'self' blob:; script-src 'sha256-${sha256(script, "base64")}' blob: 'wasm-unsafe-eval'`;
let html = replaced(index.replace(TAGS, ""), "</head>", `  <meta http-equiv="Content-Security-Policy" content="${policy}">\n  </head>`);
html = replaced(
  html,
  "</body>",
  `<template id="packed-tags">\n${tags.join("")}</template>
<script id="packed" type="application/json">${JSON.stringify(packed).replaceAll("<", "\\u003c")}</script>
<script>${script}</script>
<!--\n${source("LICENSE-MIT")}\nThe font, Inter:\n\n${source("assets/fonts/LICENSE-OFL.txt")}\n-->
</body>`,
);
mkdirSync(dirname(out), { recursive: true });
writeFileSync(out, html);
console.log(`${out}: ${(html.length / 1e6).toFixed(1)} MB, with ${labs.join(", ") || "all labs"}`);
