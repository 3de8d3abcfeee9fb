// Starts the page: offers `window.netsplit` at once, then loads the wasm, and says so plainly when that fails.
//
// The hand-shake: the wasm's `main` runs inside `init` below, and installs the methods of `window.netsplit`. It says by its
// promise `opened()` that a run is open, for which a lab's code may have to come first. Until then calls say what they wait for.
// The names of the built files come from the attributes of this script's own tag, so this file never goes stale.
(() => {
  const NEED_A_RUN = ["run", "getState", "play", "pause", "step", "seek", "setSpeed", "apply", "undo", "setBranch", "shareUrl", "exportSvg", "setSystem", "compareSystem"];
  const { js, wasm, chunks, addons, worker, version } = document.currentScript.dataset;
  // `netsplitFile` is there when the page is a single file or a copy of chosen labs; see `single.js` and `subset.js`.
  const inPage = (path) => window.netsplitFile?.(path) ?? new URL(path, document.baseURI).href;
  const parsed = new Promise((done) => {
    if (document.readyState === "loading") document.addEventListener("DOMContentLoaded", done, { once: true });
    else done();
  });

  const start = async () => {
    // The code loads while the document is still being parsed; the app mounts into a complete one.
    // A page that is split has a loader for its chunks, which needs to know what the main file exports.
    const [glue, loader] = await Promise.all([import(inPage(js)), chunks && import(inPage(chunks)), parsed]);
    const exports = await glue.default({ module_or_path: inPage(wasm) });
    loader?.attach(exports);
    // Where `first.js` has made a frame, that stays until there is a run in its place.
    document.querySelector("body > #boot")?.remove();
    return glue;
  };

  const open = async () => {
    const glue = await started;
    await glue.opened();
    clear();
    const whenIdle = globalThis.requestIdleCallback ?? setTimeout;
    whenIdle(() => {
      // Last of all, so that it never competes with what the visitor waits for. The page works without it.
      if (worker) setTimeout(() => keepOffline().catch(() => {}), 2000);
    });
  };

  const methods = async () => {
    await started;
    return window.netsplit;
  };

  const clear = () => document.querySelectorAll("[data-first]").forEach((part) => part.remove());

  const explain = async (error) => {
    await parsed;
    const place = document.body.appendChild(document.getElementById("boot") ?? document.createElement("p"));
    clear();
    place.setAttribute("role", "alert");
    const retry = Object.assign(document.createElement("button"), { textContent: "Try again", onclick: () => location.reload() });
    place.replaceChildren(`netsplit could not start: ${error?.message ?? error}. `, retry);
  };

  /** The files of add-ons by their plain names, which are all that `trunk serve` has. */
  const ADDONS = addons?.split(" ").map((file) => [file.replace(/-[0-9a-f]+\./, "."), file]);
  const fileOf = (name) => (ADDONS ? ADDONS.find(([plain]) => plain === name)?.[1] : `addons/${name}`);
  const sheets = new Map();
  const style = (file) => {
    if (!file || sheets.has(file)) return sheets.get(file);
    const link = Object.assign(document.createElement("link"), { rel: "stylesheet", href: inPage(file) });
    sheets.set(file, new Promise((done) => (link.onload = link.onerror = done)));
    link.addEventListener("error", () => sheets.delete(file));
    document.head.append(link);
    return sheets.get(file);
  };

  // Browsers remember a failed import by its address, so the next attempt gets another fragment.
  const fragments = {};
  const load = (file) =>
    import(inPage(file) + (fragments[file] ?? "")).catch((error) => {
      fragments[file] = `${fragments[file] ?? "#"}-`;
      throw error;
    });

  /** Shows a notice with the buttons Try again and Dismiss, and returns it. */
  const showProblem = (text, tryAgain) => {
    const problem = Object.assign(document.createElement("div"), { className: "problem", role: "alert" });
    const dismiss = Object.assign(document.createElement("button"), { className: "quiet", textContent: "Dismiss" });
    dismiss.onclick = () => problem.remove();
    const retry = Object.assign(dismiss.cloneNode(), { textContent: "Try again", onclick: () => (problem.remove(), tryAgain()) });
    retry.style.marginLeft = "auto";
    problem.append(text, retry, dismiss);
    return (document.querySelector(".notices") ?? document.body).appendChild(problem);
  };

  /** Fetches an add-on, a module of `assets/addons/` that uses the page as any script would, and starts it. */
  const addon = async (name, options) => {
    try {
      const [module] = await Promise.all([load(fileOf(`${name}.js`)), style(fileOf(`${name}.css`)), parsed]);
      const code = { js: inPage(js), wasm: inPage(wasm), chunks: chunks && inPage(chunks) };
      return await module.start({ addon, code, worker, addressOf: (file) => inPage(fileOf(file)) }, options);
    } catch (error) {
      // The app has a place for notices once it has started.
      await parsed.then(() => started).catch(() => {});
      const isUnsaved = worker && !navigator.onLine && /import/i.test(error?.message);
      const reason = isUnsaved ? "you are offline, and it is not saved for offline use." : (error?.message ?? error);
      showProblem(`A part of the page could not be started: ${reason}`, () => addon(name, options));
    }
  };
  window.netsplitAddon = addon;
  addEventListener("click", ({ target }) => {
    const name = target.closest?.("[data-addon]")?.dataset.addon;
    if (name) addon(name);
  }, true);

  /** Makes a published page installable and has `sw.js` store the files that it uses. A talk and the installed app store all files. */
  const keepOffline = async () => {
    const embedded = top !== window || new URLSearchParams(location.search).getAll("embed").includes("1");
    if (embedded || navigator.connection?.saveData || !navigator.serviceWorker) return;

    // Without a registration, saving tries again and names the cause.
    const registration = await navigator.serviceWorker.register(worker).catch(() => {});
    saveAllWhenNeeded();
    if (!registration) return;
    document.head.append(Object.assign(document.createElement("link"), { rel: "manifest", href: "manifest.webmanifest" }));

    // The newest worker sees no request until it takes control, which after an update is when all tabs have closed.
    const report = (entries) => (registration.installing ?? registration.waiting ?? registration.active)?.postMessage(entries.map(({ name }) => name));
    new PerformanceObserver((list) => report(list.getEntries())).observe({ type: "resource", buffered: true });
    registration.addEventListener("updatefound", () => report(performance.getEntriesByType("resource")));
  };

  const saveAllWhenNeeded = () => {
    let notice;
    // A notice that was dismissed does not come back in the middle of a talk.
    const report = (reason) => {
      if (reason) notice ??= showProblem(`Not saved for offline use: ${reason}.`, () => ((notice = undefined), saveAll()));
      else notice?.remove();
    };
    const onLoadFailure = () => {
      report("a part of the page could not be loaded");
      addEventListener("online", saveAll, { once: true });
    };
    const saveAll = () => load(fileOf("offline.js")).then(({ save }) => save(worker, report), onLoadFailure);
    const saveIfNeeded = () => (document.documentElement.hasAttribute("data-present") || matchMedia("(display-mode: standalone)").matches) && saveAll();
    new MutationObserver(saveIfNeeded).observe(document.documentElement, { attributeFilter: ["data-present"] });
    addEventListener("appinstalled", saveAll);
    saveIfNeeded();
  };

  const started = start();
  const opened = open();
  let ready;
  window.netsplit = {
    version,
    get ready() {
      // A scripted page has no first visitor to prompt; see style/caption.css.
      document.documentElement.setAttribute("data-scripted", "");
      return (ready ??= opened.then(methods));
    },
    load: async (run) => (await methods()).load(run),
  };
  const early = () => {
    throw new Error("no run is open");
  };
  for (const name of NEED_A_RUN) window.netsplit[name] = early;
  // The message is the report; a caller who awaits `ready` gets the rejection as well.
  opened.catch(explain);
  const look = document.documentElement.style;
  // The page itself resumes a step that it has written to the address; see src/app/tour/address.rs.
  const figureParams = history.state?.tourStep ? /[?&](caption|loop|guide|at|until|do|try)=/ : /[?&](step|caption|loop|guide|at|until|do|try|picture)=/;
  const figure = figureParams.test(location.search) && ((look.opacity = 0), addon("figure").finally(() => (look.opacity = "")));
  if (parent !== window && new URLSearchParams(location.search).get("embed") === "1") addon("bridge", figure);
  if (new URLSearchParams(location.search).get("edit") === "1") addon("editor");
  if (["1", "last"].includes(new URLSearchParams(location.search).get("make"))) addon("make");
  if (new URLSearchParams(location.search).get("experiment")) addon("statistics");
  if (new URLSearchParams(location.search).has("history")) addon("history");

  const present = () => document.documentElement.hasAttribute("data-present") && !/[?&]embed=1(&|$)/.test(location.search) && addon("present");
  opened.then(() => (present(), new MutationObserver(present).observe(document.documentElement, { attributeFilter: ["data-present"] })), () => {});
})();
