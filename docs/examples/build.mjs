// Builds the examples against the file that `npm pack` makes of @netsplit/embed. `node build.mjs [APP_URL]` builds all six into
// built/site/; the page's tests build them one at a time.
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import * as esbuild from "esbuild";

const here = (path) => fileURLToPath(new URL(path, import.meta.url));
/** Work folders go below this one, so that they find the examples' node_modules. */
export const BUILT = here("built");
/** The app's URL as the examples have it: that of `cargo xtask run`. */
const APP_URL = "http://127.0.0.1:8080/";

const run = (program, args, options) =>
  promisify(execFile)(program, args, options).catch((error) => Promise.reject(new Error(error.message + error.stdout)));
const tool = (script, ...args) => run(process.execPath, [here(`node_modules/${script}`), ...args]);

/** Packs the package and installs that file into a work folder. */
export async function install(work) {
  // On Windows npm is a batch file.
  const npm = (...args) => run("npm", [...args, "--offline", "--no-update-notifier"], { cwd: work, shell: process.platform === "win32" });
  cpSync(here("../../packages/embed"), join(work, "package"), { recursive: true });
  writeFileSync(join(work, "package.json"), JSON.stringify({ private: true, type: "module" }));
  await npm("pack", "./package");
  await npm("install", `./${readdirSync(work).find((file) => file.endsWith(".tgz"))}`, "--no-audit", "--no-fund");
}

async function bundle(source, site, entry = "main.js") {
  cpSync(join(source, "index.html"), join(site, "index.html"));
  cpSync(here("site.css"), join(site, "site.css"));
  await esbuild.build({ entryPoints: [join(source, entry)], bundle: true, format: "esm", outdir: site, logLevel: "error" });
}

const BUILDERS = {
  html(source, site) {
    cpSync(source, site, { recursive: true });
    cpSync(here("site.css"), join(site, "site.css"));
  },
  mdbook: (source, site) => run(process.env.NETSPLIT_MDBOOK ?? "mdbook", ["build", source, "--dest-dir", site]),
  reveal: bundle,
  async react(source, site) {
    await tool("typescript/bin/tsc", "--project", source);
    await bundle(source, site, "main.tsx");
  },
  vitepress: (source, site) => tool("vitepress/bin/vitepress.js", "build", source, "--outDir", site),
  notebook: bundle,
};

/** Builds one example into `site/NAME` of a work folder in which the package is installed. `files` adds or replaces source files, by path. */
export async function build(work, name, appUrl = APP_URL, files = {}) {
  const source = join(work, name);
  rmSync(source, { recursive: true, force: true });
  cpSync(here(name), source, { recursive: true });
  for (const file of readdirSync(source, { recursive: true }).map((file) => join(source, file))) {
    if (statSync(file).isFile()) writeFileSync(file, readFileSync(file, "utf8").replaceAll(APP_URL, appUrl));
  }
  for (const [path, text] of Object.entries(files)) writeFileSync(join(source, path), text);
  await BUILDERS[name](source, join(work, "site", name));
}

if (process.argv[1] === here("build.mjs")) {
  rmSync(BUILT, { recursive: true, force: true });
  mkdirSync(BUILT);
  await install(BUILT);
  for (const name of Object.keys(BUILDERS)) {
    await build(BUILT, name, process.argv[2]);
    console.log(`built/site/${name}/`);
  }
}
