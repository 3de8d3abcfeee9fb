// The test function that every spec uses: it fails a test upon an error in the console, an exception on the page, a
// violation of the content security policy, or a request to another origin, whatever the test itself looks at.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { test as base, expect } from "@playwright/test";
import { open as openUntilReady } from "./browser.mjs";

export { expect };

const axeSource = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Counts in `window.underWay` what the page fetches and compiles, but for its main file, for which `ready` stands. */
function countUnderWay() {
  if ("underWay" in window) return;
  window.underWay = 0;
  const done = () => (window.underWay -= 1);
  for (const [owner, ...names] of [[window, "fetch"], [Response.prototype, "arrayBuffer", "text"], [WebAssembly, "compile", "instantiate"]]) {
    for (const name of names) {
      const call = owner[name];
      owner[name] = function (...given) {
        const promise = call.apply(this, given);
        if (name === "fetch" && /\/netsplit-\w+\.wasm$/.test(given[0])) return promise;
        window.underWay += 1;
        return promise.finally(done);
      };
    }
  }
}

const withInitScripts = new WeakSet();

async function addInitScripts(context) {
  withInitScripts.add(context);
  await context.addInitScript(countUnderWay);
  await context.addInitScript(() => {
    // In the console it meets the check for errors, also when the browser keeps quiet about a report-only policy.
    addEventListener("securitypolicyviolation", (event) => {
      console.error(`policy violation: ${event.violatedDirective} ${event.blockedURI}`);
    });
  });
}

export const test = base.extend({
  /** Patterns of complaints that a test causes on purpose: `complaints.allow(/Failed to load/)`. */
  complaints: [
    async ({ context, baseURL }, use) => {
      const seen = [];
      const allowed = [];
      const origin = new URL(baseURL).origin;
      const watch = (page) => {
        page.on("console", (message) => {
          if (message.type() === "error") seen.push(`console: ${message.text()}`);
        });
        page.on("pageerror", (error) => seen.push(`exception: ${error.message}`));
      };
      context.pages().forEach(watch);
      context.on("page", watch);
      context.on("request", (request) => {
        const address = new URL(request.url());
        const local = address.protocol === "data:" || address.protocol === "blob:";
        if (!local && address.origin !== origin) seen.push(`request to another origin: ${request.url()}`);
      });
      await addInitScripts(context);
      await use({ seen, allow: (pattern) => allowed.push(pattern) });
      const unexpected = seen.filter((text) => !allowed.some((pattern) => pattern.test(text)));
      expect(unexpected, "the page complained").toEqual([]);
    },
    { auto: true },
  ],
});

/**
 * Waits until what has been set off is drawn: chunks and the font have come, sizes are observed, the focus has moved, transitions
 * are at their ends. It belongs before whatever is read only once. `held` is how many fetches the test keeps waiting.
 */
export const settled = (page, held = 0) =>
  page.evaluate(async (held) => {
    // An observer is told after the browser's next frame, also while the test holds the clock.
    const frame = () =>
      new Promise((done) => new IntersectionObserver((_, observer) => done(observer.disconnect())).observe(document.documentElement));
    const busy = () => window.underWay > held || document.fonts.status === "loading";
    // Observers of sizes are heard once a frame, and what they change is drawn in the next one.
    for (let quiet = 0; quiet < 2; ) {
      const was = busy();
      await frame();
      for (const animation of document.getAnimations()) animation.finish();
      quiet = was || busy() ? 0 : quiet + 1;
    }
  }, held);

/** Opens the page and waits until all of it is there: `ready` does not wait for lenses, pictures and the font. */
export async function open(page, query) {
  // For a page in a context that the test has made itself.
  if (!withInitScripts.has(page.context())) await page.addInitScript(countUnderWay);
  await openUntilReady(page, query);
  await settled(page);
}

/** Fails upon an accessibility violation, and says which element and why. `within` is a
 * selector or a context of axe's, by default the page. `rules` limits the check to axe's rules with these ids. */
export async function expectAccessible(page, within, rules) {
  // The source is evaluated by the debugger, which a content security policy does not stop.
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axeSource);
  await settled(page);
  const violations = await page.evaluate(async ([selector, rules]) => {
    const result = await window.axe.run(selector ?? document, {
      runOnly: rules ?? ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"],
      // All rules still run, but axe does not describe each element that passes.
      resultTypes: ["violations"],
    });
    return result.violations.map(({ id, help, nodes }) => ({ id, help, where: nodes.map((node) => node.html) }));
  }, [within, rules]);
  expect(violations, "axe").toEqual([]);
}

/** Opens the page with timers and frames that move only by `page.clock.runFor`, however busy the machine is. */
export async function openWithClock(page, query) {
  await page.clock.install({ time: 0 });
  await open(page, query);
  await page.clock.pauseAt(600_000);
}

/** Drives the clock in strides of `stride` ms until there is something, and fails if that takes more than `most` ms. */
export async function runUntil(page, locator, { stride = 160, most = 10_000 } = {}) {
  for (let ms = stride; ms <= most && (await locator.count()) === 0; ms += stride) await page.clock.runFor(stride);
  await expect(locator).toBeVisible();
}
