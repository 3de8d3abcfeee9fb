// Draws the figures of the articles and the manual ahead, as `npx netsplit render --animate` would.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseFence } from "../../../packages/embed/fence/parse.js";
import { drawStill } from "../../../packages/embed/still/draw.js";
import { folderOf } from "./built.mjs";
import { jobsOf } from "./stills.mjs";

/** @typedef {{ file: string, source: string, place: string }} AnimationJob `file` is its path in the site, and `place` is for errors. */
/** @typedef {Map<string, string>} Animations The SVGs by their paths in the site. */

/**
 * Returns nothing for a story that only the live figure can show. A false claim or a warning in a scenario fails.
 * @type {(folder: string, source: string) => Promise<string | undefined>}
 */
async function draw(folder, source) {
  const run = await jobsOf(folder);
  const { svg, scenario, warnings } = await drawStill((request) => run("still", request), parseFence(source), { animation: { source } });

  const problems = [...(scenario?.warnings ?? []), ...(scenario?.failures ?? [])];
  if (problems.length > 0) throw new Error(problems.map(({ line, message }) => `line ${line}: ${message}`).join("; "));
  return warnings?.some(({ line }) => line) ? undefined : svg;
}

/**
 * Writes each picture that the folder lacks, and returns them all.
 * @param {AnimationJob[]} jobs
 * @param {string} folder The built page.
 */
export async function drawAnimations(jobs, folder) {
  const page = folderOf(folder);
  /** @type {Animations} */
  const animations = new Map();
  for (const { file, source, place } of jobs) {
    if (existsSync(join(folder, file))) {
      animations.set(file, page.text(file));
      continue;
    }
    const svg = await draw(folder, source).catch((error) => Promise.reject(new Error(`${place}: ${error.message}`)));
    if (!svg) continue;
    page.write(file, svg);
    animations.set(file, svg);
  }
  return animations;
}
