// Pictures on a page that was opened from disk, where a script can show a file but not read it. They play by themselves, without controls.
import { make, makeIsolated } from "./dom.js";
import { PLAYER_SHEET } from "./style.js";

const FROM_DISK = "Opened from disk, this figure only plays. To pause it or try it yourself, open the page through a web server.";

const remark = () => make("p", { className: "remark", role: "status" }, FROM_DISK);

/** @type {(address: string, alt: string) => HTMLImageElement} */
const printedStill = (address, alt) => make("img", { className: "printed", src: new URL("#still", address).href, alt });

/**
 * What follows one of the page's own images: the remark on screen, and the still in print.
 * @type {(image: HTMLImageElement, address: string) => HTMLElement}
 */
export function companionOf(image, address) {
  const still = printedStill(address, image.alt);
  for (const side of /** @type {const} */ (["width", "height"])) {
    if (image.hasAttribute(side)) still.setAttribute(side, image.getAttribute(side) ?? "");
    still.style[side] = image.style[side];
  }
  return makeIsolated("netsplit-remark", [PLAYER_SHEET], still, remark());
}

/**
 * The picture of a fence.
 * @param {string} address
 * @param {string} alt
 * @param {() => void} onMissing
 */
export function plainImage(address, alt, onMissing) {
  const image = make("img", { className: "moving", src: address, alt, onerror: onMissing });
  return makeIsolated("player finished", [PLAYER_SHEET], make("div", { className: "player plain" }, image, printedStill(address, alt), remark()));
}
