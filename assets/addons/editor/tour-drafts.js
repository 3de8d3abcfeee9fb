// Tour drafts. Earlier releases stored each under a key of its own; such a draft moves into the store when it is next saved.
import { DraftStore } from "../kit/drafts.js";

/** @import { Draft } from "../kit/drafts.js" */

const LEGACY_PREFIX = "netsplit.draft.";

/** The key becomes the id, because history entries refer to it. @param {string} key @returns {Draft[]} */
function readLegacyDraft(key) {
  try {
    const { text, time } = JSON.parse(localStorage[key]);
    return typeof text === "string" ? [{ id: key, source: text, base: "", savedMs: time }] : [];
  } catch {
    return [];
  }
}

function legacyKeys() {
  try {
    return Object.keys(localStorage).filter((key) => key.startsWith(LEGACY_PREFIX));
  } catch {
    return [];
  }
}

/** @extends {DraftStore<Draft>} */
class TourDrafts extends DraftStore {
  load() {
    return [...super.load(), ...legacyKeys().flatMap(readLegacyDraft)].sort((a, b) => b.savedMs - a.savedMs);
  }

  /** @param {Draft} draft */
  save(draft) {
    const isStored = super.save(draft);
    if (isStored && draft.id.startsWith(LEGACY_PREFIX)) localStorage.removeItem(draft.id);
    return isStored;
  }

  /** @param {string} id */
  remove(id) {
    if (id.startsWith(LEGACY_PREFIX)) localStorage.removeItem(id);
    super.remove(id);
  }
}

export const drafts = new TourDrafts("netsplit-tour-drafts", { keepAll: true });
