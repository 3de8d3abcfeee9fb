// `npx netsplit render --into`: draws the fences of Markdown files ahead, under the names by which fence.js finds them.
import { readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { pictureName } from "../embed/fence/picture-name.js";
import { isPartial, whyUnpublished } from "./draft-posts.mjs";
import { engineHash } from "./engine.mjs";
import { UsageError } from "./errors.mjs";
import { MARKDOWN_NAME, counted, readDocument, report, runFence, runFigures, unreadable, withPictureWarnings } from "./figures.mjs";
import { hiddenPartAt } from "./hidden-parts.mjs";
import { looseFence } from "./markdown.mjs";
import { PictureCache, updatePictures } from "./picture-folder.mjs";
import { sha256 } from "./rewrite.mjs";

/** @import { DrawOptions, Result } from "./figures.mjs" */
/** @import { Fence } from "./markdown.mjs" */
/** @import { Pictures } from "./picture-folder.mjs" */

/** @param {string} path */
const stat = (path) => statSync(path, { throwIfNoEntry: false });

/**
 * The Markdown files in a folder and below it. Hidden files, installed packages and links to folders are left out.
 * @param {string} folder
 * @returns {string[]}
 */
function markdownIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.name.startsWith(".") || entry.name === "node_modules") return [];
    if (entry.isDirectory()) return markdownIn(path);
    return MARKDOWN_NAME.test(entry.name) && stat(path)?.isFile() ? [path] : [];
  });
}

/** @param {string} operand */
function filesOf(operand) {
  if (!stat(operand)?.isDirectory()) return [operand];
  const files = markdownIn(operand).sort();
  if (files.length === 0) throw new Error(`${operand} has no Markdown files`);
  return files;
}

/** @type {(result: Result) => Result} */
function withPictureName(result) {
  const { line, drawn, reused, notAnimated } = result;
  if (reused) return { ...result, picture: pictureName(reused.fence.text) };
  if (notAnimated && result.errors.length === 0) return { line, errors: [], skipped: notAnimated };
  return drawn ? { ...withPictureWarnings(result), picture: pictureName(drawn.fence.text) } : result;
}

/**
 * The hash of all that decides a picture's bytes. A fence that names a file of the site is skipped, so its text is all of its input.
 * @type {(engine: string, fence: Fence, options: DrawOptions) => string}
 */
const fingerprintOf = (engine, { text }, { theme, width }) => sha256(JSON.stringify([engine, text, theme, width]), "hex");

/**
 * Like `runFence`, but takes a picture from the cache if it is there.
 * @type {(cache: PictureCache, engine: string) => typeof runFence}
 */
const cachedRun = (cache, engine) => async (fence, options) => {
  const svg = fence.isClosed && cache.find(pictureName(fence.text), fingerprintOf(engine, fence, options));
  return svg ? { line: Math.max(1, fence.start + 1), errors: [], reused: { fence, svg } } : runFence(fence, options);
};

/**
 * The results for the blocks of a file that readers may not see.
 * @type {(path: string, document: Awaited<ReturnType<typeof readDocument>>, operands: string[]) => Promise<Result[]>}
 */
async function skipHidden(path, { text, prose, isMarkdown, fences, ignored }, operands) {
  const starts = [...fences.map(({ start }) => start), ...ignored];
  if (!isMarkdown || starts.length === 0) return [];

  const isUnnamedPartial = isPartial(path) && !operands.some((operand) => resolve(operand) === resolve(path));
  const unpublished = (await whyUnpublished(path, text)) ?? (isUnnamedPartial ? "its name starts with _; to draw it, name the file" : undefined);
  return starts.flatMap((start) => {
    const part = hiddenPartAt(prose, start);
    const skipped = unpublished ?? (part && `it is in ${part}`);
    return skipped ? [{ line: start + 1, errors: [], skipped }] : [];
  });
}

/** @type {(path: string, operands: string[], options: DrawOptions, run: typeof runFence) => Promise<Result[]>} */
async function drawFile(path, operands, options, run) {
  const document = await readDocument(path);
  const hidden = await skipHidden(path, document, operands);
  const isShown = (/** @type {number} */ start) => hidden.every(({ line }) => line !== start + 1);
  const ignored = document.ignored.filter(isShown);
  const results = await runFigures({ fences: document.fences.filter(({ start }) => isShown(start)), ignored }, options, run);

  // A spare picture does no harm, so a block that only some generators take for a fence gets one too, if it is valid.
  for (const start of ignored) {
    const fence = looseFence(document.text, start);
    const result = fence && (await run(fence, options));
    if ((result?.drawn || result?.reused) && result.errors.length === 0) results[results.findIndex(({ line }) => line === result.line)] = result;
  }
  return [...results.map(withPictureName), ...hidden].sort((a, b) => a.line - b.line);
}

/**
 * Returns the exit code. It writes nothing if a figure has an error.
 * @type {(operands: string[], folder: string, options: DrawOptions & { force: boolean }, json: unknown) => Promise<number>}
 */
export async function renderInto(operands, folder, options, json) {
  if (operands.length === 0) throw new UsageError("--into needs files or folders to read, as in `npx netsplit render docs --into public/figures`");
  if (stat(folder)?.isDirectory() === false) throw new UsageError(`--into: ${folder} is not a folder`);
  const files = new Set(operands.flatMap(filesOf));
  const engine = engineHash();
  // The manifest has only hashes. The fields of the JSON, like a fence's warnings, therefore need a run.
  const run = json ? runFence : cachedRun(new PictureCache(folder), engine);

  /** @type {Pictures} */
  const pictures = new Map();
  let errors = 0;
  let skipped = 0;
  for (const path of files) {
    const results = await drawFile(path, operands, options, run).catch(unreadable);
    errors += report(path, results, json);
    skipped += results.filter((result) => result.skipped).length;
    for (const { picture, drawn, reused, warnings = [] } of results) {
      const figure = drawn ? { fence: drawn.fence, svg: drawn.still.svg } : reused;
      if (!picture || !figure) continue;
      const fingerprint = warnings.length === 0 ? fingerprintOf(engine, figure.fence, options) : undefined;
      if (!pictures.has(picture)) pictures.set(picture, { svg: figure.svg, fingerprint, sources: [] });
      pictures.get(picture)?.sources.push(path);
    }
  }
  if (errors > 0) {
    console.error(`netsplit: ${counted(errors, "error")}, so nothing was written`);
    return 1;
  }

  const { written, unchanged, removed } = await updatePictures(folder, pictures, operands, options.force);
  const changes = `${written} written, ${unchanged} unchanged, ${removed.length} removed${skipped > 0 ? `; ${counted(skipped, "fence")} skipped` : ""}`;
  if (!json) console.log(`${folder}: ${counted(pictures.size, "picture")} from ${counted(files.size, "file")}: ${changes}`);
  return 0;
}
