// The code editor of the system lens. It is a file of its own, so that it loads only for "As text".
import { Editor } from "./kit/code-editor.js";
import { tomlMode } from "./kit/toml-mode.js";

/**
 * @param {unknown} _page
 * @param {import("./kit/code-editor.js").EditorListeners & { onReady: (editor: Editor) => void }} listeners
 */
export function start(_page, { onEdit, onRun, onReady }) {
  onReady(new Editor({ name: "System", language: tomlMode, onEdit, onRun }));
}
