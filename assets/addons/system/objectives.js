// "Your objectives": the clients' checks, with their live status, and the warnings that qualify them.
import { h } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";

/** @typedef {{ property: string, name: string, status: string, reason: string | null, time_us: number | null }} Verdict */

/** @type {Record<string, { word: string, icon?: string }>} */
const STATUSES = { violated: { word: "violated", icon: "M6 6l12 12M18 6L6 18" }, pending: { word: "not measured yet" } };
const HOLDS = { word: "holds", icon: "M5 13l4 4L19 7" };

/** @param {Verdict} verdict */
function line({ property, name, status, reason, time_us }) {
  const { word, icon } = STATUSES[status] ?? HOLDS;
  const mark = h("span", { class: "mark", role: "img", "aria-label": word }, icon && h("svg", { class: "icon", viewBox: "0 0 24 24" }, h("path", { d: icon })));
  // A violation stays for the rest of the run, so its time tells it from the present.
  const when = status === "violated" && time_us !== null && h("small", {}, `Missed at ${(time_us / 1e6).toFixed(1)} s`);
  return h("li", { key: property, class: status, title: reason ?? undefined }, mark, h("span", {}, name, when));
}

/** @param {string[]} warnings */
function warningList(warnings) {
  const title = warnings.length === 1 ? "1 warning" : `${warnings.length} warnings`;
  const lines = h("div", { tabIndex: 0, role: "group", "aria-label": "Warnings" }, warnings.map((text) => h("p", {}, text)));
  return h("details", { class: "system-warnings" }, h("summary", {}, title), lines);
}

/** Starts from the given verdicts, and follows the run. @param {{ verdicts: Verdict[], warnings: string[] }} props */
export function Objectives({ verdicts, warnings }) {
  const [latest, setLatest] = useState(verdicts);
  useLayoutEffect(() => setLatest(verdicts), [verdicts]);
  useLayoutEffect(() => netsplit.on("verdict", setLatest), []);
  const objectives = latest.filter(({ property }) => /^[cn]\d+-/.test(property));
  const list = objectives.length > 0 ? h("ul", {}, objectives.map(line)) : h("p", {}, "None yet. Click a client to set one.");
  return h("div", { class: "system-objectives" }, h("h3", {}, "Your objectives"), list, warnings.length > 0 && warningList(warnings));
}
