// The scripts that the user has edited.
import { DraftStore, withTime } from "../kit/drafts.js";

/** @typedef {import("../kit/drafts.js").Draft & { workload: string }} ScriptDraft */

/** @type {DraftStore<ScriptDraft>} */
export const drafts = new DraftStore("netsplit-script-drafts", { fields: ["workload"] });

/** Names a draft by its first line and its time. @param {ScriptDraft} draft */
export const draftTitle = (draft) => withTime(draft.source.trim().split("\n")[0].replace(/^\W+/, "").slice(0, 28) || "Empty", draft);
