// Checks that each button in a post's prose names one of its figures, and an action of that figure.
import { dirname, join } from "node:path";
import { isSameName, resolveTarget, targetIn } from "../embed/fence/button-target.js";
import { parseFence } from "../embed/fence/parse.js";
import { readDocument } from "./figures.mjs";
import { decodeEntities, looseFence } from "./markdown.mjs";

/** @import { Candidate } from "../embed/fence/button-target.js" */
/** @import { Result } from "./figures.mjs" */
/** @typedef {Awaited<ReturnType<typeof readDocument>>} Document */

/** Captures the address of a link, a link definition or an `href`, or else the value of `data-netsplit`. */
const BUTTON = /(?:\]\(\s*<?|\]:[ \t]*<?|\b(?:href|to)=\{?["']?)([^\s"'<>()]*#\/?netsplit:[^\s"'<>()]*)|\bdata-netsplit=\{?["']?([^\s"'<>{}]+|(?<=["']))/g;
const ELEMENT = /<(netsplit-lab|img)\b((?:"[^"]*"|'[^']*'|[^>"'])*)>/gi;
/** Captures an image's address, and the id in Pandoc's or MkDocs's attributes after it. */
const IMAGE = /!\[[^\]]*\]\(\s*<?([^\s)>]+)[^)]*\)(?:\{[^}]*#([^\s}]+))?/g;
const ID_FIELD = /(?:^|>)[ \t]*id\s*=\s*["']([^"']+)/gm;
/** How Liquid, Quarto, mdBook, MkDocs, MyST, VitePress, Slidev and MDX include another file. */
const INCLUDE = /\{%-?\s*(?:include|render)|\{\{\s*[<%#]\s*include|--8<--|\{include\}|<!--\s*@include|^src:.*\.md|^import\s.*\.mdx?["']/m;

/** @type {(attributes: string, name: string) => string | undefined} */
function attribute(attributes, name) {
  const [, ...values] = new RegExp(`(?:^|\\s)${name}=(?:"([^"]*)"|'([^']*)'|([^\\s"']+))`, "i").exec(attributes) ?? [];
  const value = values.find((text) => text !== undefined);
  return value && decodeEntities(value);
}

/**
 * The ids in a text that cannot be read as a fence. Their actions are not known.
 * @type {(text: string) => Candidate[]}
 */
const idsIn = (text) => Array.from(text.matchAll(ID_FIELD), ([, id]) => ({ id }));

/** @type {(text: string) => Candidate} */
function figureOfFence(text) {
  try {
    const { id = "", actions } = parseFence(text);
    return { id, actions: Object.keys(actions) };
  } catch {
    // The fence's error is reported at its own line.
    return idsIn(text)[0] ?? { id: "" };
  }
}

/**
 * Resolves with nothing if the image is not a file beside the post, as with an address that starts at the site's root.
 * @type {(path: string, address: string) => Promise<Candidate | undefined>}
 */
async function figureOfImage(path, address) {
  try {
    const { fences } = await readDocument(join(dirname(path), decodeURI(address.replace(/[?#].*/, ""))));
    return figureOfFence(fences[0].text);
  } catch {
    return undefined;
  }
}

/**
 * The figures of a post. `visible` is its prose without comments, and `doubt` says where it may have other figures.
 * @type {(path: string, document: Document, visible: string) => Promise<{ figures: Candidate[], doubt?: string }>}
 */
async function findFigures(path, { text, fences, ignored, prose }, visible) {
  const loose = ignored.flatMap((start) => looseFence(text, start) ?? []);
  const figures = [...fences, ...loose].map((fence) => figureOfFence(fence.text));
  const images = Array.from(visible.matchAll(IMAGE), ([, address, id]) => ({ address, id: /** @type {string | undefined} */ (id) }));
  for (const [, tag, attributes] of visible.matchAll(ELEMENT)) {
    const id = attribute(attributes, "id");
    const fence = attribute(attributes, "figure");
    const figure = fence ? figureOfFence(fence) : { id: "" };
    if (tag.toLowerCase() === "img") images.push({ address: attribute(attributes, "src") ?? "", id });
    else figures.push({ ...figure, id: id ?? figure.id });
  }

  let doubt = INCLUDE.test(prose) ? "an included file" : undefined;
  for (const { address, id } of images.filter((image) => /\.netsplit/i.test(image.address))) {
    const figure = await figureOfImage(path, address);
    figures.push({ ...figure, id: id ?? figure?.id ?? "" });
    if (!figure && !id) doubt = `${address}, which cannot be read`;
  }

  // A block that is skipped may be a figure too.
  if (ignored.length > 0) figures.push(...idsIn(visible).filter(({ id }) => figures.every((known) => known.id !== id)));
  return { figures, doubt };
}

/**
 * Returns a result for each button that leads nowhere, or that cannot be checked.
 * @type {(path: string, document: Document) => Promise<Result[]>}
 */
export async function checkButtons(path, document) {
  const visible = document.prose.replace(/<!--[^]*?-->|\{\/\*[^]*?\*\/\}/g, (comment) => comment.replace(/[^\n]/g, " "));
  const buttons = [...visible.matchAll(BUTTON)];
  if (buttons.length === 0) return [];
  const { figures, doubt } = await findFigures(path, document, visible);

  /** @type {Result[]} */
  const results = [];
  let line = 1;
  let offset = 0;
  for (const { 1: address, 2: value, index } of buttons) {
    line += visible.slice(offset, index).split("\n").length - 1;
    offset = index;

    const target = address ? targetIn(address) : value;
    try {
      resolveTarget(target, figures);
    } catch (error) {
      const isElsewhere = doubt && !figures.some(({ id }) => isSameName(id, target.split(":")[0]));
      if (isElsewhere) results.push({ line, errors: [], skipped: `the figure of the button ${target} may be in ${doubt}` });
      else results.push({ line, errors: [{ line, message: `button ${target}: ${/** @type {Error} */ (error).message}` }] });
    }
  }
  return results;
}
