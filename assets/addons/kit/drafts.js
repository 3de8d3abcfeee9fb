// The texts that the user has written, in the browser's storage. Tabs share them, so every change reads them first.

const TITLE_CHARS_MAX = 100;
const FULL = "This browser’s storage is full, so your latest text is not saved. Delete drafts that you no longer need, or copy the text.";
const BLOCKED = "This browser blocks storage, so your drafts are not saved. Copy your text before you leave.";

/**
 * @typedef {object} Draft
 * @property {string} id
 * @property {string} source
 * @property {string} base The text that was running during the last edit.
 * @property {number} savedMs
 * @property {string} [workload] A script's workload.
 * @property {string} [message] A system's mistake.
 * @property {number} [line] The line of that mistake.
 */

export const newDraftId = () => `${Date.now()}-${Math.random()}`;

/** @param {any} entry */
const isDraft = (entry) => [entry?.id, entry?.source, entry?.base].every((field) => typeof field === "string");

/** @param {string} text @returns {any[] | undefined} */
function parseList(text) {
  try {
    const list = JSON.parse(text);
    return Array.isArray(list) ? list : undefined;
  } catch {
    return undefined;
  }
}

/** The drafts of one editor. Only `remove` takes one away. */
export class DraftStore {
  #key;
  #findTitle;
  /** The drafts that the browser has refused, by id. They last as long as the page. @type {Map<string, Draft>} */
  #unsaved = new Map();
  #refusal = "";
  #hasAskedToPersist = false;
  /** @type {PromiseWithResolvers<boolean>} */
  #persistence = Promise.withResolvers();

  /**
   * @param {string} key
   * @param {(source: string) => string | undefined} [findTitle] Finds the title in a text, which may have errors.
   */
  constructor(key, findTitle) {
    this.#key = key;
    this.#findTitle = findTitle;
  }

  /** Why some drafts are not saved, or else an empty string. */
  get problem() {
    return this.#unsaved.size > 0 ? this.#refusal : "";
  }

  /** Resolves after the first draft is stored, with whether the browser has promised not to evict it. */
  get isPersistent() {
    return this.#persistence.promise;
  }

  /** Returns the drafts, newest first. @returns {Draft[]} */
  load() {
    const drafts = [...[...this.#unsaved.values()].reverse(), ...this.#stored()];
    return drafts.sort((a, b) => b.savedMs - a.savedMs);
  }

  /** A draft's own title, or else its first line without comment marks. @param {Draft} draft */
  titleOf({ source }) {
    const title = this.#findTitle?.(source)?.trim() || /[\p{L}\p{N}].*/u.exec(source)?.[0].trim() || "Untitled";
    return [...title].slice(0, TITLE_CHARS_MAX).join("");
  }

  /**
   * Returns the draft's id. If the browser refuses a new version, that gets an id of its own, and the stored one stays.
   * @param {Draft} draft
   */
  save(draft) {
    this.#unsaved.delete(draft.id);
    if (this.#put(draft)) {
      this.#askToPersist();
      this.#saveAgain();
      return draft.id;
    }
    const id = this.#stored().some((stored) => stored.id === draft.id) ? newDraftId() : draft.id;
    this.#unsaved.set(id, { ...draft, id });
    return id;
  }

  /** @param {string} id */
  remove(id) {
    if (!this.#unsaved.delete(id)) this.#change((entries) => entries.filter((entry) => entry?.id !== id));
    this.#saveAgain();
  }

  /** @returns {Draft[]} */
  #stored() {
    try {
      return parseList(localStorage.getItem(this.#key) ?? "[]")?.filter(isDraft) ?? [];
    } catch {
      return [];
    }
  }

  /** Firefox prompts the user for this, so it waits until there is something to keep. */
  async #askToPersist() {
    if (this.#hasAskedToPersist) return;
    this.#hasAskedToPersist = true;
    // A page that is not served over HTTPS has no storage manager.
    this.#persistence.resolve((await navigator.storage?.persist?.().catch(() => false)) ?? false);
  }

  #saveAgain() {
    for (const draft of this.#unsaved.values()) {
      if (this.#put(draft)) this.#unsaved.delete(draft.id);
    }
  }

  /** @param {Draft} draft */
  #put(draft) {
    return this.#change((entries) => [draft, ...entries.filter((entry) => entry?.id !== draft.id)]);
  }

  /**
   * Rewrites the stored list, and returns whether the browser took it. What is no draft is kept too: it may be repairable.
   * @param {(entries: any[]) => any[]} change
   */
  #change(change) {
    try {
      const text = localStorage.getItem(this.#key) ?? "[]";
      localStorage.setItem(this.#key, JSON.stringify(change(parseList(text) ?? [{ damaged: text }])));
      return true;
    } catch (error) {
      this.#refusal = /** @type {Error} */ (error).name === "QuotaExceededError" ? FULL : BLOCKED;
      return false;
    }
  }
}
