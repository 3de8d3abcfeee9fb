// Buttons in the prose: a link to `#netsplit:FIGURE:ACTION`, or any element with `data-netsplit="FIGURE:ACTION"`.
import { findSlide } from "../deck/adapters.js";
import { resolveTarget, targetIn } from "./button-target.js";
import { actionsOf } from "./figure.js";
import { storyOf } from "./stories.js";

/** In slides, Pandoc and Quarto rewrite `#netsplit:` to `#/netsplit:`. */
const BUTTONS = 'a[href*="#netsplit:"], a[href*="#/netsplit:"], [data-netsplit]';
const ERROR = "data-netsplit-error";

/**
 * Whether an element is in a preview or a printout of a slide, of which a deck may have several.
 * @param {Element} element
 */
function isOnStaticSlide(element) {
  const place = findSlide(element);
  return Boolean(place?.adapter.isStatic(place.slide));
}

/** @param {Element} button */
function targetOf(button) {
  const target = button.getAttribute("data-netsplit") ?? targetIn(button.getAttribute("href") ?? "");
  // Not getElementById: a heading may have the same id.
  const labs = [...document.querySelectorAll("netsplit-lab")].filter((lab) => !isOnStaticSlide(lab));
  const { figure, action } = resolveTarget(target, labs.map((lab) => ({ lab, id: lab.id, actions: actionsOf(lab) })));
  return { lab: figure.lab, action };
}

/** Gives each button its role, and marks those that lead nowhere. */
export function updateButtons() {
  for (const button of document.querySelectorAll(BUTTONS)) {
    if (!button.matches("button, [role]")) button.role = "button";
    if (!button.matches("button, [href], [tabindex]")) button.setAttribute("tabindex", "0");
    if (isOnStaticSlide(button)) continue;
    try {
      targetOf(button);
      button.removeAttribute(ERROR);
    } catch (error) {
      button.setAttribute(ERROR, /** @type {Error} */ (error).message);
    }
  }
}

/** @param {Event} event A click or a key press anywhere on the page. */
export async function press(event) {
  const button = event.target instanceof Element && event.target.closest(BUTTONS);
  if (!button || (event instanceof KeyboardEvent && (button.matches("button") || ![" ", "Enter"].includes(event.key)))) return;
  event.preventDefault();
  // A site's router would follow the link.
  if (button.matches("a")) event.stopPropagation();
  try {
    const { lab, action } = targetOf(button);
    if (findSlide(lab)) {
      // Slidev and Marp ignore the clicker while a link or a button has the focus.
      if (event instanceof MouseEvent && button instanceof HTMLElement) button.blur();
    } else {
      // A figure simulates only while it is on screen.
      lab.scrollIntoView({ block: "nearest", behavior: matchMedia("(prefers-reduced-motion)").matches ? "auto" : "smooth" });
    }
    const isDone = await storyOf(lab)?.act(action);
    if (!isDone) await (action === "play" || action === "pause" ? lab[action]() : lab.act(action));
    button.removeAttribute(ERROR);
  } catch (error) {
    button.setAttribute(ERROR, /** @type {Error} */ (error).message);
  }
}
