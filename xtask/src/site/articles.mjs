// Reads and renders the articles in assets/articles/. docs/WRITING-A-LAB.md has an example.
//
// - The first of the header's `labs` gives the topic and the preview picture. `explainer = "ID"` opens the article with a tour of one of them.
// - Each figure needs an `id`, a `caption`, and a `lab` or a built-in `tour`. A scenario has the first two after its fence's language:
//   `netsplit ID: CAPTION`. A false claim or a warning in a scenario stops the site's build.
// - A scenario, or a figure with `until`, `loop` or `step`, is drawn ahead as an animation (docs/FIGURES.md). It starts at `at`, so leave
//   a second of playback before the action.
// - Any other figure waits for Play, and so does one with `paused`, `loading = "click"`, `guide`, `lens` or `controls`. Until then it
//   shows the moment `still`: by default `until`, the end of `loop`, or `at`.
import { existsSync, readdirSync } from "node:fs";
import MarkdownIt from "markdown-it";
import { TomlError, parse } from "smol-toml";
import { BUILT_IN_ACTIONS, FenceError, parseFence } from "../../../packages/embed/fence/parse.js";
import { PICTURE_ENDING } from "../../../packages/embed/fence/picture-name.js";
import { labs as allLabs } from "../labs.mjs";
import { escaped, source } from "./built.mjs";
import { animatedFigureHtml, figureHtml, liveFigureHtml } from "./figure.mjs";
import { readTours } from "./tours.mjs";

/** @typedef {ReturnType<typeof markdown.parse>[number]} Token */
/** @typedef {ReturnType<typeof parseArticle>} Article */
/** @typedef {ReturnType<typeof parseFence> & { token: Token, file: string, isAnimated: boolean }} ArticleFigure */

const FOLDER = "assets/articles/";
const markdown = new MarkdownIt({ typographer: true });

/** @type {(id: string, line: number, message: string) => Error} */
const errorAt = (id, line, message) => new Error(`${FOLDER}${id}.md:${line}: ${message}`);
/** @param {Token} token */
const lineOf = (token) => (token.map?.[0] ?? 0) + 1;

/** @type {(id: string, text: string) => { title: string, summary: string, labs: string[], explainer?: string }} */
function parseFrontMatter(id, text) {
  try {
    const { title, summary, labs, explainer } = parse(text);
    if (typeof title !== "string" || typeof summary !== "string" || !Array.isArray(labs) || labs.length === 0) {
      throw errorAt(id, 1, "an article starts with title, summary and labs, between two +++ lines");
    }
    const unknown = labs.find((lab) => !allLabs.some((known) => known.id === lab));
    if (unknown) throw errorAt(id, 1, `labs: there is no lab "${unknown}"`);
    const tour = labs.map(String).flatMap(readTours).find((known) => known.id === explainer);
    if (explainer !== undefined && !tour) throw errorAt(id, 1, `explainer: the article's labs have no tour "${explainer}"`);
    return { title, summary, labs: labs.map(String), explainer: tour?.id };
  } catch (error) {
    throw error instanceof TomlError ? errorAt(id, error.line + 1, error.message) : error;
  }
}

/**
 * Whether a figure plays to an end without its reader, and shows only its stage.
 * @param {ReturnType<typeof parseFence>} figure
 */
function playsByItself({ scenario, until_us, loop, query, attributes }) {
  if (scenario) return true;
  const waits = attributes.paused === "true" || attributes.loading === "click" || attributes.guide === "true";
  return Boolean(until_us ?? loop ?? query.step) && !waits && !query.lens && !attributes.controls;
}

/** @type {(id: string, tokens: Token[]) => ArticleFigure[]} */
function parseFigures(id, tokens) {
  /** @type {ArticleFigure[]} */
  const figures = [];
  for (const token of tokens.filter(({ type, info }) => type === "fence" && /^\s*netsplit(\s|$)/.test(info))) {
    try {
      const figure = parseFence(token.content);
      // A scenario has no fields, so these two follow the fence's language.
      if (figure.scenario) [, figure.id, figure.caption] = /netsplit +([\w-]+): +(.*\S)/.exec(token.info) ?? [];
      if (!figure.id || !figure.caption) throw new FenceError("a figure in an article needs an id and a caption", 0);
      if (figures.some((other) => other.id === figure.id)) throw new FenceError(`id: "${figure.id}" is used twice`, 0);
      if (figure.attributes.run) throw new FenceError("run: a still needs a lab or a tour", 0);
      figures.push({ ...figure, token, file: `articles/${id}/${figure.id}`, isAnimated: playsByItself(figure) });
    } catch (error) {
      throw error instanceof FenceError ? errorAt(id, lineOf(token) + error.line, error.message) : error;
    }
  }
  return figures;
}

/** @param {ArticleFigure} figure */
const buttonTargets = ({ id, actions }) => [...BUILT_IN_ACTIONS, ...Object.keys(actions)].map((action) => `netsplit:${id}:${action}`);

/** @type {(id: string, tokens: Token[], figures: ArticleFigure[]) => void} */
function checkButtons(id, tokens, figures) {
  const known = figures.flatMap(buttonTargets);
  for (const token of tokens) {
    const targets = (token.children ?? []).map((child) => markdown.normalizeLinkText(String(child.attrGet("href") ?? "")));
    const broken = targets.find((target) => target.startsWith("#netsplit:") && !known.includes(target.slice(1)));
    if (broken) throw errorAt(id, lineOf(token), `${broken}: there is no such figure or action`);
    const missing = targets.find((target) => /^\.\.\/[\w-]+\/$/.test(target) && !existsSync(new URL(`../../../assets/articles/${target.slice(3, -1)}.md`, import.meta.url)));
    if (missing) throw errorAt(id, lineOf(token), `${missing}: there is no such article`);
  }
}

/**
 * @param {string} id
 * @param {string} text
 */
export function parseArticle(id, text) {
  const [header = "", fields = ""] = text.match(/^\uFEFF?\+\+\+[ \t]*\r?\n(.*?\n)\+\+\+/s) ?? [];
  const about = parseFrontMatter(id, fields);
  // Blank lines in place of the front matter keep the line numbers.
  const tokens = markdown.parse(header.replace(/[^\n]/g, "") + text.slice(header.length), {});
  const figures = parseFigures(id, tokens);
  checkButtons(id, tokens, figures);
  const prose = tokens.filter(({ type }) => type === "inline").map(({ content }) => content);
  return { id, ...about, tokens, figures, prose: prose.join(" ").replace(/\s+/g, " ") };
}

export function readArticles() {
  const files = readdirSync(new URL(`../../../${FOLDER}`, import.meta.url)).filter((file) => file.endsWith(".md"));
  return files.sort().map((file) => parseArticle(file.replace(/\.md$/, ""), source(FOLDER + file)));
}

/** @type {(article: Article) => import("./animations.mjs").AnimationJob[]} */
export function articleAnimations({ id, figures }) {
  const animated = figures.filter(({ isAnimated }) => isAnimated);
  return animated.map(({ file, token }) => ({ file: file + PICTURE_ENDING, source: token.content, place: `${FOLDER}${id}.md:${lineOf(token)}` }));
}

/** @type {(article: Article) => import("./stills.mjs").StillJob[]} */
export function articleStills({ figures }) {
  const waiting = figures.filter(({ isAnimated }) => !isAnimated);
  return waiting.map(({ file, query: { tour, step = 1, ...query }, commands, still_us, until_us, loop, at_us }) => {
    const run = tour ? { query, tour, step: Number(step) } : { query, commands };
    return { ...run, file, at_us: still_us ?? until_us ?? loop?.to_us ?? at_us };
  });
}

/** @param {ArticleFigure} figure */
function appAddress({ query, commands, scenario, at_us = 0 }) {
  if (scenario) return `#scenario=${encodeURIComponent(scenario)}`;
  const run = query.tour ? {} : { at: `${at_us}us`, do: JSON.stringify(commands) };
  return String(new URLSearchParams(Object.entries({ ...query, ...run })));
}

/**
 * @param {import("./figure.mjs").Files | undefined} files The folder with the stills. A draft has none.
 * @param {import("./animations.mjs").Animations} animations
 * @param {Article} article
 */
export function articleHtml(files, animations, { title, explainer, tokens, figures }) {
  const { renderer, options } = new MarkdownIt();
  const { fence: codeBlock } = renderer.rules;
  renderer.rules.fence = (all, index, ...rest) => {
    const figure = figures.find(({ token }) => token === all[index]);
    // A block that scrolls sideways must be reachable by keyboard.
    if (!figure) return codeBlock(all, index, ...rest).replace("<pre", '<pre tabindex="0"');
    const { file, caption = "", token } = figure;
    // Without JavaScript, a button is a link to its figure.
    const anchors = buttonTargets(figure);
    const isFirst = !explainer && figure === figures[0];
    const attributes = { figure: token.content, ...(figure.scenario && { id: figure.id, label: caption }) };
    const address = appAddress(figure);
    const svg = animations.get(file + PICTURE_ENDING);
    if (svg) return animatedFigureHtml(svg, { file: file + PICTURE_ENDING, id: figure.id, caption: figure.scenario && caption, anchors, address, isFirst });
    if (!files || figure.isAnimated) return liveFigureHtml(attributes);
    return figureHtml(files, { file, caption, anchors, address, attributes, isFirst });
  };
  renderer.rules.heading_open = (all, index) => {
    const slug = all[index + 1].content.toLowerCase().match(/[\p{L}\p{N}]+/gu)?.join("-");
    return `<${all[index].tag} id="${slug}"><a href="#${slug}">`;
  };
  renderer.rules.heading_close = (all, index) => `</a></${all[index].tag}>\n`;
  // A number stays on the line of its unit.
  renderer.rules.text = (all, index) => escaped(all[index].content).replace(/(?<=\d) (?=ms\b)/g, "&nbsp;");
  const opening = explainer ? `<netsplit-lab class="explainer" tour="${escaped(explainer)}" label="${escaped(title)}, step by step"></netsplit-lab>\n` : "";
  return opening + renderer.render(tokens, options, {});
}
