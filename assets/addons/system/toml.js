// Edits a TOML text by path, and leaves its comments, order and layout alone. Each function takes a text and returns the new one.
import { parseTOML } from "toml-eslint-parser";
import { inline, keyText, pairs } from "../kit/toml.js";

/** @import { AST } from "toml-eslint-parser" */
/** @typedef {(string | number)[]} Path */

/**
 * A section, a key with its value, or an element of an array.
 * @typedef {object} Entry
 * @property {Path} path
 * @property {AST.TOMLTable | AST.TOMLKeyValue | AST.TOMLContentNode} node
 * @property {AST.TOMLContentNode} [value] A section has none.
 */

/** @param {Path} path @param {Path} prefix */
export const startsWith = (path, prefix) => prefix.length <= path.length && prefix.every((key, index) => key === path[index]);
/** @param {Path} a @param {Path} b */
export const samePath = (a, b) => a.length === b.length && startsWith(a, b);

/** @param {Path} path */
const dotted = (path) => path.flatMap((key) => (typeof key === "string" ? [keyText(key)] : [])).join(".");
/** @param {string} text @param {number} from @param {number} to */
const splice = (text, from, to, inserted = "") => text.slice(0, from) + inserted + text.slice(to);
/** @param {string} text @param {number} at */
const lineStart = (text, at) => text.slice(0, at).lastIndexOf("\n") + 1;
/** The position of the line break after `at`. @param {string} text @param {number} at */
const lineEnd = (text, at) => at + text.slice(at).search(/\r?\n|$/);
/** @param {string} text @param {number} at */
const nextLine = (text, at) => text.indexOf("\n", at) + 1 || text.length;

/** Lists a text's entries in their order. @param {string} text */
function entriesOf(text) {
  /** @type {Entry[]} */
  const entries = [];
  /** @param {Path} path @param {Entry["node"]} node @param {AST.TOMLContentNode} value */
  function addValue(path, node, value) {
    entries.push({ path, node, value });
    if (value.type === "TOMLArray") value.elements.forEach((element, index) => addValue([...path, index], element, element));
    if (value.type === "TOMLInlineTable") addBody(path, value.body);
  }
  /** @param {Path} path @param {(AST.TOMLKeyValue | AST.TOMLTable)[]} body */
  function addBody(path, body) {
    for (const node of body) {
      if (node.type === "TOMLTable") {
        entries.push({ path: node.resolvedKey, node });
        addBody(node.resolvedKey, node.body);
      } else {
        addValue([...path, ...node.key.keys.map((key) => (key.type === "TOMLBare" ? key.name : key.value))], node, node.value);
      }
    }
  }
  addBody([], parseTOML(text, { tomlVersion: "1.1" }).body[0].body);
  return entries;
}

/**
 * Returns a text's data, and the paths of its entries in their order. Tables have no prototype, so any name is a safe key.
 * @param {string} text
 */
export function read(text) {
  const [data, entries] = [Object.create(null), entriesOf(text)];
  for (const { path, value } of entries) {
    let table = data;
    for (const [index, key] of path.entries()) {
      const isLast = index === path.length - 1;
      const isArray = isLast ? value?.type === "TOMLArray" : typeof path[index + 1] === "number";
      if (isLast && value?.type === "TOMLValue") table[key] = value.value;
      else table = table[key] ??= isArray ? [] : Object.create(null);
    }
  }
  return { data, paths: entries.map(({ path }) => path) };
}

/** @param {string} text @param {Path} path @returns {any} */
export const get = (text, path) => path.reduce((value, key) => value?.[key], read(text).data);

/** The line on which a value or a table starts. @param {string} text @param {Path} path */
export const lineOf = (text, path) => entriesOf(text).find((entry) => startsWith(entry.path, path))?.node.loc.start.line;

/** Whether a table has a header of its own. @param {string} text @param {Path} path */
export const isSection = (text, path) => entriesOf(text).some((entry) => !entry.value && samePath(entry.path, path));

/** Sets a value, or removes it if it is undefined. @param {string} text @param {Path} path @param {unknown} value @returns {string} */
export function set(text, path, value) {
  if (value === undefined) return remove(text, path);
  const old = entriesOf(text).find((entry) => samePath(entry.path, path))?.value;
  return old ? splice(text, ...old.range, inline(value)) : insert(remove(text, path), path, value);
}

/** Adds a key to the innermost table that is written out. @param {string} text @param {Path} path @param {unknown} value */
function insert(text, path, value) {
  const entries = entriesOf(text);
  const tables = entries.filter((entry) => startsWith(path, entry.path)).sort((a, b) => a.path.length - b.path.length);
  const table = tables.at(-1);
  const depth = table?.path.length ?? 0;
  const pair = `${dotted(path.slice(depth))} = ${inline(value)}`;
  if (table?.value?.type === "TOMLInlineTable") {
    const last = table.value.body.at(-1);
    return last ? splice(text, last.range[1], last.range[1], `, ${pair}`) : splice(text, ...table.value.range, `{ ${pair} }`);
  }
  const siblings = entries.filter(({ node }) => node.type === "TOMLKeyValue" && (table ? node.parent === table.node : node.parent.type === "TOMLTopLevelTable"));
  const last = siblings.at(-1) ?? table;
  if (!last) return `${pair}\n${text}`;
  const at = lineEnd(text, last.node.range[1]);
  return splice(text, at, at, `\n${pair}`);
}

/**
 * Adds a section after the last one that `follows` accepts, or else at the end.
 * @param {string} text
 * @param {string} header
 * @param {object} fields
 * @param {(path: Path) => boolean} follows
 */
function insertSection(text, header, fields, follows) {
  const last = entriesOf(text).findLast(({ node, path }) => node.type === "TOMLTable" && follows(path));
  const at = last ? lineEnd(text, last.node.range[1]) : text.trimEnd().length;
  return splice(text, at, at, ["", "", header, ...pairs(fields)].join("\n"));
}

/** Adds a table, as a section if it can be one. @param {string} text @param {Path} path @param {object} fields @param {(path: Path) => boolean} follows */
export function addTable(text, path, fields, follows) {
  const isInline = entriesOf(text).some((entry) => entry.value && startsWith(path, entry.path));
  return isInline ? set(text, path, fields) : insertSection(text, `[${dotted(path)}]`, fields, follows);
}

/** Appends a table to a list, which it starts as `[[sections]]`. @param {string} text @param {Path} path @param {object} fields */
export function appendTable(text, path, fields) {
  if (entriesOf(text).some((entry) => entry.value && samePath(entry.path, path))) return append(text, path, fields);
  return insertSection(text, `[[${dotted(path)}]]`, fields, (other) => startsWith(other, path));
}

/** Appends to a list, which it starts in brackets. @param {string} text @param {Path} path @param {unknown} value @returns {string} */
export function append(text, path, value) {
  const array = entriesOf(text).find((entry) => samePath(entry.path, path))?.value;
  const last = array?.type === "TOMLArray" ? array.elements.at(-1) : undefined;
  if (!array || !last) return set(text, path, [get(text, path) ?? [], [value]].flat());
  const [from, to] = last.range;
  const indent = text.slice(lineStart(text, from), from);
  const rest = text.slice(to, lineEnd(text, to));
  if (indent.trim() !== "" || !/^\s*,?\s*(#.*)?$/.test(rest)) return splice(text, to, to, `, ${inline(value)}`);
  // One element on each line. A comment stays with its element.
  const hasComma = rest.trim().startsWith(",");
  return splice(text, to, to + rest.length, `${hasComma ? "" : ","}${rest}\n${indent}${inline(value)}${hasComma ? "," : ""}`);
}

/** Removes a value or a table, wherever its parts are written. @param {string} text @param {Path} path @returns {string} */
export function remove(text, path) {
  const entries = entriesOf(text).filter((entry) => startsWith(entry.path, path));
  const outermost = entries.filter(({ node }) => !entries.some((other) => other.node === node.parent || other.value === node.parent));
  const { node } = outermost.at(-1) ?? {};
  if (!node) return text;
  const isInBrackets = node.parent.type === "TOMLArray" || node.parent.type === "TOMLInlineTable";
  const shorter = isInBrackets ? removeMember(text, node) : removeLines(text, node);
  // The last part goes first, so that the path still means the same element of a list.
  return outermost.length > 1 ? remove(shorter, path) : shorter;
}

/** Removes a key's lines, or a section with the comment directly above it. @param {string} text @param {Entry["node"]} node */
function removeLines(text, node) {
  let before = text.slice(0, lineStart(text, node.range[0]));
  const after = text.slice(nextLine(text, node.range[1]));
  if (node.type !== "TOMLTable") return before + after;
  before = before.replace(/(?<=\n[ \t]*\r?\n)([ \t]*#.*\r?\n)+$/, "");
  return (/^[ \t]*(\r?\n|$)/.test(after) ? before.replace(/(?<=\n)[ \t]*\r?\n$/, "") : before) + after;
}

/** Removes a member of an array or an inline table, with its comma. @param {string} text @param {Entry["node"]} node */
function removeMember(text, node) {
  const parent = /** @type {AST.TOMLArray | AST.TOMLInlineTable} */ (node.parent);
  /** @type {Entry["node"][]} */
  const members = parent.type === "TOMLArray" ? parent.elements : parent.body;
  if (members.length === 1) return splice(text, parent.range[0] + 1, parent.range[1] - 1);
  const [from, to] = node.range;
  const index = members.indexOf(node);
  const [previous, next] = [members[index - 1], members[index + 1]];
  const ownLine = next ? /^\s*,\s*(#.*)?$/ : /^\s*,?\s*(#.*)?$/;
  if (text.slice(lineStart(text, from), from).trim() === "" && ownLine.test(text.slice(to, lineEnd(text, to)))) return removeLines(text, node);
  return next ? splice(text, from, next.range[0]) : splice(text, previous.range[1], to);
}

/** Renames the last key of a path, wherever it is written. @param {string} text @param {Path} path @param {string} name */
export function renameKey(text, path, name) {
  for (const entry of entriesOf(text).reverse()) {
    if (!("key" in entry.node) || !startsWith(entry.path, path)) continue;
    // A key spells the end of its path, without the indices.
    const keysAfter = entry.path.slice(path.length).filter((key) => typeof key === "string").length;
    const key = entry.node.key.keys.at(-1 - keysAfter);
    if (key) text = splice(text, ...key.range, keyText(name));
  }
  return text;
}
