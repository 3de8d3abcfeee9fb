// The "Export slides" dialog: saves the open talk or tour, or one of the lab's tours, as PDF or PowerPoint.
import { SCRIPT_NOTE, isLocal } from "./kit/address.js";
import { dialog, make, save } from "./kit/dom.js";
import { readTalk } from "./present/talk.js";
import { captureSlides } from "./slides/capture.js";
import { fileName } from "./slides/content.js";

/** @import { Talk, Writer } from "./slides/types.js" */
/** @typedef {{ addon: typeof netsplitAddon }} Page */

const FORMATS = { pdf: "PDF", pptx: "PowerPoint" };

/** @returns {Talk | undefined} The talk that is being presented, or else the open tour. */
function currentTalk() {
  const kept = document.documentElement.hasAttribute("data-present") && history.state?.talk;
  const tour = netsplit.getTour();
  if (kept) return /** @type {Talk} */ ({ title: tour?.title ?? kept.name, ...readTalk(kept.text) });
  return tour ? { title: tour.title, parts: [{ tour: tour.built_in ? tour.id : tour.text }] } : undefined;
}

/** @returns {Talk[]} */
function toursOfLab() {
  const { lab } = netsplit.getState();
  const { tours } = netsplit.labs().find(({ id }) => id === lab);
  return tours.map(({ id, title }) => ({ title, parts: [{ tour: id }] }));
}

/**
 * Each format is an add-on of its own, so only the chosen library is fetched.
 * @param {Page} page
 * @param {string} format
 */
async function loadWriter(page, format) {
  /** @type {{ write?: Writer }} */
  const slot = {};
  await page.addon(`slides-${format}`, slot);
  if (!slot.write) throw new Error(`the ${FORMATS[format]} library could not be loaded. Check your connection and try again`);
  return slot.write;
}

/**
 * @param {Page} page
 * @param {{ format?: string, theme?: string }} options With a `format`, an open talk or tour is exported at once.
 */
export async function start(page, options = {}) {
  await netsplit.ready;
  if (document.querySelector("dialog .slides")) return;
  const current = currentTalk();
  const talks = current ? [current] : toursOfLab();
  if (talks.length === 0) return void dialog("Export slides", make("p", { class: "slides" }, "Open a tour or a talk first. This lab has no tours."));

  const tour = make("select", {}, ...talks.map(({ title }) => make("option", {}, title)));
  const theme = make("select", {}, make("option", { value: "light" }, "Light"), make("option", { value: "dark" }, "Dark"));
  const shownTheme = document.documentElement.dataset.theme ?? (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light");
  theme.value = options.theme && options.theme !== "auto" ? options.theme : shownTheme;
  const base = make("input", { type: "url", required: true, pattern: "(https?|file)://[^?#]+", title: "The address of a copy of netsplit, without ? or #" });
  base.value = current?.audience ?? location.href.split(/[?#]/)[0];
  const warning = make("p", { hidden: !isLocal(base.value) }, "These links only work on this computer. To share the slides, enter the address of a public copy of netsplit.");
  base.oninput = () => (warning.hidden = !isLocal(base.value));
  // Only the export finds out whether a part of a talk has a script.
  const scriptNote = make("p", { hidden: true }, SCRIPT_NOTE);
  const notes = make("input", { type: "checkbox" });
  const bar = make("progress", { hidden: true, "aria-label": "Export progress" });
  const status = make("p", { role: "status" });
  const cancel = make("button", { type: "button", hidden: true, onclick: () => job?.abort() }, "Cancel");
  const buttons = Object.fromEntries(Object.entries(FORMATS).map(([format, label]) => [format, make("button", { type: "button", onclick: () => exportAs(format) }, label)]));
  /** @type {AbortController | undefined} */
  let job;

  /** @param {boolean} busy */
  function setBusy(busy) {
    for (const control of [tour, theme, base, notes, ...Object.values(buttons)]) control.disabled = busy;
    bar.hidden = cancel.hidden = !busy;
    bar.removeAttribute("value");
  }

  /** @type {(done: number, count: number) => void} */
  const onProgress = (done, count) => {
    Object.assign(bar, { max: count, value: done });
    status.textContent = `Step ${done + 1} of ${count}…`;
  };

  /** @param {string} format */
  async function exportAs(format) {
    if (!form.reportValidity()) return;
    job = new AbortController();
    const { signal } = job;
    const canceled = new Promise((_, reject) => signal.addEventListener("abort", reject));
    const talk = talks[tour.selectedIndex];
    setBusy(true);
    cancel.focus();
    status.textContent = "Preparing…";
    try {
      const slides = captureSlides(talk, { theme: theme.value, base: base.value, hasNotes: notes.checked, signal, onProgress, onScript: () => (scriptNote.hidden = false) });
      const file = await Promise.race([loadWriter(page, format).then((write) => write(talk.title, slides)), canceled]);
      const name = fileName(talk.title, format);
      save(name, file);
      status.textContent = `Saved ${name}.`;
    } catch (error) {
      status.textContent = signal.aborted ? "Canceled." : `Export failed: ${/** @type {Error} */ (error).message}.`;
    }
    job.abort();
    setBusy(false);
    buttons[format].focus();
  }

  /** @type {(name: string, control: HTMLElement) => HTMLElement} */
  const field = (name, control) => make("label", {}, make("span", {}, name), control);
  const form = make(
    "form",
    { class: "slides", onsubmit: (event) => event.preventDefault() },
    current ? make("h3", { dir: "auto" }, current.title) : field("Tour", tour),
    make("p", {}, "One 16:9 slide per step, with its picture, its words and a link to the live step."),
    make("div", { class: "slides-options" }, field("Theme", theme), field("Links lead to", base)),
    warning,
    scriptNote,
    make("label", { class: "slides-notes" }, notes, "Include the speaker’s notes"),
    make("div", { class: "slides-actions" }, ...Object.values(buttons), bar, cancel),
    status,
  );
  dialog("Export slides", form).addEventListener("close", () => job?.abort());
  buttons[options.format ?? "pdf"].focus();
  if (current && options.format) await exportAs(options.format);
}
