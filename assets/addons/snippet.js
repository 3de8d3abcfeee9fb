// The Embed dialog: the lines to paste into another site for the open run or tour.
import { SCRIPT_NOTE, isLocal } from "./kit/address.js";
import { dialog, make } from "./kit/dom.js";
import { newestRelease, ownAddress } from "./kit/release.js";
import { FENCE_HOSTS, fenceSnippet, fenceText } from "./snippet/fence.js";
import { choice, entry, figureFields } from "./snippet/figure.js";
import { HOSTS, pageUrl, snippet } from "./snippet/hosts.js";
import { preview } from "./snippet/preview.js";

/** What can be embedded right now, the most likely choice first. */
function subjects() {
  const { lab, variant, seed, set = {}, commands = [], system } = netsplit.run();
  const label = netsplit.labs().find(({ id }) => id === lab).title;
  const tour = netsplit.getTour();
  // Only a link carries the user's own system.
  const fresh = { name: system ? "The lab's example, without your edits" : "The lab from the start", lab, label, set, query: { variant: variant !== "correct" && variant, seed: seed !== 1 && seed } };
  // A run or a tour can be too long for a link; the lab itself is still on offer then.
  const linked = (name, label, attribute, link) => {
    try {
      return [{ name, lab, label, attribute, hash: new URL(link()).hash }];
    } catch {
      return [];
    }
  };
  const moment = linked("This run at this moment", label, "run", netsplit.shareUrl).map((subject) => ({ ...subject, run: netsplit.run({ comments: false }) }));
  const runs = commands.length > 0 || system ? [...moment, fresh] : [fresh, ...moment];
  if (!tour) return runs;
  const [whole] = tour.built_in ? [{ name: "This tour", lab, label: tour.title, query: { tour: tour.id } }] : linked("This tour", tour.title, "tour", netsplit.tourUrl);
  if (!whole) return runs;
  const steps = tour.steps.map((_, index) => ({ ...whole, name: `Step ${index + 1} only`, query: { ...whole.query, step: index + 1 }, current: index > 0 && index === tour.index }));
  return [whole, ...steps, ...runs];
}

/** The URLs of the app's folder and page, from what the author typed; null unless that is a URL or an absolute path. */
function locate(typed) {
  const text = typed.trim();
  if (!/^(https?:\/\/[^\s/?#]|\/)[^\s?#]*$/i.test(text)) return null;
  const app = text.replace(/(\/index\.html|\/)?$/, "/");
  // A path is on the author's own site, whose dev server may not serve a folder's index.html by itself.
  return { app, page: text.startsWith("/") || text.endsWith("/index.html") ? `${app}index.html` : app };
}

/** A read-only text with its Copy button. `show` fills it, or hides it when given nothing. */
function codeBlock(name, rows, buttonAttributes) {
  const code = make("textarea", { name, readonly: true, rows, spellcheck: "false", onfocus: () => code.select() });
  const field = entry("", code);
  const status = make("span", { role: "status" });
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(code.value);
      status.textContent = "Copied.";
    } catch {
      code.focus();
      status.textContent = "The browser blocked copying. The text is selected, so you can copy it yourself.";
    }
  };
  const button = make("button", { ...buttonAttributes, onclick: copy }, `Copy ${name}`);
  const element = make("div", { class: "snippet-block" }, field, make("div", { class: "snippet-copy" }, button, status));
  const show = (block) => {
    element.hidden = !block;
    field.firstChild.textContent = block?.place ?? "";
    code.value = block?.text ?? "";
    status.textContent = "";
  };
  return { element, show };
}

export async function start() {
  await netsplit.ready;
  if (document.querySelector("dialog.snippet[open]")) return;
  const release = newestRelease();
  const offered = subjects();

  const setup = codeBlock("setup", 4, {});
  const paste = codeBlock("snippet", 7, { class: "primary", autofocus: true });
  const address = make("input", { name: "address", value: release?.address ?? ownAddress(), spellcheck: "false", autocapitalize: "none", inputmode: "url" });
  const hint = make("p", { "aria-live": "polite" });
  const scriptNote = make("p", {}, SCRIPT_NOTE);
  const fields = figureFields();
  const live = preview();
  const blocksFor = (chosen, urls) => {
    const subject = offered[chosen.subject];
    const choices = { ...chosen, ...urls, figure: fields.read(chosen, Boolean(subject.run)) };
    const theme = chosen.theme || document.documentElement.dataset.theme;
    // A release may be older than this page, so the preview shows what readers will get.
    const page = urls.app === release?.address ? urls.page : location.href.split(/[?#]/)[0];
    live.show(pageUrl(HOSTS[chosen.host] ?? {}, subject, { ...choices, theme, page }));
    if (chosen.host in HOSTS) return snippet(HOSTS[chosen.host], subject, choices);
    return fenceSnippet(FENCE_HOSTS[chosen.host], fenceText(subject, choices), choices);
  };
  let guideChosen = false;
  const update = (event) => {
    const { host, format, guide, controls, button, version } = form.elements;
    if (version && event?.target === version) address.value = version.value;
    else if (version) version.value = address.value;
    const fenced = host.value in FENCE_HOSTS;
    guideChosen ||= event?.target === guide;
    if (!guideChosen) guide.value = fenced ? "0" : "";
    if (fenced && format.value === "iframe") format.value = "";
    format.options[2].disabled = fenced;
    button.disabled = format.value === "iframe";
    format.options[0].text = HOSTS[host.value]?.slides ? "With the deck" : "When scrolled into view";
    controls.options[0].text = guide.value ? "Play and Replay" : "Stage and timeline";
    const chosen = Object.fromEntries(new FormData(form));
    scriptNote.hidden = !offered[chosen.subject].run?.script;
    const urls = locate(chosen.address);
    let blocks;
    let invalid = !urls && "address";
    try {
      blocks = urls && blocksFor(chosen, urls);
      hint.textContent = hintFor(urls, release);
    } catch ({ message }) {
      hint.textContent = message;
      invalid = message.split(":")[0];
    }
    for (const input of form.querySelectorAll("input")) input.ariaInvalid = String(input.name === invalid);
    setup.show(blocks?.setup);
    paste.show(blocks?.paste);
  };
  const form = make(
    "form",
    { oninput: update, onsubmit: (event) => event.preventDefault() },
    choice("Your site", "host", Object.entries({ html: HOSTS.html, markdown: FENCE_HOSTS.markdown, ...HOSTS, ...FENCE_HOSTS }).map(([id, { name }]) => [id, name])),
    choice("Show", "subject", offered.map(({ name }, index) => [index, name])),
    choice("Load", "format", [["", ""], ["click", "When clicked"], ["iframe", "As a plain iframe, no script"]]),
    choice("Controls", "controls", [["", "Stage and timeline"], ["full", "Everything"], ["none", "Stage only"]]),
    choice("Theme", "theme", [["", "Automatic"], ["light", "Light"], ["dark", "Dark"]]),
    release && choice("Version", "version", [[release.address, `${release.version}, pinned`], [ownAddress(), "Latest"]]),
    entry("netsplit is hosted at", address),
    ...fields.elements,
  );
  form.elements.subject.value = Math.max(0, offered.findIndex(({ current }) => current));
  update();
  const columns = make("div", { class: "snippet-columns" }, make("div", {}, form, hint, scriptNote, setup.element, paste.element), live.element);
  const element = dialog("Embed in your page", columns);
  element.classList.add("snippet");
  // Focusing Copy has scrolled past the choices.
  element.scrollTop = 0;
}

function hintFor(urls, release) {
  if (!urls) return "Enter where netsplit is hosted: a URL such as https://example.org/netsplit/, or a path such as /netsplit/.";
  const remedy = "Enter the URL of a published netsplit, or put a copy on your site with “npx netsplit copy” and enter its path.";
  if (isLocal(urls.app)) return `That address works only on your computer. ${remedy}`;
  if (urls.app === release?.address) return `Nothing to install or host, and that address never changes. If the preview lacks something that is newer than ${release.version}, choose the latest version.`;
  if (!urls.app.startsWith("/")) return "Nothing to install or host: the lab loads from that address.";
  if (location.protocol === "file:") return `Your readers cannot load this file. ${remedy}`;
  return `Your site has to serve a copy of netsplit at ${urls.app}. “npx netsplit copy” makes one.`;
}
