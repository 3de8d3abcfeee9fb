// npm's `prepare` script: builds the page when npm packs this repository, as it does for an install from git.
import { spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { resolve } from "node:path";
import { ROOT } from "./contents.mjs";

/** Options of the user's install that would break the `npm ci` and `npm pack` inside the build. */
const OUTER_OPTIONS = /^npm_config_(global|location|allow_scripts|workspaces?|dry_run|pack_destination)$/i;

/** npm also runs `prepare` after `npm ci` and `npm install` in a checkout. Only for packing does it name the folder here. */
function isBeingPacked() {
  const folder = process.env.npm_package_resolved;
  return folder !== undefined && existsSync(folder) && realpathSync(folder) === realpathSync(ROOT);
}

function buildEnvironment() {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !OUTER_OPTIONS.test(name)));
  // The build runs `npm ci`, which runs this script again.
  delete env.npm_package_resolved;
  // The build's tools are development dependencies, which NODE_ENV=production would omit.
  env.npm_config_include = "dev";
  // A relative path starts where the user ran npm, not in npm's temporary clone.
  for (const name of ["CARGO_TARGET_DIR", "NETSPLIT_CACHE"]) {
    const path = env[name];
    if (path) env[name] = resolve(env.INIT_CWD ?? ".", path);
  }
  return env;
}

function build() {
  const { error, status } = spawnSync("cargo", ["xtask", "pack"], { cwd: ROOT, env: buildEnvironment(), stdio: "inherit" });
  if (status === 0) return;
  process.exitCode = 1;
  if (error && "code" in error && error.code === "ENOENT") {
    console.error(
      "netsplit: an install from git builds the page, which needs Rust, and `cargo` is not on the PATH.\n" +
        "Install Rust from https://rustup.rs, or install a netsplit-VERSION.tgz that `cargo xtask pack` made on another machine.",
    );
  } else {
    console.error(`netsplit: building the page with \`cargo xtask pack\` failed${error ? `: ${error.message}` : ""}`);
  }
}

if (isBeingPacked()) build();
