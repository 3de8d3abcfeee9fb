// The parts that several forms have.
import { h } from "preact";
import { policySummary } from "../fields.js";
import { inject } from "../faults.js";
import { targetText } from "../model.js";
import { button, section } from "./controls.js";

/** @import { Editing } from "../editing.js" */
/** @import { Fault } from "../faults.js" */
/** @import { Call } from "../model.js" */

/** @typedef {{ title: string, body: import("preact").ComponentChildren[] }} Form */

/** Buttons that break something now. `faults` is asked at each click, because the run moves on. @param {Editing} editing @param {() => Fault[]} faults */
export function faultButtons(editing, faults) {
  const buttons = faults().map(([label], index) => button(label, () => editing.attempt(() => inject(faults()[index][1]))));
  return section("Break it now", h("div", { class: "system-buttons" }, buttons));
}

/** @param {Call} call */
export const callTitle = ({ from, fromRoute, to, toRoute }) => `${targetText(from, fromRoute)} → ${targetText(to, toRoute)}`;

/** A button that opens a call's form. @param {Editing} editing @param {Call} call @param {string} label */
export const callButton = (editing, call, label) =>
  h("button", { class: "system-item", onClick: () => editing.select({ call: call.path }) }, h("span", {}, label), " ", h("small", {}, policySummary(call.policies)));

/** @param {string} label @param {() => unknown} onClick */
export const deleteButton = (label, onClick) => button(label, onClick, { class: "system-delete" });
