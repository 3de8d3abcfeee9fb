// Shows the page's frame before its code is there, with the opening picture of the lab that the address names, or, at home,
// with the cards of all labs as plain links. `cargo xtask build` fills in what there is; a draft goes without.
//
// Everything that it makes is marked `data-first` and goes when the page itself is there: `style/first.css` hides it in the
// very frame in which the page's own parts appear, and `boot.js` removes it.
(() => {
  /** What there is to say about each lab, in the order of the catalogue; `crates/catalog/examples/pictures.rs` writes it. */
  const LABS = [];
  /** The learning paths, as `[title, lab ids, opening tour]`. */
  const PATHS = [];
  /** The topics under "Start here", as `[topic, detail, tour id]`. */
  const STARTING_POINTS = [];
  /** The hash in the names of the pictures' files. */
  const PICTURES_HASH = "";
  /** The lab that opens when the address names none; `crates/catalog/src/address.rs` decides. */
  const LAB_DEFAULT = "raft-election";
  /** Parameters that say how to look and not at what; `crates/catalog/src/address.rs` has the same. */
  const LOOKS = ["theme", "paused", "embed", "chrome", "present", "debug"];

  /** What netsplit is, as `src/components/home/introduction.rs` says it. */
  const INTRODUCTION =
    "Real algorithms run here against a simulated cluster. Drag nodes, draw across links to cut them, drop a message, " +
    "rewind, try again, and share what you found as a link.";

  const query = new URLSearchParams(location.search);
  const value = (key) => query.getAll(key).at(-1);
  const isOn = (key) => value(key) === "1";
  const embedded = isOn("embed");
  const present = isOn("present");
  const chrome = ["full", "minimal", "none"].find((known) => known === value("chrome")) ?? (embedded ? "minimal" : "full");
  const theme = ["light", "dark"].find((known) => known === value("theme"));
  // What a link or a tour shows only the page's code can tell.
  const elsewhere = /^#(v1|tour1)\./.test(location.hash) || query.has("tour") || query.has("challenge") || query.has("recording");
  const home = !(elsewhere || query.has("lab") || embedded || present);
  const called = (name) => LABS.find(({ id, aliases }) => id === name || aliases.includes(name));
  const lab = elsewhere ? undefined : (called(value("lab")) ?? called(LAB_DEFAULT));
  // What an address asks for beyond its lab, and a diagram, which is upright on a phone, is not on the pictures.
  const narrow = matchMedia("(width < 560px), (width < 760px) and (height >= 520px)").matches;
  const other =
    (narrow && lab?.stage === "space-time") || [...query.keys()].some((key) => key.startsWith("set.") || ["stage", "compare"].includes(key));
  // Some labs have other names or settings in a plain opening.
  const plain =
    lab?.plainUnless && !embedded && !present && chrome === "full" && ![...query.keys()].some((key) => lab.plainUnless.includes(key.split(".")[0]));
  const correct = (value("variant") ?? "correct") === "correct";

  const root = document.documentElement;
  const mark = (name, value) => value !== undefined && root.setAttribute(name, value);
  mark("data-theme", theme);
  mark("data-chrome", chrome === "full" ? undefined : chrome);
  mark("data-home", home ? "" : undefined);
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
  const leadingTo = (id) => {
    const kept = [...query].filter(([key, value]) => LOOKS.includes(key) && /^[a-z0-9]+$/i.test(value));
    const parts = [...(id ? [["lab", id]] : []), ...kept].map(([key, value]) => `${key}=${value}`);
    return parts.length > 0 ? `?${parts.join("&")}` : location.pathname;
  };

  // The picture comes while the rest of the document does.
  const stage = lab && !other && image({ class: "layer", fetchpriority: "high", src: picture(lab.id, plain ? "plain" : "opening", isDark) });

  // A browser's own lazy loading fetches what is screens away, ahead of the code.
  const stills = new IntersectionObserver((entries) => {
    for (const { target, isIntersecting } of entries) if (isIntersecting) target.src ||= target.dataset.src;
  });
  const card = ({ id, title, summary, bugs }) => {
    const still = image({ fetchpriority: "low", "data-src": picture(id, "card", isDark) });
    stills.observe(still);
    return make(
      "li",
      {},
      make(
        "a",
        { class: "card", href: leadingTo(id) },
        make("span", { class: "thumbnail" }, still),
        make("b", {}, title),
        make("span", { class: "summary" }, summary),
        make("span", { class: "bugs" }, bugs > 0 && `${bugs} ${bugs === 1 ? "bug" : "bugs"} to find`),
      ),
    );
  };

  /** Labs that answer one question; they follow each other. */
  const families = () =>
    [...new Set(LABS.map(({ question }) => question))].map((question) => {
      const labs = LABS.filter((lab) => lab.question === question);
      const head = make("hgroup", {}, make("h3", {}, labs[0].family), make("p", {}, question));
      return make("section", { class: "shelf" }, head, make("ul", { class: "cards" }, ...labs.map(card)));
    });

  const paths = () => {
    const link = (id) => make("li", {}, make("a", { href: leadingTo(id) }, called(id).title));
    const opening = (tour) => (tour ? [make("li", {}, make("a", { href: `?tour=${tour[0]}` }, tour[1]))] : []);
    const path = ([title, labs, tour]) => make("div", {}, make("h4", {}, title), make("ol", {}, ...opening(tour), ...labs.map(link)));
    const head = make("hgroup", {}, make("h3", {}, "Learning paths"), make("p", {}, "Labs that build on each other"));
    return make("section", { class: "shelf" }, head, make("div", { class: "paths" }, ...PATHS.map(path)));
  };

  // A single file and a small copy have no articles. The page itself shows the same links; see `src/platform/hooks.rs`.
  const article = (title) => make("a", { href: `articles/${title.toLowerCase().replace(" ", "-")}/` }, title);
  const ARTICLES = ["Leader election", "Network partitions", "Consistent hashing", "Logical clocks"];
  const articles = !window.netsplitFile && make("p", { class: "articles" }, "Read about", ...ARTICLES.map(article));
  window.netsplitArticles = articles.innerHTML;

  const startHere = () => {
    const link = ([topic, detail, tour]) => make("a", { href: `?tour=${tour}` }, make("b", {}, topic), make("span", {}, detail));
    const heading = make("h2", {}, "Start here", make("span", {}, " with a three-minute tour"));
    return make("nav", { class: "start-here", "aria-label": "Tours to start with" }, heading, make("div", {}, ...STARTING_POINTS.map(link)));
  };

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
      const chosen = lab && make("select", { disabled: "" }, make("option", {}, lab.title));
      add(
        "header",
        { inert: "" },
        make("a", { class: "logo" }, "n", make("span", {}, "et"), make("i", {}, "/"), "s", make("span", {}, "plit")),
        chosen && make("div", { class: "choice lab", "data-title": lab.title }, chosen),
        make("span", { class: "space" }),
      );
    }
    if (home) {
      add(
        "section",
        { class: "introduction", "aria-label": "Introduction" },
        make("p", { class: "claim" }, make("span", {}, "Break a distributed system."), " ", make("span", {}, "See why it broke.")),
        make("p", {}, INTRODUCTION),
        startHere(),
        articles,
        make("p", { class: "to-challenges", inert: "" }, make("button", { class: "quiet" }, "Challenges and your progress ↓")),
      );
    }
    add(
      "main",
      {},
      make(
        "div",
        { class: stage ? `stage ${lab.stage}` : "stage" },
        make("div", { class: "stage-head" }, make("div", { class: "guide" }, heading && (chrome === "none" ? hint(make("span", { class: "unseen" }, lab.title)) : hint(heading, words))), headlines(lab?.headlines)),
        make("div", { class: "opening" }, stage),
        make("div", { class: "stage-foot" }, liveControls(lab?.controls), boot),
      ),
    );
    if (chrome !== "none") add("footer", {});
    if (!home) add("aside", { class: "panel", inert: "" });
    else {
      const search = make("label", { class: "search", inert: "" }, make("input", { type: "search", disabled: "" }));
      add(
        "section",
        { class: "catalogue", "aria-label": "Labs" },
        make("div", { class: "catalogue-head" }, make("h2", {}, "Labs"), search, make("span", { class: "found" }, `${LABS.length} labs`)),
        ...families(),
        paths(),
      );
    }
  };
  if (document.readyState === "loading") document.addEventListener("DOMContentLoaded", show, { once: true });
  else show();
})();
