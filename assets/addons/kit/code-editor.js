// CodeMirror in the page's colors. It lives in a shadow root, where it needs no inline style sheet.
import { closeBrackets, closeBracketsKeymap, insertBracket } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { HighlightStyle, bracketMatching, indentOnInput, syntaxHighlighting } from "@codemirror/language";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import { EditorState } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";

const HIGHLIGHTS = HighlightStyle.define([
  { tag: [tags.keyword, tags.atom], color: "var(--accent)" },
  { tag: [tags.string, tags.number, tags.bool, tags.null], color: "var(--ok)" },
  { tag: tags.comment, color: "var(--mute)" },
  { tag: tags.function(tags.definition(tags.variableName)), fontWeight: "700" },
]);

const THEME = EditorView.theme({
  "&": { height: "100%", color: "var(--ink)", background: "var(--ground)", fontSize: "12.5px" },
  "&.cm-focused": { outline: "2px solid var(--accent)", outlineOffset: "-2px" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.5" },
  ".cm-content": { caretColor: "var(--ink)" },
  ".cm-gutters": { color: "var(--mute)", background: "var(--ground)", border: "none" },
  ".cm-tooltip": { color: "var(--ink)", background: "var(--panel)", border: "1px solid var(--line)" },
  // CodeMirror's own marks are data: images, which the content security policy refuses.
  ".cm-lintRange-error": { backgroundImage: "none", background: "var(--violation-ground)", textDecoration: "underline wavy var(--fault)" },
  ".cm-gutter-lint": { width: "10px" },
  ".cm-lint-marker-error": { content: "normal", width: "7px", height: "7px", marginTop: "3px", borderRadius: "50%", background: "var(--fault)" },
  ".cm-gutter-lint .cm-gutterElement": { padding: "3px 0 0 3px" },
});

/**
 * Types over a selection. Chromium would copy its style to the new text, which the content security policy refuses.
 * @param {InputEvent} event
 * @param {EditorView} view
 */
function replaceSelection({ inputType, data }, view) {
  if (inputType !== "insertText" || !data || view.state.selection.main.empty) return false;
  // A bracket or a quote encloses the selection.
  view.dispatch(insertBracket(view.state, data) ?? view.state.update(view.state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true }));
  return true;
}

/** @typedef {{ onEdit: () => void, onRun: () => void }} EditorListeners */

export class Editor {
  element = document.createElement("div");
  #view;
  #extensions;

  /** @param {EditorListeners & { name: string, language: import("@codemirror/state").Extension }} options */
  constructor({ name, language, onEdit, onRun }) {
    const run = () => (onRun(), true);
    this.#extensions = [
      keymap.of([{ key: "Mod-Enter", run }, { key: "Mod-s", run }, ...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap, indentWithTab]),
      ...[lintGutter(), lineNumbers(), history(), indentOnInput(), bracketMatching(), closeBrackets()],
      language,
      syntaxHighlighting(HIGHLIGHTS),
      THEME,
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ "aria-label": `${name}. Tab indents; to leave, press Escape and then Tab.`, tabindex: "0" }),
      EditorView.domEventHandlers({ beforeinput: replaceSelection }),
      EditorView.updateListener.of((update) => update.docChanged && onEdit()),
    ];
    const root = this.element.attachShadow({ mode: "open" });
    this.#view = new EditorView({ root, parent: root, extensions: this.#extensions });
    // Outside the shadow root a key seems to come from a plain element, and would be one of the page's shortcuts.
    for (const type of ["keydown", "keyup", "paste", "drop"]) this.element.addEventListener(type, (event) => event.stopPropagation());
  }

  get text() {
    return this.#view.state.doc.toString();
  }

  /** Shows another text, with a new undo history. @param {string} doc */
  open(doc) {
    if (doc !== this.text) this.#view.setState(EditorState.create({ doc, extensions: this.#extensions }));
  }

  /** Marks a line as the place of an error, or clears the mark. @param {string} [message] @param {number} [number] */
  markError(message, number) {
    const line = number ? this.#line(number) : undefined;
    /** @type {import("@codemirror/lint").Diagnostic[]} */
    const diagnostics = line && message ? [{ from: line.from + Math.max(0, line.text.search(/\S/)), to: line.to, severity: "error", message }] : [];
    this.#view.dispatch(setDiagnostics(this.#view.state, diagnostics));
    if (line) this.#view.dispatch({ effects: EditorView.scrollIntoView(line.from, { yMargin: 60 }) });
  }

  /** Scrolls a line to the top, and leaves the focus where it is. @param {number} number */
  showLine(number) {
    const { from } = this.#line(number);
    this.#view.dispatch({ selection: { anchor: from }, effects: EditorView.scrollIntoView(from, { y: "start", yMargin: 24 }) });
  }

  /** @param {number} number */
  goToLine(number) {
    this.#view.dispatch({ selection: { anchor: this.#line(number).to }, scrollIntoView: true });
    this.#view.focus();
  }

  /** @param {number} number */
  #line(number) {
    const { doc } = this.#view.state;
    return doc.line(Math.min(number, doc.lines));
  }
}
