// The Edit tab: a head, the selected part's form or the text, the history's buttons, and the objectives.
import { h, render } from "preact";
import { make } from "../kit/dom.js";
import { evictionNote } from "../kit/draft-list.js";
import { addButton } from "./add-menu.js";
import { fileActions } from "./files.js";
import { callForm } from "./forms/call.js";
import { componentForm } from "./forms/component.js";
import { actionMenu, button, textButton } from "./forms/controls.js";
import { eventForm } from "./forms/event.js";
import { overview, settingsForm } from "./forms/overview.js";
import { componentNamed } from "./model.js";
import { Objectives } from "./objectives.js";

/** @import { Editing } from "./editing.js" */
/** @import { TextView } from "./text-view.js" */

export class Panel {
  element = make("div", { class: "system-panel" });
  #editing;
  #text;
  /** The selection that the form was last drawn for. @type {object | undefined} */
  #selection;
  /** @type {HTMLElement | undefined} */
  #evictionNote;

  /** @param {Editing} editing @param {TextView} text */
  constructor(editing, text) {
    [this.#editing, this.#text] = [editing, text];
    // A button that is pressed right after typing acts on the typed text.
    text.element.addEventListener("focusout", () => text.flush());
  }

  draw() {
    const { isLocked, showsText, selection } = this.#editing;
    const hadFocus = this.element.contains(document.activeElement);
    const parts = isLocked ? this.#locked() : showsText ? this.#asText() : this.#asForm();
    render([parts, h(Objectives, { key: "objectives", verdicts: netsplit.getState().verdicts, warnings: isLocked ? [] : this.#editing.warnings })], this.element);
    if (showsText && !isLocked) this.#text.update();
    if (selection !== this.#selection) this.#scrollToTop();
    this.#selection = selection;
    // The control that was used may be gone.
    if (hadFocus && !this.element.contains(document.activeElement)) this.focus();
  }

  focus() {
    this.element.querySelector("h2")?.focus({ preventScroll: true });
  }

  /** Stops following the run. */
  clear() {
    render(null, this.element);
  }

  /** On a phone the whole tab scrolls, and not the form. */
  #scrollToTop() {
    this.element.querySelector(".system-form")?.scrollTo(0, 0);
    const list = this.element.closest(".lens-list");
    list?.scrollBy(0, Math.min(0, this.element.getBoundingClientRect().top - list.getBoundingClientRect().top));
  }

  #selectedForm() {
    const editing = this.#editing;
    const { selection, system, selectedCall } = editing;
    const component = selection.component !== undefined && componentNamed(system, selection.component);
    if (component) return { key: "component", ...componentForm(editing, component) };
    if (selectedCall) return { key: "call", ...callForm(editing, selectedCall) };
    if (selection.event !== undefined && system.events[selection.event]) return { key: "event", ...eventForm(editing, selection.event) };
    return selection.settings ? { key: "settings", ...settingsForm(editing) } : undefined;
  }

  #asForm() {
    const editing = this.#editing;
    const selected = this.#selectedForm();
    const { title, body } = selected ?? overview(editing);
    const back = selected && button("‹", () => editing.select({}), { class: "system-back", "aria-label": "Back to the system" });
    return [
      head(back, title, back && textButton("As text", () => editing.showText(true))),
      h("div", { key: selected?.key ?? "overview", class: "system-form" }, !selected && addButton(editing), ...body),
      this.#foot(),
    ];
  }

  #asText() {
    const editing = this.#editing;
    /** @param {Element | null} holder */
    const ref = (holder) => void (holder && this.#text.element.parentNode !== holder && holder.append(this.#text.element));
    const asForm = textButton("As forms", () => editing.showText(false), { disabled: editing.document.mistake !== undefined });
    const menu = h("div", { key: "menu", class: "system-text-menu" }, actionMenu("New, open, save", fileActions(editing)));
    return [head(false, editing.system.fields.title || "Your system", asForm), menu, h("div", { key: "text", class: "system-text", ref }), this.#foot()];
  }

  #locked() {
    const editing = this.#editing;
    const note = h("p", {}, "This system belongs to the tour or challenge that is running.");
    return [
      head(false, editing.system.fields.title || "The system", false),
      h("div", { key: "locked", class: "system-form" }, note, button("Leave it and edit the system", () => editing.unlock())),
    ];
  }

  /** @param {import("./document.js").Mistake} mistake */
  #describe({ message, line }) {
    if (!message) return ["This draft has not run yet. ", textButton("Run it", () => this.#text.run())];
    return [line && [textButton(`Line ${line}`, () => this.#text.goToLine(line)), ": "], message, h("small", {}, "The last good system is still running.")];
  }

  #foot() {
    const editing = this.#editing;
    const { canUndo, canRedo, canCompare, mistake, draft } = editing.document;
    const said = mistake && this.#describe(mistake);
    const buttons = [
      canCompare && button("Replay and compare", () => editing.compare(), { key: "compare", class: "primary", title: "Replays this run beside the system from before your edits" }),
      iconButton("Undo the edit", "M9 14L4 9l5-5M4 9h10a6 6 0 010 12h-3", canUndo, () => editing.undo()),
      iconButton("Redo the edit", "M15 14l5-5-5-5M20 9H10a6 6 0 000 12h3", canRedo, () => editing.redo()),
    ];
    const note = (this.#evictionNote ??= evictionNote(draft.store));
    return [
      h("p", { key: "problem", class: "system-problem", role: "alert" }, editing.problem || said, draft.store.problem && h("span", { class: "system-unsaved" }, draft.store.problem)),
      (canUndo || canRedo) && h("div", { key: "history", class: "system-history" }, buttons),
      h("div", { key: "eviction", class: "system-eviction", ref: (holder) => void (holder && note.parentNode !== holder && holder.append(note)) }),
    ];
  }
}

/** @param {import("preact").ComponentChildren} before @param {string} title @param {import("preact").ComponentChildren} after */
const head = (before, title, after) => h("div", { key: "head", class: "system-head" }, before, h("h2", { tabindex: -1 }, title), after);

/** It stays focusable while it is unavailable. @param {string} label @param {string} path @param {boolean} isEnabled @param {() => void} onClick */
function iconButton(label, path, isEnabled, onClick) {
  const icon = h("svg", { class: "icon", viewBox: "0 0 24 24", "aria-hidden": "true" }, h("path", { d: path }));
  return h("button", { key: label, "aria-label": label, title: label, "aria-disabled": !isEnabled, onClick }, icon);
}
