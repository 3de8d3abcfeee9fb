// Keeps an embedded tour on one step.

const TOUR_KEYS = ["n", "N", "p", "P", "PageDown", "PageUp"];
const SLIDE_KEYS = [" ", "ArrowRight", "ArrowLeft"];

/** Skips the step's question and does what it asks of the reader. Returns whether it asked anything. */
const performTry = () => ["asking", "inviting"].includes(netsplit.getTour()?.standing) && netsplit.nextStep();

/** Removes the buttons and keys that leave the step. Returns the methods that a host's clicker gets in place of the page's. */
export function holdStep() {
  const root = document.documentElement;
  root.classList.add("figure-step");
  const keys = root.hasAttribute("data-present") ? [...TOUR_KEYS, ...SLIDE_KEYS] : TOUR_KEYS;
  // The page's shortcuts listen on the window and skip a key that was handled. Escape must still reach its popovers there.
  document.addEventListener("keydown", (event) => {
    if (event.key === "Escape" && !document.querySelector("dialog[open]")) event.preventDefault();
    else if (keys.includes(event.key)) event.stopPropagation();
  });
  return { nextStep: performTry, previousStep: () => false };
}
