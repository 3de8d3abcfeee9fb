// Reads and writes a folder that holds a published page, for the scripts that add to it or repack it.
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { plainName } from "../../../packages/netsplit/contents.mjs";

export { replaced, sha256 } from "../../../packages/netsplit/rewrite.mjs";

/** The text of a file of the repository. */
export const source = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

/** Text as it may stand in HTML or XML. */
export const escaped = (text) => text.replace(/[&<>"]/g, (letter) => `&#${letter.charCodeAt(0)};`);

/** @param {string} folder */
export function folderOf(folder) {
  const read = (file) => readFileSync(join(folder, file));
  return {
    read,
    text: (file) => read(file).toString(),
    write(file, content) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), content);
    },
  };
}

export function built(folder) {
  const { read, text, write } = folderOf(folder);
  const list = (inside) => readdirSync(join(folder, inside)).sort().map((name) => `${inside}/${name}`);
  const [, newest] = read("builds.txt").toString().split("\nbuild\n");
  if (!newest) throw new Error(`${folder} is not a published build: \`cargo xtask build\` makes one`);
  const files = ["boot.js", ...newest.split("\n").filter(Boolean), ...list("bugs").flatMap(list)];
  return {
    /** Everything that `index.html` may ask for. */
    files,
    /** The file that has this name without its hash. */
    named: (plain) => files.find((file) => plainName(file) === plain),
    /** The paths of the files directly in a folder, of any build. */
    filesIn: (inside) =>
      readdirSync(join(folder, inside), { withFileTypes: true }).filter((entry) => entry.isFile()).map(({ name }) => posix.join(inside, name)).sort(),
    read,
    text,
    write,
  };
}
