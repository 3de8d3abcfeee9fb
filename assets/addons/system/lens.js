// Connects the editor's parts to each other, and to the page for as long as the Edit tab shows.
import { Editing } from "./editing.js";
import { unfoldOnCall } from "./folded.js";
import { Gestures } from "./gestures.js";
import { Panel } from "./panel.js";
import { TextView } from "./text-view.js";

/** Elements with an undo of their own. */
const TEXT_FIELDS = "input:not([type=range]), textarea, dialog, .system-text";

export class SystemLens {
  editing = new Editing(() => this.#draw());
  #text;
  #panel;
  /** @type {Gestures | undefined} */
  #gestures;
  #presenting = new MutationObserver(() => this.#drawStage());
  /** @type {HTMLElement | undefined} */
  #host;
  /** The node ids of the link that was tapped while the tab was folded. @type {string[]} */
  #tapped = [];

  /** @param {{ addon: (name: string, options: object) => Promise<unknown> }} page */
  constructor(page) {
    this.#text = new TextView(this.editing, (options) => page.addon("system-text", options));
    this.#panel = new Panel(this.editing, this.#text);
    unfoldOnCall((ids) => (this.#tapped = ids));
  }

  /** Follows the open run. @param {Parameters<Editing["follow"]>[0]} run */
  follow(run) {
    this.editing.follow(run);
    const [one, other] = this.editing.componentsOf(this.#tapped.splice(0));
    if (one === undefined) return;
    this.editing.selectBetween(one, other);
    this.#host?.closest(".panel")?.scrollIntoView({ block: "nearest" });
  }

  /** @param {HTMLElement} host */
  attach(host) {
    this.#host = host;
    host.append(this.#panel.element);
    // Capturing puts the editor's undo before the run's.
    addEventListener("keydown", this.#onKey, { capture: true });
    this.#presenting.observe(document.documentElement, { attributeFilter: ["data-present"] });
  }

  /** @param {HTMLElement} host */
  detach(host) {
    if (host !== this.#host) return;
    this.#host = undefined;
    removeEventListener("keydown", this.#onKey, { capture: true });
    this.#presenting.disconnect();
    this.#panel.clear();
    this.#drawStage();
  }

  /** Runs a text that is still being typed. */
  flush() {
    this.#text.flush();
  }

  #draw() {
    if (this.#host) this.#panel.draw();
    this.#drawStage();
  }

  #drawStage() {
    // A talk has no panel to edit in.
    const canEdit = this.#host && !this.editing.isLocked && !document.documentElement.hasAttribute("data-present");
    const stage = canEdit ? document.querySelector("main .stage") : null;
    if (this.#gestures?.stage !== stage) {
      this.#gestures?.remove();
      this.#gestures = stage ? new Gestures(this.editing, stage, () => this.#panel.focus()) : undefined;
    }
    this.#gestures?.draw();
  }

  /** @param {KeyboardEvent} event */
  #onKey = (event) => {
    const key = event.key?.toLowerCase();
    if (!(event.ctrlKey || event.metaKey) || event.altKey || (key !== "z" && key !== "y")) return;
    if (this.editing.isLocked || (event.target instanceof Element && event.target.closest(TEXT_FIELDS))) return;
    event.preventDefault();
    if (key === "y" || event.shiftKey) this.editing.redo();
    else this.editing.undo();
  };
}
