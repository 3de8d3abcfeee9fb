// The options and the verdict of the models that have a check of their own: counters, sets, banks, transactions and others.
import { make } from "../kit/dom.js";

/**
 * @typedef {{ kind: string, count: number, witness: string[] }} Anomaly
 * @typedef {object} Analysis
 * @property {boolean | null} valid
 * @property {Anomaly[]} anomalies
 * @property {string | null} inconclusive
 * @property {Record<string, number>} counts
 * @property {number} operations
 * @property {string[]} consistency_models
 */

export const WORKLOADS = [
  "counter", "set-full", "bank", "list-append", "rw-register",
  "g-set", "pn-counter", "broadcast", "kafka", "echo", "unique-ids",
];

const ISOLATION_LEVELS = [
  "strict-serializable",
  "strong-session-serializable",
  "serializable",
  "strong-snapshot-isolation",
  "strong-session-snapshot-isolation",
  "snapshot-isolation",
  "read-committed",
  "read-uncommitted",
];

/** @param {string} text */
const sentence = (text) => `${text[0].toUpperCase()}${text.slice(1)}.`;

/**
 * The controls that only some models have.
 * @param {() => void} onchange
 */
export function workloadOptions(onchange) {
  const isolation = make("select", { onchange }, ...ISOLATION_LEVELS.map((level) => make("option", {}, level)));
  const overdrafts = make("select", { onchange }, make("option", {}, "forbidden"), make("option", {}, "allowed"));
  /** @type {(name: string, control: HTMLElement) => HTMLElement} */
  const entry = (name, control) => make("label", { class: "entry", hidden: true }, make("span", {}, name), control);
  const [forTransactions, forBanks] = [entry("Isolation level", isolation), entry("Negative balances", overdrafts)];
  return {
    element: make("div", { class: "history-options" }, forTransactions, forBanks),
    values: () => ({ isolation: isolation.value, negative_balances: overdrafts.value === "allowed" }),
    /** @param {string} model */
    showFor(model) {
      forTransactions.hidden = !["list-append", "rw-register"].includes(model);
      forBanks.hidden = model !== "bank";
    },
  };
}

/** @param {Anomaly} anomaly */
function witnessOf({ kind, count, witness: [summary, ...steps] }) {
  const title = count > 1 ? `${kind} (first of ${count.toLocaleString("en")})` : kind;
  const list = steps.length > 0 && make("ol", {}, ...steps.map((step) => make("li", {}, sentence(step))));
  return make("div", { class: "history-anomaly" }, make("p", {}, make("strong", {}, `${title}: `), sentence(summary)), list);
}

/**
 * @param {Analysis} analysis
 * @param {string[]} warnings
 */
export function workloadVerdict({ valid, anomalies, inconclusive, counts, operations, consistency_models: [level] }, warnings) {
  const totals = Object.entries({ operations, ...counts }).map(([name, count]) => `${name}: ${count.toLocaleString("en")}`);
  const title = { true: "Valid", false: "Invalid", null: "Unknown" }[`${valid}`];
  return make(
    "div",
    { class: "history-verdict", "data-valid": String(valid) },
    make("h3", {}, title),
    make("small", {}, totals.join(", ")),
    valid === true && make("p", {}, level ? `The history shows no anomaly that ${level} forbids.` : "The history shows no anomaly."),
    valid === null && make("p", {}, sentence(inconclusive ?? "")),
    ...anomalies.map(witnessOf),
    ...warnings.map((warning) => make("p", {}, `Note: ${warning}.`)),
  );
}
