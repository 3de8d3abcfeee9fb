// Finds the parts of a post that its generator may leave out, such as a template's comments. `render --into` draws no fence in them.
// A part without an end lasts to the end of the post, because leaving out too much does no harm.

/**
 * @typedef {object} Syntax
 * @property {string} name
 * @property {RegExp} start
 * @property {RegExp | ((start: RegExpExecArray) => RegExp)} end
 * @property {RegExp} [nested] The start of an inner part, which has an end of its own.
 */

const LIQUID_COMMENT = /\{%-?\s*comment\b/g;
const CONDITION = /\{%-?\s*(?:if|unless)\b/g;

/** @type {Syntax[]} */
const SYNTAXES = [
  { name: "an HTML comment", start: /<!--/g, end: /-->/g },
  // MDX, and Hugo's templates.
  { name: "a comment", start: /\{\s*\/\*/g, end: /\*\/\s*\}/g },
  { name: "a Liquid comment", start: LIQUID_COMMENT, end: /\{%-?\s*endcomment\b/g, nested: LIQUID_COMMENT },
  // Jinja, Nunjucks and Tera. A `{#id}` is an attribute.
  { name: "a template's comment", start: /\{#(?![\w-][^\n}]*\})/g, end: /#\}/g },
  { name: "a template's condition", start: CONDITION, end: /\{%-?\s*end(?:if|unless)\b/g, nested: CONDITION },
  { name: "a comment shortcode", start: /\{\{[<%]\s*comment\s*[>%]/g, end: /\{\{[<%]\s*\/\s*comment\b/g },
  // Obsidian and Quartz.
  { name: "a comment", start: /^%%/gm, end: /%%/g },
  { name: "conditional content", start: /^[ \t]*:{3,}.*\b(?:content-hidden\b|content-visible\b.*-(?:profile|meta)\b)/gm, end: /^[ \t]*:{3,}[ \t]*$/gm, nested: /^[ \t]*:{3,} *[^:\s]/gm },
  {
    name: "a directive that may be hidden",
    start: /^[ \t]*(`{3,}|~{3,}|:{3,})\s*\{(?:comment\}|todo\}|ifconfig\}|only\}(?! *html *$))/gm,
    end: ([, marker]) => new RegExp(`^[ \\t]*${marker}+[ \\t]*$`, "gm"),
  },
  // Slidev: from the end of a slide's front matter to the next slide.
  { name: "a hidden slide", start: /^(?:hide|disabled): *true *\n(?:.+\n)*?---/gm, end: /^---/gm },
];

/** @type {(pattern: RegExp, text: string, offset: number) => RegExpExecArray | null} */
function search(pattern, text, offset) {
  pattern.lastIndex = offset;
  return pattern.exec(text);
}

/**
 * The offset after a part's end.
 * @type {(prose: string, syntax: Syntax, start: RegExpExecArray) => number}
 */
function endOf(prose, { end, nested }, start) {
  const { source } = end instanceof RegExp ? end : end(start);
  const boundary = new RegExp(nested ? `(${source})|${nested.source}` : `(${source})`, "gm");
  boundary.lastIndex = start.index + start[0].length;

  let depth = 1;
  for (const match of prose.matchAll(boundary)) {
    depth += match[1] === undefined ? 1 : -1;
    if (depth === 0) return match.index + match[0].length;
  }
  return prose.length;
}

/**
 * The name of the hidden part that a line is in, if there is one.
 * @param {string} prose A post without its code, as from `findFences`.
 * @param {number} line Its index.
 */
export function hiddenPartAt(prose, line) {
  const offset = prose.split("\n", line).reduce((sum, { length }) => sum + length + 1, 0);
  for (const syntax of SYNTAXES) {
    let start = search(syntax.start, prose, 0);
    while (start && start.index < offset) {
      const end = endOf(prose, syntax, start);
      if (end > offset) return syntax.name;
      start = search(syntax.start, prose, end);
    }
  }
  return undefined;
}
