// Breaks and repairs components and calls in the open run. These are commands, and leave the text alone.

/** @import { Call, Component } from "./model.js" */
/** @typedef {{ id: string, component: string, name: string }} Machine */
/** @typedef {[label: string, commands: object[]]} Fault */

const SLOW_MS = 3000;
const BURST = 100;

/** @param {Machine[]} machines @param {string} name */
export const idsOf = (machines, name) => machines.filter(({ component }) => component === name).map(({ id }) => id);

/** @param {Machine[]} machines @param {Component} component @returns {Fault[]} */
export function componentFaults(machines, { name, kind }) {
  const ids = idsOf(machines, name);
  const down = netsplit.getState().nodes.flatMap((/** @type {any} */ node) => (ids.includes(node.id) && !node.up ? [node.id] : []));
  const up = ids.filter((id) => !down.includes(id));
  /** @param {unknown} op */
  const request = (op, nodes = up) => nodes.map((node) => ({ do: "request", node, op }));
  if (kind === "client") return [[`Send ${BURST} at once`, request({ burst: BURST })]];
  /** @type {Fault[]} */
  const ofCache = kind === "cache" ? [["Flush", request("flush")]] : [];
  return [
    ["Slow down", request({ slow: SLOW_MS })],
    ["Fail", request({ errors: 100 })],
    [ids.length > 1 ? "Crash one" : "Crash", up.slice(0, 1).map((node) => ({ do: "crash", node }))],
    ...ofCache,
    ["Recover", [...down.map((/** @type {string} */ node) => ({ do: "restart", node })), ...request("recover", ids)]],
  ];
}

/** @param {Machine[]} machines @param {Call} call @returns {Fault[]} */
export function callFaults(machines, call) {
  const links = idsOf(machines, call.from).flatMap((from) => idsOf(machines, call.to).map((to) => ({ from, to })));
  return [
    ["Cut the link", links.map((link) => ({ do: "cut", ...link }))],
    ["Heal it", links.map((link) => ({ do: "heal", ...link }))],
  ];
}

/** Applies a fault, and plays on to show what it does. @param {object[]} commands */
export function inject(commands) {
  for (const command of commands) netsplit.apply(command);
  netsplit.play();
}
