// Find a bug, for a system: a worker tries each single fault, and the dialog lists those that break an objective.
import { dialog, make } from "../kit/dom.js";
import { startJob } from "../kit/worker.js";
import { faults } from "../search/faults.js";

/** @import { FaultResult } from "../search/faults.js" */

/** @param {string} title */
function group(title) {
  const list = make("ul");
  return { list, element: make("section", { hidden: true, "aria-label": title }, make("h3", {}, title), list) };
}

/** @param {number} tried @param {number} breaking @param {number} lasting */
function summary(tried, breaking, lasting) {
  if (breaking === 0) return `None of ${tried} single faults breaks an objective. Two faults at once still might.`;
  const recovery = lasting === 0 ? "The system recovers from all of them." : `The system never recovers from ${lasting}.`;
  return `${breaking} of ${tried} single faults ${breaking === 1 ? "breaks" : "break"} an objective. ${recovery}`;
}

/** @param {any} page */
export function showFaultList(page) {
  const { lab, variant, seed, set, system } = netsplit.run();
  const bar = make("progress", { "aria-label": "Faults tried" });
  const status = make("p", { role: "status" }, "Trying each fault…");
  const judged = make("span");
  const groups = { lasting: group("Never recovers"), breaking: group("Breaks an objective"), harmless: group("Survives") };
  const sheet = dialog(
    "Find a bug",
    make("p", {}, "Each fault happens alone, from 2 s to 7 s, without your scheduled events. ", judged),
    bar,
    status,
    ...Object.values(groups).map(({ element }) => element),
  );
  sheet.classList.add("system-faults");

  /** @param {string} text */
  function end(text) {
    stop();
    bar.hidden = true;
    status.textContent = text;
  }

  /** @param {FaultResult} result */
  async function open({ run }) {
    try {
      netsplit.endTour();
      await netsplit.load(run);
      sheet.close();
    } catch (error) {
      status.textContent = `The run could not be opened: ${/** @type {Error} */ (error).message}`;
    }
  }

  /** @param {FaultResult} result @param {ReturnType<typeof group>} into */
  function list(result, into) {
    const words = make("div", {}, make("b", {}, result.fault), ...result.broken.map((name) => make("small", {}, name)));
    into.list.append(make("li", {}, words, make("button", { "aria-label": `Open this run: ${result.fault}`, onclick: () => open(result) }, "Open this run")));
    into.element.hidden = false;
  }

  let done = 0;
  /** @param {FaultResult & { problem?: string }} result */
  function onResult(result) {
    if (result.problem) return end(`The search failed: ${result.problem}.`);
    if (!result.has_objectives) return end("This system has no objectives to break. Click a client, and set one.");
    judged.textContent = `The system has recovered if it meets its objectives again at ${result.judged_us / 1e6} s.`;
    const isBroken = result.broken.length > 0;
    done += 1;
    if (done === 1 && isBroken) {
      list(result, groups.breaking);
      return end("The system misses an objective without any fault. Fix that first.");
    }
    if (done > 1) list(result, !result.recovers ? groups.lasting : isBroken ? groups.breaking : groups.harmless);
    bar.value = done / result.count;
    const lasting = groups.lasting.list.children.length;
    if (done === result.count) end(summary(done - 1, lasting + groups.breaking.list.children.length, lasting));
  }

  const stop = startJob(page, "search-worker.js", faults, [{ lab, variant, seed, set, system }], onResult);
  sheet.addEventListener("close", stop);
}
