// Reads a talk file and checks its shape. Whether its labs and tours work is for the page to say; see deck.js.
import { parse } from "smol-toml";
import { isScenario, settingText } from "../../../packages/embed/fence/parse.js";
import { normalize, syntaxHint } from "../../../packages/embed/fence/source.js";
import { toMicroseconds } from "../../../packages/embed/fence/time.js";
import { partOfFence } from "./fence-part.js";

const PARTS_MAX = 40;

const isTable = (value) => typeof value === "object" && !Array.isArray(value) && !(value instanceof Date);
const matches = (pattern) => (value) => typeof value === "string" && pattern.test(value);
const between = (min, max) => (value) => typeof value === "number" && value >= min && value <= max;

// Each field has a test, and the words for what it expects.
const TEXT = [matches(/\S/), "some text"];
const TALK = {
  format: [(value) => value === 1, "1"],
  title: TEXT,
  minutes: [between(1, 600), "a number from 1 to 600"],
  audience: [matches(/^https?:\/\/[^\s?#]+$/), "an http or https address without ? or #"],
  part: [(value) => Array.isArray(value) && between(1, PARTS_MAX)(value.length) && value.every(isTable), `1 to ${PARTS_MAX} [[part]] tables`],
};
const PART = { title: TEXT, notes: TEXT };
const MOMENT = [(value) => microseconds(value) <= 120e6, 'a time up to 120 s, such as "1.5s" or "300ms"'];
const RUN = {
  ...PART,
  words: TEXT,
  at: MOMENT,
  still: MOMENT,
  speed: [between(0.001, 1000), "a number from 0.001 to 1000"],
};
const KINDS = {
  tour: { tour: [TEXT[0], "the id of a tour, or its text between ''' and '''"], ...PART },
  lab: { lab: TEXT, variant: TEXT, seed: [(value) => Number.isSafeInteger(value) && value >= 0, "a whole number"], set: [isTable, "a table"], ...RUN },
  link: { link: [matches(/#v1\./), "a link to a run, with #v1. in it"], ...RUN },
  scenario: { scenario: [TEXT[0], "its lines between ''' and '''"], ...PART },
};

export const microseconds = (time) => Math.round(toMicroseconds(time));

function check(table, fields, where) {
  for (const [name, value] of Object.entries(table)) {
    if (!Object.hasOwn(fields, name)) throw new Error(`${where}${name}: unknown field; expected one of ${Object.keys(fields).join(", ")}`);
    const [accepts, expected] = fields[name];
    if (!accepts(value)) throw new Error(`${where}${name}: expected ${expected}`);
  }
}

/** A scenario plays as a tour. Without a line feed, a single word would be the id of one. */
const asTour = ({ scenario, ...part }) => (scenario ? { ...part, tour: `${scenario}\n` } : part);

/** Whether a part's text is a TOML fence. Unlike a tour, it has no `[[step]]`. */
const isFence = (text) => !isScenario(text) && !/^\s*\[\[\s*step/m.test(text);

function readPart(part, where) {
  const { scenario, ...rest } = part;
  if (part.set) {
    const settings = Object.entries(part.set).map(([key, value]) => [key, Number.isInteger(value) ? value : settingText(value, `${where}set.${key}`)]);
    return { ...part, set: Object.fromEntries(settings) };
  }
  if (!scenario || !isFence(scenario)) return asTour(part);
  try {
    return { ...rest, ...partOfFence(scenario) };
  } catch (error) {
    throw new Error(`${where}scenario: ${error.message}`);
  }
}

/** The talk in a text. Errors name the line, or the part and field. */
export function readTalk(text) {
  if (isScenario(text)) return { parts: [asTour({ scenario: text })] };
  const source = normalize(text);
  let table;
  try {
    table = parse(source);
  } catch (error) {
    const hint = syntaxHint(source.split("\n")[error.line - 1] ?? "")?.replace("a figure is", "a talk is");
    throw new Error(`line ${error.line}: ${hint ?? error.message.split("\n")[0].replace("Invalid TOML document: ", "")}`);
  }
  // A tour file is a talk of one part.
  if (table.lab && table.step && !table.part) return { parts: [{ tour: text }] };
  check(table, TALK, "");
  const missing = ["format", "title", "part"].find((name) => !(name in table));
  if (missing) throw new Error(`${missing}: is missing`);
  const { part: parts, ...about } = table;
  parts.forEach((part, index) => {
    const kinds = Object.keys(KINDS).filter((kind) => kind in part);
    if (kinds.length !== 1) throw new Error(`part ${index + 1}: needs exactly one of tour, lab, link, scenario`);
    check(part, KINDS[kinds[0]], `part ${index + 1}: `);
  });
  return { ...about, parts: parts.map((part, index) => readPart(part, `part ${index + 1}: `)) };
}
