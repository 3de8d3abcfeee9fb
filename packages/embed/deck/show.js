// One deck while it is presented: its clicker, and what happens to the labs when the slide changes.
import { loadingImages } from "../fence/images.js";
import { storyOf } from "../fence/stories.js";
import { Clicker, hasStory } from "./clicker.js";
import { mirrorSteps } from "./mirror.js";

/** @typedef {import("../index.js").Lab} Lab */
/** @typedef {import("./adapters.js").Adapter} Adapter */
/** @typedef {import("./clicker.js").Direction} Direction */

/** @type {(first: Node, second: Node) => boolean} */
const precedes = (first, second) => Boolean(first.compareDocumentPosition(second) & Node.DOCUMENT_POSITION_FOLLOWING);

/**
 * Like a deck's fragments, a story starts over when the speaker comes from an earlier slide, and is at its end from a later one.
 * @type {(lab: Lab, direction: Direction) => Promise<void>}
 */
async function enter(lab, direction) {
  if (storyOf(lab)?.enter(direction)) return;
  const isWholeStory = hasStory(lab) && !lab.matches('[step], [guide="false"]');
  if (isWholeStory) {
    const tour = await lab.getTour();
    const index = direction > 0 ? 0 : (tour?.steps.length ?? 1) - 1;
    if (tour && (tour.index !== index || tour.standing === "away")) await lab.goToStep(index);
  } else if (direction > 0 && lab.status === "ready" && lab.matches('[figure]:not([paused="true"])') && !matchMedia("(prefers-reduced-motion)").matches) {
    await lab.act("replay");
  }
}

export class Show {
  #adapter;
  #deck;
  #clicker;
  #stopped = new AbortController();
  /** @type {WeakSet<Lab>} */
  #watched = new WeakSet();
  /** @type {Element | undefined} */
  #current;

  /**
   * @param {Adapter} adapter
   * @param {Element} deck
   */
  constructor(adapter, deck) {
    this.#adapter = adapter;
    this.#deck = deck;
    this.#clicker = new Clicker({
      shownLabs: this.#shownLabs,
      isBusy: () => adapter.isBusy(deck),
      isLoading: () => loadingImages().some((image) => this.#current?.contains(image)),
      turn: adapter.turn,
      hasLetterKeys: adapter.hasLetterKeys,
      onStep: mirrorSteps(this.#shownLabs, this.#stopped.signal),
    });
    adapter.connect?.(this.#clicker);
  }

  /** Follows a change of the document. */
  update() {
    const labs = [...this.#deck.querySelectorAll("netsplit-lab")];
    for (const lab of labs) {
      // A tool may have marked a fence's block or an image as a fragment, and not the figure after it.
      const marked = lab.matches("[data-fence], [data-image]") ? [lab, lab.previousElementSibling] : [lab];
      lab.toggleAttribute("data-unrevealed", marked.some((element) => element?.closest(this.#adapter.hiddenFragment)));
      if (!this.#watched.has(lab)) this.#clicker.watch(lab);
      this.#watched.add(lab);
    }

    const previous = this.#current;
    const current = (this.#current = this.#deck.querySelector(this.#adapter.current) ?? previous);
    if (!current) return;
    // A lab that fails says so itself.
    const ignore = () => {};
    if (previous && previous !== current) {
      for (const lab of current.querySelectorAll("netsplit-lab")) enter(lab, precedes(previous, current) ? 1 : -1).catch(ignore);
    }
    // Any call loads a lab, so the next figure is live by the time its slide is shown.
    const upcoming = labs.find((lab) => precedes(current, lab) && !current.contains(lab));
    if (upcoming?.status === "poster" && upcoming.matches("[figure]:not([loading=click], [data-player])")) upcoming.getRun().catch(ignore);
  }

  stop() {
    this.#clicker.stop();
    this.#stopped.abort();
  }

  #shownLabs = () => [...(this.#current?.querySelectorAll("netsplit-lab") ?? [])].filter((lab) => !lab.hasAttribute("data-unrevealed"));
}
