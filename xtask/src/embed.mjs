// Adds what other sites link to, under names that never change, to the built page in the given folder: `embed.js`, `embed-reveal.js`,
// `fence.js` and `posters/LAB-THEME.svg`. It must run before the files of older builds are added. A draft has no pictures, so no posters.
import { cpSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { target } from "./targets.mjs";

const dist = process.argv[2];

// A classic script: unlike a module, it loads from another origin without CORS headers.
await build({
  stdin: { contents: 'import { createLab } from "./index.js"; window.netsplitEmbed = { createLab };', resolveDir: "packages/embed" },
  bundle: true,
  minify: true,
  format: "iife",
  target,
  // It never runs on a server, and every byte counts.
  define: { globalThis: "window" },
  outfile: join(dist, "embed.js"),
  logLevel: "warning",
});

await build({ entryPoints: ["packages/embed/embed-reveal.js"], bundle: true, minify: true, format: "iife", target, outdir: dist, logLevel: "warning" });

await build({
  entryPoints: ["packages/embed/fence/main.js"],
  bundle: true,
  minify: true,
  format: "iife",
  target,
  legalComments: "none",
  footer: { js: `/*! smol-toml\n${readFileSync("node_modules/smol-toml/LICENSE", "utf8")}*/` },
  outfile: join(dist, "fence.js"),
  logLevel: "warning",
});

// The hidden page in which `fence.js` has still pictures drawn.
await build({
  entryPoints: { stills: "packages/embed/still/frame.js", "stills-worker": "packages/embed/still/worker.js" },
  bundle: true,
  minify: true,
  format: "esm",
  target,
  outdir: dist,
  logLevel: "warning",
});
writeFileSync(join(dist, "stills.html"), '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="robots" content="noindex"><title>netsplit</title><script type="module" src="stills.js"></script></html>\n');

for (const file of readdirSync(dist)) {
  const [, lab, theme] = file.match(/^(.+)-opening-(light|dark)-[0-9a-f]{16}\.svg$/) ?? [];
  if (lab) cpSync(join(dist, file), join(dist, "posters", `${lab}-${theme}.svg`));
}
