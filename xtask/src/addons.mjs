// Bundles each add-on of the page, `assets/addons/NAME.js` with what it imports, and `NAME.css`, into the folder that it is told.
import { readdirSync } from "node:fs";
import { build } from "esbuild";

const entryPoints = readdirSync("assets/addons")
  .filter((name) => /\.(js|css)$/.test(name))
  .map((name) => `assets/addons/${name}`);
await build({ entryPoints, bundle: true, format: "esm", outdir: process.argv[2], logLevel: "warning" });
