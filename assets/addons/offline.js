// Save for offline use: the dialog, and the same download without one for talks and the installed app. See docs/HOSTING.md.
import { dialog, make } from "./kit/dom.js";
import { saveAll } from "./offline/save.js";

/** @typedef {{ worker?: string, code: { js: string } }} Page */

const TITLE = "Save for offline use";

// These outlive the dialog, so that it can be closed and opened again during a download.
const status = make("p", { role: "status" });
const bar = make("progress", { "aria-label": "Files saved" });
const detail = make("p");
const problem = make("p", { role: "alert" });
const retry = make("button", { class: "primary" }, "Try again");
let isSaving = false;

/** Returns why this page cannot be saved, if it cannot. @param {Page} page */
function obstacle({ worker, code }) {
  if (code.js.startsWith("blob:")) return "There is nothing to save: this page is a single file, which opens from your disk without a network.";
  if (!worker) return "This is a draft build, which cannot be saved. Use the published page, which “cargo xtask build” makes.";
  if (!isSecureContext) return "This page cannot be saved: browsers allow that only over HTTPS or on localhost.";
  if (!("serviceWorker" in navigator)) return "This page cannot be saved: the browser has no service workers here. If this is a private window, try a normal one.";
  return undefined;
}

/** @param {number} saved @param {number} total */
function showProgress(saved, total) {
  Object.assign(bar, { max: total, value: saved });
  detail.textContent = `${saved} of ${total} files. Saving continues while this page stays open.`;
}

/**
 * Saves without opening the dialog. After a failure, it continues when the connection returns.
 * @param {string} worker
 * @param {(reason?: string) => void} [onResult] Called after each attempt, with the reason if that has failed.
 */
export async function save(worker, onResult) {
  if (isSaving) return;
  isSaving = true;
  if (document.activeElement === retry) retry.closest("dialog").querySelector("button").focus();
  [bar.hidden, retry.hidden] = [false, true];
  bar.removeAttribute("value");
  status.textContent = "Saving all labs and tours in this browser…";
  detail.textContent = problem.textContent = "";
  try {
    await saveAll(worker, showProgress);
    status.textContent = "Saved. All labs and tours now work offline in this browser.";
    detail.textContent = "Open the same address as usual. The copy updates itself when you visit online.";
    onResult?.();
  } catch (error) {
    status.textContent = "";
    problem.textContent = `Saving stopped: ${/** @type {Error} */ (error).message}.`;
    detail.textContent = bar.value > 0 ? `${bar.value} of ${bar.max} files are saved, and will not be downloaded again.` : "";
    retry.hidden = false;
    retry.onclick = () => save(worker, onResult);
    addEventListener("online", () => save(worker, onResult), { once: true });
    onResult?.(/** @type {Error} */ (error).message);
  }
  bar.hidden = true;
  isSaving = false;
}

/** @param {Page} page */
export function start(page) {
  if (document.querySelector("dialog.offline[open]")) return;
  const reason = obstacle(page);
  const content = reason ? [make("p", { role: "status" }, reason)] : [status, problem, bar, detail, retry];
  dialog(TITLE, ...content).classList.add("addon-form", "offline");
  if (reason || !page.worker) return;
  save(page.worker);
  // Asks the browser not to evict the copy. Firefox prompts for that, so a talk does not ask.
  navigator.storage?.persist?.().catch(() => {});
}
