// File operations for the commands that keep a folder up to date without touching other people's files.
import { lstatSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { sha256 } from "./rewrite.mjs";

/**
 * Returns a file's hash, "absent" if the path is free, or "blocked" if a folder, a link or a file above it is in the way.
 * @param {string} path
 */
export function inspect(path) {
  try {
    return lstatSync(path).isFile() ? sha256(readFileSync(path), "hex") : "blocked";
  } catch (error) {
    const { code } = /** @type {NodeJS.ErrnoException} */ (error);
    if (code === "ENOENT") return "absent";
    if (code === "ENOTDIR") return "blocked";
    throw error;
  }
}

/**
 * Writes through a temporary file, so that an interrupted copy leaves no partial file that looks like an edit.
 * @param {string} path
 * @param {Buffer | string} content
 */
export function writeAtomically(path, content) {
  const temporary = `${path}.netsplit-tmp`;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(temporary, content);
  renameSync(temporary, path);
}
