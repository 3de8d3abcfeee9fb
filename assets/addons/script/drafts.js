// The scripts that the user has edited, in the browser's storage. Tabs share them, so every change reads them first.

const KEY = "netsplit-script-drafts";
const DRAFTS_MAX = 20;

/**
 * @typedef {object} Draft
 * @property {string} id
 * @property {string} source
 * @property {string} workload
 * @property {string} base The script that was running during the last edit. The draft reappears when that one opens again.
 * @property {number} savedMs
 */

/** @param {any} draft */
const isDraft = (draft) => ["id", "source", "workload", "base"].every((field) => typeof draft?.[field] === "string");

/** Returns the drafts, newest first. @returns {Draft[]} */
export function loadDrafts() {
  try {
    return JSON.parse(localStorage.getItem(KEY) ?? "[]").filter(isDraft);
  } catch {
    return [];
  }
}

/** Returns whether the browser has stored it. @param {Draft} draft */
export function saveDraft(draft) {
  const others = loadDrafts().filter(({ id, source }) => id !== draft.id && source !== draft.source);
  try {
    localStorage.setItem(KEY, JSON.stringify([draft, ...others].slice(0, DRAFTS_MAX)));
    return true;
  } catch {
    return false;
  }
}

/** Names a draft by its first line and its time. @param {Draft} draft */
export function draftTitle({ source, savedMs }) {
  const firstLine = source.trim().split("\n")[0].replace(/^\W+/, "").slice(0, 28) || "Empty";
  return `${firstLine} (${new Date(savedMs).toLocaleString(undefined, { dateStyle: "short", timeStyle: "short" })})`;
}
