// Passes a browser tab on from one test to the next. A new context starts a renderer process and compiles the wasm again,
// which doubles the cost of opening the page. A tab is passed on only if everything that the test changed can be reset.
import { test as base } from "@playwright/test";

/** @typedef {import("@playwright/test").BrowserContext} BrowserContext */
/** @typedef {import("@playwright/test").Page} Page */

/** Methods whose effect outlasts a navigation. A test that calls one is the last to use its context. */
const LASTING_METHODS = {
  context: ["addCookies", "addInitScript", "exposeBinding", "exposeFunction", "grantPermissions", "newCDPSession", "route", "routeFromHAR", "routeWebSocket", "setDefaultTimeout", "setExtraHTTPHeaders", "setGeolocation", "setOffline"],
  clock: ["fastForward", "install", "pauseAt", "resume", "runFor", "setFixedTime", "setSystemTime"],
  page: ["addInitScript", "addLocatorHandler", "emulateMedia", "exposeBinding", "exposeFunction", "route", "routeFromHAR", "routeWebSocket", "setDefaultTimeout", "setExtraHTTPHeaders"],
  input: ["down"],
};

/** The events that tests listen to. */
const EVENTS = ["console", "dialog", "download", "page", "pageerror", "popup", "request", "requestfailed", "requestfinished", "response"];

/** @type {WeakSet<BrowserContext>} */
const modified = new WeakSet();

/**
 * Makes a call of any of an object's `methods` mark the context as modified.
 * @param {BrowserContext} context
 * @param {object} object
 * @param {string[]} methods
 */
function trackCalls(context, object, methods) {
  for (const name of methods) {
    const method = object[name];
    object[name] = (...args) => {
      modified.add(context);
      return method.apply(object, args);
    };
  }
}

/**
 * Opens a context with one tab.
 * @param {import("@playwright/test").Browser} browser
 * @param {import("@playwright/test").BrowserContextOptions} options
 * @param {(context: BrowserContext) => Promise<void>} prepare
 */
async function openContext(browser, options, prepare) {
  const context = await browser.newContext(options);
  await prepare(context);
  const page = await context.newPage();
  trackCalls(context, context, LASTING_METHODS.context);
  trackCalls(context, context.clock, LASTING_METHODS.clock);
  trackCalls(context, page, LASTING_METHODS.page);
  for (const device of [page.keyboard, page.mouse]) trackCalls(context, device, LASTING_METHODS.input);
  return { context, page, options: JSON.stringify(options) };
}

/**
 * Leaves the app and resets storage, viewport, mouse and listeners. Returns false if the tab cannot be used again.
 * @param {{ context: BrowserContext, page: Page }} tab
 * @param {import("@playwright/test").BrowserContextOptions} options
 */
async function reset({ context, page }, { baseURL, viewport }) {
  if (modified.has(context) || page.isClosed() || context.pages().length > 1 || !page.url().startsWith(baseURL)) return false;
  for (const event of EVENTS) {
    context.removeAllListeners(event);
    page.removeAllListeners(event);
  }
  // On `pagehide`, so that the app cannot write afterwards.
  await page.evaluate(() => addEventListener("pagehide", () => [localStorage, sessionStorage].forEach((storage) => storage.clear())));
  await page.goto("about:blank");
  await page.setViewportSize(viewport);
  await page.mouse.move(-1, -1);
  return true;
}

/**
 * Returns a test function whose `context` and `page` may come from the test before.
 * @param {(context: BrowserContext) => Promise<void>} prepare Sets up a new context.
 */
export const testWithTabReuse = (prepare) =>
  base.extend({
    /** `test.use({ freshContext: true })` is for tests that need an empty HTTP cache or a renderer process of their own. */
    freshContext: [false, { option: true }],

    // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern.
    spare: [({}, use) => use({ tab: undefined }), { scope: "worker" }],

    // `_combinedContextOptions` is Playwright's own fixture with all context options that apply to this test.
    context: async ({ browser, spare, freshContext, _combinedContextOptions: options }, use, info) => {
      const mayReuse = !freshContext && !process.env.NETSPLIT_FRESH_CONTEXTS;
      if (!mayReuse || spare.tab?.options !== JSON.stringify(options)) {
        await spare.tab?.context.close();
        spare.tab = undefined;
      }
      const tab = spare.tab ?? (await openContext(browser, options, prepare));
      spare.tab = undefined;
      await use(tab.context);
      // A reset fails when the test ends in the middle of a navigation.
      const isReset = mayReuse && info.status === "passed" && (await reset(tab, options).catch(() => false));
      if (isReset) spare.tab = tab;
      else await tab.context.close();
    },

    page: async ({ context }, use) => use(context.pages()[0] ?? (await context.newPage())),
  });
