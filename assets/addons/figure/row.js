// The row below a figure: its caption, Play, Replay and a link.
import { make } from "../kit/dom.js";

/** @type {(element: HTMLElement, text: string) => void} */
function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** The full page with the same tour step, or with the run as it is now. */
function labUrl() {
  const tour = netsplit.getTour();
  const onTour = tour && tour.standing !== "away";
  const url = new URL(onTour ? location.href : netsplit.shareUrl());
  // The host may have passed the tour with its comments.
  if (onTour && /^#(tour1\.|scenario=)/.test(url.hash)) url.hash = new URL(netsplit.tourUrl()).hash;
  const kept = onTour ? /^(tour|step|stage|name\..+)$/ : /^(stage|lens|speed|compare)$/;
  url.search = String(new URLSearchParams([...new URLSearchParams(location.search)].filter(([name]) => kept.test(name))));
  return url.href;
}

/** @type {(options: import("./options.js").Options, replay: () => void) => void} */
export function addRow({ slim, caption }, replay) {
  if (!slim && !caption) return;
  const row = make("section", { class: "figure-row", "aria-label": "Figure" }, make("p", { dir: "auto" }, caption));
  document.body.append(row);
  document.documentElement.classList.add("figure-with-row");
  if (!slim) return;

  const update = () => setText(play, netsplit.getState().playing ? "Pause" : "Play");
  const toggle = () => netsplit[netsplit.getState().playing ? "pause" : "play"]();
  const refresh = () => (link.href = labUrl());
  const play = make("button", { onclick: toggle });
  const link = make("a", { href: labUrl(), target: "_blank", rel: "noopener", onpointerdown: refresh, onfocus: refresh, onclick: refresh }, "Open in the lab");
  row.prepend(play, make("button", { onclick: replay }, "Replay"));
  row.append(link);
  // The API has no event for pausing, but the page's own, hidden Play button changes its name.
  new MutationObserver(update).observe(document.querySelector(".transport") ?? document.body, { subtree: true, attributeFilter: ["aria-label"] });
  update();
}
