// The little that the editor knows of TOML: enough to colour a half-written text and find its steps.
// Whether a text is a valid tour is for the page to say.

const TOKEN = new RegExp(
  [
    /(?<comment>#.*)/,
    /(?<string>"""(?:\\[^]|[^\\])*?"{3,5}|'''[^]*?'{3,5}|"(?:\\.|[^"\\\n])*"?|'[^'\n]*'?)/,
    /(?<step>^[ \t]*\[\[[ \t]*(?:step|"step"|'step')[ \t]*\]\])/,
    /(?<table>^[ \t]*\[\[?[a-z][\w. -]*\]\]?)/,
    /(?<key>[\w-]+(?=[ \t]*=))/,
    /(?<plain>[\w-]+|\n|[^\w\n"'#-]+)/,
  ].map(({ source }) => source).join("|"),
  "gm",
);

/** A text's lines, each with its `tokens` as [kind, text] and the `step` that it is in: -1 above the first. */
export function linesOf(text) {
  const lines = [{ tokens: [], step: -1 }];
  for (const { groups } of text.matchAll(TOKEN)) {
    const [kind, token] = Object.entries(groups).find(([, found]) => found !== undefined);
    if (kind === "step") lines.at(-1).step += 1;
    token.split("\n").forEach((part, index) => {
      if (index > 0) lines.push({ tokens: [], step: lines.at(-1).step });
      if (part) lines.at(-1).tokens.push([kind, part]);
    });
  }
  return lines;
}

/** The first one-line string with this key, as it is written. Good for a label, even if the text is broken. */
export const peek = (text, key) => new RegExp(`^${key} *= *(["'])(.{1,200}?)\\1 *(#|$)`, "m").exec(text)?.[2];
