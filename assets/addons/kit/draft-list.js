// Shows an editor's drafts, to open or delete them, and says when they are not saved or may not last.
import { dialog, make } from "./dom.js";

/** @import { CurrentDraft } from "./current-draft.js" */
/** @import { Draft, DraftStore } from "./drafts.js" */

/** The heading of every list of drafts. Safari erases a site's storage after seven days of use without a visit. */
export const DRAFTS_HEADING = "Drafts (Safari can erase them after a week)";

/** @param {Draft} draft */
const timeOf = ({ savedMs }) => new Date(savedMs).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "short" });

/** A draft's entry in a menu. @param {DraftStore} store @param {Draft} draft */
export const draftLabel = (store, draft) => `${store.titleOf(draft)} (${timeOf(draft)})`;

/** Fills an element with the reason why drafts are not saved, or empties it. @param {HTMLElement} element @param {DraftStore} store */
export function showStorageProblem(element, { problem }) {
  element.role = problem ? "alert" : null;
  // A screen reader repeats the text whenever it is replaced.
  if (element.textContent !== problem) element.textContent = problem;
}

/** A line for the foot of an editor. It appears if the browser refuses to keep the drafts for good. @param {DraftStore} store */
export function evictionNote(store) {
  const note = make("small", { class: "eviction-note" });
  store.isPersistent.then((isPersistent) => {
    if (!isPersistent) note.textContent = "This browser may erase drafts. Keep a copy of your work.";
  });
  return note;
}

/**
 * The list for the top of a dialog, or nothing if there are no drafts.
 * @param {CurrentDraft} current
 * @param {(draft: Draft) => void} open
 */
export function draftList(current, open) {
  const heading = make("h3", { tabindex: -1 }, DRAFTS_HEADING);
  /** @param {Draft} draft */
  function row(draft) {
    const title = current.store.titleOf(draft);
    const remove = () => {
      if (!confirm(`Delete the draft “${title}”? This cannot be undone.`)) return;
      current.remove(draft);
      item.remove();
      heading.focus();
    };
    const item = make(
      "li",
      {},
      make("button", { onclick: () => open(draft) }, make("span", {}, title), " ", make("small", {}, timeOf(draft))),
      make("button", { "aria-label": `Delete ${title}`, onclick: remove }, "Delete"),
    );
    return item;
  }
  const drafts = current.store.load();
  return drafts.length > 0 && make("div", { class: "draft-list" }, heading, make("ul", {}, ...drafts.map(row)));
}

/**
 * The list by itself, for an editor whose menu cannot hold a button for deleting.
 * @param {CurrentDraft} current
 * @param {(draft: Draft) => void} open
 */
export function showDrafts(current, open) {
  const element = dialog("Your drafts", draftList(current, (draft) => (element.close(), open(draft))));
  return element;
}
