// Shows the page's frame before its code is there, with the opening picture of the lab that the address names, or, at home,
// with the subjects and all labs as plain links. `cargo xtask build` fills in what there is; a draft goes without.
//
// Everything that it makes is marked `data-first` and goes when the page itself is there: `style/first.css` hides it in the
// very frame in which the page's own parts appear, and `boot.js` removes it.
(() => {
  /** What there is to say about each lab, in the order of the catalogue; `src/jobs/site/posters.rs` writes it. */
  const LABS = [];
  /** The four subjects, with their pictures and links. */
  const SUBJECTS = [];
  /** The links under "Make your own", as `[title, detail, address]`. */
  const EDITORS = [];
  /** The lists that the header leads to, as `[id, title]`. */
  const PAGES = [];
  /** The stages that the home page's animation is laid out for, as `[width, height]`. */
  const HOME_STAGES = [];
  /** The hash in the names of the pictures' files. */
  const PICTURES_HASH = "";
  /** The lab that opens when the address names none; `crates/catalog/src/address.rs` decides. */
  const LAB_DEFAULT = "raft-election";
  /** Parameters that say how to look and not at what; `crates/catalog/src/address.rs` has the same. */
  const LOOKS = ["theme", "paused", "embed", "chrome", "present", "debug"];

  /** After this long without the page's code, the visitor is offered another attempt. */
  const SLOW_MS = 30_000;

  /** What netsplit is, as `src/components/home/introduction.rs` says it. */
  const INTRODUCTION = "Real algorithms, running in this tab. Cut links, crash servers, rewind.";

  const query = new URLSearchParams(location.search);
  const value = (key) => query.getAll(key).at(-1);
  const isOn = (key) => value(key) === "1";
  const embedded = isOn("embed");
  const present = isOn("present");
  const chrome = ["full", "minimal", "none"].find((known) => known === value("chrome")) ?? (embedded ? "minimal" : "full");
  const theme = ["light", "dark"].find((known) => known === value("theme"));
  // What a link or a tour shows only the page's code can tell.
  const elsewhere = /^#(v1\.|tour1\.|scenario=|system=)/.test(location.hash) || query.has("tour") || query.has("challenge") || query.has("recording");
  const home = !(elsewhere || query.has("lab") || embedded || present);
  const list = home && PAGES.find(([id]) => id === value("page"))?.[0];
  const called = (name) => LABS.find(({ id, aliases }) => id === name || aliases.includes(name));
  const lab = elsewhere || list ? undefined : (called(value("lab")) ?? called(LAB_DEFAULT));
  // What an address asks for beyond its lab, and a diagram, which is upright on a phone, is not on the pictures.
  const narrow = matchMedia("(width < 560px), (width < 760px) and (height >= 520px)").matches;
  const other =
    (narrow && lab?.stage === "space-time") || [...query.keys()].some((key) => key.startsWith("set.") || ["stage", "compare"].includes(key));
  // Some labs have other names in a plain opening.
  const plain = lab?.plainUnless && ![...query.keys()].some((key) => lab.plainUnless.includes(key.split(".")[0]));
  const correct = (value("variant") ?? "correct") === "correct";

  const root = document.documentElement;
  const mark = (name, value) => value !== undefined && root.setAttribute(name, value);
  mark("data-theme", theme);
  mark("data-chrome", chrome === "full" ? undefined : chrome);
  mark("data-home", home ? list || "" : undefined);
  mark("data-present", present ? "" : undefined);
  mark("data-mode", home ? undefined : "lab");
  const isPanelRemembered = () => {
    try {
      return !embedded && localStorage.getItem("netsplit-panel") === "open";
    } catch {
      return false;
    }
  };
  const hasPanel = lab && !home && !present && !narrow && (value("lens") || lab.editor || isPanelRemembered());
  mark("data-panel", hasPanel ? "tabs" : undefined);

  const isDark = theme ? theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  /** The file of a lab's picture: `opening`, `plain` or `card`. */
  const picture = (id, what, isDark) => {
    const name = `${id}-${what}-${isDark ? "dark" : "light"}`;
    const file = `./${name}-${PICTURES_HASH}.svg`;
    return window.netsplitFile?.(file) ?? file;
  };
  // The cards of the page itself show the same files; see `card_picture` in `src/platform/hooks.rs`.
  window.netsplitCard = (id, isDark) => picture(id, "card", isDark);

  const make = (tag, attributes, ...inside) => {
    const element = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
    element.append(...inside.filter(Boolean));
    return element;
  };
  const image = (attributes) => make("img", { alt: "", ...attributes });
  const leadingTo = (address) => {
    const kept = [...query].filter(([key, value]) => LOOKS.includes(key) && /^[a-z0-9]+$/i.test(value));
    return [address, ...kept.map(([key, value]) => `${key}=${value}`)].join("&");
  };

  // The picture comes while the rest of the document does.
  const poster = () => image({ class: "layer", fetchpriority: "high", src: picture(lab.id, plain ? "plain" : "opening", isDark) });
  const moves =
    home && plain && !window.netsplitFile && [...query.keys()].every((key) => key === "theme" || key.startsWith("utm_")) &&
    !matchMedia("(prefers-reduced-motion: reduce)").matches;
  const stage = lab && !other && (moves || poster());

  /** Of the layouts that fit a room without shrinking their text, the one that fills most of it. */
  const homeStageFor = (roomWidth, roomHeight) => {
    const scaleOf = ([width, height]) => Math.min(roomWidth / width, roomHeight / height);
    const areaOf = (size) => size[0] * size[1] * scaleOf(size) ** 2;
    return HOME_STAGES.filter((size) => scaleOf(size) >= 1).sort((a, b) => areaOf(b) - areaOf(a))[0];
  };
  const fetchAnimation = (size) =>
    size && fetch(`./${lab.id}-plain-${size.join("x")}-${PICTURES_HASH}.svg`).then((response) => response.ok && response.text()).catch(() => {});
  // The room can be measured only once the styles have come. Guessing it from `style/home.css` saves a round trip on most screens.
  const guessedStage =
    moves && (innerWidth < 560 ? homeStageFor(innerWidth, Math.min(430, innerHeight - 346)) : homeStageFor(Math.min(886, innerWidth * 0.685), Math.min(436, innerHeight - 304)));
  const guessedAnimation = fetchAnimation(guessedStage);

  /** The simulated time at a viewing time, from an animation's pairs of both. */
  const simulatedTime = (moments, ms) => {
    const next = moments.findIndex(([at]) => at > ms);
    if (next < 0) return moments.at(-1)[1];
    const [[from, fromUs], [to, toUs]] = [moments[next - 1], moments[next]];
    return Math.round(fromUs + ((toUs - fromUs) * (ms - from)) / (to - from));
  };

  /** Plays the beginning of the home page's run in `room`, until the page takes over; see `src/platform/hooks.rs`. */
  const animate = async (room) => {
    let take;
    window.netsplitTakeOpening = () => delete window.netsplitTakeOpening && take?.();

    const size = homeStageFor(room.clientWidth, room.clientHeight);
    const text = await (size === guessedStage ? guessedAnimation : fetchAnimation(size));
    if (!text) throw new Error("there is no animation for this stage");

    // The page has the same classes, and its policy forbids even parsing an inline style.
    const file = new DOMParser().parseFromString(text.replace(/<style>[^]*<\/style>/, ""), "image/svg+xml");
    const { duration_ms, steps } = JSON.parse(file.querySelector("netsplit").textContent);
    const [width, height] = size;
    const svg = (attributes, ...inside) => {
      const element = document.createElementNS(file.documentElement.namespaceURI, "svg");
      for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
      element.append(...inside);
      return element;
    };
    const shapes = file.querySelector(".motion .stage");
    shapes.removeAttribute("class");
    shapes.removeAttribute("transform");
    // The inner element cuts off the headlines, which the home page does without.
    const layer = svg({ class: "layer", viewBox: `0 0 ${width} ${height}`, "aria-hidden": "true" }, svg({ width, height }, file.getElementById("t"), shapes));
    room.append(layer);

    take = () => {
      layer.pauseAnimations();
      return { width, height, time_us: simulatedTime(steps[0].moments, (layer.getCurrentTime() * 1000) % duration_ms) };
    };
  };

  const families = () =>
    [...new Set(LABS.map(({ family }) => family))].map((family) => {
      const card = ({ id, title, summary, bugs }) => {
        const words = [make("b", {}, title), make("span", { class: "summary" }, summary), make("small", {}, bugs > 0 && `${bugs} ${bugs > 1 ? "bugs" : "bug"} to find`)];
        return make("li", {}, make("a", { class: "card", href: leadingTo(`?lab=${id}`) }, make("span", { class: "thumbnail" }), ...words));
      };
      const labs = LABS.filter((lab) => lab.family === family);
      return make("div", { class: "shelf" }, make("hgroup", {}, make("h3", {}, family), make("p", {}, labs[0].question)), make("ul", { class: "cards" }, ...labs.map(card)));
    });

  // A single file and a small copy have no articles. The page itself asks too; see `src/platform/hooks.rs`.
  window.netsplitArticles ??= !window.netsplitFile;

  const subject = ({ title, question, picture, play, read }) => {
    const link = (verb, href) => make("a", { href, "aria-label": `${verb}: ${title}` }, verb);
    const drawing = Object.assign(make("div", { "aria-hidden": "true" }), { innerHTML: picture });
    return make("li", {}, drawing, make("h3", {}, title), make("p", {}, question), link("Play", leadingTo(play)), window.netsplitArticles && link("Read", read));
  };
  const editor = ([title, detail, address]) => make("li", {}, make("a", { href: leadingTo(address) }, make("b", {}, title), make("span", {}, detail)));
  const navigation = () => make("nav", { "aria-label": "Site" }, ...PAGES.map(([id, title]) => make("a", { href: leadingTo(`?page=${id}`) }, title)), ...outside());
  const outside = () =>
    Object.entries({ Docs: window.netsplitArticles && "docs/", Source: document.querySelector("meta[name=netsplit-repository]")?.content })
      .map(([title, href]) => href && make("a", { class: "outside", href }, title));

  /** The caption with a lab's opening prompt, without its buttons. */
  const hint = (heading, words) => {
    const text = make("div", { class: "caption-words" }, make("h1", {}, heading), make("p", {}, words));
    return make("div", { class: "caption" }, text);
  };

  /** Placeholders for a scene's headlines and live controls, which take room from the picture. */
  const headlines = (count) => {
    const figure = () => document.createElementNS("http://www.w3.org/2000/svg", "svg");
    return count > 0 && make("div", { class: "headlines" }, ...Array.from({ length: count }, figure));
  };
  const liveControls = (controls = []) => {
    const input = (kind) => (kind === "menu" ? make("select", {}) : make("input", kind === "switch" ? { type: "checkbox", role: "switch" } : { type: "range" }));
    const control = ([label, kind]) => make("label", {}, make("span", {}, label), input(kind));
    return controls.length > 0 && make("div", { class: "live-controls" }, ...controls.map(control));
  };

  const show = () => {
    const boot = document.getElementById("boot");
    const [heading, words] = (!other && correct && lab?.invitation) || [];
    const add = (tag, attributes, ...inside) => document.body.append(make(tag, { "data-first": "", ...attributes }, ...inside));
    if (chrome === "full") {
      const chosen = lab && !home && make("select", { disabled: "" }, make("option", {}, lab.title));
      add(
        "header",
        home ? {} : { inert: "" },
        make("a", { class: "logo" }, "n", make("span", {}, "et"), make("i", {}, "/"), "s", make("span", {}, "plit")),
        chosen && make("div", { class: "choice lab", "data-title": lab.title }, chosen),
        home ? navigation() : make("span", { class: "space" }),
      );
    }
    if (list) return add("main", { class: "catalogue" }, boot);
    if (home) {
      add(
        "section",
        { class: "introduction", "aria-label": "Introduction" },
        make("p", { class: "claim" }, make("span", {}, "Break a distributed system."), " ", make("span", {}, "See why it broke.")),
        make("p", {}, INTRODUCTION),
        make("a", { class: "start", href: leadingTo(SUBJECTS[0].play) }, `Start with ${SUBJECTS[0].title.toLowerCase()}`),
      );
    }
    add(
      "main",
      {},
      make(
        "div",
        { class: stage ? `stage ${lab.stage}` : "stage" },
        make("div", { class: "stage-head" }, make("div", { class: "guide" }, heading && (chrome === "none" ? hint(make("span", { class: "unseen" }, lab.title)) : hint(heading, words))), headlines(lab?.headlines)),
        make("div", { class: "opening" }, !moves && stage),
        make("div", { class: "stage-foot" }, liveControls(lab?.controls), boot),
      ),
    );
    if (chrome !== "none") add("footer", {});
    if (!home) add("aside", { class: "panel", inert: "" });
    else {
      const search = make("label", { class: "search", inert: "" }, make("input", { type: "search", disabled: "" }));
      const head = make("div", { class: "catalogue-head" }, make("h2", {}, "All labs"), search, make("button", { class: "quiet", inert: "" }, "Hide pictures"));
      add(
        "div",
        { class: "catalogue" },
        make("section", { "aria-label": "Subjects" }, make("h2", {}, "Four ideas, three minutes each"), make("ul", { class: "subjects" }, ...SUBJECTS.map(subject))),
        make("section", { "aria-label": "Make your own" }, make("h2", {}, "Make your own"), make("ul", { class: "editors" }, ...EDITORS.map(editor))),
        make("section", { class: "all-labs", "aria-label": "Labs" }, head, make("p", { class: "found" }), make("div", { class: "gallery" }, ...families())),
        make("nav", { class: "project-links", "aria-label": "Project" }, ...outside()),
      );
    }
  };

  /** Adds a button that reloads the page to its status line. */
  const offerRetry = (words) => {
    const retry = Object.assign(make("button", {}, "Try again"), { onclick: () => location.reload() });
    const boot = document.getElementById("boot");
    if (boot?.role !== "status") return;
    boot.role = "alert";
    boot.replaceChildren(`${words} `, retry);
  };

  const start = () => {
    show();
    const room = document.querySelector("[data-first] .opening");
    if (moves && room) animate(room).catch(() => room.append(poster()));
    // `boot.js` has run by now, unless its download has failed. It reports all later failures itself.
    if (window.netsplit) setTimeout(offerRetry, SLOW_MS, "netsplit is still loading.");
    else offerRetry("netsplit could not start: a download failed.");
  };
  if (document.readyState === "loading") document.addEventListener("DOMContentLoaded", start, { once: true });
  else start();
})();
