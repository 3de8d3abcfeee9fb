// The list of all steps, to jump to one. The audience sees it, so it has no notes.
import { dialog, make } from "../kit/dom.js";

export function showSteps(deck) {
  const { parts, position, talk } = deck;
  const closing = (action) => () => {
    element.close();
    action();
  };
  const row = (part, step, { words }) => {
    const current = part === position.part && step === position.step;
    const attributes = { "aria-current": current && "step", onclick: closing(() => deck.go(part, step)) };
    return make("li", {}, make("button", attributes, make("b", {}, `${talk ? `${part + 1}.` : ""}${step + 1}`), make("span", {}, words.split("\n\n")[0])));
  };
  const groups = parts.flatMap(({ title, steps }, part) => [make("h3", {}, title), make("ol", {}, ...steps.map((one, step) => row(part, step, one)))]);
  const list = make("div", { class: "talk-steps" }, ...groups);
  list.onkeydown = (event) => {
    const rows = [...list.querySelectorAll("button")];
    const at = rows.indexOf(event.target);
    const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: rows.length - 1 }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    rows[to]?.focus();
  };
  const element = dialog(talk?.title ?? "Steps", list, talk && make("button", { class: "quiet", onclick: closing(() => deck.close()) }, "End this talk"));
  list.querySelector("[aria-current]")?.focus();
  return element;
}
