// Reads the figures of a scenario file or a Markdown file, runs them, and reports the results.
import { FenceError, locateAll, parseFence } from "../embed/fence/parse.js";
import { drawStill, isSvg, readSource, tourFile } from "../embed/still/draw.js";
import { findInDialect } from "./dialect.mjs";
import { loadEngine } from "./engine.mjs";
import { STANDARD_STREAM, readText } from "./text.mjs";

/** @import { Engine } from "../embed/still/engine.js" */
/** @import { Figure, Still } from "../embed/still/draw.js" */
/** @import { Fence } from "./markdown.mjs" */
/** @typedef {{ line: number, message: string }} Problem */
/** @typedef {{ theme?: string, step?: number, animate?: boolean, width?: number, isOwnSource?: boolean }} DrawOptions */
/**
 * @typedef {object} Result Lines count from 1 at the top of the file.
 * @property {number} line
 * @property {Problem[]} errors
 * @property {Problem[]} [warnings]
 * @property {Problem[]} [stillWarnings] The lines that only the live figure follows. `render` adds them to the warnings.
 * @property {Problem[]} [failures] The false claims of a scenario, which are also among the errors.
 * @property {string} [skipped] The reason why it was not run.
 * @property {string} [notAnimated] The reason why an animation was asked for, and only a still was drawn.
 * @property {string} [picture] The file that `render --into` writes for it.
 * @property {{ fence: Fence, svg: string }} [reused] The picture that `render --into` kept from an earlier run, in place of `drawn`.
 * @property {{ fence: Fence, figure: Figure, still: Still }} [drawn]
 */

export const MARKDOWN_NAME = /\.(mdx?|markdown|[qr]md)$/i;
const FENCES_MAX = 200;
const NOT_A_FENCE = "a page may show this block as a figure, but it is not a Markdown fence: it is indented, or part of HTML or of a generator's own syntax";

/** @type {(text: string, error: Error) => FenceError[]} */
function locateErrors(text, error) {
  if (error instanceof FenceError) return [error];
  return error.message.split("\n").map((message) => locateAll(text, message)[0] ?? new FenceError(message, 1));
}

/** @param {Figure} figure */
function whyNotAnimated({ attributes, query }) {
  if (attributes.guide === "true") return "it has a guide, which waits for the reader";
  if (query.lens) return "it has a lens, which only the live figure shows";
  return "it has no end; give it `until` or `loop`, or a `step` of its tour";
}

/**
 * Draws an animation if the figure can have one, and otherwise its still.
 * @type {(engine: Engine, figure: Figure, source: string, options: DrawOptions) => Promise<{ still: Still, notAnimated?: string }>}
 */
async function drawAnimation(engine, figure, source, { theme, width, isOwnSource }) {
  try {
    const still = await drawStill(engine, figure, { theme, animation: { source, isOwnSource, width } });
    return still.animated ? { still } : { still, notAnimated: whyNotAnimated(figure) };
  } catch (error) {
    // The figure itself is valid if it is only past a limit of animations.
    const [, limit] = /^animation: (.*)/.exec(/** @type {Error} */ (error).message) ?? [];
    if (!limit) throw error;
    return { still: await drawStill(engine, figure, { theme }), notAnimated: `its animation ${limit}` };
  }
}

/** @type {(fence: Fence, options: DrawOptions) => Promise<Result>} */
export async function runFence(fence, options) {
  const line = Math.max(1, fence.start + 1);
  if (!fence.isClosed) return { line, errors: [{ line, message: "this fence is never closed" }] };
  try {
    const figure = parseFence(fence.text);
    if (tourFile(figure)) return { line, errors: [], skipped: "its tour is a file on your site" };
    if (options.step && !figure.query.tour) throw new Error("step: needs a scenario or a tour");
    const engine = await loadEngine();
    const { still, notAnimated } = options.animate ? await drawAnimation(engine, figure, fence.text, options) : { still: await drawStill(engine, figure, options) };
    /** @type {(problem: Problem) => Problem} A fence may also link to a scenario, whose lines are not in this file. */
    const inFile = (problem) => {
      if (!problem.line) return { line, message: problem.message };
      return figure.scenario ? { ...problem, line: fence.start + 1 + problem.line } : { line, message: `tour: line ${problem.line}: ${problem.message}` };
    };
    const failures = still.scenario?.failures.map(inFile) ?? [];
    return { line, errors: failures, failures, notAnimated, warnings: still.scenario?.warnings.map(inFile), stillWarnings: still.warnings?.map(inFile), drawn: { fence, figure, still } };
  } catch (error) {
    const errors = locateErrors(fence.text, /** @type {Error} */ (error));
    return { line, errors: errors.map(({ line, message }) => ({ line: fence.start + 1 + line, message })) };
  }
}

/**
 * A file without a known ending is Markdown if it has a fence, and otherwise the text of one. An animated SVG stands for its source.
 * @param {string} path
 */
export async function readDocument(path) {
  const { text, encode } = await readText(path);
  const { fences, ignored, prose } = /\.(netsplit|svg)$/i.test(path) ? { fences: [], ignored: [], prose: "" } : await findInDialect(path, text);
  if (fences.length > FENCES_MAX) throw new Error(`has ${fences.length} fences; the limit is ${FENCES_MAX}`);
  const isMarkdown = fences.length + ignored.length > 0 || MARKDOWN_NAME.test(path);
  if (!isMarkdown && !text.trim()) throw new Error("is empty");
  if (isMarkdown) return { text, encode, isMarkdown, ignored, prose, fences };

  const source = /\.svg$/i.test(path) || isSvg(text) ? await readSource(await loadEngine(), text) : text;
  return { text, encode, isMarkdown, ignored, prose: "", fences: [{ text: source, start: -1, end: Infinity, isClosed: true }] };
}

/** @type {(document: { fences: Fence[], ignored: number[] }, options: DrawOptions, run?: typeof runFence) => Promise<Result[]>} */
export async function runFigures({ fences, ignored }, options, run = runFence) {
  /** @type {Result[]} */
  const results = ignored.map((index) => ({ line: index + 1, errors: [], skipped: NOT_A_FENCE }));
  for (const fence of fences) results.push(await run(fence, options));
  return results.sort((a, b) => a.line - b.line);
}

/**
 * Adds the warnings that matter only to a picture.
 * @type {(result: Result) => Result}
 */
export const withPictureWarnings = (result) => ({ ...result, warnings: [...(result.warnings ?? []), ...(result.stillWarnings ?? [])] });

/**
 * The results for a file that cannot be read.
 * @type {(error: Error & { line?: number }) => Result[]}
 */
export const unreadable = ({ line = 1, message }) => [{ line, errors: [{ line, message }] }];

/**
 * The name of a file in messages.
 * @param {string} path
 */
export const fileName = (path) => (path === STANDARD_STREAM ? "stdin" : path);

/**
 * Prints problems as `FILE:LINE: MESSAGE`, and on request each result as JSON. Returns the number of errors.
 * @type {(path: string, results: Result[], json: unknown) => number}
 */
export function report(path, results, json) {
  const file = fileName(path);
  for (const { line, errors, warnings = [], failures = [], skipped, picture, drawn } of results) {
    const problems = [...errors, ...warnings.map((problem) => ({ ...problem, message: `warning: ${problem.message}` }))];
    for (const problem of problems.sort((a, b) => a.line - b.line)) console.error(`${file}:${problem.line}: ${problem.message}`.replace(/\p{Cc}/gu, " "));
    if (skipped) console.error(`${file}:${line}: skipped: ${skipped}`);
    const { lab, time_us, digest, caption, animated } = drawn?.still ?? {};
    if (json) console.log(JSON.stringify({ file, line, lab, time_us, digest, caption, animated, picture, skipped, errors, warnings, failures }));
  }
  return results.flatMap(({ errors }) => errors).length;
}

/** @type {(count: number, noun: string) => string} */
export const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;
