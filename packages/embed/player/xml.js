// Reads the XML of a picture into plain data. DOMParser is no option: a host's policy may demand trusted types, and reports the
// picture's <style> as a violation. There is no DOCTYPE here, and so no entity of the file's own.

/** @typedef {{ name: string, attributes: [string, string][], children: (XmlElement | string)[] }} XmlElement */

const ELEMENTS_MAX = 100_000;
const DEPTH_MAX = 32;
/** @type {Record<string, string>} */
const ENTITIES = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };
const ATTRIBUTE = /([\w:.-]+)\s*=\s*(?:"([^"<]*)"|'([^'<]*)')/g;
const TOKENS = [
  /(?<text>[^<]+)/,
  /<(?<opened>[\w:.-]+)(?<attributes>(?:\s+[\w:.-]+\s*=\s*(?:"[^"<]*"|'[^'<]*'))*)\s*(?<empty>\/)?>/,
  /<\/(?<closed>[\w:.-]+)\s*>/,
  /<!\[CDATA\[(?<literal>[^]*?)\]\]>/,
  /<!--[^]*?-->|<\?xml\s[^>]*>/,
];

/** @param {string} text */
function decodeEntities(text) {
  return text.replace(/&(?:(\w+)|#(\d+)|#x([\da-f]+));/gi, (entity, name, decimal, hex) => {
    if (name && Object.hasOwn(ENTITIES, name)) return ENTITIES[name];
    const code = decimal ? Number(decimal) : parseInt(hex, 16);
    if (code <= 0x10ffff) return String.fromCodePoint(code);
    throw new Error(`unknown entity ${entity.slice(0, 20)}`);
  });
}

/** @type {(text: string) => [string, string][]} */
const readAttributes = (text) => [...text.matchAll(ATTRIBUTE)].map(([, name, double, single]) => [name, decodeEntities(double ?? single)]);

/**
 * Returns the root element.
 * @param {string} source
 */
export function parseXml(source) {
  const token = new RegExp(TOKENS.map((pattern) => pattern.source).join("|"), "y");
  /** @type {XmlElement[]} The document, and then the elements that are open. */
  const open = [{ name: "", attributes: [], children: [] }];
  let count = 0;

  while (token.lastIndex < source.length) {
    const position = token.lastIndex;
    const parent = open[open.length - 1];
    const found = token.exec(source)?.groups;
    if (!found || (found.closed && found.closed !== parent.name)) {
      throw new Error(`invalid XML on line ${source.slice(0, position).split("\n").length}`);
    }

    if (found.text) parent.children.push(decodeEntities(found.text));
    if (found.literal) parent.children.push(found.literal);
    if (found.closed) open.pop();
    if (!found.opened) continue;

    const element = { name: found.opened, attributes: readAttributes(found.attributes), children: [] };
    parent.children.push(element);
    if (!found.empty) open.push(element);
    count += 1;
    if (count > ELEMENTS_MAX) throw new Error(`it has more than ${ELEMENTS_MAX} elements`);
    if (open.length > DEPTH_MAX) throw new Error(`its elements are nested more than ${DEPTH_MAX} deep`);
  }

  const [root] = childElements(open[0]);
  if (open.length > 1 || !root) throw new Error("the file ends too early");
  return root;
}

/** @type {(element: XmlElement) => XmlElement[]} */
export const childElements = ({ children }) => children.filter((child) => typeof child !== "string");

/** @type {(element: XmlElement, name: string) => string | undefined} */
export const attributeOf = ({ attributes }, name) => attributes.find(([key]) => key === name)?.[1];

/** @type {(element: XmlElement | undefined) => string} */
export const textOf = (element) => element?.children.filter((child) => typeof child === "string").join("") ?? "";

/**
 * The first descendant that passes a test.
 * @type {(element: XmlElement, test: (element: XmlElement) => boolean) => XmlElement | undefined}
 */
export function findElement(element, test) {
  for (const child of childElements(element)) {
    const found = test(child) ? child : findElement(child, test);
    if (found) return found;
  }
  return undefined;
}
