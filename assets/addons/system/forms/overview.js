// The panel while nothing is selected, and the form of the system's own settings.
import { h } from "preact";
import { LATENCY } from "../fields.js";
import { fileActions } from "../files.js";
import { set } from "../toml.js";
import { actionMenu, settings, textRow } from "./controls.js";
import { eventTitle } from "./event.js";
import { callTitle } from "./shared.js";

/** @import { Editing } from "../editing.js" */
/** @import { Action } from "./controls.js" */
/** @import { Form } from "./shared.js" */

const STEPS = [
  ["Change it.", "Click a card or a call."],
  ["Extend it.", "Add a component, then drag from one card to another."],
  ["Break it.", "Slow down or crash a component, and watch your objectives."],
];

/** @param {Editing} editing @returns {Form} */
export function overview(editing) {
  const { components, calls, events, fields } = editing.system;
  /** @param {string} label @param {import("../editing.js").Selection} selection @returns {Action} */
  const opens = (label, selection) => [label, () => editing.select(selection)];
  const parts = actionMenu("Edit a part", [
    ["Components", components.map(({ name }) => opens(name, { component: name }))],
    ["Calls", calls.map((call) => opens(callTitle(call), { call: call.path }))],
    ["Scheduled events", events.map((event, index) => opens(eventTitle(event), { event: index }))],
    ["System", [opens("Title and latency", { settings: true })]],
  ]);
  const body = [
    h("div", { class: "system-menus" }, parts, actionMenu("New, open, save", fileActions(editing))),
    h("ul", { class: "system-steps" }, STEPS.map(([lead, text]) => h("li", {}, h("b", {}, lead), ` ${text}`))),
  ];
  return { title: fields.title || "Your system", body };
}

/** @param {Editing} editing @returns {Form} */
export function settingsForm(editing) {
  const { fields } = editing.system;
  const body = [
    textRow("Title", fields.title ?? "", (title) => editing.change((text) => set(text, ["title"], title || undefined))),
    settings([LATENCY], fields, (keys, value) => editing.change((text) => set(text, keys, value))),
  ];
  return { title: "Title and latency", body };
}
