// Where a tour's text comes from (a file, a link, pasted text, an earlier draft), and the dialog that offers these.
import { dialog, make } from "../kit/dom.js";
import { draftList } from "../kit/draft-list.js";
import { decodeBlob } from "../kit/text.js";
import { newExplainer } from "./explainer.js";
import { draft } from "./tour-drafts.js";

const BYTES_MAX = 256 * 1024;

/** Reads a stream as text, and gives up as soon as it is longer than any tour. */
async function read(stream) {
  const [reader, parts] = [stream.getReader(), []];
  let size = 0;
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    size += part.value.length;
    if (size > BYTES_MAX) throw new RangeError("That is too large for a tour: the limit is 256 KiB.");
    parts.push(part.value);
  }
  const text = await decodeBlob(new Blob(parts)).catch((error) => {
    throw new Error(`That file ${error.message}.`);
  });
  return text;
}

/** The text of the tour in an address, if it has one. A tour with errors opens too, so that it can be fixed. */
export async function fromLink(netsplit, link) {
  const { hash, searchParams } = new URL(link);
  if (/^#(tour\d+\.|scenario=)/.test(hash)) return netsplit.tourText(hash);
  const name = searchParams.get("tour");
  if (!name) return undefined;
  if (!/\.(toml|netsplit)$/.test(name)) {
    await netsplit.loadTour(name);
    return netsplit.getTour().text;
  }
  const file = new URL(name, link);
  if (file.origin !== location.origin) throw new Error("That tour is on another site. Download it and open the file.");
  const response = await fetch(file, { mode: "same-origin", cache: "no-cache" });
  if (!response.ok) throw new Error(`Could not fetch ${name} (${response.status}).`);
  return read(response.body);
}

async function fromPaste(netsplit, text) {
  if (!text.trim()) throw new Error("Paste a tour or a link first.");
  if (!/^(https?:|file:|#|\?)\S+$/.test(text.trim())) return read(new Blob([text]).stream());
  const found = await fromLink(netsplit, new URL(text.trim(), location.href));
  if (found === undefined) throw new Error("There is no tour in that link.");
  return found;
}

/** Asks what to open. A new tour goes to `open`, a file or a pasted text to `openOwn`. `fresh` makes a new tour. */
export function openDialog(netsplit, { fresh, open, openOwn, openDraft, onClose }) {
  const problem = make("p", { role: "alert" });
  const from = (source, then = openOwn) => async () => {
    try {
      const text = await source();
      element.close();
      then(text);
    } catch (error) {
      problem.textContent = error.message;
    }
  };
  const file = make("input", { type: "file", hidden: true, onchange: from(() => read(file.files[0].stream())) });
  const choose = make("button", { onclick: () => file.click() }, "Choose a file…");
  const pasted = make("textarea", { rows: 4, spellcheck: "false", autofocus: true });
  const drafts = draftList(draft, (chosen) => (element.close(), openDraft(chosen)));
  const element = dialog(
    "Open a tour",
    drafts,
    make("label", {}, "Paste a tour or a link to one", pasted),
    make(
      "div",
      { class: "addon-buttons" },
      make("button", { class: "primary", onclick: from(() => fromPaste(netsplit, pasted.value)) }, "Open"),
      choose,
      make("button", { onclick: from(fresh, open) }, "New tour of this run"),
      make("button", { onclick: from(newExplainer, open) }, "New explainer"),
      file,
    ),
    problem,
  );
  element.classList.add("addon-form");
  element.addEventListener("close", onClose);
}
