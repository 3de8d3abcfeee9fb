// The editor with its toolbar and status line. Running a script opens a new run through `window.netsplit`.
import { CurrentDraft } from "../kit/current-draft.js";
import { make, save } from "../kit/dom.js";
import { DRAFTS_HEADING, draftLabel, evictionNote, showDrafts, showStorageProblem } from "../kit/draft-list.js";
import { DraftStore } from "../kit/drafts.js";
import { scriptEditor } from "./editor.js";
import { isViolated, retest } from "./retest.js";
import { API, TEMPLATES, WORKLOADS } from "./workloads.js";

/** @import { Failure, RetestResult } from "./retest.js" */

const LAB = "own-node";
/** Marks settings that came with a recorded bug or a tour. A search leaves them out. */
const PRESET = "data-preset-settings";
const RUN_KEY = /Mac|iP/.test(navigator.platform) ? "⌘ Enter" : "Ctrl+Enter";

/**
 * The script of the open run.
 * @typedef {object} Running
 * @property {string} source
 * @property {string} workload
 * @property {string} [error]
 * @property {number} [line]
 * @property {boolean} [isBuiltIn] It is a template or a starter script.
 * @property {boolean} [isTour] A tour talks about the running script, so drafts stay away.
 * @property {Failure} [failure] The run's first violation, even if it is paused before that.
 */

/** @param {string} value @param {string} label */
const option = (value, label) => make("option", { value }, label);

/** @param {string} label @param {() => unknown} onclick */
const link = (label, onclick) => make("button", { class: "plain", onclick }, label);

export class ScriptPanel {
  /** @type {Running} */
  #running = { source: "", workload: "" };
  #draft = new CurrentDraft(new DraftStore("netsplit-script-drafts"), "script");
  /** The number of commands that the run has taken over from the previous one. */
  #replayed = 0;
  /** The violation that edits are tested against, and the run that it belongs to. @type {{ failure: Failure, key: string } | undefined} */
  #target;
  /** The result for the running script. @type {RetestResult | "testing" | undefined} */
  #result;
  #editor = scriptEditor({ onEdit: (kind) => this.#onEdit(kind), onRun: () => this.#run() });
  #workload = make("select", { onchange: () => this.#onEdit("edit") }, ...Object.keys(WORKLOADS).map((id) => option(id, id)));
  #menu = make("select", { "aria-label": "Open or save a script", onfocus: () => this.#fillMenu(), onchange: () => this.#onMenu() });
  #status = make("p", { class: "script-status", role: "status", tabindex: "-1" });
  #storageProblem = make("p", { class: "script-unsaved" });
  #requests = make("p");
  #runButton = make("button", { class: "primary", title: RUN_KEY, onclick: () => this.#run() }, "Run");
  #summary = make("summary");

  element = make(
    "div",
    { class: "script-panel" },
    make("div", { class: "script-bar" }, make("span", {}, "node.js"), this.#runButton, this.#menu),
    this.#editor.element,
    this.#storageProblem,
    evictionNote(this.#draft.store),
    this.#status,
    make(
      "details",
      { class: "script-help" },
      this.#summary,
      make(
        "div",
        { tabindex: "0" },
        make("label", {}, make("span", {}, "Workload"), this.#workload),
        this.#requests,
        make("dl", {}, ...API.flatMap(([code, text]) => [make("dt", {}, code), make("dd", {}, text)])),
      ),
    ),
  );

  /** Follows the open run. Edits that were made on top of its script come back with it. @param {Running} running */
  showRun(running) {
    const before = this.#running;
    this.#running = running;
    const isNew = running.source !== before.source || (running.isTour && !before.isTour);
    // A result is about one run. Another script, or a violation after a pass, means that it is no longer open.
    if (this.#result !== "testing" && (isNew || (this.#result?.hasPassed && running.failure))) this.#result = undefined;
    if (isNew && running.source !== this.#editor.text) {
      const { source, workload } = this.#draft.follow(running.source, { isLocked: Boolean(running.isTour), isBuiltIn: Boolean(running.isBuiltIn) });
      this.#replayed = 0;
      this.#editor.open(source);
      this.#workload.value = (source !== running.source && workload) || running.workload;
      this.#fillMenu();
    } else if (running.workload !== before.workload) {
      this.#workload.value = running.workload;
    }
    if (isNew || running.error !== before.error || running.line !== before.line) {
      this.#editor.markError(running.error, this.#isEdited() ? undefined : running.line);
    }
    this.#showStatus();
  }

  #isEdited() {
    return this.#editor.text !== this.#running.source || this.#workload.value !== this.#running.workload;
  }

  /** @param {import("../kit/code-editor.js").EditKind} kind */
  #onEdit(kind) {
    this.#draft[kind](this.#editor.text, { base: this.#running.source, workload: this.#workload.value });
    this.#showStatus();
  }

  #showStatus() {
    const { error, line } = this.#running;
    this.#requests.textContent = `Clients send: ${WORKLOADS[this.#workload.value]}`;
    this.#summary.textContent = `Workload (${this.#workload.value}) and API`;
    if (!this.#isEdited() && this.#runButton === document.activeElement) this.#status.focus();
    this.#runButton.hidden = !this.#isEdited();
    showStorageProblem(this.#storageProblem, this.#draft.store);

    if (this.#isEdited()) {
      this.#say("edited", `Edited. Press Run or ${RUN_KEY}. `, link("Revert", () => this.#revert()));
    } else if (error) {
      this.#say("error", ...(line ? [link(`Line ${line}`, () => this.#editor.goToLine(line)), " "] : []), error);
    } else if (this.#result === "testing") {
      this.#say("running", "Testing your script against the same run…");
    } else if (this.#result) {
      const { hasPassed, heading, text } = this.#result;
      const search = make("button", { class: "primary", "data-addon": "search", "aria-haspopup": "dialog" }, "Search for other bugs");
      this.#say(hasPassed ? "passed" : "error", make("b", {}, heading), ` ${text} `, ...(hasPassed ? [search] : []));
    } else if (this.#replayed > 0) {
      this.#say("replay", "This run repeats the faults of the previous one. ", link("Run without them", () => this.#run(false)));
    } else {
      this.#say("running", "Every node runs this script. Edit it to run your own.");
    }
  }

  /** @param {string} kind @param {(string | HTMLElement)[]} parts */
  #say(kind, ...parts) {
    // A screen reader repeats the line whenever it is replaced.
    if (this.#status.textContent !== make("p", {}, ...parts.map((part) => (typeof part === "string" ? part : part.textContent))).textContent) {
      this.#status.replaceChildren(...parts);
    }
    this.#status.dataset.kind = kind;
  }

  /** Shows the running script again. Both it and the edits are among the drafts afterward. */
  #revert() {
    this.#editor.open(this.#running.source);
    this.#workload.value = this.#running.workload;
    this.#onEdit("replace");
  }

  /** Opens and plays a run. Returns whether that worked. @param {(netsplit: any) => Promise<unknown>} load */
  async #play(load) {
    try {
      const netsplit = await window.netsplit.ready;
      netsplit.endTour();
      this.#result = undefined;
      await load(netsplit);
      if (!this.#result && !netsplit.getState().verdicts.some(isViolated)) netsplit.play();
      return true;
    } catch (error) {
      this.#result = undefined;
      this.#say("error", `The script cannot run: ${/** @type {Error} */ (error).message}`);
      return false;
    }
  }

  /** Runs the editor's script. With the previous run's faults, it also says whether they still break it. */
  #run(withFaults = true) {
    const [script, workload] = [this.#editor.text, this.#workload.value];
    return this.#play(async (netsplit) => {
      const { seed, set, commands } = netsplit.run();
      const isRepeat = withFaults && workload === this.#running.workload;
      // A typo on the way to a fix does not replace the violation that is being fixed.
      const [{ failure }, key] = [this.#running, JSON.stringify([seed, commands])];
      if (failure && (failure.property !== "no-errors" || (commands.length > 0 && this.#target?.key !== key))) this.#target = { failure, key };
      if (!isRepeat || this.#target?.key !== key) this.#target = undefined;
      const hasPreset = document.documentElement.hasAttribute(PRESET);
      const run = { lab: LAB, seed, set: { ...set, workload }, script };
      this.#replayed = isRepeat ? commands.length : 0;
      this.#result = this.#target && "testing";
      // A command may name a service that this script no longer uses.
      await netsplit.load({ ...run, commands: isRepeat ? commands : [] }).catch(() => {
        [this.#replayed, this.#target] = [0, undefined];
        return netsplit.load(run);
      });
      if (hasPreset) document.documentElement.setAttribute(PRESET, "inherited");
      this.#draft.edit(this.#editor.text, { base: script, workload: this.#workload.value });
      this.#showStatus();
      this.#result = this.#target && (await retest(netsplit, this.#target.failure));
      this.#showStatus();
    });
  }

  /** Runs the editor's script if it is not the one that is running. */
  async runEdits() {
    if (this.#isEdited()) await this.#run(false);
  }

  #fillMenu() {
    /** @param {string} label @param {HTMLElement[]} options */
    const group = (label, options) => options.length > 0 && make("optgroup", { label }, ...options);
    const { store } = this.#draft;
    const drafts = store.load().map((draft) => option(`draft ${draft.id}`, draftLabel(store, draft)));
    const groups = [
      group(DRAFTS_HEADING, drafts.length > 0 ? [...drafts, option("delete", "Delete drafts…")] : []),
      group("Templates with a bug to find", Object.entries(TEMPLATES).map(([id, title]) => option(`template ${id}`, title))),
      group("Correct starter scripts", Object.keys(WORKLOADS).map((id) => option(`starter ${id}`, id))),
      group("This script", [option("save", "Save as node.js")]),
    ];
    this.#menu.replaceChildren(option("", "Open…"), ...groups.filter(Boolean));
  }

  #onMenu() {
    const [kind, id] = this.#menu.value.split(" ");
    this.#menu.value = "";
    if (kind === "save") return save("node.js", new Blob([this.#editor.text], { type: "text/javascript" }));
    if (kind === "delete") return showDrafts(this.#draft, (draft) => this.#openDraft(draft)).addEventListener("close", () => this.#showStatus());
    if (kind === "draft") return this.#openDraft(this.#draft.store.load().find((draft) => draft.id === id));

    this.#revert();
    [this.#replayed, this.#target] = [0, undefined];
    return this.#play((netsplit) => netsplit.load(kind === "template" ? { lab: LAB, variant: id } : { lab: LAB, set: { workload: id } }));
  }

  /** @param {import("../kit/drafts.js").Draft | undefined} draft Another tab may have deleted it. */
  #openDraft(draft) {
    if (!draft) return;
    [this.#replayed, this.#target] = [0, undefined];
    this.#draft.open(draft);
    this.#editor.open(draft.source);
    this.#workload.value = draft.workload ?? this.#running.workload;
    return this.#run(false);
  }
}
