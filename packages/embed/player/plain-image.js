// A picture that the page may show but not read, as on a page that was opened from disk. It plays by itself, without controls.
import { make, makeIsolated } from "./dom.js";
import { PLAYER_SHEET } from "./style.js";

export const FROM_DISK = "Opened from disk, this figure only plays. To pause it or try it yourself, open the page through a web server.";

/**
 * @param {string} address
 * @param {string} alt
 * @param {() => void} onMissing
 */
export function plainImage(address, alt, onMissing) {
  const image = make("img", { className: "moving", src: address, alt, onerror: onMissing });
  const printed = make("img", { className: "printed", src: `${address}#still`, alt });
  const body = make("div", { className: "player plain" }, image, printed, make("p", { className: "remark" }, FROM_DISK));
  return makeIsolated("player finished", [PLAYER_SHEET], body);
}
