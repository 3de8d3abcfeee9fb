// Draws the site's pictures with the page's own wasm (src/jobs/site/).
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { startJobs } from "../../../packages/embed/still/engine.js";
import { fetchFrom } from "../../../packages/netsplit/engine.mjs";

/**
 * A moment to draw, as `FILE.svg` and `FILE-narrow.svg`.
 * @typedef {{ file: string, tour?: string, step?: number, query?: object, commands?: object[], at_us?: number }} StillJob
 */

/** @type {ReturnType<typeof startJobs> | undefined} */
let started;

/**
 * Starts the wasm of the built page, once.
 * @param {string} folder
 */
export const jobsOf = (folder) => (started ??= startJobs(fetchFrom(folder)));

/**
 * Does nothing in a finished build, which has all its stills.
 * @param {StillJob[][]} groups The jobs of each article or tour.
 * @param {string} folder The built page.
 */
export async function drawStills(groups, folder) {
  if (groups.flat().every(({ file }) => existsSync(join(folder, `${file}.svg`)))) return;

  const run = await jobsOf(folder);
  for (const jobs of groups) writeFiles(folder, await run("site", jobs));
}

/**
 * @param {string} output The folder to write.
 * @param {string} page A page that has no `index.html` yet.
 * @param {string[]} code The names of its glue, wasm and chunk loader.
 */
export async function drawPosters(output, page, code) {
  const run = await startJobs(fetchFrom(page), code);
  writeFiles(output, await run("site", "posters"));
}

/**
 * @param {string} folder
 * @param {Record<string, string>} files
 */
function writeFiles(folder, files) {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}
