// Keeps the folder of `render --into` up to date. A manifest there records each picture's hash and the files that have its fence.
// A later run replaces or removes only pictures that it wrote and that nobody has edited, and keeps those of files that it did not read.
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join, relative, resolve, sep } from "node:path";
import { inspect, writeAtomically } from "./disk.mjs";
import { sha256 } from "./rewrite.mjs";

/** @typedef {Map<string, { svg: string, sources: string[] }>} Pictures By file name. */
/** @typedef {Map<string, { sha256: string, sources: string[] }>} Manifest Its sources are relative to the folder, with forward slashes. */

const MANIFEST = "netsplit-figures.json";
const PICTURE_NAME = /^[0-9a-f]{16}\.netsplit\.svg$/;

/**
 * @param {string} file
 * @returns {Manifest}
 */
function readManifest(file) {
  if (inspect(file) === "absent") return new Map();
  try {
    const { pictures } = JSON.parse(readFileSync(file, "utf8").replace(/^\ufeff/, ""));
    if (!pictures) throw new Error("it has no list of pictures");
    for (const [name, entry] of Object.entries(pictures)) {
      const hasSources = Array.isArray(entry?.sources) && entry.sources.every((/** @type {unknown} */ source) => typeof source === "string");
      if (!PICTURE_NAME.test(name) || !hasSources) throw new Error(`${name} is not one of netsplit's pictures`);
    }
    return new Map(Object.entries(pictures));
  } catch (error) {
    const reason = /** @type {Error} */ (error).message;
    throw new Error(`${file} cannot be used (${reason}). Nothing was changed. Restore it, or draw into a new folder.`, { cause: error });
  }
}

/**
 * The manifest after this run. An earlier picture stays in it while a file outside `inputs` may still need it.
 * @type {(folder: string, previous: Manifest, pictures: Pictures, inputs: string[]) => Manifest}
 */
function nextManifest(folder, previous, pictures, inputs) {
  /** @param {string} source */
  const wasRead = (source) => inputs.some((input) => (resolve(folder, source) + sep).startsWith(resolve(input) + sep));
  /** @type {Manifest} */
  const next = new Map();
  for (const [name, entry] of previous) {
    const sources = entry.sources.filter((source) => !wasRead(source));
    if (sources.length > 0) next.set(name, { sha256: entry.sha256, sources });
  }

  for (const [name, { svg, sources }] of pictures) {
    const current = sources.map((source) => relative(folder, source).replaceAll(sep, "/"));
    next.set(name, { sha256: sha256(svg, "hex"), sources: [...new Set([...(next.get(name)?.sources ?? []), ...current])].sort() });
  }
  return next;
}

/**
 * Writes the pictures, and removes those whose fences are gone. If a file is in the way, it throws before it changes anything.
 * @param {string} folder
 * @param {Pictures} pictures
 * @param {string[]} inputs The files and folders that were read.
 */
export function updatePictures(folder, pictures, inputs) {
  const manifestFile = join(folder, MANIFEST);
  const previous = readManifest(manifestFile);
  const next = nextManifest(folder, previous, pictures, inputs);
  const found = new Map([...previous.keys(), ...pictures.keys()].map((name) => [name, inspect(join(folder, name))]));
  /** @param {string} name */
  const isOurs = (name) => found.get(name) === previous.get(name)?.sha256;

  const outdated = [...pictures].filter(([name]) => found.get(name) !== next.get(name)?.sha256);
  const conflicts = outdated.filter(([name]) => found.get(name) !== "absent" && !isOurs(name));
  if (conflicts.length > 0) {
    const list = conflicts.map(([name]) => `  ${join(folder, name)}\n`).join("");
    throw new Error(`drawing would overwrite files that netsplit did not write, or that were edited:\n${list}Nothing was changed. Move them away, or delete them.`);
  }

  const obsolete = [...previous.keys()].filter((name) => !next.has(name) && isOurs(name));
  for (const [name, { svg }] of outdated) writeAtomically(join(folder, name), svg);
  for (const name of obsolete) rmSync(join(folder, name));

  // A site's development server reloads on every write.
  const text = `${JSON.stringify({ pictures: Object.fromEntries([...next].sort(([a], [b]) => (a < b ? -1 : 1))) }, null, 2)}\n`;
  if (!existsSync(manifestFile) || readFileSync(manifestFile, "utf8") !== text) writeAtomically(manifestFile, text);
  return { written: outdated.length, unchanged: pictures.size - outdated.length, removed: obsolete.length };
}
