// <netsplit-lab>: shows a poster, replaces it with an iframe of the netsplit app when the reader gets there, and relays calls
// and events over a MessageChannel. The app also serves this file as `embed.js`.

// The minifier inlines only the constants that come first.
/** How long a loaded iframe may stay silent before we conclude that it is not netsplit. */
const HELLO_MS = 30_000;
const ANSWER_LENGTH_MAX = 64_000_000;
const HEIGHT_MAX = 2000;

const ENVELOPE = { ns: "netsplit", v: 1 };
/** Attributes that go into the app's URL as they are. */
const PARAMETERS = ["lab", "variant", "seed", "t", "speed", "lens", "stage", "compare", "challenge", "step", "caption", "loop", "guide", "picture"];
/** Methods that the app answers. */
const CALLS =
  "load play pause seek setSpeed apply undo setBranch getState getRun shareUrl export exportImage exportable explain " +
  "loadTour getTour tourUrl goToStep nextStep previousStep endTour act";
/** Methods whose effects are all in a saved run, so the lab may unload afterward. The buttons in the prose call these. */
const SAVED_CALLS = ["act", "play", "pause"];
const EVENTS = ["step", "note", "verdict", "branch", "tour", "error", "navigate", "caption"];
/** Events that need no live lab. */
const PASSIVE_EVENTS = ["error", "navigate"];

// The <i> inherits the site's text colour: light text means a dark site. Its transition reports every change, however the
// site switches themes.
const STYLE =
  ":host{display:block;position:relative;height:500px;border-radius:10px}" +
  "@media (width<600px){:host{height:640px}}" +
  ":host([hidden]),[hidden]{display:none}" +
  "i{position:absolute;color:color-mix(in oklab,currentcolor,currentcolor);transition:color 1ms}" +
  "div,img,iframe{position:absolute;inset:0;width:100%;height:100%;border:0;border-radius:inherit}" +
  "div{overflow:auto;background:#fbfaf7;color:#1d2433;box-shadow:0 0 0 1px #8885;font:15px/1.4 system-ui;text-align:center}" +
  "img{top:12px;height:calc(100% - 88px);object-fit:contain}" +
  "button{all:unset;position:absolute;inset:0;display:grid;place-items:end center;padding:20px;border-radius:inherit;cursor:pointer}" +
  "p~button{position:static;margin:auto}" +
  "b{padding:12px 24px;border-radius:24px;background:#3b4cca;color:#fff;font-weight:600}" +
  ":focus-visible b{outline:3px solid #6674e8;outline-offset:2px}" +
  ".dark{background:#121729;color:#e8ebf4}" +
  ".dark b{background:#a3adff;color:#10131c}" +
  "@media print{:host{break-inside:avoid}button{display:none}}";

// reveal.js keeps nearby slides in place and makes them transparent, which an IntersectionObserver cannot tell from being on
// screen. So their labs are moved out of view, after the transition if there is one.
const SLIDES_STYLE =
  ".reveal:not(.overview) :is(.slides,.slides>section)>section:not(.present) netsplit-lab{translate:0 -9999px}" +
  ".reveal:not(.none) section:not(.present) netsplit-lab{transition:translate 0s .8s}";

/** Where the app is, if this script was loaded from it. */
const SCRIPT_HOME = globalThis.document?.currentScript?.src?.match(/^(.*\/)(embed|fence)\.js(\?|$)/)?.[1];
let sheet;
let slidesSheet;

function make(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

/** A promise with its `resolve` and `reject`. Nobody has to wait for it. */
function deferred() {
  const parts = Promise.withResolvers();
  parts.promise.catch(() => {});
  return parts;
}

function decode(value) {
  if (value === undefined || value instanceof Blob) return value;
  if (typeof value !== "string" || value.length > ANSWER_LENGTH_MAX) throw Error("the app's answer is malformed or too large");
  return JSON.parse(value);
}

// Site generators import this module on the server, where there is no HTMLElement.
class Lab extends (globalThis.HTMLElement ?? Object) {
  static observedAttributes = [...PARAMETERS, "set", "names", "query", "run", "tour", "scenario", "paused", "present", "controls", "theme", "app-url"];

  static {
    for (const method of CALLS.split(" ")) {
      this.prototype[method] = function (...args) {
        this.#noteUse(method);
        return this.#call(method, args);
      };
    }
  }

  #probe = make("i");
  #box = make("div");
  #poster = make("img", { alt: "", loading: "lazy", onerror: () => this.#poster.remove() });
  #button = make("button", { onclick: () => this.#start() }, make("b", {}, "Start the lab"));
  #observer = new IntersectionObserver((entries) => {
    // A hidden element has no transitions, so it may have missed a change of theme.
    this.#followTheme();
    if (entries.at(-1).isIntersecting && this.getAttribute("loading") !== "click" && !this.#isOn("picture")) this.#start();
  });
  #status = "detached";
  #ready = deferred();
  #listeners = new Set();
  #pending = new Map();
  #lastId = 0;
  /** Whether the reader or a script has asked for the live lab. */
  #wanted;
  #app;
  #theme;
  #frame;
  #port;
  #timer;
  #isStatusQueued;

  /** For the player of fence.js; see `LabInternals` in index.d.ts. */
  internals = Object.assign(new EventTarget(), {
    box: this.#box,
    isScripted: false,
    ready: () => this.#ready.promise,
    call: (method, ...args) => this.#call(method, args),
    on: (event, listener) => this.#listen(event, listener),
    hold: (picture) => this.#hold(picture),
    release: () => this.removeAttribute("picture"),
  });

  constructor() {
    super();
    if (!sheet) (sheet = new CSSStyleSheet()).replaceSync(STYLE);
    const root = this.attachShadow({ mode: "open" });
    root.adoptedStyleSheets = [sheet];
    root.append(this.#probe, this.#box);
    this.#probe.ontransitionend = () => this.#followTheme();
  }

  get ready() {
    this.#noteUse("ready");
    return this.#ready.promise;
  }

  get status() {
    return this.#status;
  }

  get step() {
    return (...args) => {
      this.#noteUse("step");
      return this.#call("step", args);
    };
  }

  /** React and Vue assign an attribute to the property of the same name, if there is one. */
  set step(value) {
    this.setAttribute("step", value ?? "");
  }

  on(event, listener) {
    if (!EVENTS.includes(event)) throw Error(`event: expected ${EVENTS.join(", ")}`);
    if (!PASSIVE_EVENTS.includes(event)) this.#noteUse("on");
    return this.#listen(event, listener);
  }

  #listen(event, listener) {
    const entry = [event, listener];
    this.#listeners.add(entry);
    this.#subscribe();
    return () => {
      this.#listeners.delete(entry);
      this.#subscribe();
    };
  }

  setTheme(theme) {
    if (!["light", "dark", "auto"].includes(theme)) throw Error("theme: expected light, dark or auto");
    this.setAttribute("theme", theme);
  }

  destroy() {
    this.#listeners.clear();
    this.remove();
    this.#close("removed", "the lab was removed");
  }

  connectedCallback() {
    if (!slidesSheet && this.closest(".reveal")) {
      (slidesSheet = new CSSStyleSheet()).replaceSync(SLIDES_STYLE);
      document.adoptedStyleSheets.push(slidesSheet);
    }
    if (["detached", "removed"].includes(this.#status)) this.#open();
  }

  disconnectedCallback() {
    // Frameworks move elements around; only one that stays out is gone.
    queueMicrotask(() => this.isConnected || this.#close("removed", "the lab was removed"));
  }

  attributeChangedCallback(name, old, value) {
    if (old === value || ["detached", "removed"].includes(this.#status)) return;
    if (name === "theme") this.#followTheme();
    else if (name === "paused" && this.#frame) this.#adjust(this.#isOn(name) ? "pause" : "play");
    else if (name === "speed" && this.#frame && value) this.#adjust("setSpeed", Number(value));
    else this.#open();
  }

  /** Tells the player that one of the host's scripts is about to use the lab. */
  #noteUse(member) {
    if (!SAVED_CALLS.includes(member)) this.internals.isScripted = true;
    this.internals.dispatchEvent(new Event("use"));
  }

  #hold(picture) {
    if (this.getAttribute("picture") !== picture) this.setAttribute("picture", picture);
    else if (!["detached", "removed"].includes(this.#status)) this.#open();
  }

  /** The style sheets of fence.js select by the box's id. Several changes in a row make one event. */
  #setStatus(status) {
    this.#box.id = this.#status = status;
    if (this.#isStatusQueued) return;
    this.#isStatusQueued = true;
    queueMicrotask(() => {
      this.#isStatusQueued = false;
      this.internals.dispatchEvent(new Event("status"));
    });
  }

  /** Some frameworks write `paused="false"`. */
  #isOn(name) {
    return ![null, "false"].includes(this.getAttribute(name));
  }

  /** Starts over from the attributes, with the poster. */
  #open() {
    this.#reset("poster", "the lab was reloaded");
    this.#frame = this.#theme = null;
    try {
      this.#app = new URL((this.getAttribute("app-url") || SCRIPT_HOME).replace(/(?<!\/|\.html)$/, "/"), document.baseURI);
      if (!/^(https?|file):$/.test(this.#app.protocol)) throw Error();
    } catch {
      return this.#fail("app-url: must be the URL of the netsplit app");
    }
    // From disk, a folder is a directory listing. Only the single file works there.
    if (/^file:.*\/$/.test(this.#app)) return this.#fail("it needs a web server");
    // An address has one fragment, so the app would not learn of a second.
    const [subject, extra] = ["scenario", "tour", "run"].filter((name) => this.getAttribute(name));
    if (extra && (subject === "scenario" || this.getAttribute("tour").includes("#"))) return this.#fail(`${extra}: cannot be combined with ${subject}`);
    this.#button.ariaLabel = `Start the lab: ${this.#label()}`;
    this.#box.replaceChildren(this.#poster, this.#button);
    this.#followTheme();
    // Only a new observation reports that the lab is in view already.
    this.#observer.unobserve(this);
    this.#observer.observe(this);
    // With `picture`, only a call loads the lab.
    if ((this.#wanted || this.getAttribute("loading") === "eager") && !this.#isOn("picture")) this.#start();
  }

  #label() {
    return this.getAttribute("label") ?? this.getAttribute("lab") ?? "netsplit";
  }

  #followTheme() {
    const chosen = this.getAttribute("theme");
    const lightness = getComputedStyle(this.#probe).color.match(/^oklab\(([^ ]+)/)?.[1];
    const theme = ["light", "dark"].includes(chosen) ? chosen : lightness > 0.62 ? "dark" : "light";
    if (theme === this.#theme) return;
    this.#box.className = this.#theme = theme;
    if (this.#status === "ready") this.#adjust("setTheme", theme);
    if (this.#status !== "poster") return;
    const lab = this.getAttribute("lab");
    const poster = this.getAttribute("poster") ?? (lab && new URL(`posters/${encodeURIComponent(lab)}-${theme}.svg`, this.#app));
    if (poster) this.#poster.src = poster;
    else this.#poster.remove();
  }

  #url() {
    const url = new URL(this.#app);
    url.search = this.getAttribute("query") ?? url.search;
    const put = (name, value) => value && url.searchParams.set(name, value);
    for (const name of PARAMETERS) put(name, this.getAttribute(name));
    // A pair without a value goes to the app too, which reports it.
    const putPairs = (prefix, pairs = []) => {
      for (const [key, value = ""] of pairs.map((pair) => pair.split(/=(.*)/))) if (key) url.searchParams.set(prefix + key, value);
    };
    putPairs("set.", this.getAttribute("set")?.split(/\s+/));
    putPairs("name.", this.getAttribute("names")?.split(/,?\s+(?=\w+=)/));
    const [tour, linkedTour] = this.getAttribute("tour")?.split("#") ?? [];
    put("tour", !linkedTour && tour);
    put("chrome", this.getAttribute("controls"));
    for (const name of ["paused", "present"]) put(name, this.#isOn(name) && 1);
    put("theme", this.#theme);
    put("embed", 1);
    put("host", window.origin);
    const scenario = this.getAttribute("scenario");
    url.hash = scenario ? `scenario=${encodeURIComponent(scenario)}` : linkedTour ?? this.getAttribute("run")?.split("#").pop() ?? "";
    return url;
  }

  #start() {
    this.#wanted = true;
    if (this.#status !== "poster") return;
    this.#setStatus("loading");
    const onload = ({ target: { contentDocument, contentWindow } }) => {
      // The dev servers of Vite and Astro answer a static folder's URL with a page of their own, not with its index.html.
      if (contentDocument && !contentWindow.netsplit?.version && !this.#port && this.#app.pathname.endsWith("/")) {
        this.#app = new URL("index.html", this.#app);
        return contentWindow.location.replace(this.#url());
      }
      this.#poster.remove();
      clearTimeout(this.#timer);
      if (!this.#port) this.#timer = setTimeout(() => this.#fail(`no netsplit app answers at ${this.#app}`), HELLO_MS);
    };
    this.#frame = make("iframe", { src: this.#url(), title: this.#label(), allow: "fullscreen; clipboard-write", onload });
    if (this.hasAttribute("sandbox")) this.#frame.sandbox = this.getAttribute("sandbox");
    addEventListener("message", this.#greet);
    const hadFocus = this.shadowRoot.activeElement;
    this.#button.replaceWith(this.#frame);
    if (hadFocus) this.#frame.focus({ preventScroll: true });
  }

  /** Answers the app's hello with a channel. It says hello again if its iframe reloads. */
  #greet = ({ source, origin: from, data }) => {
    if (!source || source !== this.#frame?.contentWindow || data?.ns !== ENVELOPE.ns || data.type !== "hello") return;
    // A sandbox, the lab's own or one around the whole page, hides the app's origin.
    const opaque = from === "null" && (window.origin === "null" || this.hasAttribute("sandbox"));
    if (!opaque && from !== this.#app.origin) return this.#fail(`origin: expected ${this.#app.origin}, got ${from}`);
    this.#reset("loading", "the lab was reloaded");
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    port1.onmessage = ({ data }) => data?.ns === ENVELOPE.ns && this.#receive(data);
    source.postMessage({ ...ENVELOPE, type: "connect" }, opaque ? "*" : from, [port2]);
    this.#subscribe();
  };

  #receive({ v, type, id, event, value, message }) {
    const reason = typeof message === "string" ? message.slice(0, 1e5) : "error";
    if (type === "refused") return this.#fail(reason);
    if (v !== ENVELOPE.v) return this.#fail(`version: the app does not speak version ${ENVELOPE.v}`);
    const call = this.#pending.get(id);
    this.#pending.delete(id);
    try {
      if (type === "error") throw Error(reason);
      if (type === "result") call?.resolve(decode(value));
      if (type === "event") this.#emit(event, decode(value));
      if (type === "height" && this.#isOn("auto-height")) this.style.minHeight = `${Math.min(value, HEIGHT_MAX)}px`;
      if (type === "ready") {
        this.#setStatus("ready");
        this.#ready.resolve();
        // The site may have changed its theme while the app was loading.
        this.#adjust("setTheme", this.#theme);
      }
    } catch (error) {
      if (call) call.reject(error);
      else this.#emit("error", { message: error.message });
    }
  }

  #subscribe() {
    const events = EVENTS.filter((name) => [...this.#listeners].some(([event]) => event === name));
    this.#port?.postMessage({ ...ENVELOPE, type: "listen", events });
  }

  #emit(name, value) {
    // One microtask each, so that a listener that throws does not stop the others.
    for (const [event, listener] of this.#listeners) if (event === name) queueMicrotask(() => listener(value));
  }

  async #call(method, args) {
    const message = { ...ENVELOPE, type: "call", id: ++this.#lastId, method, args: JSON.stringify(args) };
    this.#start();
    do await this.#ready.promise;
    while (this.#status !== "ready");
    const call = deferred();
    this.#pending.set(message.id, call);
    this.#port.postMessage(message);
    return call.promise;
  }

  /** A call that nobody waits for: if the app refuses it, that becomes an `error` event. */
  #adjust(method, ...args) {
    this.#call(method, args).catch(({ message }) => this.#status === "ready" && this.#emit("error", { message }));
  }

  /** Drops the channel and the calls on it, and makes `ready` pending again. */
  #reset(status, reason) {
    if (["ready", "failed", "removed"].includes(this.#status)) this.#ready = deferred();
    this.#setStatus(status);
    clearTimeout(this.#timer);
    this.#port?.close();
    this.#port = null;
    for (const call of this.#pending.values()) call.reject(Error(reason));
    this.#pending.clear();
  }

  #close(status, reason) {
    this.#reset(status, reason);
    this.#ready.reject(Error(reason));
    this.#observer.disconnect();
    removeEventListener("message", this.#greet);
    this.#box.replaceChildren();
    this.#frame = null;
  }

  #fail(message) {
    this.#close("failed", message);
    this.#box.append(make("p", { role: "alert" }, `The lab could not start: ${message}`.slice(0, 2000)), make("slot"));
    if (/download|answers/.test(message)) this.#box.append(make("button", { onclick: () => this.#open() }, make("b", {}, "Try again")));
    this.#emit("error", { message });
  }
}

if (globalThis.customElements && !customElements.get("netsplit-lab")) customElements.define("netsplit-lab", Lab);

/** Appends a <netsplit-lab> to an element, given as such or by a selector. Options are its attributes in camel case. */
export function createLab(target, options = {}) {
  const parent = typeof target === "string" ? document.querySelector(target) : target;
  if (!parent) throw Error(`target: ${target} was not found`);
  const lab = make("netsplit-lab");
  for (let [name, value] of Object.entries(options)) {
    if (value && ["set", "names"].includes(name)) value = Object.entries(value).map((pair) => pair.join("=")).join(" ");
    if (value != null && (value !== false || name === "guide")) lab.setAttribute(name.replace(/[A-Z]/g, "-$&"), value);
  }
  return parent.appendChild(lab);
}
