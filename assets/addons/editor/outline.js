// Finds the steps and labels of a tour's text, even if it has errors. The page validates the text.

/** Comments and strings are matched too, so that a `[[step]]` inside one does not count. */
const COMMENT_OR_STRING = /#.*|"""(?:\\[^]|[^\\])*?"{3,5}|'''[^]*?'{3,5}|"(?:\\.|[^"\\\n])*"?|'[^'\n]*'?/;
const STEP_HEADER = /^[ \t]*\[\[[ \t]*(?:step|"step"|'step')[ \t]*\]\]/;
const SCANNER = new RegExp(`${COMMENT_OR_STRING.source}|(${STEP_HEADER.source})`, "gm");

/** Returns the first line of each step, counted from 1. @param {string} text */
export function stepLines(text) {
  const lines = [];
  let [line, offset] = [1, 0];
  for (const match of text.matchAll(SCANNER)) {
    if (!match[1]) continue;
    line += text.slice(offset, match.index).split("\n").length - 1;
    offset = match.index;
    lines.push(line);
  }
  return lines;
}

/** Returns the first one-line string with this key, as it is written. @param {string} text @param {string} key */
export const peek = (text, key) => new RegExp(`^${key} *= *(["'])(.{1,200}?)\\1 *(#|$)`, "m").exec(text)?.[2];
