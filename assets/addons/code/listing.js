// Draws Rust source as numbered, lightly highlighted lines that wrap under their own indentation.
import { make } from "../kit/dom.js";
import { visibleBranches, visibleLines } from "./folding.js";
import { covers, qualifiedName } from "./sections.js";

const KEYWORDS = "as break const continue else enum false fn for if impl in let loop match mod move mut pub return static struct trait true type use where while";
const TOKEN = new RegExp(String.raw`(//.*|"(?:\\.|[^"\\])*"|\bbug!\(.*?, \w+\)|\b(?:${KEYWORDS.replaceAll(" ", "|")})\b|\b[A-Z]\w*|(?<=\bfn )\w+)`);

const classOf = (token) => (/^[/"]/.test(token) ? "code-comment" : token.startsWith("bug!") ? "code-flag" : KEYWORDS.split(" ").includes(token) ? "code-keyword" : "code-name");
/** Long chains of calls break before a dot or after a parenthesis rather than inside a name. */
const breakable = (text) => text.split(/(?=\.[a-z])|(?<=\()(?!\))/).flatMap((part, at) => (at > 0 ? [make("wbr"), part] : part));
const highlighted = (text) => text.split(TOKEN).flatMap((part, at) => (at % 2 ? make("span", { class: classOf(part) }, part) : breakable(part)));

const indentOf = (text) => Math.max(0, text.search(/\S/));

/** `raft/server.rs` */
export const shortPath = ({ path }) => path.replace(/^families\/\w+\/|src\//g, "");

/** The lines of a file within these spans. A bug branch has its title above it, so that color is not its only sign. */
function rows(index, file, spans, found, view) {
  const [lit, rules] = [found?.lit ?? [], found?.rules ?? []].map((all) => all.filter(({ fn }) => index.functions[fn].file === file));
  const bugs = visibleBranches(index, file, view);
  const all = visibleLines(index.files[file], view);
  const margin = indentOf(all.find(({ line }) => covers(spans, line))?.text ?? "");
  let started = false;
  return all.flatMap(({ line, text }, at) => {
    if (!covers(spans, line)) return [];
    const code = make("code", {}, make("span", { class: "code-indent" }, text.slice(margin, indentOf(text))), ...highlighted(text.trimStart()));
    const inBugs = bugs.filter((bug) => covers([bug], line));
    const isActive = inBugs.some(({ active }) => active);
    const isLit = inBugs.length === 0 && (covers(lit, line) || covers(rules, line));
    const row = make(isActive || isLit ? "mark" : "div", { class: "code-line", "data-line": line, "data-file": file }, code);
    row.classList.toggle("code-rule", isLit && covers(rules, line));
    const titles = inBugs.filter((bug) => !covers([bug], all[at - 1].line)).map(({ title, active }) => `${active ? "Active bug" : "Bug, not active"}: ${title}`);
    const parts = [...[...new Set(titles)].map((title) => make("div", { class: "code-bug-title" }, title)), row];
    for (const part of parts) {
      if (inBugs.length > 0) part.classList.add(isActive ? "code-bug" : "code-bug-inactive");
      part.style.setProperty("--depth", Math.max(0, indentOf(text) - margin) / 4);
    }
    parts[0].classList.toggle("code-gap", started && !covers(spans, all[at - 1].line));
    started = true;
    return parts;
  });
}

export const wholeFile = (index, file, found, view) => rows(index, file, [{ from: 1, to: Infinity }], found, view);

/** A block with a heading for each section. */
export function excerpts(index, sections, found, view) {
  return sections.map(({ fn: id, spans, caller }) => {
    const fn = index.functions[id];
    const place = shortPath(index.files[fn.file]) + (caller === undefined ? "" : ` · called from ${index.functions[caller].name}`);
    const heading = make("div", { class: "code-heading" }, make("b", {}, qualifiedName(fn)), make("span", {}, place));
    return make("div", { role: "group", "aria-label": qualifiedName(fn), "data-fn": id }, heading, ...rows(index, fn.file, spans, found, view));
  });
}
