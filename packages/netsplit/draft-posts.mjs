// Recognizes the posts that site generators do not publish. Their pictures carry their stories, so `render --into` leaves them out.
// Leaving out too much does no harm: a fence without a picture loads the simulator.
import { readdirSync } from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { parse as parseToml } from "smol-toml";
import { parse as parseYaml } from "yaml";
import { FRONT_MATTER } from "./markdown.mjs";
import { readText } from "./text.mjs";

/** @typedef {Record<string, unknown>} Fields Their names are in lower case, as Hugo reads them. */

/** Hugo also takes an object in JSON, which is YAML too. */
const JSON_FRONT_MATTER = /^\{\s*"[^]*?(?:\n|(?<=^[^\n]*))\}(?=[ \t]*(?:\n|$))/;
/** Pelican and MkDocs also take lines of `Name: value` without rules around them. */
const BARE_FIELDS = /^(?:[\w-]+:.*\n)+/;
const START_DATES = ["date", "publishdate", "pubdate", "pubdatetime", "published"];
const END_DATES = ["expirydate", "unpublishdate"];

/** The page of a section in Hugo and Zola, also with a language: `_index.de.md`. */
const SECTION_PAGE = /^_index(\.[\w-]+)?\.(md|markdown)$/i;
/** The defaults of a folder in Quarto, MkDocs Material and Eleventy. */
const FOLDER_DEFAULTS = /^(_metadata\.ya?ml|\.meta\.yml|.*\.11tydata\.json)$/;

// Older YAML parsers read `yes` and `no` as booleans.
const isTrue = (/** @type {unknown} */ value) => /^(true|yes|on)$/i.test(String(value));
const isFalse = (/** @type {unknown} */ value) => /^(false|no|off)$/i.test(String(value));

/** @type {(table: unknown) => Fields} */
const fieldsOf = (table) => Object.fromEntries(Object.entries(table ?? {}).map(([name, value]) => [name.toLowerCase(), value]));

/** @param {string} text */
const readYaml = (text) => fieldsOf(parseYaml(text, { uniqueKeys: false, merge: true, logLevel: "error" }));

/** @param {unknown} date */
const timeOf = (date) => (typeof date === "string" || date instanceof Date ? new Date(date).getTime() : NaN);

/**
 * Throws if the front matter is damaged.
 * @type {(post: string) => Fields}
 */
function frontMatter(post) {
  const text = post.replace(/\r+\n?/g, "\n");
  const [, rule, body = JSON_FRONT_MATTER.exec(text)?.[0]] = FRONT_MATTER.exec(text) ?? [];
  if (body) return rule === "+++" ? fieldsOf(parseToml(body)) : readYaml(body);

  const lines = (BARE_FIELDS.exec(text)?.[0] ?? "").matchAll(/^([\w-]+):(.*)/gm);
  return fieldsOf(Object.fromEntries(lines.map(([, name, value]) => [name, value.trim()])));
}

/** @param {Fields} fields */
const isDraft = ({ draft, status }) => isTrue(draft) || /^(draft|skip)$/i.test(String(status));

/** @type {(fields: Fields) => string | undefined} */
function reasonIn(fields) {
  if (isDraft(fields)) return "it is a draft";
  if ([fields.published, fields.publish].some(isFalse)) return "it is not published";
  if ([fields.unlisted, fields.private].some(isTrue) || fields.password) return "it is not public";

  const { render } = fieldsOf(fields.build ?? fields._build);
  const hasNoPage = /^(never|link)$/i.test(String(render)) || [render, fields.render, fields.permalink].some(isFalse) || isTrue(fields.headless);
  if (hasNoPage) return "it gets no page";

  const startDates = [...START_DATES.map((name) => fields[name]), fieldsOf(fields.date).created];
  if (startDates.some((date) => timeOf(date) > Date.now())) return "its date is in the future";
  return END_DATES.some((name) => timeOf(fields[name]) <= Date.now()) ? "it has expired" : undefined;
}

/**
 * The fields that Hugo's `cascade` may give to a post. Of a target, only the part of its path before any wildcard counts.
 * @type {(cascade: unknown, path: string) => Fields[]}
 */
function cascadedTo(cascade, path) {
  const slug = (/** @type {string} */ text) => text.toLowerCase().replaceAll(" ", "-").replaceAll(sep, "/");
  return [cascade ?? []].flat().map(fieldsOf).filter((fields) => {
    const [start] = String(fieldsOf(fields.target ?? fields._target).path ?? "").split(/[*?[{!]/);
    return slug(resolve(path)).includes(slug(start).replace(/\/$/, ""));
  });
}

/**
 * The reason that a folder's own files give to leave out a post in it or below it.
 * @type {(folder: string, path: string, own: Fields) => Promise<string | undefined>}
 */
async function reasonInFolder(folder, path, own) {
  for (const name of namesIn(folder)) {
    // The other Markdown files of Hugo's leaf bundle are parts of its page.
    const isBundlePage = name === "index.md" && folder === dirname(resolve(path));
    const isPage = isBundlePage || SECTION_PAGE.test(name);
    if (!isPage && !FOLDER_DEFAULTS.test(name) && name !== `${basename(folder)}.json`) continue;

    const file = relative(".", join(folder, name));
    let fields;
    try {
      const { text } = await readText(file);
      fields = isPage ? frontMatter(text) : readYaml(text);
    } catch (error) {
      return `it may be a draft, and ${file} cannot be read: ${firstLine(error)}`;
    }

    if (isPage && (isDraft(fields) || isTrue(fields.headless))) return `${file} is not published`;
    const defaults = isPage ? cascadedTo(fields.cascade, path) : [fields];
    const reason = defaults.map((inherited) => reasonIn({ ...inherited, ...own })).find(Boolean);
    if (reason) return `${reason}, according to ${file}`;
  }
  return undefined;
}

/**
 * A folder above the site may be closed to this user.
 * @param {string} folder
 */
function namesIn(folder) {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

/** @param {unknown} error */
const firstLine = (error) => /** @type {Error} */ (error).message.split("\n")[0].replace(/:$/, "");

/**
 * Whether a file's name keeps Docusaurus, Quarto, Astro and Jekyll from making a page of it. It may still be included in one.
 * @param {string} path
 */
export const isPartial = (path) => basename(path).startsWith("_") && !SECTION_PAGE.test(basename(path));

/**
 * The reason to take a post for unpublished, if there is one.
 * @type {(path: string, text: string) => Promise<string | undefined>}
 */
export async function whyUnpublished(path, text) {
  const drafts = relative(".", path).split(sep).find((name) => /^_?drafts$/.test(name));
  if (drafts) return `it is in ${drafts}`;

  let fields;
  try {
    fields = frontMatter(text);
  } catch (error) {
    return `it may be a draft, and its front matter cannot be read: ${firstLine(error)}`;
  }

  // Jekyll has the date in the file's name, and Docusaurus also in its folder's.
  const dates = [basename(path), basename(dirname(path))].map((name) => /^\d{4}-\d\d-\d\d(?=-)/.exec(name)?.[0]);
  let reason = [fields, ...dates.map((date) => ({ date }))].map(reasonIn).find(Boolean);
  for (let inner = resolve(path); !reason && dirname(inner) !== inner; inner = dirname(inner)) {
    reason = await reasonInFolder(dirname(inner), path, fields);
  }
  return reason;
}
