// The Embed dialog: the HTML to paste into another page for the open run or tour.
import { dialog, make } from "./kit/dom.js";

const escaped = (text) => String(text).replace(/[&<>"]/g, (sign) => `&${{ "&": "amp", "<": "lt", ">": "gt", '"': "quot" }[sign]};`);
const given = (fields) => Object.entries(fields).filter(([, value]) => value || value === 0);
const attributes = (fields) => given(fields).map(([name, value]) => `${name}="${escaped(value)}"`).join(" ");

/** What can be embedded right now, the most likely choice first. */
function subjects() {
  const { lab, variant, seed, set = {}, commands = [] } = netsplit.run();
  const label = netsplit.labs().find(({ id }) => id === lab).title;
  const tour = netsplit.getTour();
  const fresh = { name: "The lab from the start", lab, label, set, query: { variant: variant !== "correct" && variant, seed: seed !== 1 && seed } };
  // A run or a tour can be too long for a link; the lab itself is still on offer then.
  const linked = (name, label, attribute, link) => {
    try {
      return [{ name, lab, label, attribute, hash: new URL(link()).hash }];
    } catch {
      return [];
    }
  };
  const moment = linked("This run at this moment", label, "run", netsplit.shareUrl);
  return [...(tour ? linked("This tour", tour.title, "tour", netsplit.tourUrl) : []), ...(commands.length > 0 ? [...moment, fresh] : [fresh, ...moment])];
}

function html(app, { lab, label, query, set = {}, attribute, hash = "" }, { format, controls, theme }) {
  const settings = Object.entries(set);
  const link = (more) => {
    const fields = [...given({ lab, ...query }), ...settings.map(([key, value]) => [`set.${key}`, value]), ...given(more)];
    return `${app}?${new URLSearchParams(fields)}`;
  };
  if (format === "iframe") {
    const src = link({ embed: 1, chrome: controls, theme }) + hash;
    return `<iframe ${attributes({ src, title: label, width: "100%", height: 500, loading: "lazy", allow: "fullscreen" })}></iframe>`;
  }
  const fields = { lab, ...query, set: settings.map((pair) => pair.join("=")).join(" "), label, controls, theme, loading: format };
  if (attribute) fields[attribute] = hash;
  return [
    `<script src="${escaped(app)}embed.js" defer></script>`,
    `<netsplit-lab ${attributes(fields)}>`,
    `  <img ${attributes({ src: `${app}posters/${lab}-${theme || "light"}.svg`, alt: label, loading: "lazy" })}>`,
    "</netsplit-lab>",
  ].join("\n");
}

const choice = (label, name, options) =>
  make("label", { class: "entry" }, make("span", {}, label), make("select", { name }, ...options.map(([value, text]) => make("option", { value }, text))));

export async function start() {
  await netsplit.ready;
  if (document.querySelector("dialog.snippet[open]")) return;
  const hosted = location.protocol.startsWith("http");
  const app = hosted ? new URL(".", location.href).href : "/netsplit/";
  const local = !hosted || ["localhost", "127.0.0.1", "[::1]"].includes(location.hostname);
  const offered = subjects();

  const code = make("textarea", { readonly: true, rows: 8, spellcheck: "false", onfocus: () => code.select() });
  const status = make("span", { role: "status" });
  const update = () => {
    const chosen = Object.fromEntries(new FormData(form));
    code.value = html(app, offered[chosen.subject], chosen);
    status.textContent = "";
  };
  const form = make(
    "form",
    { onchange: update },
    choice("Show", "subject", offered.map(({ name }, index) => [index, name])),
    choice("Load", "format", [["", "When scrolled into view"], ["click", "When clicked"], ["iframe", "As a plain iframe, no script"]]),
    choice("Controls", "controls", [["", "Stage and timeline"], ["full", "Everything"], ["none", "Stage only"]]),
    choice("Theme", "theme", [["", "Automatic"], ["light", "Light"], ["dark", "Dark"]]),
  );
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(code.value);
      status.textContent = "Copied.";
    } catch {
      code.focus();
      status.textContent = "The browser blocked copying. The HTML is selected, so you can copy it yourself.";
    }
  };
  update();
  dialog(
    "Embed in your page",
    form,
    make("label", { class: "entry" }, make("span", {}, "HTML to paste"), code),
    local && make("p", {}, `This copy of netsplit runs on your computer. Before you publish, host it and replace ${app} with its URL.`),
    make("div", { class: "snippet-copy" }, make("button", { class: "primary", autofocus: true, onclick: copy }, "Copy HTML"), status),
  ).classList.add("snippet");
}
