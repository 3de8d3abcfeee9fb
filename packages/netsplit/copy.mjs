// Copies the built page into a site. A manifest in the target folder records the hash of every copied file, so that a later
// copy replaces or removes only files that it wrote and that nobody has edited.
import { existsSync, lstatSync, readFileSync, readdirSync, rmSync, rmdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { DIST, LICENSES, ROOT, VERSION, isHashed, plainName } from "./contents.mjs";
import { inspect, writeAtomically } from "./disk.mjs";
import { sha256 } from "./rewrite.mjs";
import { readSubset } from "./subset.mjs";

/** @typedef {Record<string, string>} Hashes SHA-256 by path, relative to the target folder and with forward slashes. */
/**
 * @typedef {object} Manifest
 * @property {Hashes} files The current version.
 * @property {Hashes} retained Hashed files of the version before, which open tabs may still request.
 */

const MANIFEST = "netsplit-files.json";
/** These name the other files, so a live site must get them last. */
const ENTRY_POINTS = ["index.html", "sw.js"];
const MAX_CONFLICTS_SHOWN = 10;

/**
 * @param {string} folder
 * @returns {string[]}
 */
function listFiles(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? listFiles(join(folder, entry.name)).map((path) => `${entry.name}/${path}`) : [entry.name],
  );
}

/** Reads the whole page. Its list of chosen labs is empty. */
function readFullPage() {
  return { labs: [], contents: new Map(listFiles(DIST).map((path) => [path, readFileSync(join(DIST, path))])) };
}

/**
 * Reads the files to copy, in the order in which they are written.
 * @param {string[]} labNames
 */
function readPage(labNames) {
  const { labs, contents } = labNames.length > 0 ? readSubset(DIST, labNames) : readFullPage();
  for (const path of LICENSES) contents.set(basename(path), readFileSync(join(ROOT, path)));
  return { labs, contents: new Map([...contents].sort(([a], [b]) => ENTRY_POINTS.indexOf(a) - ENTRY_POINTS.indexOf(b))) };
}

/**
 * @param {string} folder
 * @returns {Manifest}
 */
function readManifest(folder) {
  const file = join(folder, MANIFEST);
  if (!existsSync(file)) return { files: {}, retained: {} };
  try {
    const { files, retained } = JSON.parse(readFileSync(file, "utf8"));
    if (!files || !retained) throw new Error("it has no list of files");
    const outside = Object.keys({ ...files, ...retained }).find((path) => path.split(/[/\\]/).includes(".."));
    if (outside) throw new Error(`${outside} is outside the folder`);
    return { files, retained };
  } catch (error) {
    const reason = /** @type {Error} */ (error).message;
    throw new Error(`${file} cannot be used (${reason}). Nothing was changed. Restore it, or copy into a new folder.`, { cause: error });
  }
}

/**
 * @param {string} folder
 * @param {string[]} conflicts
 */
function conflictError(folder, conflicts) {
  const lines = conflicts.slice(0, MAX_CONFLICTS_SHOWN).map((path) => `  ${join(folder, path)}`);
  if (conflicts.length > lines.length) lines.push(`  and ${conflicts.length - lines.length} more`);
  return new Error(
    `copying would overwrite files that netsplit did not write, or that were edited:\n${lines.join("\n")}\n` +
      `Nothing was changed. Move them away, or give netsplit a folder of its own, such as ${join(folder, "netsplit")}.`,
  );
}

/**
 * Removes a file, and the folders that this leaves empty.
 * @param {string} folder
 * @param {string} path
 */
function remove(folder, path) {
  rmSync(join(folder, path));
  for (let parent = dirname(path); parent !== dirname(parent); parent = dirname(parent)) {
    const place = join(folder, parent);
    if (!lstatSync(place).isDirectory() || readdirSync(place).length > 0) break;
    rmdirSync(place);
  }
}

/**
 * Selects the files to keep for open tabs. Copying the same version again keeps the same ones.
 * @param {Manifest} previous
 * @param {Hashes} files
 * @param {boolean} isSubset A copy of chosen labs keeps only earlier versions of its own files, so that it stays small.
 */
function retainedFiles(previous, files, isSubset) {
  const names = new Set(Object.keys(files).map(plainName));
  /** @param {string} path */
  const isUseful = (path) => isHashed(path) && (!isSubset || names.has(plainName(path)));
  /** @param {Hashes} hashes */
  const superseded = (hashes) => Object.entries(hashes).filter(([path]) => isUseful(path) && !(path in files));
  const latest = superseded(previous.files);
  return Object.fromEntries(latest.length > 0 ? latest : superseded(previous.retained));
}

/**
 * Copies the page into a folder, or updates the copy there. If any file is in the way, it throws before it changes anything.
 * @param {string} folder
 * @param {string[]} labNames Ids or aliases. None means the whole page.
 */
export function copyPage(folder, labNames = []) {
  if (existsSync(folder) && !statSync(folder).isDirectory()) throw new Error(`${folder} is not a folder`);
  const { labs, contents } = readPage(labNames);
  const files = Object.fromEntries([...contents].map(([path, content]) => [path, sha256(content, "hex")]));
  const previous = readManifest(folder);
  const owned = { ...previous.retained, ...previous.files };
  const found = Object.fromEntries(Object.keys({ ...owned, ...files }).map((path) => [path, inspect(join(folder, path))]));

  const outdated = [...contents].filter(([path]) => found[path] !== files[path]);
  const conflicts = outdated.map(([path]) => path).filter((path) => found[path] !== "absent" && found[path] !== owned[path]);
  if (conflicts.length > 0) throw conflictError(folder, conflicts);

  const retained = retainedFiles(previous, files, labs.length > 0);
  const obsolete = Object.keys(owned).filter((path) => !(path in files) && !(path in retained) && found[path] === owned[path]);
  for (const [path, content] of outdated) writeAtomically(join(folder, path), content);
  for (const path of obsolete) remove(folder, path);
  writeAtomically(join(folder, MANIFEST), `${JSON.stringify({ version: VERSION, files, retained }, null, 2)}\n`);
  const bytes = [...contents.values()].reduce((sum, content) => sum + content.length, 0);
  return { labs, bytes, written: outdated.length, unchanged: contents.size - outdated.length, removed: obsolete.length };
}
