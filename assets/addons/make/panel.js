// The editor beside the picture. The text is the only state: typing, the form and moves on the picture all change it.
import { Editor } from "../kit/code-editor.js";
import { make } from "../kit/dom.js";
import { evictionNote, showStorageProblem } from "../kit/draft-list.js";
import { showAnimation } from "./animation.js";
import { showOpen, showSetup } from "./dialogs.js";
import { draft } from "./draft.js";
import { onScenarioDrop } from "./drop.js";
import { scenarioMode } from "./mode.js";
import { outcomes, setReport } from "./outcomes.js";
import { failures, preview, stepAt, stepLines } from "./preview.js";
import { showScriptTag } from "./script-tag.js";
import { copyLink, copyMarkdown, copyPicture, present } from "./share.js";

const TYPING_MS = 450;
const HINT = "Or act on the picture: each move adds a line.";

export class Panel {
  element;
  #language;
  #editor;
  #status = make("p", { role: "status" }, HINT);
  #viewSwitch = make("button", { "aria-pressed": "false", title: "Draw the story as a sequence diagram", onclick: () => this.#enqueue(() => this.#switchView()) }, "Sequence");
  #storageProblem = make("p", { class: "news make-unsaved" });
  #errors = make("div", { class: "make-errors", "aria-live": "polite" });
  /** Tells screen readers about the notes that are not errors. */
  #remarks = make("div", { class: "unseen", "aria-live": "polite" });
  /** @type {string | undefined} The text that the picture shows. */
  #shown;
  /** That text as the page has it. A talk puts other texts on the stage. @type {string | undefined} */
  #shownTour;
  #timer = 0;
  #queue = Promise.resolve();
  #unsubscribe = netsplit.on("tour", (/** @type {any} */ tour) => this.#follow(tour));
  #stopDrops;
  #presenting = new MutationObserver(() => this.#enqueue(() => this.#returnFromTalk()));

  /**
   * @param {import("./language.js").Language} language
   * @param {import("../kit/animation.js").Code} code
   * @param {() => void} onClose
   */
  constructor(language, code, onClose) {
    this.#language = language;
    this.#editor = new Editor({
      name: "Scenario",
      language: [scenarioMode(language), outcomes((line) => this.#onFix(line))],
      tabIndents: false,
      onEdit: (kind) => this.#onEdit(kind),
      onRun: () => this.#enqueue(() => this.#show()),
      onCaret: () => this.#followCaret(),
    });
    this.#editor.element.className = "make-text";
    /** @type {(label: string, action: () => unknown, kind?: string) => HTMLElement} */
    const button = (label, action, kind) => make("button", { class: kind, onclick: () => this.#enqueue(action) }, label);
    const head = [
      make("h2", {}, "Make your own"),
      this.#viewSwitch,
      button("Set up", () => showSetup(language, this.#editor)),
      button("Open", async () => (await showOpen(language, this)).addEventListener("close", () => this.#showStorageProblem())),
      button("Close", onClose),
    ];
    const markdown = button("Markdown", () => this.#share(copyMarkdown, button("Show the script tag", showScriptTag)));
    markdown.title = markdown.ariaLabel = "Copy as Markdown";
    const buttons = [
      button("Animated SVG", () => this.#share(() => this.#animate(code)), "primary"),
      markdown,
      button("Link", () => this.#share(copyLink)),
      button("Picture", () => this.#share(copyPicture)),
      button("Present", () => this.#share(present)),
    ];
    const columnHead = make("div", { class: "make-column" }, "What happened");
    const parts = [make("div", { class: "make-head" }, ...head), columnHead, this.#editor.element, this.#errors, this.#remarks, this.#storageProblem, this.#status, make("div", { class: "make-buttons" }, ...buttons), evictionNote(draft.store)];
    this.element = make("section", { class: "make", "aria-label": "Make your own", tabindex: -1 }, ...parts);
    this.#stopDrops = onScenarioDrop(code, (read) => this.#enqueue(async () => this.#openFile(await read())));
    this.#presenting.observe(document.documentElement, { attributeFilter: ["data-present"] });
  }

  /** Begins with a text that becomes a draft once it is edited. @param {string} text */
  openExample(text) {
    draft.openExample(text);
    this.show(text);
  }

  /** @param {import("../kit/drafts.js").Draft} chosen */
  openDraft(chosen) {
    draft.open(chosen);
    this.show(chosen.source);
  }

  /** Puts the current draft's text into the editor, and plays it. @param {string} text */
  show(text) {
    this.#editor.open(text);
    this.#showStorageProblem();
    this.#enqueue(() => this.#showOrLastGood());
  }

  remove() {
    clearTimeout(this.#timer);
    this.#unsubscribe();
    this.#stopDrops();
    this.#presenting.disconnect();
    this.element.remove();
  }

  get #isCurrent() {
    return this.#shown === this.#editor.text && this.#shownTour === netsplit.getTour()?.text;
  }

  /** @param {string} text */
  #openFile(text) {
    draft.replace(text);
    this.show(text);
  }

  /** Plays the text. If it has errors and its picture is not on the stage, this plays the last text without any. */
  async #showOrLastGood() {
    await this.#show();
    const hasPicture = this.#shown !== undefined && this.#shownTour === netsplit.getTour()?.text;
    const { base } = draft;
    if (!hasPicture && (await preview(base)).length === 0) this.#setShown(base);
  }

  async #returnFromTalk() {
    const isPresenting = document.documentElement.hasAttribute("data-present");
    if (!isPresenting && this.#shownTour !== netsplit.getTour()?.text) await this.#showOrLastGood();
  }

  /** @param {string} text */
  #setShown(text) {
    this.#shown = text;
    this.#shownTour = netsplit.getTour()?.text;
    if (this.element.isConnected && text === this.#editor.text && text !== draft.base) draft.edit(text, { base: text });
    this.#showStorageProblem();
  }

  #showStorageProblem() {
    showStorageProblem(this.#storageProblem, draft.store);
  }

  /** Runs one task at a time, since each may wait for a lab's code. @param {() => unknown} task */
  #enqueue(task) {
    this.#queue = this.#queue.then(async () => void (await task())).catch((error) => this.#say(error.message));
  }

  /** @param {string} text */
  #say(text) {
    if (this.#status.textContent !== (text || HINT)) this.#status.textContent = text || HINT;
    this.#status.classList.toggle("news", Boolean(text));
  }

  /** @param {import("../kit/code-editor.js").EditKind} kind */
  #onEdit(kind) {
    draft[kind](this.#editor.text);
    this.#showStorageProblem();
    this.#say("");
    clearTimeout(this.#timer);
    this.#timer = window.setTimeout(() => this.#enqueue(() => this.#show(this.#editor.caretLine)), TYPING_MS);
  }

  /** A phone has no key for undo. @param {number} line */
  #onFix(line) {
    this.#say(`Changed line ${line}. `);
    const undo = () => {
      this.#editor.undo();
      this.#editor.focus();
    };
    this.#status.append(make("button", { onclick: undo }, "Undo"));
    this.#enqueue(() => this.#show(line));
  }

  /** @param {number} [line] */
  async #show(line) {
    clearTimeout(this.#timer);
    const { text } = this.#editor;
    const errors = await preview(text, line);
    if (errors.length === 0) this.#setShown(text);
    this.#shadeStep();

    const report = await this.#language.outcomes(text);
    // Some errors do not come from the compiler, such as a download that failed.
    if (errors.length > 0 && !report.diagnostics.some(({ severity }) => severity === "error")) {
      report.diagnostics = errors.map((error) => ({ ...error, severity: "error" }));
    }
    if (text === this.#editor.text) this.#showReport(report);
  }

  /** @param {import("./language.js").Report} report */
  #showReport(report) {
    this.#editor.send(setReport.of(report));
    this.#viewSwitch.hidden = !report.view;
    this.#viewSwitch.ariaPressed = String(report.view === "sequence");

    const errors = report.diagnostics.filter(({ severity }) => severity === "error");
    this.#errors.replaceChildren(...errors.map(({ line, message }) => make("button", { onclick: () => this.#editor.goToLine(line) }, `Line ${line}: ${message}`)));

    const others = report.diagnostics.filter(({ severity }) => severity !== "error");
    const remarks = others.map(({ severity, line, message }) => `${severity === "failure" ? "False claim" : "Warning"} on line ${line}: ${message}.`).join(" ");
    if (this.#remarks.textContent !== remarks) this.#remarks.textContent = remarks;
  }

  async #switchView() {
    const view = this.#viewSwitch.ariaPressed === "true" ? "stage" : "sequence";
    this.#editor.change(await this.#language.withField(this.#editor.text, "view", view));
    await this.#show();
  }

  #shadeStep() {
    const line = stepLines()[netsplit.getTour()?.index];
    if (line && this.#isCurrent) this.#editor.shadeLines(line, line + 1);
    else this.#editor.shadeLines();
  }

  #followCaret() {
    const step = stepAt(this.#editor.caretLine);
    if (this.#isCurrent && step !== netsplit.getTour()?.index) this.#enqueue(() => netsplit.goToStep(step));
  }

  /** @param {{ standing: string } | null} tour */
  #follow(tour) {
    this.#shadeStep();
    const isOwnStory = netsplit.getTour()?.text === this.#shownTour;
    if (tour?.standing === "away" && isOwnStory && !document.documentElement.hasAttribute("data-present")) this.#enqueue(() => this.#addMoves());
  }

  async #addMoves() {
    const [{ index, steps }, run] = [netsplit.getTour(), netsplit.run()];
    // The picture shows only what the text says.
    netsplit.goToStep(index);
    netsplit.seek(steps[index].end_us);
    if (!this.#isCurrent) throw new Error("Correct the text first, then act on the picture.");
    const placement = (/** @type {Record<string, unknown>} */ { sites, names }) => JSON.stringify([sites, names]);
    if (run.sites && placement(run) !== placement(netsplit.run())) throw new Error("The sites come from the text. To change them, edit its “site” and “latency” lines.");
    const added = await this.#language.withMoves(this.#editor.text, index, run);
    if (!added) return;
    this.#editor.change(added.text, added.line);
    if (added.isSetUp) {
      await this.#show(stepLines()[index]);
      return this.#say(`Line ${added.line} has the new place.`);
    }
    await this.#show(added.line);
    const advice = this.#isCurrent ? "For a caption, add a colon and your words." : "To see it, change or delete the marked line.";
    this.#say(`Added line ${added.line}. ${advice}`);
  }

  /** @param {import("../kit/animation.js").Code} code */
  async #animate(code) {
    this.#say("Drawing the animation…");
    // Drawing blocks the page, so the message must be painted first.
    await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    await showAnimation(code, this.#editor.text);
    return "";
  }

  /**
   * @param {() => Promise<string>} share
   * @param {HTMLElement} [next] A button to offer afterwards.
   */
  async #share(share, next) {
    if (!this.#isCurrent) await this.#show(this.#editor.caretLine);
    if (!this.#isCurrent) return this.#say("Correct the text first.");

    const [failure] = failures();
    if (failure) {
      this.#editor.goToLine(failure.line);
      return this.#say(`Line ${failure.line} is false in this run. Correct it first.`);
    }
    const done = await share();
    this.#say(done);
    if (done && next) this.#status.append(next);
  }
}
