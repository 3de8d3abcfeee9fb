// The app serves this as `fence.js`: all of `embed.js`, plus Markdown fences, the player, buttons in the prose and slide decks. It watches
// the document, so it also works on sites that navigate without loading a page.
import { updateSlides } from "../deck/slides.js";
import { createLab } from "../index.js";
import { updateBlocks } from "./blocks.js";
import { press, updateButtons } from "./buttons.js";
import { updateFigure } from "./figure.js";
import { updateImages } from "./images.js";
import { updateStills } from "./stills.js";
import { updateStories } from "./stories.js";
import { PAGE_STYLE } from "./style.js";

const STARTED = Symbol.for("netsplit.fence");
const source = /** @type {HTMLScriptElement | null} */ (document.currentScript)?.src ?? document.baseURI;
/** Where the app is. That is unknown if a generator has copied this script into the page. */
const home = /^(https?|file):/.test(source) ? new URL(".", source).href : undefined;
const HYDRATION_POLL_MS = 30;
let timer = 0;

/** Whether a built VitePress page has yet to be taken over by Vue, which would drop one element of the post for each that we add. */
function awaitsVue() {
  const isBuilt = document.querySelector('meta[name=generator][content^=VitePress]') && document.querySelector('script[type=module][src*="/app."]');
  return isBuilt && !("__vue_app__" in (document.getElementById("app") ?? {}));
}

function update() {
  clearTimeout(timer);
  if (awaitsVue()) {
    // Hydration has no event, and need not change the document.
    timer = window.setTimeout(update, HYDRATION_POLL_MS);
    return;
  }
  // Docusaurus reports an error if its markup changes before React has taken it over.
  if (document.documentElement.dataset.hasHydrated === "false") return;
  // While the document is being parsed, a block may be incomplete and a button's figure still to come.
  const parsed = document.readyState !== "loading";
  if (parsed) updateBlocks();
  if (parsed && home) updateImages();
  for (const lab of document.querySelectorAll("netsplit-lab")) updateFigure(lab, home);
  if (home) updateStories(home, update);
  if (!parsed) return;
  updateSlides();
  updateButtons();
  if (home) updateStills(home);
}

// A page may have one script tag for each figure.
if (!(STARTED in globalThis)) {
  Object.assign(globalThis, { [STARTED]: true, netsplitEmbed: { createLab } });
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(PAGE_STYLE);
  document.adoptedStyleSheets.push(sheet);
  addEventListener("click", press, true);
  addEventListener("keydown", press, true);
  document.addEventListener("readystatechange", update);
  new MutationObserver(update).observe(document, { subtree: true, childList: true, characterData: true, attributeFilter: ["figure", "src", "data-has-hydrated"] });
  update();
}
