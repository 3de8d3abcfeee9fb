// `npx netsplit render`: a scenario as SVG, or a copy of a Markdown file with pictures in place of its fences.
import { statSync } from "node:fs";
import { basename, dirname, extname, join, parse } from "node:path";
import { parseFence } from "../embed/fence/parse.js";
import { PICTURE_ENDING } from "../embed/fence/picture-name.js";
import { figureAddress } from "../embed/still/address.js";
import { fenceForReaders, isSvg, readSource } from "../embed/still/draw.js";
import { loadEngine } from "./engine.mjs";
import { UsageError } from "./errors.mjs";
import { MARKDOWN_NAME, counted, readDocument, report, runFigures, unreadable, withPictureWarnings } from "./figures.mjs";
import { renderInto } from "./into.mjs";
import { decodeEntities, imageMarkdown, replaceFences } from "./markdown.mjs";
import { refuseInputs, writeOutputs } from "./outputs.mjs";
import { hasStamp, stampMarkdown, stampSvg, withoutStamp } from "./stamp.mjs";
import { STANDARD_STREAM, readText } from "./text.mjs";

/** @import { Result } from "./figures.mjs" */
/** @import { Output } from "./outputs.mjs" */
/** @typedef {NonNullable<Result["drawn"]>} Drawn */
/** @typedef {Awaited<ReturnType<typeof readDocument>>} Document */

/** As in `figures::animation::WIDTHS`. */
const WIDTH_MIN = 280;
const WIDTH_MAX = 1600;

const STILL_START = '<svg xmlns="http://www.w3.org/2000/svg" class="netsplit-';
const FIGURE_CLASS = 'class="netsplit-animation"';
const NOT_OWN = "is not an earlier output of this command, or was edited";

/**
 * Whether a text is an animated figure. A drawing that only contains one is not.
 * @param {string} text
 */
const isFigure = (text) => isSvg(text) && Boolean(/<svg[^>]*/.exec(text)?.[0].includes(FIGURE_CLASS));

/** @param {Record<string, unknown>} values */
function parseOptions(values) {
  /** @type {(name: string, expected: string, accepts: (text: string) => boolean) => string | undefined} */
  const read = (name, expected, accepts) => {
    const value = values[name];
    if (value === undefined || (typeof value === "string" && accepts(value))) return value;
    throw new UsageError(`--${name} needs ${expected}`);
  };
  const namesFigure = typeof values.output === "string" && values.output.toLowerCase().endsWith(PICTURE_ENDING);
  const animate = values.animate === true || values.into !== undefined || namesFigure;
  if (namesFigure && values.step !== undefined) throw new UsageError(`--step draws a still, and ${PICTURE_ENDING} names an animated figure; end the name in .svg alone`);
  if (animate && values.step !== undefined) throw new UsageError("--step is for a still; an animation has every step");
  if (!animate && values.theme === "auto") throw new UsageError("--theme auto needs --animate; a still is light or dark");

  return {
    animate,
    force: values.force === true,
    into: read("into", "a folder, as in --into public/figures", (text) => /^[^-]/.test(text)),
    width: Number(read("width", `a number of pixels from ${WIDTH_MIN} to ${WIDTH_MAX}`, (text) => /^\d+$/.test(text) && Number(text) >= WIDTH_MIN && Number(text) <= WIDTH_MAX)) || undefined,
    output: read("output", "a file name", (text) => /^(-$|[^-])/.test(text) && !/[/\\]$/.test(text) && !statSync(text, { throwIfNoEntry: false })?.isDirectory()),
    step: Number(read("step", "a whole number from 1", (text) => /^[1-9]\d{0,5}$/.test(text))) || undefined,
    theme: read("theme", animate ? "auto, light or dark" : "light or dark", (text) => ["auto", "light", "dark"].includes(text)),
    base: read("base", "an address, as in https://example.org/netsplit/", (text) => /^https?:\/\/[^?#]+$/.test(text) && URL.canParse(text)),
  };
}

/** @type {(path: string, suffix: string) => string} */
const sibling = (path, suffix) => join(dirname(path), parse(path).name + suffix);

/**
 * Checks the options against the kind of input, and returns where to write.
 * @type {(path: string, document: Document, options: ReturnType<typeof parseOptions>) => string}
 */
function chooseOutput(path, { isMarkdown }, { output, step, base }) {
  if (!isMarkdown) {
    if (base) throw new UsageError("--base is for Markdown; an SVG has no link");
    if (!/^(\.svg)?$/i.test(extname(output ?? ""))) throw new UsageError("-o needs a name that ends in .svg; the Rust program also writes PNG");
    return output ?? STANDARD_STREAM;
  }
  if (step) throw new UsageError("--step is for one scenario, not for Markdown");
  const fits = !output || MARKDOWN_NAME.test(output) || ["", extname(path)].includes(extname(output));
  if ((output ?? path) === STANDARD_STREAM || !fits) throw new UsageError("-o needs the name of a Markdown file; the pictures go beside it");
  return output ?? sibling(path, `.rendered${extname(path)}`);
}

/** @type {(base: string, drawn: Drawn) => Promise<string>} */
async function liveAddress(base, { fence, figure, still }) {
  const url = new URL(base.replace(/(?<!\/|\.html)$/, "/"));
  if (figure.scenario) return url.href + still.link;
  const text = await fenceForReaders(await loadEngine(), figure, fence.text);
  return figureAddress(url, parseFence(text), still.lab);
}

/**
 * The text of an existing output. One that is not text is empty, and so is nobody's own.
 * @param {string} path
 */
const oldText = (path) => readText(path).then(({ text }) => text, () => "");

/**
 * Objects to replacing a file, unless this command wrote it from the same input, or it already has the new text.
 * @type {(path: string, text: string, origin: string) => Output["objection"]}
 */
const unlessOwn = (path, text, origin) => async () => {
  const old = await oldText(path);
  if (!old) return NOT_OWN;
  return hasStamp(old, origin) || withoutStamp(old).trimEnd() === withoutStamp(text).trimEnd() ? undefined : NOT_OWN;
};

/**
 * The pictures of a Markdown file, and then its copy.
 * @type {(document: Document, figures: Drawn[], paths: { input: string, output: string, base?: string }) => Promise<Output[]>}
 */
async function markdownOutputs({ text, encode }, figures, { input, output, base }) {
  const origin = basename(input);
  /** @type {Output[]} */
  const pictures = [];
  const replacements = [];
  for (const [index, drawn] of figures.entries()) {
    const { svg, caption, animated } = drawn.still;
    const path = sibling(output, `-${index + 1}${animated ? PICTURE_ENDING : ".svg"}`);
    pictures.push({ path, content: stampSvg(svg, origin), objection: unlessOwn(path, svg, origin) });
    const alt = `${caption} ${decodeEntities(svg.match(/<desc>([^<]*)/)?.[1] ?? "")}`.trim();
    replacements.push({ fence: drawn.fence, paragraph: imageMarkdown(alt, basename(path), base && (await liveAddress(base, drawn))) });
  }

  const copy = replaceFences(text, replacements);
  return [...pictures, { path: output, content: encode(stampMarkdown(copy, origin)), objection: unlessOwn(output, copy, origin) }];
}

/**
 * A scenario's picture, under the name that the user gave. It replaces a still. A figure also replaces one that has the same
 * source, or that was drawn from a file of the same name.
 * @type {(still: Drawn["still"], input: string, path: string) => Output}
 */
function pictureOutput({ svg, animated }, input, path) {
  // A story from stdin has no name by which to tell it from another.
  const origin = animated && input !== STANDARD_STREAM && statSync(input).isFile() ? basename(input) : undefined;

  async function objection() {
    const old = await oldText(path);
    if (!isFigure(old)) return old.startsWith(STILL_START) ? undefined : "is not an earlier output of this command";
    if (!animated) return "is a figure with its source, which a still SVG would lose";
    if (origin && hasStamp(old, origin)) return undefined;

    const engine = await loadEngine();
    const oldSource = await readSource(engine, old).catch(() => undefined);
    return oldSource === (await readSource(engine, svg)) ? undefined : "is a figure with another source, which would be lost";
  }
  return { path, content: origin ? stampSvg(svg, origin) : svg, objection };
}

/**
 * A figure that cannot be animated keeps its still in a Markdown file. On its own, that is an error.
 * @type {(result: Result, document: Document) => Result}
 */
function withAnimationProblem(result, { isMarkdown }) {
  const { line, notAnimated, warnings = [] } = result;
  if (!notAnimated) return result;
  if (isMarkdown) return { ...result, warnings: [...warnings, { line, message: `this figure is a still: ${notAnimated}` }] };
  return { ...result, errors: [...result.errors, { line, message: `this figure cannot be animated: ${notAnimated}` }] };
}

/**
 * Returns the exit code. It writes nothing if a figure has an error.
 * @type {(operands: string[], values: Record<string, unknown>) => Promise<number>}
 */
export async function run(operands, values) {
  const options = parseOptions(values);
  if (options.into) {
    const misplaced = ["output", "base"].find((name) => name in values);
    if (misplaced) throw new UsageError(`--into cannot be combined with --${misplaced}`);
    return renderInto(operands, options.into, options, values.json);
  }

  const [path = process.stdin.isTTY ? "" : STANDARD_STREAM, ...others] = operands;
  if (!path || others.length > 0) throw new UsageError("`render` needs one file, as in `npx netsplit render outage.netsplit -o outage.svg`; for several, add --into DIR");
  const document = await readDocument(path).catch((error) => void report(path, unreadable(error), values.json));
  if (!document) return 1;
  const output = chooseOutput(path, document, options);
  if (output !== STANDARD_STREAM) refuseInputs([output], [path]);
  const results = (await runFigures(document, { ...options, isOwnSource: !document.isMarkdown })).map((result) => withAnimationProblem(withPictureWarnings(result), document));
  if (report(path, results, values.json) > 0) return 1;

  const figures = results.flatMap(({ drawn }) => drawn ?? []);
  if (document.isMarkdown) {
    await writeOutputs(await markdownOutputs(document, figures, { input: path, output, base: options.base }), [path], options.force);
    if (!values.json) console.log(`${output}: ${counted(figures.length, "picture")}${options.base ? "" : "; add --base URL for links to the live runs"}`);
    return 0;
  }
  if (figures.length === 0) return 1;
  if (output !== STANDARD_STREAM) await writeOutputs([pictureOutput(figures[0].still, path, output)], [path], options.force);
  else if (!values.json) process.stdout.write(figures[0].still.svg);
  return 0;
}
