// The markup of a figure. The still and its caption set the size, and assets/site/figures.js lays the live lab over them.
import { posix } from "node:path";
import { escaped } from "./built.mjs";

/** @typedef {{ text: (file: string) => string }} Files */
/**
 * @typedef {object} Figure
 * @property {string} file The still's path in the site, without `.svg`. It is in the folder of the page.
 * @property {string} [startFile] A still of the first moment. A figure that has one plays when it comes into view.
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
export function figureHtml(files, { file, startFile, caption, address, attributes, isFirst, anchors = [] }) {
  // The description is XML text, so only its quotes may still need escaping.
  const alt = files.text(`${file}.svg`).match(/<desc[^>]*>([^<]+)</)?.[1].replaceAll('"', "&#34;") ?? escaped(caption);
  return `<figure>${anchors.map((id) => `<span id="${escaped(id)}"></span>`).join("")}
${startFile ? `<picture class="start">${sourcesHtml(files, startFile, 'loading="lazy" alt=""')}</picture>` : ""}
<picture class="result">${sourcesHtml(files, file, `${isFirst ? 'fetchpriority="high"' : 'loading="lazy"'} alt="${alt}"`)}</picture>
<netsplit-lab loading="click" inert ${attributesHtml(attributes)}></netsplit-lab>
<figcaption><button type="button">Play</button> <span>${escaped(caption)}</span> <a href="../../?${escaped(address)}">Open in the lab</a></figcaption>
</figure>
`;
}
