// Makes the npm package `netsplit` from a published page: `node pack.mjs DIST OUT.tgz`. The package has the layout of the
// repository, so an install from git, which packs the repository's root, runs the same files.
import { execSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { LICENSES, SCRIPTS } from "../../packages/netsplit/contents.mjs";
import { built, source } from "./site/built.mjs";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
/** Fields of the root's package.json that only a checkout needs. */
const CHECKOUT_FIELDS = ["private", "scripts", "allowScripts", "workspaces", "devDependencies"];

/**
 * Copies the newest build. `dist/` also keeps the hashed files of earlier builds, for tabs that are still open.
 * @param {string} dist
 * @param {string} stage
 */
function stagePage(dist, stage) {
  const current = new Set(built(dist).files);
  const builds = readFileSync(join(dist, "builds.txt"), "utf8").split("\nbuild\n").slice(1);
  const stale = new Set(builds.flatMap((build) => build.split("\n")).filter((file) => file && !current.has(file)));
  cpSync(dist, join(stage, "dist"), { recursive: true, filter: (path) => !stale.has(relative(dist, path)) });
}

/**
 * Copies the command and the locked versions of its dependencies, so that the package installs without a registry.
 * @param {string} stage
 */
function stageCommand(stage) {
  const locked = Object.entries(JSON.parse(source("package-lock.json")).packages);
  // The lock file also lists each workspace and a link to it, and marks neither as `dev`.
  const dependencies = locked.filter(([path, { dev, link }]) => path.startsWith("node_modules/") && !dev && !link).map(([path]) => path);
  for (const path of ["packages/netsplit", "packages/embed/fence", "packages/embed/still", "assets/addons/present/fence-part.js", "assets/addons/present/talk.js", "llms.txt", ...LICENSES, ...Object.values(SCRIPTS), ...dependencies]) {
    cpSync(join(ROOT, path), join(stage, path), { recursive: true });
  }
  rmSync(join(stage, "packages/netsplit/prepare.mjs"));
  rmSync(join(stage, "packages/netsplit/README.md"));
  writeFileSync(join(stage, "README.md"), source("packages/netsplit/README.md"));

  const manifest = JSON.parse(source("package.json"));
  for (const field of CHECKOUT_FIELDS) delete manifest[field];
  manifest.bundleDependencies = Object.keys(manifest.dependencies);
  writeFileSync(join(stage, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
}

const [dist, out] = process.argv.slice(2);
const stage = mkdtempSync(join(tmpdir(), "netsplit-pack-"));
try {
  stagePage(dist, stage);
  stageCommand(stage);
  // Through a shell, because npm is a batch file on Windows. It prints the name of the file that it wrote.
  const packed = execSync("npm pack --json=false --loglevel=warn", { cwd: stage, encoding: "utf8" }).trim();
  mkdirSync(dirname(out), { recursive: true });
  cpSync(join(stage, packed), out);
  console.log(`pack: wrote ${out} (${(statSync(out).size / 1e6).toFixed(1)} MB)`);
} catch (error) {
  console.error(`pack: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 1;
} finally {
  rmSync(stage, { recursive: true, force: true });
}
