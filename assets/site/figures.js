// Turns the stills of a lab's page or an article into live figures, on request.
// fence.js defines the element and runs the buttons in the prose.

/** @typedef {import("../../packages/embed/index.js").Lab} Lab */

/** @param {HTMLElement} figure */
const labOf = (figure) => /** @type {Lab} */ (figure.querySelector("netsplit-lab"));

/**
 * Starts a figure's lab behind its still, and shows it once it is ready.
 * @param {HTMLElement} figure
 * @param {boolean} replay False if a button in the prose says what to play.
 */
async function goLive(figure, replay) {
  const lab = labOf(figure);
  const button = figure.querySelector("button");
  if (!button || figure.dataset.state) return;
  figure.dataset.state = "loading";
  button.textContent = "Loading";
  // Any call starts the lab. If that fails, the element shows why.
  await (replay ? lab.act("replay") : lab.getState()).catch(() => {});
  lab.inert = false;
  if (figure.contains(document.activeElement)) lab.shadowRoot?.querySelector("iframe")?.focus({ preventScroll: true });
  figure.dataset.state = "live";
}

/** @param {Event} event */
function onPress(event) {
  if (!(event.target instanceof Element)) return;
  const link = event.target.closest('a[href^="#netsplit:"]');
  if (event instanceof KeyboardEvent && !(link && [" ", "Enter"].includes(event.key))) return;
  const anchor = decodeURIComponent(link?.getAttribute("href")?.slice(1) ?? "");
  const target = link ? document.getElementById(anchor) : event.target.closest("picture, figcaption button");
  const figure = /** @type {HTMLElement | null | undefined} */ (target?.closest("figure.still"));
  if (figure) goLive(figure, !link);
}

// In the capture phase, because fence.js stops the events that it handles.
addEventListener("click", onPress, true);
addEventListener("keydown", onPress, true);
