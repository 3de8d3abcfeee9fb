// Turns a parsed fence into requests for `src/jobs/still.rs`. Errors start with their field, as those of a live figure do.
import { pictureName } from "../fence/picture-name.js";
import { normalize } from "../fence/source.js";
import { parseActions, parseCommands } from "../fence/timing.js";

/** @typedef {ReturnType<typeof import("../fence/parse.js").parseFence>} Figure */
/** @typedef {import("./engine.js").Engine} Engine */
/**
 * @typedef {object} Still
 * @property {string} svg
 * @property {boolean} [animated] Whether `svg` is an animation. A figure without an end has only a still.
 * @property {string} caption
 * @property {string} lab
 * @property {number} time_us
 * @property {string} digest
 * @property {string | null} link The `#tour1.` fragment of a tour or a scenario, without notes and comments.
 * @property {Record<"warnings" | "failures", { line: number, message: string }[]> | null} [scenario] As in `getTour()`.
 * @property {{ line: number, message: string }[] | null} [warnings] The lines of a scenario that only the live figure follows, and an animation's problems of size.
 */
/**
 * @typedef {object} Options
 * @property {string} [theme] Default: the figure's own, or else light for a still and auto for an animation.
 * @property {number} [step] Counted from 1.
 * @property {number[]} [size] Width and height in pixels.
 * @property {number} [width] The width in pixels for which a scenario's still is laid out.
 * @property {boolean} [opening] Draws the first moment without a caption, in place of the result, unless a scenario has `still here`.
 * @property {string} [text] The contents of the figure's `tourFile`.
 * @property {AnimationOptions} [animation] Asks for an animation.
 */
/**
 * @typedef {object} AnimationOptions
 * @property {string} source The fence's text. The animation carries it without its comments and notes.
 * @property {boolean} [isOwnSource] Keeps them, for a figure that stands in for its author's text.
 * @property {number} [width]
 */

/**
 * The path of a figure's tour, if that is a file on the app's site.
 * @param {Figure} figure
 */
export const tourFile = ({ attributes: { tour = "" } }) => (/^[^#]*\.[^#]*$/.test(tour) ? tour : undefined);

/**
 * The part of a figure's address from `#` on, or an empty text.
 * @param {Figure} figure
 */
export const fragmentOf = ({ attributes: { tour, run } }) => (tour ?? run)?.match(/#.*/)?.[0] ?? "";

/**
 * A fence's text as the wasm can parse it. A TOML fence may have typographic quotes, which only the script accepts.
 * @type {(figure: Figure, text: string) => string}
 */
const strictText = ({ scenario }, text) => (scenario ? text : normalize(text));

/** @type {(figure: Figure, animation: AnimationOptions) => object} */
function animationFields(figure, { source, isOwnSource, ...layout }) {
  if (isOwnSource) return { ...layout, source, is_own_source: true };
  return { ...layout, source: strictText(figure, source), picture_name: pictureName(source) };
}

/** @type {(figure: Figure, options: Options) => object} */
function requestFor(figure, { theme = figure.attributes.theme, step = Number(figure.query.step) || undefined, size, width, opening, text, animation }) {
  const { query, system, at_us, still_us, until_us, loop, caption, attributes } = figure;
  const hasOwnWords = attributes.guide === "true";
  const address = new URLSearchParams(attributes.query);
  return {
    query: { ...query, theme, embed: "1" },
    fragment: fragmentOf(figure),
    caption: opening ? "" : (caption ?? (hasOwnWords ? undefined : "")),
    start_us: at_us,
    at_us: opening ? at_us : (still_us ?? until_us ?? loop?.to_us ?? (attributes.paused === "true" ? at_us : undefined)),
    commands: parseCommands(address.get("do")),
    actions: parseActions(address.get("try")),
    text,
    system,
    step,
    size,
    width,
    opening,
    ...(animation && { animate: true, ...animationFields(figure, animation), until_us, loop, guide: hasOwnWords }),
  };
}

/**
 * Rejects if the figure or one of its actions has an invalid command.
 * @type {(engine: Engine, figure: Figure, options: Options) => Promise<Still>}
 */
export async function drawStill(engine, figure, options) {
  const text = options.text && isSvg(options.text) ? await readSource(engine, options.text) : options.text;
  return engine(requestFor(figure, { ...options, text }));
}

/**
 * Whether a text that is a scenario, TOML or an SVG is the last of these. `figures::animation::is_svg` has the same rule.
 * @param {string} text
 */
export const isSvg = (text) => /^\s*<(\?|!--|(!DOCTYPE\s+)?([^\s/>]+:)?svg[\s/>])/.test(text);

/**
 * The scenario or fence that an animated SVG carries. Rejects if the file is damaged, foreign or too new.
 * @type {(engine: Engine, svg: string) => Promise<string>}
 */
export async function readSource(engine, svg) {
  const answer = /** @type {unknown} */ (await engine({ svg }));
  return /** @type {{ source: string }} */ (answer).source;
}

/**
 * The text of a figure's fence without comments and notes, also within its system and its links.
 * @type {(engine: Engine, figure: Figure, text: string) => Promise<string>}
 */
export async function fenceForReaders(engine, figure, text) {
  const answer = /** @type {unknown} */ (await engine({ for_readers: strictText(figure, text) }));
  return /** @type {{ source: string }} */ (answer).source;
}
