// Validates the JSON of an animation. docs/FIGURES.md describes its fields.

/** @typedef {{ start_ms: number, end_ms: number, digest: string, moments: [number, number][] }} Step */
/** @typedef {{ text?: string, detail?: string, alert?: string }} Caption */
/** @typedef {{ line: number, message: string }} FalseClaim */
/**
 * @typedef {object} Metadata
 * @property {number} format
 * @property {number} [engine]
 * @property {string} version
 * @property {string} source
 * @property {string} [picture_name]
 * @property {string} lab
 * @property {string} digest
 * @property {"auto" | "light" | "dark"} theme
 * @property {number} duration_ms
 * @property {number} [still_ms]
 * @property {number} width
 * @property {number} picture_height
 * @property {{ top: number, width: number, height: number }} stage
 * @property {{ count: number, width: number, height: number }} [panels]
 * @property {Step[]} steps
 * @property {(Caption & { start_ms: number })[]} captions
 * @property {Record<string, [light: string, dark: string]>} colors
 * @property {FalseClaim[]} [failures]
 */
/** @typedef {(value: any, place: string) => void} Check */

export const FORMAT = 2;
const DURATION_MAX_MS = 3_600_000;
const SIZE_MAX_PX = 20_000;
const ITEMS_MAX = 2000;
const MOMENTS_MAX = 100_000;
const TEXT_MAX = 100_000;
/** These two go into a style sheet. */
const COLOR_NAME = /^[a-z\d-]{1,40}$/;
const COLOR = /^(#[\da-f]{3,8}|rgba?\([\d\s.,%/]{5,40}\)|none|transparent)$/i;

/** @type {(description: string, accepts: (value: any) => boolean) => Check} */
const expecting = (description, accepts) => (value, place) => {
  if (!accepts(value)) throw new Error(`${place}: expected ${description}`);
};

/** @type {(min: number, max: number) => Check} */
const number = (min, max) => expecting(`a number from ${min} to ${max}`, (value) => typeof value === "number" && value >= min && value <= max);

/** @type {(check: Check) => Check} */
const optional = (check) => (value, place) => {
  if (value !== undefined && value !== null) check(value, place);
};

/** @type {(check: Check, min: number, max: number) => Check} */
const list = (check, min, max) => (value, place) => {
  if (!Array.isArray(value) || value.length < min || value.length > max) throw new Error(`${place}: expected a list of ${min} to ${max} items`);
  for (const [index, item] of value.entries()) check(item, `${place}[${index}]`);
};

const anyObject = expecting("an object", (value) => typeof value === "object" && value !== null);

/** @type {(fields: Record<string, Check>) => Check} */
const object = (fields) => (value, place) => {
  anyObject(value, place);
  for (const [name, check] of Object.entries(fields)) check(value[name], `${place}.${name}`);
};

const text = expecting(`a text of at most ${TEXT_MAX} characters`, (value) => typeof value === "string" && value.length <= TEXT_MAX);
const time = number(0, DURATION_MAX_MS);
const size = number(1, SIZE_MAX_PX);
const colorPair = list(expecting("a color", (value) => typeof value === "string" && COLOR.test(value)), 2, 2);

/** @type {Check} */
function colors(value, place) {
  anyObject(value, place);
  list(expecting("a color's name", (name) => COLOR_NAME.test(name)), 0, ITEMS_MAX)(Object.keys(value), place);
  for (const [name, pair] of Object.entries(value)) colorPair(pair, `${place}.${name}`);
}

const checkFields = object({
  format: expecting("1 or 2", (value) => value === 1 || value === FORMAT),
  engine: optional(number(1, Number.MAX_SAFE_INTEGER)),
  version: text,
  source: text,
  picture_name: optional(text),
  lab: text,
  digest: text,
  theme: expecting("auto, light or dark", (value) => ["auto", "light", "dark"].includes(value)),
  duration_ms: number(1, DURATION_MAX_MS),
  still_ms: optional(time),
  width: size,
  picture_height: size,
  stage: object({ top: number(-SIZE_MAX_PX, SIZE_MAX_PX), width: size, height: size }),
  panels: optional(object({ count: number(2, 4), width: size, height: size })),
  steps: list(object({ start_ms: time, end_ms: time, digest: text, moments: list(list(number(0, Number.MAX_SAFE_INTEGER), 2, 2), 1, MOMENTS_MAX) }), 1, ITEMS_MAX),
  captions: list(object({ start_ms: time, text: optional(text), detail: optional(text), alert: optional(text) }), 0, ITEMS_MAX),
  colors,
  failures: optional(list(object({ line: number(0, TEXT_MAX), message: text }), 0, ITEMS_MAX)),
});

/**
 * @param {any} json
 * @returns {Metadata}
 */
export function checkMetadata(json) {
  checkFields(json, "metadata");

  let previous_ms = 0;
  for (const [index, { start_ms, end_ms }] of json.steps.entries()) {
    if (start_ms < previous_ms || end_ms < start_ms || end_ms > json.duration_ms) throw new Error(`metadata.steps[${index}]: its times are out of order`);
    previous_ms = end_ms;
  }
  return json;
}
