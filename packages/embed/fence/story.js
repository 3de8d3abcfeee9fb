// A figure with a player, from the placeholder to the picture. Decks and buttons in the prose drive it through this class.
import { findSlide } from "../deck/adapters.js";
import { STEPPER } from "../deck/clicker.js";
import { holdExport } from "../deck/export.js";
import { make } from "../player/dom.js";
import { DownloadError } from "../player/download.js";
import { hold } from "../player/live.js";
import { Placeholder } from "../player/placeholder.js";
import { plainImage } from "../player/plain-image.js";
import { Player } from "../player/player.js";
import { reportErrors } from "./figure.js";
import { loadNow, whenNear } from "./near.js";
import { captionsOf } from "./outline.js";

/** @typedef {import("../index.js").Lab} Lab */
/** @typedef {import("../player/animation.js").Animation} Animation */
/** @typedef {import("../deck/clicker.js").Direction} Direction */
/**
 * The ways to a figure's picture, in the order in which they are tried.
 * @typedef {object} Sources
 * @property {import("./images.js").Replaced} [image] The image that the figure replaces, which has been read.
 * @property {() => Promise<Animation | undefined>} [fetch]
 * @property {string} [address] Where `fetch` looks.
 * @property {(signal: AbortSignal, onProgress: (share: number) => void) => Promise<Animation>} [draw]
 * @property {string} [unreadable] The address of a picture that can only be shown as an image.
 * @property {HTMLImageElement} [fallback] The element's own image, which shows in place of a placeholder.
 */

export class Story {
  #lab;
  #figure;
  #sources;
  #home;
  #release;
  #disposed = new AbortController();
  #place;
  /** @type {Player | undefined} */
  #player;
  /** @type {Placeholder | undefined} */
  #placeholder;
  /** @type {HTMLElement | undefined} What shows while there is no player. */
  #standIn;
  /** @type {(() => void) | undefined} */
  #stopHolding;
  #isLoading = false;
  #loaded = Promise.resolve();
  /** @type {{ index: number, direction: Direction }} Where a deck wants the story, also before it has loaded. */
  #wanted = { index: 0, direction: 1 };

  /**
   * @param {Lab} lab
   * @param {import("../still/draw.js").Figure} figure
   * @param {Sources} sources
   * @param {{ home: string, release: () => void }} context `release` ends the story, and leaves the figure to its live iframe.
   */
  constructor(lab, figure, sources, { home, release }) {
    this.#lab = lab;
    this.#figure = figure;
    this.#sources = sources;
    this.#home = home;
    this.#release = release;
    this.#place = findSlide(lab);

    const isOwnHeight = sources.image || sources.fallback || (figure.scenario && lab.hasAttribute("data-fence"));
    lab.toggleAttribute("data-player", true);
    lab.toggleAttribute("data-own-height", Boolean(isOwnHeight) && !figure.height && !this.#place);
    Object.assign(lab, { [STEPPER]: () => (this.#takesSteps ? this : undefined) });

    if (sources.image) {
      this.#show(sources.image.animation, sources.image.parentHeight);
      return;
    }
    this.#stopHolding = hold(lab, release);
    if (sources.unreadable) this.#showStandIn(plainImage(sources.unreadable, this.#captions.join(" "), release));
    else this.#load();
  }

  get index() {
    return this.#player?.step ?? 0;
  }

  /**
   * Returns false at that end of the story. One that is still loading is never skipped.
   * @param {Direction} direction
   */
  step(direction) {
    if (!this.#player) return direction > 0;
    const index = this.index + direction;
    if (index < 0 || index >= this.#player.stepCount) return false;
    this.goTo(index, direction);
    return true;
  }

  /**
   * Forward, the step plays. Backward, it is at its end.
   * @param {number} index
   * @param {Direction} direction
   */
  goTo(index, direction) {
    this.#wanted = { index, direction };
    const player = this.#player;
    player?.goToStep(Math.min(index, player.stepCount - 1), direction > 0 ? "start" : "end");
  }

  /**
   * The figure's slide is shown. Returns false if a script has made the figure live, and the deck must tell the lab.
   * @param {Direction} direction
   */
  enter(direction) {
    if (this.#isScripted) return false;
    if (this.#figure.scenario) this.goTo(direction > 0 ? 0 : Infinity, direction);
    else if (direction > 0) this.#player?.restart();
    return true;
  }

  /**
   * Resolves with false if only the lab can do this.
   * @param {string} action
   */
  async act(action) {
    loadNow(this.#lab);
    await this.#loaded;
    const player = this.#player;
    if (!player || player.mode === "live" || this.#disposed.signal.aborted) return false;
    if (action !== "play" && action !== "pause" && action !== "replay") return false;
    player[action]();
    return true;
  }

  dispose() {
    this.#disposed.abort();
    this.#standIn?.remove();
    this.#stopHolding?.();
    this.#player?.dispose();
    for (const name of ["data-player", "data-own-height"]) this.#lab.removeAttribute(name);
    Object.assign(this.#lab, { [STEPPER]: undefined });
  }

  get #takesSteps() {
    return Boolean(this.#figure.scenario) && (this.#isLoading || this.#player !== undefined) && !this.#isScripted;
  }

  /** A script that has made the figure live may be listening to its steps. */
  get #isScripted() {
    return this.#player?.mode === "live" && this.#lab.internals.isScripted;
  }

  get #layout() {
    return { isFitted: !this.#lab.hasAttribute("data-own-height"), isOnSlide: Boolean(this.#place) };
  }

  get #captions() {
    const { scenario, caption } = this.#figure;
    if (scenario) return captionsOf(scenario);
    return caption ? [caption] : [];
  }

  /** @param {HTMLElement} element */
  #showStandIn(element) {
    this.#standIn = element;
    this.#lab.shadowRoot?.append(element);
  }

  #load() {
    if (!this.#standIn) {
      if (!this.#sources.fallback) this.#placeholder = new Placeholder(this.#captions, this.#layout);
      if (this.#sources.address) this.#placeholder?.printWith(this.#sources.address);
      this.#showStandIn(this.#placeholder?.element ?? make("slot", { className: "fallback" }));
    }
    this.#placeholder?.showLoading();
    this.#isLoading = true;
    this.#loaded = this.#findPicture().finally(() => (this.#isLoading = false));
    // The figure has yet to be placed on its slide.
    if (this.#place) queueMicrotask(() => holdExport(this.#lab, this.#loaded, this.#home));
  }

  async #findPicture() {
    const { signal } = this.#disposed;
    const { fetch, draw } = this.#sources;
    try {
      await whenNear(this.#lab);
      signal.throwIfAborted();
      const animation = (await fetch?.()) ?? (await draw?.(signal, (share) => this.#placeholder?.showProgress(share)));
      if (signal.aborted) return;
      if (animation) this.#show(animation, this.#lab.offsetHeight && this.#lab.parentElement?.offsetHeight);
      else this.#release();
    } catch (error) {
      if (signal.aborted) return;
      const { message } = /** @type {Error} */ (error);
      if (error instanceof DownloadError) this.#placeholder?.showFailure(message, () => this.#load());
      // Without a line, the story is past an animation's limits, or no worker can run.
      else if (!reportErrors(this.#lab, message)) this.#release();
    }
  }

  /**
   * @param {Animation} animation
   * @param {number} [parentHeight] The height of the figure's parent so far, if the figure had its space in it.
   */
  #show(animation, parentHeight) {
    const lab = this.#lab;
    const place = this.#place;
    const { scenario, loop, attributes } = this.#figure;
    const isStatic = Boolean(place?.adapter.isStatic(place.slide));
    const isPresented = Boolean(scenario && place?.slide.closest(place.adapter.deck));
    const ownPace = scenario || loop ? "loop" : "once";

    this.#standIn?.remove();
    this.#stopHolding?.();
    this.#stopHolding = undefined;
    this.#player = new Player(lab, animation, {
      pace: isPresented ? "steps" : ownPace,
      autoplays: attributes.paused !== "true" && attributes.loading !== "click",
      ...this.#layout,
      isStatic,
      isAppOnDisk: this.#home.startsWith("file:"),
      width: this.#sources.image?.width,
    });
    if (parentHeight && lab.parentElement && lab.hasAttribute("data-own-height")) {
      this.#player.absorb(lab.parentElement.offsetHeight - parentHeight, this.#placeholder ? "placeholder" : "image");
    }
    if (isPresented && !isStatic) this.goTo(this.#wanted.index, this.#wanted.direction);
  }
}
