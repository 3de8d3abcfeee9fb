// `npx netsplit check`: finds the figures of some files, and has them checked.
import { isScenario } from "../embed/fence/parse.js";
import { forward } from "./author.mjs";
import { checkButtons } from "./buttons.mjs";
import { UsageError } from "./errors.mjs";
import { fileName, readDocument, runFigures, unreadable } from "./figures.mjs";

/**
 * The scenarios of a file, and the results for its other blocks and its wrong buttons, in the order of their lines.
 * @param {string} path
 */
async function readFigures(path) {
  const document = await readDocument(path);
  const { fences, ignored, isMarkdown } = document;
  const scenarios = fences.filter(({ text, isClosed }) => isClosed && isScenario(text));
  const results = await runFigures({ fences: fences.filter((fence) => !scenarios.includes(fence)), ignored }, {});

  const checked = results.map(({ drawn, ...result }) => {
    const { lab, time_us, digest, caption, animated } = drawn?.still ?? {};
    return { ...result, details: { lab, time_us, digest, caption, animated } };
  });
  const unchecked = scenarios.map(({ text, start }) => ({ scenario: text, line: start + 1, isFence: isMarkdown }));
  return [...checked, ...unchecked, ...(await checkButtons(path, document))].sort((a, b) => a.line - b.line);
}

/**
 * Returns the exit code.
 * @type {(paths: string[], options: { json?: unknown, strict?: unknown, "allow-skipped"?: unknown }) => Promise<number>}
 */
export async function run(paths, { json, strict, "allow-skipped": allowSkipped }) {
  if (paths.length === 0) throw new UsageError("`check` needs files, as in `npx netsplit check docs/*.md`, or - for stdin");
  const files = [];
  for (const path of new Set(paths)) files.push({ name: fileName(path), figures: await readFigures(path).catch(unreadable) });
  return forward({ command: "check", files, strict, allowSkipped, json });
}
