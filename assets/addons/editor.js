// The tour editor: a text docked beside the page, which previews the step under the caret. See docs/TOURS.md.
import { partCompletion } from "./editor/explainer.js";
import { fromLink, openDialog } from "./editor/open.js";
import { peek, stepLines } from "./editor/outline.js";
import { capture, continuation, newTour } from "./editor/record.js";
import { draft } from "./editor/tour-drafts.js";
import { sharedTourUrl } from "./kit/address.js";
import { Editor } from "./kit/code-editor.js";
import { dialog, make, save } from "./kit/dom.js";
import { evictionNote, showStorageProblem } from "./kit/draft-list.js";
import { tomlMode } from "./kit/toml-mode.js";

/** The pause in typing after which the preview follows. */
const PAUSE_MS = 250;

const root = document.documentElement;
let netsplit;
let hasBegun = false;
/** The text that was last previewed. The page may still show it when the editor is opened again. */
let previewed;
/** The step on the stage, and the commands that the tour gave there, as JSON. Any others are the author's moves. */
let ofTour = {};
let timer;
let queue = Promise.resolve();

const verdict = make("div", { id: "editor-verdict", role: "status" });
const field = new Editor({
  name: "Tour text",
  language: [tomlMode, partCompletion],
  tabIndents: false,
  description: verdict,
  onEdit: edited,
  onCaret: previewSoon,
  onRun: () => inTurn(preview),
  onSave: download,
});
field.element.className = "editor-text";
const message = make("p", { role: "status" });
const warning = make("p");
const flip = make("button", { class: "editor-flip", onclick: () => show(root.dataset.editor === "text" ? "preview" : "text") });
const copy = make("button", { onclick: () => inTurn(() => copyLink()) }, "Copy link");
const panel = make(
  "section",
  { class: "editor", "aria-label": "Tour editor", onkeydown: pressed },
  make("div", { class: "editor-head" }, make("h2", {}, "Tour editor"), flip, make("button", { "aria-label": "Close the editor", onclick: close }, "Close")),
  make(
    "div",
    { class: "editor-tools" },
    make("button", { class: "primary", title: "Turn what you just did on the stage into steps", onclick: () => inTurn(record) }, "Record"),
    make("button", { onclick: () => openDialog(netsplit, { fresh, open, openOwn, openDraft, onClose: () => showStorageProblem(warning, draft.store) }) }, "Open…"),
    make("button", { onclick: download }, "Save"),
    copy,
  ),
  field.element,
  make("div", { class: "editor-foot" }, warning, message, verdict, evictionNote(draft.store)),
);

export async function start() {
  netsplit = await window.netsplit.ready;
  await inTurn(async () => {
    if (!hasBegun) return begin();
    show("text");
    // The editor may have been closed in another history entry.
    draft.edit(field.text);
    remember();
    const tour = netsplit.getTour();
    // Otherwise the stage is left alone: there may be something to record on it.
    if (tour && tour.text !== previewed) open(tour.text, tour.index);
  });
  if (window === top || document.hasFocus()) field.focus();
}

async function begin() {
  hasBegun = true;
  netsplit.on("tour", markStep);
  noteCommands();
  netsplit.on("tour", (tour) => tour?.index !== ofTour.index && noteCommands());
  // The card's buttons give the tour's own commands.
  addEventListener("click", (event) => event.target.closest?.('[aria-label="Tour"] button') && setTimeout(noteCommands), true);
  const step = netsplit.getTour()?.index;
  const resumed = draft.resume();
  if (resumed) return showText(resumed.source, step);

  let problem;
  const text = await givenText().catch((error) => void (problem = error.message));
  const latest = text === undefined ? draftToReopen() : undefined;
  if (latest) openDraft(latest);
  else open(text ?? fresh(), step);
  say(problem ?? (draft.store.load().length > (latest ? 1 : 0) ? "Your other drafts are under Open." : ""));
}

/** The tour of the page or of its address. */
async function givenText() {
  const isInAddress = new URLSearchParams(location.search).get("edit") === "1";
  return netsplit.getTour()?.text ?? (isInAddress ? fromLink(netsplit, location.href) : undefined);
}

/** The latest draft on the home page. In a lab, it is the latest of that lab, unless the run has something to record. */
function draftToReopen() {
  const drafts = draft.store.load();
  if (root.hasAttribute("data-home")) return drafts[0];
  const run = netsplit.run();
  if (run.commands.length > 0 || run.system !== undefined) return undefined;
  const isSetUp = location.hash !== "" || /[?&](variant|seed|set\.[^=]*)=/.test(location.search);
  const isOfRun = ({ source }) => peek(source, "lab") === run.lab && (peek(source, "variant") ?? run.variant) === run.variant;
  return isSetUp ? undefined : drafts.find(isOfRun);
}

/** Runs the jobs that load tours one after the other. */
function inTurn(job) {
  return (queue = queue.then(job).catch((error) => say(error.message)));
}

function say(text) {
  message.textContent = text;
}

function fresh() {
  return newTour(capture(netsplit));
}

/** A narrow window has room for either the "text" or the "preview"; a wide one always shows both. */
function show(side) {
  if (!panel.isConnected) document.body.prepend(panel);
  root.dataset.editor = side;
  flip.textContent = side === "text" ? "Preview" : "Edit text";
}

function close() {
  clearTimeout(timer);
  panel.remove();
  delete root.dataset.editor;
  remember();
  document.querySelector("header :is(a, button)")?.focus();
}

/** Makes a reload come back to this draft, rather than to the tour that it started from. */
function remember() {
  const address = new URL(location.href);
  address.hash = "";
  address.searchParams.delete("tour");
  address.searchParams.delete("step");
  if (panel.isConnected) address.searchParams.set("edit", "1");
  else address.searchParams.delete("edit");
  if (address.href !== location.href) history.replaceState(history.state, "", address);
}

/** Starts on a text that becomes a draft once it is edited. */
function open(text, step) {
  field.open(text);
  draft.openExample(field.text, { base: "" });
  showText(field.text, step);
}

/** Starts a new draft with a text that the author has supplied or recorded. */
function openOwn(text) {
  field.open(text);
  draft.replace(field.text);
  showText(field.text);
}

function openDraft(chosen) {
  draft.open(chosen);
  showText(chosen.source);
}

function showText(text, step = 0) {
  show("text");
  field.open(text);
  field.showLine((step > 0 && stepLines(field.text)[step]) || 1);
  changed();
  inTurn(preview);
}

function changed() {
  showStorageProblem(warning, draft.store);
  say("");
  remember();
}

function edited(kind) {
  draft[kind](field.text);
  changed();
  markStep();
  previewSoon();
}

function previewSoon() {
  clearTimeout(timer);
  timer = setTimeout(() => inTurn(() => preview({ keepsMoves: true })), PAUSE_MS);
}

function noteCommands() {
  const tour = netsplit.getTour();
  ofTour = { index: tour?.index, commands: tour && tour.standing !== "away" && JSON.stringify(netsplit.run().commands) };
}

function hasUnrecordedMoves() {
  return ofTour.index !== undefined && JSON.stringify(netsplit.run().commands) !== ofTour.commands;
}

/** Shows the step under the caret, or else what is wrong. Returns whether the text is a valid tour. */
async function preview({ keepsMoves = false } = {}) {
  clearTimeout(timer);
  const [text, shown] = [field.text, netsplit.getTour()];
  const step = Math.max(0, stepLines(text).findLastIndex((line) => line <= field.caretLine));
  const isStale = shown?.text !== text || shown.index !== step;
  if (isStale && keepsMoves && hasUnrecordedMoves()) {
    say("Your moves are not recorded yet. Press Record, or ");
    message.append(make("button", { class: "editor-link", onclick: () => inTurn(preview) }, "discard them"));
    return false;
  }
  try {
    // Without a line break, a single word would be taken for the name of a built-in tour.
    if (isStale) {
      await netsplit.loadTour(text.includes("\n") ? text : `${text}\n`, step);
      noteCommands();
      if (message.textContent.startsWith("Your moves")) say("");
    }
    previewed = text;
    const count = netsplit.getTour().steps.length;
    const summary = `No errors · ${count} ${count === 1 ? "step" : "steps"}`;
    if (verdict.textContent !== summary) verdict.textContent = summary;
    field.markError();
    markStep();
    return true;
  } catch (error) {
    // The page may still have been opening the tour of its address.
    if (error.message.startsWith("tour: is superseded")) previewSoon();
    else complain(error.message.replace(/^tour: /, "").replace(/^line/, "Line"));
    return false;
  }
}

function markStep() {
  const tour = netsplit.getTour();
  const [first, end] = tour && tour.text === previewed ? stepLines(field.text).slice(tour.index) : [];
  field.shadeLines(first, end);
}

function complain(problem) {
  const [, place, line, rest] = /^(Line (\d+)[^:]*:)(.*)/s.exec(problem) ?? [];
  field.markError(problem, Number(line), { scroll: false });
  if (verdict.textContent === problem) return;
  const onclick = () => {
    show("text");
    field.goToLine(Number(line));
  };
  verdict.replaceChildren(line ? make("button", { onclick }, make("b", {}, place), rest) : problem);
}

async function record() {
  clearTimeout(timer);
  netsplit.pause();
  show("text");
  const [text, run, take] = [field.text, netsplit.run(), capture(netsplit)];
  let added;
  try {
    added = await continuation(netsplit, text, take);
    await netsplit.loadTour(added ? text + added.text : newTour(take), added?.index ?? 0);
    noteCommands();
  } catch (error) {
    // What the author did stays on the stage, for another try.
    if (JSON.stringify(netsplit.run()) !== JSON.stringify(run)) await netsplit.load(run);
    return say(`Could not record: ${error.message.replace(/^tour: /, "")}`);
  }
  const caveat = take.shifted ? " An action that coincided with an event was moved 1 µs later; check the outcome." : "";
  if (!added) {
    openOwn(newTour(take));
    return say(`This run has a different setup, so it became a new tour. Your drafts are under Open.${caveat}`);
  }
  if (added.text) {
    field.append(added.text);
    field.showLine(stepLines(field.text)[added.index]);
    field.focus();
  }
  await preview();
  if (!added.text) return say("Nothing to record yet. Do something on the stage first, such as crashing a node.");
  const restart = added.restart ? " It restarts the run, because you did not continue from the last step." : "";
  say(`Recorded, starting at step ${added.index + 1}.${restart}${caveat}`);
}

function download() {
  const id = peek(field.text, "id") ?? "";
  save(`${/^[a-z0-9-]+$/.test(id) ? id : "tour"}.toml`, new Blob([field.text], { type: "application/toml" }));
}

async function copyLink(options = {}) {
  if (!(await preview())) return say("Fix the error first: a link to this text would not open.");
  const link = sharedTourUrl(options);
  try {
    await navigator.clipboard.writeText(link);
    // The button that asked for the notes is about to go.
    if (options.notes) copy.focus();
    say(options.notes ? "Link copied, with your notes and comments." : "Link copied, without notes or comments. ");
    if (!options.notes) message.append(make("button", { class: "editor-link", onclick: () => inTurn(() => copyLink({ notes: true })) }, "Copy with them"));
  } catch {
    const area = make("textarea", { rows: 5, readonly: true, autofocus: true }, link);
    dialog("Link to this tour", make("label", {}, "Copy this link", area)).classList.add("addon-form");
    area.select();
  }
}

function pressed(event) {
  // The page's shortcuts are plain letters.
  event.stopPropagation();
  if (event.key !== "s" || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  download();
}
