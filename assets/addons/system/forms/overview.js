// The panel while nothing is selected, and the form of the system's own settings.
import { h } from "preact";
import { LATENCY } from "../fields.js";
import { draftActions, fileActions } from "../files.js";
import { set } from "../toml.js";
import { actionMenu, section, settings, textRow } from "./controls.js";
import { eventButton, eventsOffNote } from "./event.js";

/** @import { Editing } from "../editing.js" */
/** @import { Form } from "./shared.js" */

const STEPS = [
  ["Click", "a card or a call to edit it."],
  ["Drag", "a card onto another to add a call."],
];

/** @param {Editing} editing @returns {Form} */
export function overview(editing) {
  const { events, fields } = editing.system;
  const [latest] = netsplit.run().system === undefined ? draftActions(editing) : [];
  const body = [
    latest && h("button", { class: "system-item", onClick: latest[1] }, `Continue with ${latest[0]}`),
    actionMenu("New, open, save", [...fileActions(editing), ["This system", [["Edit as text", () => editing.showText(true)], ["Title and latency", () => editing.select({ settings: true })]]]]),
    h("ul", { class: "system-steps" }, STEPS.map(([lead, text]) => h("li", {}, h("b", {}, lead), ` ${text}`))),
    events.length > 0 && section("Scheduled events", eventsOffNote(editing), events.map((_, index) => eventButton(editing, index))),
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
