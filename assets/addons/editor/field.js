// The text field: a real textarea, so typing, undo and screen readers work as they do everywhere. Its letters are
// transparent; behind it lies a copy that wraps the same way and has the colours and line numbers.
import { make } from "../kit/dom.js";
import { linesOf } from "./toml.js";

/** A longer text is shown without the copy, which would make typing slow. */
const LINES_MAX = 4000;

/** `onEdit` is called when the text changes, `onCaret` when the author moves the caret. */
export function textField({ onEdit, onCaret }) {
  const copy = make("div", { class: "editor-lines", "aria-hidden": "true" });
  const area = make("textarea", {
    "aria-label": "Tour text",
    "aria-describedby": "editor-verdict",
    spellcheck: "false",
    autocapitalize: "off",
    autocorrect: "off",
    oninput: () => {
      paint();
      onEdit();
    },
    onclick: onCaret,
    onkeyup: ({ key }) => /^(Arrow|Page|Home|End)/.test(key) && onCaret(),
  });
  const element = make("div", { class: "editor-text" }, make("div", {}, copy, area));
  let lines = [];
  const marks = {};

  function paint() {
    lines = linesOf(area.value);
    const shown = lines.length > LINES_MAX ? [] : lines;
    const rows = [...copy.children];
    rows.slice(shown.length).forEach((row) => row.remove());
    shown.forEach(({ tokens }, index) => {
      const row = rows[index] ?? copy.appendChild(make("div"));
      if (row.painted === String(tokens)) return;
      row.painted = String(tokens);
      row.replaceChildren(...tokens.map(([kind, text]) => make("span", { "data-token": kind }, text)));
    });
    // The copy sets the height, so the textarea never needs to scroll by itself.
    if (shown.length > 0) area.scrollTop = 0;
    mark({});
  }

  /** Marks the `step` in the preview, from 0, and the `wrong` line, from 1. */
  function mark(changes) {
    const { step, wrong } = Object.assign(marks, changes);
    [...copy.children].forEach((row, index) => {
      row.toggleAttribute("data-shown", lines[index].step === step);
      row.toggleAttribute("data-wrong", index + 1 === wrong);
    });
    area.setAttribute("aria-invalid", wrong !== undefined);
  }

  function goToLine(line) {
    const at = area.value.split("\n", line - 1).reduce((sum, text) => sum + text.length + 1, 0);
    area.setSelectionRange(at, at);
    element.scrollTop = (copy.children[line - 1]?.offsetTop ?? 0) - element.clientHeight / 3;
  }

  const focus = () => area.focus({ preventScroll: true });

  return {
    element,
    mark,
    focus,
    goToLine,
    goToStep: (index) => goToLine(Math.max(0, lines.findIndex(({ step }) => step === index)) + 1),
    text: () => area.value,
    /** The step under the caret. */
    step: () => Math.max(0, lines[area.value.slice(0, area.selectionStart).split("\n").length - 1].step),
    set(text) {
      area.value = text;
      paint();
      goToLine(1);
    },
    append(text) {
      focus();
      area.setSelectionRange(area.value.length, area.value.length);
      // Deprecated, but still the only edit by script that Undo can take back.
      if (document.activeElement === area && document.execCommand("insertText", false, text)) return;
      area.setRangeText(text);
      area.dispatchEvent(new Event("input"));
    },
  };
}
