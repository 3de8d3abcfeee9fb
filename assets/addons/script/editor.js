// The code editor, set up for scripts.
import { autocompletion } from "@codemirror/autocomplete";
import { javascript, javascriptLanguage, scopeCompletionSource } from "@codemirror/lang-javascript";
import { Editor } from "../kit/code-editor.js";

/** Returns an object with these methods, for completion. @param {string} names */
const methods = (names) => Object.assign(Object.create(null), Object.fromEntries(names.split(" ").map((name) => [name, () => {}])));

const GLOBALS = Object.assign(methods("assert sleep setTimeout setInterval clearTimeout clearInterval RpcError"), {
  node: Object.assign(methods("on send rpc show note setRole"), { id: "", ids: [], peers: [], neighbors: [] }),
  disk: methods("save load append entries"),
  console: methods("log"),
  ...{ Math, JSON, Object, Promise, Map, Set, Date, Array },
});

/** @param {import("../kit/code-editor.js").EditorListeners} listeners */
export function scriptEditor(listeners) {
  const language = [autocompletion({ icons: false }), javascript(), javascriptLanguage.data.of({ autocomplete: scopeCompletionSource(GLOBALS) })];
  const editor = new Editor({ name: "Script", language, ...listeners });
  editor.element.className = "script-editor";
  return editor;
}
