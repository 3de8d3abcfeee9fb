// Makes the page a figure: one tour step, timed commands, a loop, a caption, no guide. See docs/EMBEDDING.md.
// boot.js starts it if the address asks for any of these, and passes its result to the bridge.
import { shownProblem, tourOpened } from "./bridge/watch.js";
import { cancelAutoplay, playWhenInView } from "./figure/autoplay.js";
import { readOptions } from "./figure/options.js";
import { PICTURE_METHODS, showOnlyPicture } from "./figure/picture.js";
import { keepInSight } from "./figure/picture-room.js";
import { addRow } from "./figure/row.js";
import { holdStep } from "./figure/step.js";
import { make } from "./kit/dom.js";

const root = document.documentElement;

/** @param {string} name `replay`, or one of the figure's own actions. */
function act(name) {
  cancelAutoplay();
  return netsplitFigure.act(name);
}

async function open() {
  const options = readOptions(new URLSearchParams(location.search), new URLSearchParams(location.hash.slice(1)));
  root.classList.toggle("figure-unguided", !options.guide);
  root.classList.toggle("figure-slim", options.slim);
  root.classList.toggle("figure-hosted", options.slim && options.hosted);
  root.classList.toggle("figure-lens", options.slim && options.lens);
  if (options.picture) showOnlyPicture(options.picture);
  await netsplit.ready;
  await tourOpened();
  // An error starts with its place. A remark, such as that a link is from an older release, does not.
  const problem = shownProblem();
  if (problem && /^\S+: /.test(problem)) return { problem: problem.split(" · ")[0] };

  const plays = await netsplitFigure.open(options);
  if (plays && !options.picture) playWhenInView();
  if (options.picture) keepInSight();
  else addRow(options, () => act("replay"));
  const isOneStep = options.embedded && netsplit.getTour() && (options.step || !options.guide);
  addEventListener("click", cancelAutoplay, true);
  const pausing = ["pause", "seek", "step", "load", "loadTour", "explain"].map((name) => {
    const method = (/** @type {unknown[]} */ ...args) => {
      cancelAutoplay();
      return netsplit[name](...args);
    };
    return [name, method];
  });
  return { methods: { ...Object.fromEntries(pausing), act, ...(isOneStep && holdStep()), ...(options.picture && PICTURE_METHODS) } };
}

/** @param {string} problem */
async function report(problem) {
  await netsplit.ready;
  const dismiss = make("button", { class: "quiet", onclick: () => banner.remove() }, "Dismiss");
  const banner = make("div", { class: "problem", role: "alert" }, make("span", {}, problem), dismiss);
  document.querySelector(".notices")?.append(banner);
  return { problem };
}

/** Resolves with the `methods` that a host can call, or with the `problem` that kept the figure from opening. */
export async function start() {
  // boot.js has hidden everything. From here on only the run is hidden, so that a failed download can be reported.
  root.classList.add("figure-opening");
  root.style.opacity = "";
  try {
    return await open();
  } catch (error) {
    return await report(/** @type {Error} */ (error).message);
  } finally {
    root.classList.remove("figure-opening");
  }
}
