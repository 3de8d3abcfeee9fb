// Reads an animated SVG that `netsplit render --animate` wrote. Each error says what is wrong with the file.
import { FORMAT, checkMetadata } from "./metadata.js";
import { checkShapes } from "./shapes.js";
import { attributeOf, findElement, parseXml, textOf } from "./xml.js";

/** @typedef {import("./xml.js").XmlElement} XmlElement */
/**
 * @typedef {object} Animation
 * @property {import("./metadata.js").Metadata} metadata
 * @property {string} title
 * @property {string} description
 * @property {XmlElement} still
 * @property {XmlElement[]} panels The steps that stand in for the still in print and with reduced motion, if there are several.
 * @property {() => XmlElement} motion
 */

const NAMESPACE = "urn:netsplit:animation";
/** The same limit as in `crates/figures/src/animation/`. */
export const BYTES_MAX = 2 * 2 ** 20;
export const TOO_LARGE = `the picture is larger than ${BYTES_MAX / 2 ** 20} MiB`;

/** The file is something other than an animation, as opposed to a damaged one. */
export class ForeignFileError extends Error {
  constructor() {
    super("the file is not a netsplit animation, or an optimizer has removed its metadata");
  }
}

/** @type {(name: string) => (element: XmlElement) => boolean} */
const hasClass = (name) => (element) => Boolean(attributeOf(element, "class")?.split(" ").includes(name));

/** @type {(root: XmlElement, name: string) => string} */
const textIn = (root, name) => textOf(findElement(root, (element) => element.name === name));

/** @type {(root: XmlElement, layer: string) => XmlElement} */
function readStage(root, layer) {
  const group = findElement(root, hasClass(layer));
  const stage = group && findElement(group, hasClass("stage"));
  if (!stage) throw new Error(`it has no ${layer} stage`);
  checkShapes(stage);
  return stage;
}

/**
 * As JSON, the shapes take a fraction of the memory until a player needs them.
 * @param {XmlElement} element
 */
function packed(element) {
  const json = JSON.stringify(element);
  return () => JSON.parse(json);
}

/**
 * Reports any error of `read` as damage.
 * @template T
 * @param {() => T} read
 */
function unlessDamaged(read) {
  try {
    return read();
  } catch (cause) {
    throw new Error(`the picture is damaged: ${/** @type {Error} */ (cause).message}`, { cause });
  }
}

/**
 * @param {string} text
 * @returns {Animation}
 */
export function readAnimation(text) {
  if (text.length > BYTES_MAX) throw new Error(TOO_LARGE);
  if (!text.includes(NAMESPACE)) throw new ForeignFileError();

  const root = unlessDamaged(() => parseXml(text));
  const json = unlessDamaged(() => JSON.parse(textIn(root, "netsplit")));
  if (json?.format > FORMAT) throw new Error(`the picture is from a newer netsplit (${String(json.version).slice(0, 20)}); update fence.js`);

  return unlessDamaged(() => ({
    metadata: checkMetadata(json),
    title: textIn(root, "title"),
    description: textIn(root, "desc"),
    still: readStage(root, "still"),
    panels: Array.from({ length: json.panels?.count ?? 0 }, (_, index) => readStage(root, `still-${index + 1}`)),
    motion: packed(readStage(root, "motion")),
  }));
}
