// "+ Add a component", and its choice of kinds.
import { dialog, make } from "../kit/dom.js";
import { KIND_FORMS } from "./fields.js";
import { button } from "./forms/controls.js";

/** @import { Editing } from "./editing.js" */

/** @param {Editing} editing */
function chooseKind(editing) {
  /** @param {string} kind */
  function add(kind) {
    sheet.close();
    editing.add(kind);
  }
  const kinds = Object.entries(KIND_FORMS).map(([kind, { title, summary }]) => make("button", { onclick: () => add(kind) }, make("b", {}, title), " ", make("small", {}, summary)));
  const sheet = dialog("Add a component", make("div", { class: "system-kinds" }, ...kinds));
  sheet.classList.add("system-add-dialog");
  kinds[1].focus();
}

/** The stage and the panel have one each, and the style sheet shows the one that has room. @param {Editing} editing */
export const addButton = (editing) => button("+ Add a component", () => chooseKind(editing), { class: "system-add", "aria-haspopup": "dialog" });
