// Reads the text of a `netsplit` fence; docs/EMBEDDING.md lists its fields. This checks their shape. Only the app knows labs,
// settings, nodes and commands, and `locate` maps its errors back to a line. A scenario goes to the app unread.
import { TomlError, parse } from "smol-toml";
import { parseCaption } from "./caption.js";
import { fieldLines, normalize, syntaxHint } from "./source.js";
import { formatTime, parseLoop, parseTime } from "./time.js";

export const BUILT_IN_ACTIONS = ["play", "pause", "replay"];
const TEXT_MAX = 100_000;
/** Common web servers refuse a request line over 8 KiB. */
const ADDRESS_MAX = 7500;

/** @typedef {[description: string, accepts: (value: any) => boolean]} Shape */
/** @type {Shape} */
const TEXT = ["text in quotes", (value) => typeof value === "string" && value !== ""];
/** @type {Shape} */
const NAME = ["a name of letters, digits and hyphens", (value) => typeof value === "string" && /^[\p{L}\p{M}\p{N}_-]+$/u.test(value)];
/** @type {Shape} */
const SWITCH = ["true or false", (value) => typeof value === "boolean"];
/** @type {Shape} */
const TIME = ['a time like "250ms" or "3.2s"', TEXT[1]];
/** @type {(example: string) => Shape} */
const table = (example) => [`a table like ${example}`, (value) => Object.prototype.toString.call(value) === "[object Object]"];
/** @type {(min: number, max: number) => Shape} */
const whole = (min, max) => [`a whole number from ${min} to ${max}`, (value) => Number.isInteger(value) && value >= min && value <= max];
/** @type {(...choices: string[]) => Shape} */
const oneOf = (...choices) => [`one of ${choices.join(", ")}`, (value) => choices.includes(value)];
/** @type {Shape} */
const COMMANDS = ['a list like [{ do = "crash", node = "n1" }]', Array.isArray];

/** @type {Record<string, Shape>} */
const FIELDS = {
  lab: TEXT,
  tour: TEXT,
  step: whole(1, 40),
  run: ["a shared link, with #v1. in it", (value) => typeof value === "string" && value.includes("#v1.")],
  system: ["the text of a system between ''' and '''", TEXT[1]],
  id: NAME,
  variant: TEXT,
  seed: whole(0, Number.MAX_SAFE_INTEGER),
  names: table('{ n1 = "Frankfurt" }'),
  set: table("{ nodes = 3 }"),
  do: COMMANDS,
  at: TIME,
  loop: ['a range like "1s..5s"', TEXT[1]],
  until: TIME,
  still: TIME,
  caption: ["text in quotes", (value) => typeof value === "string"],
  try: table("[try.heal]"),
  stage: TEXT,
  lens: ["a name or a list of names", (value) => [value].flat().every(TEXT[1])],
  speed: ["a number from 0.001 to 1000", (value) => typeof value === "number" && value >= 0.001 && value <= 1000],
  guide: SWITCH,
  paused: SWITCH,
  height: whole(200, 2000),
  controls: oneOf("full", "minimal", "none"),
  theme: oneOf("light", "dark", "auto"),
  loading: oneOf("lazy", "click", "eager"),
};

/** An error in a fence. `line` counts from 1 at the fence's first line of text. */
export class FenceError extends Error {
  /**
   * @param {string} message
   * @param {number} line
   */
  constructor(message, line) {
    super(message);
    this.line = line;
  }
}

/** @type {(value: unknown, shape: Shape, place: string) => void} */
function check(value, [description, accepts], place) {
  if (value === undefined) throw new Error(`${place}: is missing; expected ${description}`);
  if (!accepts(value)) throw new Error(`${place}: expected ${description}, found ${JSON.stringify(value)}`);
}

/**
 * The advice for one of the figure's own fields in a `[try.NAME]`. The author may have meant it for either.
 * @param {string} key
 */
function adviceForAction(key) {
  const instead = key === "set" ? ', so change a setting with the command { do = "set", key = "NAME", value = VALUE }' : "";
  return `an action has only do, at and until${instead}; above the first [table], ${key} would apply to the whole figure`;
}

/** @type {(fields: object, shapes: Record<string, Shape>, prefix: string) => void} */
function checkFields(fields, shapes, prefix) {
  for (const [key, value] of Object.entries(fields)) {
    if (Object.hasOwn(shapes, key)) check(value, shapes[key], prefix + key);
    else if (Object.hasOwn(FIELDS, key)) throw new Error(`${prefix}${key}: ${adviceForAction(key)}`);
    else throw new Error(`${prefix}${key}: unknown field; expected one of ${Object.keys(shapes).join(", ")}`);
  }
}

/** @param {Record<string, any>} fields */
function checkSubject(fields) {
  if (!fields.lab && !fields.tour && !fields.run) throw new Error('lab: is missing; start with a line like lab = "raft-election"');
  if (fields.step && !fields.tour) throw new Error("step: needs a tour");
  const recorded = ["tour", "run"].find((key) => key in fields);
  const extra = ["run", "variant", "seed", "set", "do", "system"].find((key) => key !== recorded && key in fields);
  if (recorded && extra) throw new Error(`${extra}: cannot be combined with ${recorded}, which has its own`);
  if (fields.system && fields.variant) throw new Error("variant: cannot be combined with system");
}

/** @type {(command: any, place: string) => void} */
function checkCommand(command, place) {
  check(command, table('{ do = "crash", node = "n1" }'), place);
  check(command.do, ['a command like "crash"', TEXT[1]], `${place}.do`);
}

/**
 * Commands in the run format, in the order written. As in a tour, one without a time applies at the beginning.
 * @type {(commands: any[], start_us: number) => { at_us: number, do: string }[]}
 */
function readCommands(commands, start_us) {
  return commands.map((command, index) => {
    checkCommand(command, `do[${index}]`);
    const { at, ...rest } = command;
    return { at_us: at === undefined ? start_us : parseTime(at, `do[${index}].at`), ...rest };
  });
}

/** @type {(name: string, action: any) => void} */
function checkAction(name, action) {
  const place = `try.${name}`;
  check(name, NAME, place);
  if (BUILT_IN_ACTIONS.includes(name)) throw new Error(`${place}: is built in; choose another name`);
  check(action, table("[try.heal]"), place);
  checkFields(action, { do: COMMANDS, at: TIME, until: TIME }, `${place}.`);
  check(action.do, COMMANDS, `${place}.do`);
  for (const key of ["at", "until"]) if (key in action) parseTime(action[key], `${place}.${key}`);
  for (const [index, command] of action.do.entries()) {
    checkCommand(command, `${place}.do[${index}]`);
    if ("at" in command) parseTime(command.at, `${place}.do[${index}].at`);
  }
}

/** @type {(fields: Record<string, unknown>) => Record<string, string>} */
const asStrings = (fields) => Object.fromEntries(Object.entries(fields).flatMap(([key, value]) => (value === undefined ? [] : [[key, String(value)]])));

/** Percent-encodes a text. Half of a surrogate pair would make that throw. @param {string} text */
const encode = (text) => encodeURIComponent(text.replace(/\p{Cs}/gu, "\ufffd"));

/**
 * A setting's value as an address has it.
 * @type {(value: unknown, place: string) => string}
 */
export function settingText(value, place) {
  check(value, ["a number, true, false or text", (value) => typeof value !== "object"], place);
  if (typeof value === "boolean") return value ? "on" : "off";
  return String(value);
}

/** @param {Record<string, any>} fields */
function readQuery({ lab, tour, step, variant, seed, stage, lens, speed, set = {}, names = {} }) {
  const query = asStrings({ lab, tour, step, variant, seed, stage, lens, speed });
  for (const [key, value] of Object.entries(set)) {
    query[`set.${key}`] = settingText(value, `set.${key}`);
  }
  for (const [node, name] of Object.entries(names)) {
    check(name, TEXT, `names.${node}`);
    query[`name.${node}`] = name;
  }
  return query;
}

/** @param {Record<string, any>} fields */
function readFigure(fields) {
  checkFields(fields, FIELDS, "");
  if (fields.system) fields.lab ??= "own-system";
  checkSubject(fields);
  for (const [name, action] of Object.entries(fields.try ?? {})) checkAction(name, action);
  const loop = fields.loop ? parseLoop(fields.loop) : undefined;
  const at_us = fields.at ? parseTime(fields.at, "at") : loop?.from_us;
  if (loop && at_us && at_us >= loop.to_us) throw new Error("at: must be before the end of the loop");
  const until_us = fields.until ? parseTime(fields.until, "until") : undefined;
  if (fields.until && loop) throw new Error("until: cannot be combined with loop");
  if (until_us !== undefined && until_us <= (at_us ?? 0)) throw new Error("until: must be after the figure begins");
  const commands = readCommands(fields.do ?? [], at_us ?? 0);
  const caption = fields.caption ? parseCaption(fields.caption) : undefined;
  const query = readQuery(fields);

  const { lab, tour, step, ...parameters } = query;
  const rest = new URLSearchParams(parameters);
  if (at_us !== undefined) rest.set("at", formatTime(at_us));
  if (until_us) rest.set("until", formatTime(until_us));
  if (commands.length > 0) rest.set("do", JSON.stringify(commands));
  if (fields.try) rest.set("try", JSON.stringify(fields.try));
  if (`${rest}${new URLSearchParams({ caption: caption ?? "" })}`.length > ADDRESS_MAX) {
    throw new Error('do: the figure is too long for an address; share the run as a link, and use run = "LINK"');
  }
  // A whole explainer makes no sense without its words.
  const isExplainer = step === undefined && Boolean(tour?.endsWith("-explained"));
  const { id, system, run = system && `#system=${encode(system)}`, guide = isExplainer, paused, height, controls, theme, loading } = fields;
  if (fields.lens && controls !== "full" && (guide || controls)) throw new Error('lens: needs controls = "full" in a figure that has a guide or controls');
  return {
    id,
    caption,
    height,
    /** @type {string | undefined} The whole text, if the fence is a scenario. */
    scenario: undefined,
    /** @type {string | undefined} */
    system,
    /** The address parameters that select the run and its picture. */
    query,
    commands: [...commands].sort((a, b) => a.at_us - b.at_us),
    at_us,
    until_us,
    loop,
    still_us: fields.still ? parseTime(fields.still, "still") : undefined,
    /** @type {Record<string, { do: object[], at?: string, until?: string }>} */
    actions: fields.try ?? {},
    /** The attributes of the <netsplit-lab> that shows the figure. */
    attributes: asStrings({ lab, tour, step, run, guide, paused, caption, loop: fields.loop, controls, theme, loading, query: rest }),
  };
}

/**
 * A fence is TOML if its first statement is `key = value` or a table, or if it has a `[[step]]`. JSON and an empty fence get the
 * errors of TOML. This is the rule of `scenario::is_scenario`.
 * @param {string} text
 */
export function isScenario(text) {
  const lines = normalize(text).split("\n").map((line) => line.trim()).filter((line) => line && !/^(#|\/\/|%%|```|~~~)/.test(line));
  return lines.length > 0 && !/^([[{]|[^\s:=.]*(\s*\.\s*[^\s:=.]+)*\s*=)/.test(lines[0]) && !lines.some((line) => line.startsWith("[[step"));
}

/**
 * Finds the lines of all errors in a message from the app.
 * @param {string} text
 * @param {string} message
 * @returns {FenceError[]}
 */
export function locateAll(text, message) {
  if (isScenario(text)) return [...message.matchAll(/^tour: line (\d+): (.*)/gm)].map(([, line, problem]) => new FenceError(problem, Number(line)));
  const error = locate(text, message);
  return error ? [error] : [];
}

/**
 * Moves an error in an inline system from the field's line to its own.
 * @type {(text: string, message: string, line: number) => FenceError}
 */
function locateInSystem(text, message, line) {
  const [place, inner] = /\bline (\d+)[:,] /.exec(message) ?? [];
  const startsBelow = /('''|""")$/.test(normalize(text).split("\n")[line - 1]);
  return place && startsBelow ? new FenceError(message.replace(place, ""), line + Number(inner)) : new FenceError(message, line);
}

/**
 * Adds the line to an error that starts with its place, such as `do[1].node: there is no node "n9"`.
 * @param {string} text A fence that is valid TOML.
 * @param {string} message
 * @returns {FenceError | undefined} Nothing if the error is not about a field of this fence.
 */
export function locate(text, message) {
  const lines = fieldLines(normalize(text));
  const place = message.split(": ")[0].replace(/^name\./, "names.").replace(/.*\.toml$/, "tour").replace(/^link\b/, lines.has("run") ? "run" : "tour");
  for (const path = place.split(/[.[\]]+/); path.length > 0; path.pop()) {
    const line = lines.get(path.join("."));
    if (line) return path[0] === "system" ? locateInSystem(text, message, line) : new FenceError(message, line);
  }
  return undefined;
}

/**
 * @param {string} text
 * @throws {FenceError}
 */
export function parseFence(text) {
  if (text.length > TEXT_MAX) throw new FenceError(`a figure has at most ${TEXT_MAX} characters`, 1);
  // A fragment never reaches the server, so it may be far longer than a query.
  if (isScenario(text)) return { ...readFigure({ tour: `#scenario=${encode(text)}`, guide: true }), scenario: text };
  const source = normalize(text);
  try {
    return readFigure(parse(source));
  } catch (error) {
    const { message } = /** @type {Error} */ (error);
    if (!(error instanceof TomlError)) throw locate(text, message) ?? new FenceError(message, 1);
    const lines = source.trimEnd().split("\n");
    const line = Math.min(error.line, lines.length);
    throw new FenceError(syntaxHint(lines[line - 1]) ?? message.split("\n")[0].replace("Invalid TOML document", "invalid TOML"), line);
  }
}
