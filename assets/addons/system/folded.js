// On a phone the Edit tab starts out folded. A tap on a call then opens it, and does not cut the link.
import { cancelStageGesture, hasLeft, nearestLink, nodeIds } from "./pointer.js";

/** The link of an event, if the Edit tab is selected but folded. @param {Event} event */
function linkOf({ target }) {
  const isFolded = document.querySelector(':root:not([data-present]) #tab-system[aria-selected="true"]') && !document.querySelector("netsplit-system");
  return isFolded && target instanceof Element ? target.closest("main > .stage:first-child:not(.touring) .link:not(.unused)") : null;
}

/** Calls `onCall` with the node ids of a tapped link, and then opens the tab. @param {(ids: string[]) => void} onCall */
export function unfoldOnCall(onCall) {
  /** @type {{ x: number, y: number, link: Element } | undefined} */
  let press;
  let swallowsClick = false;

  /** @param {Element} link */
  function unfold(link) {
    onCall(nodeIds(link));
    document.getElementById("tab-system")?.click();
  }
  /** @param {PointerEvent} event */
  function onDown(event) {
    const link = event.isPrimary && event.button === 0 && !event.shiftKey && linkOf(event);
    [press, swallowsClick] = [link ? { x: event.clientX, y: event.clientY, link } : undefined, false];
  }
  /** @param {PointerEvent} event */
  function onMove(event) {
    if (press && hasLeft(press, event)) press = undefined;
  }
  /** @param {PointerEvent} event */
  function onUp(event) {
    if (!press) return;
    const link = nearestLink(press.link);
    press = undefined;
    cancelStageGesture(link, event);
    unfold(link);
    swallowsClick = true;
  }
  /** The page has changed under the finger, so the click would land on something else. @param {MouseEvent} event */
  function onClick(event) {
    if (!swallowsClick || event.detail === 0) return;
    swallowsClick = false;
    event.preventDefault();
    event.stopImmediatePropagation();
  }
  addEventListener("pointerdown", onDown, true);
  addEventListener("pointermove", onMove, true);
  addEventListener("pointerup", onUp, true);
  addEventListener("mousedown", (event) => swallowsClick && event.preventDefault(), true);
  addEventListener("click", onClick, true);
}
