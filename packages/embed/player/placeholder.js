// What a figure shows until it has its picture: the story's captions, and the download's progress or its failure.
import { make, makeIsolated } from "./dom.js";
import { problemNotice, textButton } from "./notices.js";
import { PLAYER_SHEET } from "./style.js";
import { ThemeProbe } from "./theme.js";

/** More captions than this would not fit. */
const CAPTIONS_MAX = 8;

export class Placeholder {
  element;
  #body = make("div", { className: "player placeholder" });
  #progress = make("progress");
  #status = make("div");
  #probe = new ThemeProbe(() => this.#followTheme());

  /**
   * @param {string[]} captions
   * @param {{ isFitted: boolean, isOnSlide: boolean }} options
   */
  constructor(captions, { isFitted, isOnSlide }) {
    const shown = captions.length > CAPTIONS_MAX ? [...captions.slice(0, CAPTIONS_MAX - 1), "…"] : captions;
    if (shown.length > 0) this.#body.append(make("ol", {}, ...shown.map((caption) => make("li", { dir: "auto" }, caption))));
    this.#body.append(this.#status);
    this.#body.classList.toggle("fitted", isFitted);
    this.#body.classList.toggle("on-slide", isOnSlide);
    this.element = makeIsolated("player", [PLAYER_SHEET], this.#probe.element, this.#body);
  }

  /**
   * Adds a picture that only a printout has. A browser downloads a hidden lazy image no sooner than it prints.
   * @param {string} address
   */
  printWith(address) {
    this.#body.prepend(make("img", { loading: "lazy", alt: "", src: `${address}#still` }));
  }

  showLoading() {
    this.element.classList.remove("finished");
    this.#progress.removeAttribute("value");
    this.#status.replaceChildren(make("label", {}, this.#progress, "Loading the figure…"));
    this.#followTheme();
  }

  /** @param {number} share From 0 to 1. */
  showProgress(share) {
    this.#progress.value = share;
  }

  /**
   * @param {string} reason
   * @param {() => void} retry
   */
  showFailure(reason, retry) {
    // A deck's export waits for this class.
    this.element.classList.add("finished");
    this.#status.replaceChildren(problemNotice(`This figure could not be loaded: ${reason}.`, textButton("Try again", retry)));
  }

  #followTheme() {
    this.#body.classList.toggle("dark", this.#probe.theme === "dark");
  }
}
