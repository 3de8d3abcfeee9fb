// Make your own: opens the lab as a scenario beside its picture. It has a history entry, so a reload keeps it and Back closes it.
import { tourOpened } from "./bridge/watch.js";
import { tabDraft } from "./make/draft.js";
import { loadLanguage } from "./make/language.js";
import { Panel } from "./make/panel.js";

const root = document.documentElement;
const isInAddress = () => new URLSearchParams(location.search).get("make") === "1";

/** @type {Panel | undefined} */
let panel;

/** The address of the open lab. @param {Record<string, string>} [more] */
function labAddress(more) {
  const theme = new URLSearchParams(location.search).get("theme");
  return `?${new URLSearchParams({ lab: netsplit.getState().lab, ...more, ...(theme && { theme }) })}`;
}

function remove() {
  panel?.remove();
  panel = undefined;
  root.removeAttribute("data-making");
}

/** Leaves the scenario's run open in its lab. */
function close() {
  remove();
  netsplit.endTour();
  history.pushState(null, "", labAddress());
  const openers = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('header > [data-addon="make"], header .more > button'));
  requestAnimationFrame(() => [...openers].find((button) => button.offsetParent)?.focus());
}

// The page opens an entry's address by itself, which would race with the editor's text.
addEventListener("popstate", () => (isInAddress() && !location.hash ? location.reload() : remove()));

/** @type {(language: import("./make/language.js").Language) => Promise<string>} */
async function firstText(language) {
  const [tour, run] = [netsplit.getTour(), netsplit.run()];
  if (tour?.scenario) return tour.text;
  // A test's recording is of no lab.
  return root.hasAttribute("data-recording") ? language.examples[0].text : language.starter(run);
}

/** @param {{ code: { js: string } }} page */
export async function start({ code }) {
  await netsplit.ready;
  if (isInAddress()) await tourOpened();
  const language = await loadLanguage(code.js);
  const draft = isInAddress() ? tabDraft() : undefined;
  const text = draft?.source ?? (await firstText(language));
  if (panel) return;
  if (!isInAddress()) history.pushState(null, "", labAddress({ make: "1" }));
  panel = new Panel(language, code, close);
  root.setAttribute("data-making", "");
  document.body.prepend(panel.element);
  if (draft) panel.resume(draft);
  else panel.open(text);
  panel.element.focus();
}
