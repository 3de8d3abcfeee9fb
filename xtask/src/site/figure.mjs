// The markup of a figure. An animation is an image, which fence.js turns into a player. A still and its caption set the size of
// their figure, and assets/site/figures.js lays the live lab over them.
import { posix } from "node:path";
import { escaped } from "./built.mjs";

/** @typedef {{ text: (file: string) => string }} Files */
/**
 * @typedef {object} Figure
 * @property {string} file The still's path in the site, without `.svg`. It is in the folder of the page.
 * @property {string} caption
 * @property {string} address The query that opens the same run in the app.
 * @property {Record<string, string>} attributes Those of the <netsplit-lab>.
 * @property {boolean} isFirst Whether the still loads with the page, instead of when the reader gets near.
 * @property {string[]} [anchors] More ids that lead to the figure.
 */

/** @param {string} svg */
function sizeAttributes(svg) {
  const length = (/** @type {string} */ name) => Math.round(Number(svg.match(` ${name}="([\\d.]+)"`)?.[1]));
  return `width="${length("width")}" height="${length("height")}"`;
}

/** The description is XML text, so only its quotes may still need escaping. @param {string} svg */
const descriptionOf = (svg) => svg.match(/<desc[^>]*>([^<]+)</)?.[1].replaceAll('"', "&#34;");

/** @param {boolean} isFirst */
const priority = (isFirst) => (isFirst ? 'fetchpriority="high"' : 'loading="lazy"');

/** @param {string[]} ids */
const anchorsHtml = (ids) => ids.map((id) => `<span id="${escaped(id)}"></span>`).join("");

/** @param {string} address */
const labLink = (address) => `<a href="../../?${escaped(address)}">Open in the lab</a>`;

/** @type {(files: Files, file: string, imageAttributes: string) => string} */
function sourcesHtml(files, file, imageAttributes) {
  const name = escaped(posix.basename(file));
  return `<source media="screen and (max-width: 599px)" srcset="${name}-narrow.svg" ${sizeAttributes(files.text(`${file}-narrow.svg`))}>
<img src="${name}.svg" ${sizeAttributes(files.text(`${file}.svg`))} ${imageAttributes}>`;
}

/** @param {Record<string, string | undefined>} attributes */
const attributesHtml = (attributes) => Object.entries(attributes).map(([key, value]) => `${key}="${escaped(value)}"`).join(" ");

/**
 * A figure without a still, which starts as the reader gets near.
 * @param {Record<string, string | undefined>} attributes
 */
export const liveFigureHtml = (attributes) => `<netsplit-lab class="without-still" ${attributesHtml(attributes)}></netsplit-lab>\n`;

/**
 * @param {Files} files
 * @param {Figure} figure
 */
export function figureHtml(files, { file, caption, address, attributes, isFirst, anchors = [] }) {
  const alt = descriptionOf(files.text(`${file}.svg`)) ?? escaped(caption);
  return `<figure class="still">${anchorsHtml(anchors)}
<picture>${sourcesHtml(files, file, `${priority(isFirst)} alt="${alt}"`)}</picture>
<netsplit-lab loading="click" inert ${attributesHtml(attributes)}></netsplit-lab>
<figcaption><button type="button">Play</button> <span>${escaped(caption)}</span> ${labLink(address)}</figcaption>
</figure>
`;
}

/**
 * An animation in the folder of the page.
 * @type {(svg: string, image: { file: string, id?: string, isFirst?: boolean }) => string}
 */
export function animationHtml(svg, { file, id, isFirst = false }) {
  const attributes = attributesHtml({ src: posix.basename(file), ...(id && { id }) });
  return `<img ${attributes} ${sizeAttributes(svg)} ${priority(isFirst)} alt="${descriptionOf(svg)}">`;
}

/**
 * An animation in an article. `caption` is for a figure that does not draw its own.
 * @type {(svg: string, figure: Pick<Figure, "file" | "address" | "isFirst"> & { id?: string, caption?: string, anchors: string[] }) => string}
 */
export function animatedFigureHtml(svg, { caption, address, anchors, ...image }) {
  return `<figure class="animated">${anchorsHtml(anchors)}
${animationHtml(svg, image)}
<figcaption>${caption ? `<span>${escaped(caption)}</span> ` : ""}${labLink(address)}</figcaption>
</figure>
`;
}
