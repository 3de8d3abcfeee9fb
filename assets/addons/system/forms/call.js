// The form of a call: its policies, and its place among the routes.
import { hasPrevious, isParallel, moveCall, removeCall, setPolicy, setTarget, toggleParallel } from "../edits.js";
import { callFaults, idsOf } from "../faults.js";
import { BALANCE, POLICIES, POLICY_LESSONS } from "../fields.js";
import { componentNamed, listPath, targetText } from "../model.js";
import { choice, lessonLinks, section, settings } from "./controls.js";
import { callButton, callTitle, deleteButton, faultButtons } from "./shared.js";

/** @import { Editing } from "../editing.js" */
/** @import { Call, Component } from "../model.js" */

/** @param {Editing} editing @param {Call} call @returns {import("./shared.js").Form} */
export function callForm(editing, call) {
  const { system, machines } = editing;
  const hasBalance = idsOf(machines, call.to).length > 1 || "balance" in call.policies;
  const others = system.calls.filter((other) => other !== call && other.from === call.from && other.to === call.to);
  const place = placeRows(editing, call).filter(Boolean);
  const body = [
    settings(hasBalance ? [...POLICIES, BALANCE] : POLICIES, call.policies, ([key], value) => editing.change((text) => setPolicy(text, call, key, value))),
    lessonLinks(POLICY_LESSONS),
    place.length > 0 && section("Route and order", place),
    others.length > 0 && section("Other calls on this link", others.map((other) => callButton(editing, other, callTitle(other)))),
    faultButtons(editing, () => callFaults(machines, call)),
    deleteButton("Delete this call", () => editing.change((text) => removeCall(text, call), { component: call.from })),
  ];
  return { title: `${call.from} → ${call.to}`, body };
}

/** @param {Component} component @returns {[string | undefined, string][]} */
const routeOptions = ({ routes }) => [undefined, ...routes].map((route) => [route, route ?? "no route"]);

/** @param {Editing} editing @param {Call} call */
function placeRows(editing, call) {
  const [from, to] = [call.from, call.to].map((name) => componentNamed(editing.system, name));
  if (!from || !to) return [];
  return [
    from.routes.length > 0 && choice("Made in route", routeOptions(from), call.fromRoute, (route) => editing.changeCall((text) => moveCall(text, call, listPath(from, route)))),
    to.routes.length > 0 && choice("Calls route", routeOptions(to), call.toRoute, (route) => editing.change((text) => setTarget(text, call, targetText(to.name, route)))),
    hasPrevious(call) && choice("Starts", [[false, "after the previous"], [true, "with the previous"]], isParallel(call), () => editing.changeCall((text) => toggleParallel(text, call))),
  ];
}
