// A picture on a page that was opened from disk, where a script can show a file but not read it. It plays by itself, without controls.
import { make, makeIsolated } from "./dom.js";
import { PLAYER_SHEET } from "./style.js";

const FROM_DISK = "Opened from disk, this figure only plays. To pause it or try it yourself, open the page through a web server.";

/**
 * Starts the story over each time the image comes into view. An image has no other control than its address.
 * @type {(image: HTMLImageElement, address: string) => void}
 */
function restartInView(image, address) {
  let showings = 0;
  const observer = new IntersectionObserver((entries) => {
    if (!entries[entries.length - 1].isIntersecting) return;
    showings += 1;
    image.src = new URL(`?showing=${showings}`, address).href;
  });
  observer.observe(image);
}

/**
 * @param {string} address
 * @param {string} alt
 * @param {() => void} [onMissing]
 */
export function plainImage(address, alt, onMissing) {
  const moving = make("img", { className: "moving", src: address, alt, onerror: onMissing });
  const printed = make("img", { className: "printed", src: new URL("#still", address).href, alt });
  const remark = make("p", { className: "remark", role: "status" }, FROM_DISK);
  restartInView(moving, address);
  return makeIsolated("netsplit-plain", [PLAYER_SHEET], make("div", { className: "player plain" }, moving, printed, remark));
}
