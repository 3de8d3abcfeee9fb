// A labeled text with a button that copies it.
import { make } from "../kit/dom.js";

/** @type {(title: string, text: string, button: string) => HTMLElement} */
export function copyField(title, text, button) {
  const area = make("textarea", { readonly: true, rows: 3, spellcheck: "false", onfocus: () => area.select() }, text);
  const status = make("p", { role: "status" });
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(area.value);
      status.textContent = "Copied.";
    } catch {
      area.focus();
      status.textContent = "The browser blocked copying. The text is selected, so you can copy it yourself.";
    }
  };
  return make("div", {}, make("label", {}, title, area), make("button", { onclick: copy }, button), status);
}
