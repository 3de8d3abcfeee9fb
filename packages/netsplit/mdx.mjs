// Reads the blocks of an MDX text with MDX's own parser. MDX has no indented code and no blocks of HTML, and its comments are
// expressions. Within a paragraph, tags and expressions stay plain text, because generators extend them, and no fence depends on them.
import { Parser } from "acorn";
import acornJsx from "acorn-jsx";
import { fromMarkdown } from "mdast-util-from-markdown";
import { htmlFlow } from "micromark-core-commonmark";
import { mdxExpression } from "micromark-extension-mdx-expression";
import { mdxJsx } from "micromark-extension-mdx-jsx";
import { mdxMd } from "micromark-extension-mdx-md";
import { mdxjsEsm } from "micromark-extension-mdxjs-esm";

/** @import { Block } from "./markdown.mjs" */
/** @import { Nodes } from "mdast" */
/** @import { Extension, Token } from "micromark-util-types" */

/** @type {Parameters<typeof mdxjsEsm>[0]} */
const JAVASCRIPT = { acorn: Parser.extend(acornJsx()), acornOptions: { ecmaVersion: "latest", sourceType: "module" }, addResult: true };
const MDX = [mdxMd(), mdxjsEsm(JAVASCRIPT), { flow: mdxExpression(JAVASCRIPT).flow }, { flow: mdxJsx(JAVASCRIPT).flow }];
/** A formula between `$$` lines. With remark-math, its braces are not JavaScript. */
const FORMULA = /^[ \t>]*\$\$(?:(?!```|~~~)[^])*?\$\$/gm;
const FENCE_LINE = /^ *(`{3,}) *(\S*)/;

/**
 * Docusaurus also takes HTML comments. This enables CommonMark's blocks of HTML for them alone.
 * @param {string} text
 * @returns {Extension}
 */
function htmlComments(text) {
  /** @type {typeof htmlFlow.tokenize} */
  function tokenize(effects, ok, nok) {
    return text.startsWith("<!--", this.now().offset) ? htmlFlow.tokenize.call(this, effects, ok, nok) : nok;
  }
  return { flow: { ["<".charCodeAt(0)]: { ...htmlFlow, name: "htmlComment", tokenize } } };
}

/**
 * Blanks the first and last line of each `mdx-code-block`, whose content Docusaurus reads as part of the page.
 * @param {string} text
 */
function unwrapCodeBlocks(text) {
  const lines = text.split("\n");
  /** @type {{ marker: string, isWrapper: boolean }[]} */
  const open = [];
  for (const [index, line] of lines.entries()) {
    const [, marker, language] = FENCE_LINE.exec(line) ?? [];
    if (!marker || line.includes("`", line.indexOf(marker) + marker.length)) continue;

    const innermost = open.at(-1);
    if (innermost && !language && marker.length >= innermost.marker.length) {
      open.pop();
      if (innermost.isWrapper) lines[index] = "";
    } else if (!innermost || innermost.isWrapper) {
      const isWrapper = language === "mdx-code-block";
      open.push({ marker, isWrapper });
      if (isWrapper) lines[index] = "";
    }
  }
  return lines.join("\n");
}

/**
 * Throws an error with a `line` if the text is not valid MDX.
 * @param {string} text
 * @returns {Block[]}
 */
export function mdxBlocks(text) {
  /** @type {Block[]} */
  const blocks = [];

  /** @type {(token: Token) => undefined} */
  function mdxFlowExpression({ start, end, estree }) {
    if (estree?.body.length === 0) blocks.push({ type: "comment", info: "", content: "", start: start.line - 1, end: end.line });
  }

  /** @param {Nodes} node */
  function visit(node) {
    if ("children" in node) node.children.forEach(visit);
    if (!node.position) return;

    const lines = { start: node.position.start.line - 1, end: node.position.end.line };
    if (node.type === "html") blocks.push({ type: "comment", info: "", content: "", ...lines });
    if (node.type === "code") {
      const info = [node.lang, node.meta].filter(Boolean).join(" ");
      blocks.push({ type: "fence", info, content: node.value && `${node.value}\n`, ...lines });
    }
  }

  const source = unwrapCodeBlocks(text.replace(/\r\n?/g, "\n")).replace(FORMULA, (formula) => formula.replaceAll("{", "("));
  const extensions = [...MDX, htmlComments(source)];
  visit(fromMarkdown(source, { extensions, mdastExtensions: [{ enter: { mdxFlowExpression } }] }));
  return blocks.sort((a, b) => a.start - b.start);
}
