// The speaker's second window. It starts blank and is filled from here, so it needs no network and no file of its own.
// It shows the cues that arrive on a BroadcastChannel and sends actions back. Each window has its own channel.
import { make } from "../kit/dom.js";
import { actionOf } from "./keys.js";

const ACTIONS = ["next", "previous", "play", "black"];

/** Elapsed time. It outlives the window, which may be closed by accident. */
class Timer {
  #before = 0;
  #since = Date.now();

  get running() {
    return this.#since !== undefined;
  }

  get ms() {
    return this.#before + (this.running ? Date.now() - this.#since : 0);
  }

  toggle() {
    this.#before = this.ms;
    this.#since = this.running ? undefined : Date.now();
  }

  reset() {
    this.#before = 0;
    if (this.running) this.#since = Date.now();
  }
}

export class NotesWindow {
  #cue;
  #act;
  #window;
  #channel;
  #timer;

  /** `cue()` gives what to show; `act(name)` does what the speaker asks for. */
  constructor(cue, act) {
    this.#cue = cue;
    this.#act = act;
  }

  open() {
    if (this.#window?.closed === false) return this.#window.focus();
    this.close();
    this.#window = window.open("", "_blank", "popup,width=960,height=640");
    if (!this.#window) throw new Error("The browser blocked the notes window. Allow pop-ups for this page, then press S again.");
    const name = `netsplit-notes-${crypto.getRandomValues(new Uint32Array(4)).join("-")}`;
    this.#channel = new BroadcastChannel(name);
    this.#channel.onmessage = ({ data }) => (ACTIONS.includes(data) ? this.#act(data) : this.update());
    fill(this.#window, new this.#window.BroadcastChannel(name), (this.#timer ??= new Timer()));
  }

  update() {
    if (this.#window?.closed === false) this.#channel.postMessage(this.#cue());
  }

  close() {
    this.#channel?.close();
    this.#window?.close();
    this.#window = undefined;
  }
}

/** Copies the page's styles from memory, without the font, which would be fetched. */
function copyStyles(view) {
  const rules = [...document.styleSheets, ...document.adoptedStyleSheets].flatMap((sheet) => {
    try {
      return [...sheet.cssRules];
    } catch {
      return []; // A browser extension's sheet cannot be read.
    }
  });
  const sheet = new view.CSSStyleSheet();
  sheet.replaceSync(rules.map((rule) => (rule instanceof CSSFontFaceRule ? "" : rule.cssText)).join("\n"));
  view.document.adoptedStyleSheets = [sheet];
}

const clock = (seconds) => `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;

function write(element, text = "") {
  if (element.textContent === text) return;
  element.textContent = text;
  element.closest("section")?.scrollTo(0, 0);
}

function fill(view, channel, timer) {
  const page = view.document;
  const send = (action) => channel.postMessage(action);
  const button = (label, onclick, key) =>
    make(
      "button",
      { onclick, "aria-keyshortcuts": key, onmousedown: (event) => event.preventDefault() },
      label,
      key && make("kbd", { "aria-hidden": "true" }, key),
    );
  const fields = { title: make("h1"), place: make("p", { role: "status" }), notes: make("p"), now: make("p"), next: make("p"), pending: make("p") };
  const section = (name, title) => make("section", { class: `notes-${name}`, "aria-label": title, tabindex: 0 }, make("h2", {}, title), fields[name]);
  const elapsed = make("span", { role: "timer", "aria-label": "Elapsed time" });
  const left = make("p");
  const pause = button("Pause timer", () => (timer.toggle(), tick()));
  const reset = button("Reset timer", () => (timer.reset(), tick()));
  const black = button("Black", () => send("black"), "B");
  let minutes;

  function tick() {
    const seconds = Math.floor(timer.ms / 1000);
    const rest = Math.round(minutes * 60) - seconds;
    write(elapsed, clock(seconds));
    write(left, minutes && `${clock(Math.abs(rest))} ${rest < 0 ? "over" : "left"}`);
    left.classList.toggle("overtime", rest < 0);
    write(pause, timer.running ? "Pause timer" : "Resume timer");
    // The page has no events for pausing or for its theme.
    send("refresh");
  }

  channel.onmessage = ({ data: cue }) => {
    const texts = { ...cue, notes: cue.notes || "No notes for this step.", pending: cue.black ? "The screen is black." : cue.pending };
    for (const [name, element] of Object.entries(fields)) write(element, texts[name]);
    fields.notes.classList.toggle("no-notes", !cue.notes);
    black.ariaPressed = cue.black;
    minutes = cue.minutes;
    if (cue.theme) page.documentElement.dataset.theme = cue.theme;
    else delete page.documentElement.dataset.theme;
  };
  page.addEventListener("keydown", (event) => {
    const action = actionOf(event);
    if (!ACTIONS.includes(action)) return;
    event.preventDefault();
    if (!event.repeat) send(action);
  });
  // A reload would leave an empty window behind.
  view.addEventListener("pagehide", () => view.close());

  copyStyles(view);
  page.title = "Speaker notes · netsplit";
  page.documentElement.lang = "en";
  page.body.append(
    make(
      "main",
      { id: "speaker-notes" },
      make("div", { class: "notes-head" }, make("div", {}, fields.title, fields.place), make("div", { class: "notes-clock" }, elapsed, left), pause, reset),
      section("notes", "Notes"),
      section("now", "On screen"),
      section("next", "Up next"),
      make(
        "div",
        { class: "notes-foot" },
        button("Previous", () => send("previous"), "P"),
        button("Forward", () => send("next"), "N"),
        fields.pending,
        button("Play or pause", () => send("play"), "K"),
        black,
      ),
    ),
  );
  view.setInterval(tick, 500);
  tick();
}
