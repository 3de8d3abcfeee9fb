// Drafts in the browser's storage. Each has its own key, so neither opening a tour nor a second tab overwrites one.

const PREFIX = "netsplit.draft.";
const newKey = () => PREFIX + crypto.getRandomValues(new Uint32Array(2)).join("-");

function read(key) {
  try {
    const { text, time } = JSON.parse(localStorage.getItem(key));
    return typeof text === "string" ? { key, text, time } : undefined;
  } catch {
    return undefined;
  }
}

/** All drafts, newest first. */
export function drafts() {
  try {
    const keys = Object.keys(localStorage).filter((key) => key.startsWith(PREFIX));
    return keys.flatMap((key) => read(key) ?? []).sort((a, b) => b.time - a.time);
  } catch {
    return [];
  }
}

/** Stores the new text of a draft, or of a tour that was just opened. Returns the draft; `unsaved` if the browser refused. */
export function keep(text, draft = drafts().find((known) => known.text === text)) {
  // If another tab has changed it in the meantime, both versions stay.
  const key = draft && read(draft.key)?.text === draft.text ? draft.key : newKey();
  try {
    localStorage.setItem(key, JSON.stringify({ text, time: Date.now() }));
    return { key, text };
  } catch {
    return { ...draft, unsaved: true };
  }
}

export const discard = ({ key }) => localStorage.removeItem(key);
