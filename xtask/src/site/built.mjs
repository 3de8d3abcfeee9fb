// Reads and writes a folder that holds a published page, for the scripts that add to it or repack it.
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** The text of a file of the repository. */
export const source = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

export const sha256 = (content, encoding) => createHash("sha256").update(content).digest(encoding);

/** Text as it may stand in HTML or XML. */
export const escaped = (text) => text.replace(/[&<>"]/g, (letter) => `&#${letter.charCodeAt(0)};`);

/** Like `String.replace`, but literal, and an error when there is nothing to replace. */
export function replaced(text, pattern, replacement) {
  if (text.replace(pattern, "") === text) throw new Error(`expected to find ${pattern}`);
  return text.replace(pattern, () => replacement);
}

export function built(folder) {
  const read = (file) => readFileSync(join(folder, file));
  const list = (inside) => readdirSync(join(folder, inside)).sort().map((name) => `${inside}/${name}`);
  const [, newest] = read("builds.txt").toString().split("\nbuild\n");
  if (!newest) throw new Error(`${folder} is not a published build: \`cargo xtask build\` makes one`);
  const files = ["boot.js", ...newest.split("\n").filter(Boolean), ...list("bugs").flatMap(list)];
  return {
    /** Everything that `index.html` may ask for. */
    files,
    /** The file that has this name without its hash. */
    named: (plain) => files.find((file) => file.replace(/-[0-9a-f]{16}\./, ".") === plain),
    read,
    text: (file) => read(file).toString(),
    write(file, content) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), content);
    },
  };
}
