// Notices when the host's own scripts use a <netsplit-lab>. This wraps the element's members, because embed.js has no bytes to spare.
import "../index.js";

/** @typedef {import("../index.js").Lab} Lab */

/** Members that need no live lab. */
const PASSIVE = /^(constructor|status|setTheme|destroy|resume|save|.*Callback)$/;
const PASSIVE_EVENTS = ["error", "navigate"];
/** Methods whose effects are all in a saved run. The buttons in the prose call these. */
const SAVED = ["act", "play", "pause"];

/** @type {WeakSet<Lab>} */
const scripted = new WeakSet();
/** @type {WeakMap<Lab, () => void>} */
const watchers = new WeakMap();
let isOwnUse = false;

/** @type {(lab: Lab, member: string, args: unknown[]) => void} */
function notice(lab, member, [event]) {
  if (isOwnUse || (member === "on" && PASSIVE_EVENTS.includes(String(event)))) return;
  if (!SAVED.includes(member)) scripted.add(lab);
  watchers.get(lab)?.();
}

const prototype = customElements.get("netsplit-lab")?.prototype ?? {};
for (const [member, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
  if (PASSIVE.test(member)) continue;
  const key = descriptor.get ? "get" : "value";
  const original = descriptor[key];
  /** @type {(this: Lab, ...args: unknown[]) => unknown} */
  const wrapped = function (...args) {
    notice(this, member, args);
    return original.apply(this, args);
  };
  Object.defineProperty(prototype, member, { ...descriptor, [key]: wrapped });
}

/**
 * Uses a lab without counting as one of the host's scripts. Only what `use` does before it returns is exempt.
 * @type {<T>(use: () => T) => T}
 */
export function unnoticed(use) {
  const before = isOwnUse;
  isOwnUse = true;
  try {
    return use();
  } finally {
    isOwnUse = before;
  }
}

/**
 * Whether a script has used the lab in a way that needs it to stay loaded.
 * @param {Lab} lab
 */
export const isScripted = (lab) => scripted.has(lab);

/**
 * Calls `onUse` just before each use by a script, until the returned function is called. A lab has one watcher.
 * @type {(lab: Lab, onUse: () => void) => () => boolean}
 */
export function watchScripts(lab, onUse) {
  watchers.set(lab, onUse);
  return () => watchers.get(lab) === onUse && watchers.delete(lab);
}
