// Draws the PNGs of the site: app icons and link previews. The renderer is wasm and sees only the page's own font, so a build
// needs no browser and gives the same bytes everywhere.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { Resvg, initWasm } from "@resvg/resvg-wasm";
import { escaped, source } from "./built.mjs";

await initWasm(readFileSync(createRequire(import.meta.url).resolve("@resvg/resvg-wasm/index_bg.wasm")));
const font = { fontBuffers: [readFileSync(new URL("../../../assets/fonts/inter.woff2", import.meta.url))] };

/** A colour of the light theme. */
const colour = (name) => source("style/netsplit.css").match(`--${name}: (#\\w+)`)[1];

function png(width, height, shapes) {
  const ground = `<rect width="100%" height="100%" fill="${colour("ground")}"/>`;
  const svg = new Resvg(`<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}">${ground}${shapes}</svg>`, { font });
  const image = svg.render();
  const bytes = image.asPng();
  image.free();
  svg.free();
  return bytes;
}

/** With a margin, so that it survives being cut to a circle. */
export const icon = (size) => png(size, size, source("assets/icon.svg").replace("<svg ", '<svg x="12%" y="12%" width="76%" height="76%" '));

const wrapped = (words, letters) => words.match(new RegExp(`\\S.{0,${letters - 1}}(?=\\s|$)|\\S+`, "g"));

/** The renderer knows one weight of a variable font, so an outline makes text bold. */
const text = (markup, y, size, ink, outline = 0) =>
  `<text x="64" y="${y}" font-size="${size}" fill="${colour(ink)}" stroke="${colour(ink)}" stroke-width="${outline}">${markup}</text>`;

/** What a shared link shows: words on the left, a lab's card (SVG, 640 by 600) on the right. */
export function preview({ title, summary }, card) {
  const [heading, words] = [wrapped(title, 19), wrapped(summary, 35)];
  const top = 375 - (heading.length * 60 + words.length * 38) / 2;
  const shapes = [
    `<g transform="translate(570 30) scale(.95)">${card}</g>`,
    text(`net<tspan fill="${colour("fault")}" stroke="${colour("fault")}">/</tspan>split`, 92, 34, "ink", 1.2),
    ...heading.map((line, at) => text(escaped(line), top + at * 60, 50, "ink", 1.6)),
    ...words.map((line, at) => text(escaped(line), top + heading.length * 60 + at * 38, 26, "mute")),
  ];
  return png(1200, 630, shapes.join(""));
}
