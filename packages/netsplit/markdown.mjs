// Finds the `netsplit` fences of a Markdown text, and replaces them without touching any other line.
import MarkdownIt from "markdown-it";
import { isFigureLanguage } from "../embed/fence/language.js";
import { mkdocs } from "./mkdocs.mjs";
import { blankOptions, readDirective } from "./myst.mjs";

/**
 * @typedef {object} Fence
 * @property {string} text
 * @property {number} start The index of its opening line.
 * @property {number} end The index of the line after it.
 * @property {boolean} isClosed
 */

/**
 * @typedef {object} Block A part of a text that may be a figure, or may show one without being one.
 * @property {"fence" | "comment" | "listing" | "indented"} type
 * @property {string} info
 * @property {string} content
 * @property {number} start
 * @property {number} end
 */

/** Each captures a block's language: in a fence, a MyST directive, reStructuredText, a Hugo or Jekyll tag, HTML, and a component of MDX. */
const BLOCK_STARTS = [
  /^(?:[\s>]|[-*+:]\s|\d+[.)]\s|<[^<>]*>)*(?:`{3,}|~{3,})([^`]*$)/,
  /^[\s>]*(?:`{3,}|~{3,}|:{3,})\s*\{(?:code|code-block|sourcecode)\}(.*)/,
  /^[\s>]*\.\. (?:code|code-block|sourcecode)::(.*)/,
  /^[\s>]*\{(?:\{[<%]|%)\s*highlight\s+"?(.*)/,
  /^[\s>]*(?:<pre[^>]*>\s*)?<(?:pre|code)\s[^>]*?(?:class(?:Name)?="(?:language-)?|data-lang(?:uage)?=")(?=netsplit)(.*)/i,
  /^[\s>]*<Code(?:Block)?\s[^>]*?lang(?:uage)?="(.*)/,
];
/** Captures the rule and the text between the rules. A field comes first, apart from comments; otherwise `---` is a thematic break. */
export const FRONT_MATTER = /^\s*(---|\+\+\+)[ \t]*([\r\n]+(?:#.*[\r\n]+)*(?:["']?[\w-]+["']? *[:=]|\[\w)[^]*?[\r\n])\1[ \t]*(?=[\r\n]|$)/;
const MARKER = /`{3,}|~{3,}/;
/** It may go on in the next line, but not in the next paragraph. */
const CODE_SPAN = /(?<![`\\])(`{1,2})(?!`)(?:.|\n(?![ \t]*(?:\n|```)))*?(?<!`)\1(?!`)/g;

/** @param {string} text */
const linesOf = (text) => text.split(/(?<=\n|\r(?!\n))/);

/**
 * Whether a line looks like the start of a code block in our language.
 * @param {string} line
 */
const startsBlock = (line) => BLOCK_STARTS.some((pattern) => isFigureLanguage(pattern.exec(line)?.[1] ?? ""));

/**
 * The blocks of CommonMark, also those in MkDocs's admonitions and tabs.
 * @param {string} text
 */
function markdownBlocks(text) {
  /** @type {Block[]} */
  const blocks = [];
  for (const { type, info, content, map } of new MarkdownIt({ html: true }).use(mkdocs).disable("inline").parse(text, {})) {
    if (!map) continue;
    const block = { info, content, start: map[0], end: map[1] };
    if (type === "fence") blocks.push({ ...block, type });
    else if (type === "code_block") blocks.push({ ...block, type: "indented" });
    else if (type === "html_block" && /^\s*<!--/.test(content)) blocks.push({ ...block, type: "comment" });
    else if (type === "html_block" && /^\s*<pre/.test(content)) blocks.push({ ...block, type: "listing" });
  }
  return blocks;
}

/**
 * Also returns the indexes of `ignored` lines: they start no fence here, but some generators may take them for one.
 * `prose` is the text with the same line numbers, but without its code.
 * @param {string} text
 * @param {(text: string) => Block[]} readBlocks The parser of the text's dialect.
 */
export function findFences(text, readBlocks = markdownBlocks) {
  const body = text.replace(FRONT_MATTER, (matter) => matter.replace(/[^\r\n]/g, " "));
  const unexplained = linesOf(text);
  const prose = linesOf(text).map((line) => line.replace(/[\r\n]+$/, ""));
  /** @type {Fence[]} */
  const fences = [];

  /** @type {(markdown: string, firstLine: number) => void} */
  function search(markdown, firstLine) {
    for (const { type, info, content, ...lines } of readBlocks(markdown)) {
      const start = firstLine + lines.start;
      const end = firstLine + lines.end;
      if (type === "indented") {
        // Some generators have no indented code, so a fence in it stays unexplained.
        if (!unexplained.slice(start, end).some(startsBlock)) prose.fill("", start, end);
        continue;
      }
      if (type !== "fence") {
        // A comment or a listing may show a fence. The listing itself may be a figure.
        unexplained.fill("", type === "listing" && startsBlock(unexplained[start]) ? start + 1 : start, end);
        continue;
      }

      // Only the reader of MDX looks into this block.
      if (info.trim() === "mdx-code-block") continue;

      const directive = readDirective(info);
      const isFigure = isFigureLanguage(directive?.body === "code" ? directive.argument : info);
      if (isFigure) {
        const isClosed = end - start === (content ? linesOf(content).length : 0) + 2;
        fences.push({ text: directive?.body === "code" ? blankOptions(content) : content, start, end, isClosed });
      }
      if (isFigure || !directive || directive.body === "code") {
        unexplained.fill("", start, end);
        prose.fill("", start, end);
      } else if (directive.body === "markdown") {
        search(content, start + 1);
      }
    }
  }

  search(body, 0);
  const ignored = unexplained.flatMap((line, index) => (startsBlock(line) ? [index] : []));
  return { fences, ignored, prose: prose.join("\n").replace(CODE_SPAN, (span) => span.replace(/[^\n]/g, " ")) };
}

/**
 * The fence that starts at an ignored line, if it is one in all but its place. Some generators take one within HTML, or with any indentation.
 * @param {string} text
 * @param {number} start
 * @returns {Fence | undefined}
 */
export function looseFence(text, start) {
  const lines = linesOf(text);
  const [, marker, info = ""] = /^\s*(`{3,}|~{3,})(.*)/.exec(lines[start]) ?? [];
  if (!isFigureLanguage(info)) return undefined;
  const last = lines.findIndex((line, index) => index > start && line.trim() === marker);
  if (last < 0) return undefined;
  const indentation = lines[start].indexOf(marker);
  const content = lines.slice(start + 1, last).map((line) => line.replace(new RegExp(`^[ \\t]{0,${indentation}}`), ""));
  return { text: content.join("").replace(/\r\n?/g, "\n"), start, end: last + 1, isClosed: true };
}

/**
 * Puts a paragraph in the place of each fence, within the same quote or list item.
 * @param {string} text
 * @param {{ fence: Fence, paragraph: string }[]} replacements In the order of the text.
 */
export function replaceFences(text, replacements) {
  const lines = linesOf(text);
  const hasText = (/** @type {number} */ index) => /[^\s>]/.test(lines[index] ?? "");
  const endingOf = (/** @type {number} */ index) => lines[index].match(/[\r\n]+$/)?.[0] ?? "";
  for (const { fence, paragraph } of replacements.toReversed()) {
    const { start, end } = fence;
    const [prefix] = lines[start].split(MARKER);
    const startsItem = /[^\s>]/.test(prefix);
    // Unlike a fence, a paragraph would merge with its neighbors.
    const blank = prefix.replace(/[^\s>]/g, " ").trimEnd() + endingOf(start);
    const before = hasText(start - 1) && !startsItem ? [blank] : [];
    lines.splice(start, end - start, ...before, prefix + paragraph + endingOf(end - 1), ...(hasText(end) ? [blank] : []));
  }
  return lines.join("");
}

/**
 * A picture, which is a link if there is an address.
 * @type {(alt: string, file: string, address?: string) => string}
 */
export function imageMarkdown(alt, file, address) {
  const destination = (/** @type {string} */ url) => url.replaceAll("(", "%28").replaceAll(")", "%29");
  const image = `![${alt.replace(/\s+/g, " ").replace(/[\\`*_[\]<>&{}|~$]/g, "\\$&")}](./${destination(encodeURIComponent(file))})`;
  return address ? `[${image}](${destination(address)})` : image;
}

/** Decodes the entities in the text of an SVG. @param {string} text */
export const decodeEntities = (text) => text.replace(/&\w+;/g, new MarkdownIt().utils.unescapeAll);
