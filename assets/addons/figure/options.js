// Reads a figure's options from the address. Errors start with the parameter's name.
import { parseCaption } from "../../../packages/embed/fence/caption.js";
import { parseLoop, parseTime } from "../../../packages/embed/fence/time.js";
import { parseActions, parseCommands } from "../../../packages/embed/fence/timing.js";

/** @typedef {ReturnType<typeof readOptions>} Options */

/** @param {string} text */
function parseStep(text) {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`step: expected a whole number from 1, found "${text}"`);
  return Number(text);
}

/** @param {string} text */
function parseGuide(text) {
  if (!["0", "1", "false", "true"].includes(text)) throw new Error(`guide: expected 0 or 1, found "${text}"`);
  return text === "1" || text === "true";
}

/** @param {string} text */
function parsePicture(text) {
  const [, ...numbers] = /^([1-9]\d{1,3}),([1-9]\d{1,3}),(-?\d{1,4})$/.exec(text) ?? [];
  if (numbers.length === 0) throw new Error(`picture: expected a width, a height and a top edge in pixels, like 420,340,-12, found "${text}"`);
  const [width, height, top] = numbers.map(Number);
  return { width, height, top };
}

/**
 * @param {URLSearchParams} query
 * @param {URLSearchParams} fragment It has the texts that are too long for a query.
 */
export function readOptions(query, fragment) {
  /** @type {<T>(name: string, parse: (text: string, place: string) => T) => T | undefined} */
  const read = (name, parse) => {
    const text = query.getAll(name).at(-1);
    return text ? parse(text, name) : undefined;
  };
  const embedded = read("embed", String) === "1";
  const guide = read("guide", parseGuide) ?? true;
  const loop = read("loop", parseLoop);
  const picture = read("picture", parsePicture);
  const compared = query.has("compare");
  if (compared && (query.has("do") || query.has("try"))) throw new Error("compare: cannot be combined with do or try");
  return {
    embedded,
    guide,
    loop,
    compared,
    picture,
    linked: location.hash.startsWith("#v1."),
    system: fragment.get("system"),
    /** Whether the figure's own row replaces the page's controls. */
    slim: embedded && !picture && !guide && !query.has("chrome"),
    hosted: query.has("host"),
    lens: query.has("lens"),
    step: read("step", parseStep),
    caption: read("caption", parseCaption),
    start_us: read("t", parseTime) ?? read("at", parseTime) ?? loop?.from_us,
    until_us: read("until", parseTime),
    paused: read("paused", String) === "1" || query.has("t"),
    speed: read("speed", Number),
    commands: read("do", parseCommands) ?? [],
    actions: read("try", parseActions) ?? [],
  };
}
