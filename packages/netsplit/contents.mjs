// The contents of the package: the built page, the licenses and the version.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** The root of the installed package, or of a checkout. */
export const ROOT = fileURLToPath(new URL("../../", import.meta.url));

export const DIST = join(ROOT, "dist");

/** The licenses of the page and its font, relative to `ROOT`. */
export const LICENSES = ["LICENSE-MIT", "LICENSE-APACHE", "assets/fonts/LICENSE-OFL.txt"];

/** @type {string} */
export const VERSION = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).version;

/**
 * Tests whether a file's name contains a hash of its content.
 * @param {string} path
 */
export const isHashed = (path) => /-[0-9a-f]{16}\.\w+$/.test(path);
