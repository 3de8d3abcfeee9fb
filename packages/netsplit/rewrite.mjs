// Helpers that rewrite the files of a built page, shared by the build and the package's command.
import { createHash } from "node:crypto";

/** The line of `sw.js` that lists the offline copy. */
const WORKER_BUILD = /^const BUILD = (\{.*\});/m;

/**
 * @param {Buffer | string} content
 * @param {"hex" | "base64"} encoding
 */
export const sha256 = (content, encoding) => createHash("sha256").update(content).digest(encoding);

/**
 * A hash for a file's name or address.
 * @param {Buffer | string} content
 */
export const shortHash = (content) => sha256(content, "hex").slice(0, 16);

/**
 * A subresource integrity hash.
 * @param {Buffer | string} content
 */
export const integrity = (content) => `sha256-${sha256(content, "base64")}`;

/**
 * The hash by which the service worker checks a file: the first 66 bits of its SHA-256. It only has to reveal a damaged file or one
 * of another build, and every visitor downloads one for each file.
 * @param {Buffer | string} content
 */
export const offlineHash = (content) => sha256(content, "base64").slice(0, 11);

/**
 * Like `String.replace`, but literal, and an error when there is nothing to replace.
 * @param {string} text
 * @param {string | RegExp} pattern
 * @param {string} replacement
 */
export function replaced(text, pattern, replacement) {
  if (text.replace(pattern, "") === text) throw new Error(`expected to find ${pattern}`);
  return text.replace(pattern, () => replacement);
}

/**
 * Returns the hash of each file that a service worker stores, by address.
 * @param {string} worker
 * @returns {Record<string, string>}
 */
export function offlineFiles(worker) {
  const match = WORKER_BUILD.exec(worker);
  if (!match) throw new Error("sw.js has no list of files");
  return JSON.parse(match[1]).files;
}

/**
 * Returns the text of a service worker that stores these files.
 * @param {string} worker
 * @param {Record<string, string>} files
 */
export function withOfflineFiles(worker, files) {
  return replaced(worker, WORKER_BUILD, `const BUILD = ${JSON.stringify({ id: shortHash(JSON.stringify(files)), files })};`);
}
