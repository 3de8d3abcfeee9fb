// Reads a figure's options from the address. Errors start with the parameter's name.
import { parseCaption } from "../../../packages/embed/fence/caption.js";
import { parseLoop, parseTime } from "../../../packages/embed/fence/time.js";

/** @typedef {ReturnType<typeof readOptions>} Options */
/** @typedef {import("../../../packages/embed/index.js").Command} Command */

/** @type {(text: string, place: string) => any} */
function parseJson(text, place) {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new Error(`${place}: is not JSON: ${/** @type {Error} */ (error).message}`);
  }
}

/** @type {(value: any, place: string) => Command[]} */
function commandList(value, place) {
  if (!Array.isArray(value) || !value.every((command) => command?.do)) throw new Error(`${place}: expected a list of commands`);
  return value;
}

/** @type {(text: unknown, place: string) => number | undefined} */
const optionalTime = (text, place) => (text === undefined ? undefined : parseTime(text, place));

/** @type {(value: unknown, place: string) => { command: Command, at_us?: number, place: string }[]} */
function readCommands(value, place) {
  return commandList(value, place).map(({ at, at_us, ...command }, index) => ({
    command,
    at_us: /** @type {number | undefined} */ (at_us) ?? optionalTime(at, `${place}[${index}].at`),
    place: `${place}[${index}]`,
  }));
}

/** @param {string} text */
function parseActions(text) {
  return Object.entries(parseJson(text, "try") ?? {}).map(([name, action]) => {
    const commands = readCommands(action?.do, `try.${name}.do`);
    const times = commands.flatMap(({ at_us }) => at_us ?? []);
    const at_us = optionalTime(action.at, `try.${name}.at`) ?? (times.length > 0 ? Math.min(...times) : undefined);
    return { name, commands, at_us, until_us: optionalTime(action.until, `try.${name}.until`) };
  });
}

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
  const compared = query.has("compare");
  if (compared && (query.has("do") || query.has("try"))) throw new Error("compare: cannot be combined with do or try");
  return {
    embedded,
    guide,
    loop,
    compared,
    system: fragment.get("system"),
    /** Whether the figure's own row replaces the page's controls. */
    slim: embedded && !guide && !query.has("chrome"),
    hosted: query.has("host"),
    lens: query.has("lens"),
    step: read("step", parseStep),
    caption: read("caption", parseCaption),
    start_us: read("t", parseTime) ?? read("at", parseTime) ?? loop?.from_us,
    until_us: read("until", parseTime),
    paused: read("paused", String) === "1" || query.has("t"),
    speed: read("speed", Number),
    commands: read("do", (text) => readCommands(parseJson(text, "do"), "do")) ?? [],
    actions: read("try", parseActions) ?? [],
  };
}
