// Starts WebKitGTK's MiniBrowser under WebKitWebDriver (Debian: webkit2gtk-driver), and collects the errors of its pages.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { WebDriver } from "selenium-webdriver";
import { Executor, HttpClient } from "selenium-webdriver/http/index.js";
import { waitForServer } from "selenium-webdriver/http/util.js";
import { findFreePort } from "selenium-webdriver/net/portprober.js";

const TIMEOUT_MS = 60_000;
const COLLECTOR = "/collect-errors.js";

/** Runs first in every page and frame. */
function collectErrors() {
  const report = (text) => (top.pageErrors ??= []).push(text);
  addEventListener("error", ({ message, target }) => report(message ?? `could not load ${target.src ?? target.href}`), true);
  addEventListener("unhandledrejection", ({ reason }) => report(`unhandled rejection: ${reason}`));
  addEventListener("securitypolicyviolation", ({ violatedDirective }) => report(`policy violation: ${violatedDirective}`));
  console.error = (...parts) => report(`console: ${parts.join(" ")}`);
  // The service worker would serve pages without this script.
  delete Navigator.prototype.serviceWorker;
}

/** WebDriver can neither read the console nor run a script before a page's own, so a proxy adds the collector to each page. */
async function startProxy(appUrl) {
  const proxy = createServer(async (request, response) => {
    if (request.url === COLLECTOR) return response.writeHead(200, { "content-type": "text/javascript" }).end(`(${collectErrors})();`);
    try {
      const answer = await fetch(new URL(appUrl).origin + request.url, { headers: { "accept-encoding": "identity" } });
      const headers = [...answer.headers].filter(([name]) => !["content-length", "content-encoding", "transfer-encoding"].includes(name));
      const body = Buffer.from(await answer.arrayBuffer());
      const isPage = answer.headers.get("content-type")?.startsWith("text/html");
      response.writeHead(answer.status, headers.flat()).end(isPage ? `${body}`.replace("<head>", `<head><script src="${COLLECTOR}"></script>`) : body);
    } catch (error) {
      response.writeHead(502).end(`${appUrl} does not answer: ${error.message}`);
    }
  });
  // Closing an idle connection could race with the browser's next request on it.
  proxy.keepAliveTimeout = 0;
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  return proxy;
}

/** Starts the browser for the app at this URL. */
export async function startWebKit(appUrl) {
  const port = await findFreePort("127.0.0.1");
  // There is no GPU and no accessibility bus under Xvfb.
  const env = { ...process.env, WEBKIT_DISABLE_COMPOSITING_MODE: "1", NO_AT_BRIDGE: "1" };
  const server = spawn("WebKitWebDriver", [`--port=${port}`], { env, stdio: "ignore" });
  const explain = (hint) => (error) => Promise.reject(new Error(`${hint}: ${error.message}`));
  await once(server, "spawn").catch(explain("WebKitWebDriver could not start; install webkit2gtk-driver"));
  process.on("exit", () => server.kill());

  const address = `http://127.0.0.1:${port}`;
  await waitForServer(address, TIMEOUT_MS);
  const driver = WebDriver.createSession(new Executor(new HttpClient(address)), { timeouts: { script: TIMEOUT_MS, pageLoad: TIMEOUT_MS } });
  await driver.getSession().catch(explain("WebKit could not start; it needs a display, such as xvfb-run's"));
  await driver.manage().window().setRect({ width: 1280, height: 900 });
  const proxy = await startProxy(appUrl);

  /** Runs a function in the page, and returns its awaited result. */
  const evaluate = (script, ...args) => driver.executeScript(script, ...args);
  return {
    driver,
    evaluate,
    /** Opens the app with a query such as `?lab=paxos`, and waits until it answers calls. */
    async open(query) {
      await driver.get(`http://127.0.0.1:${proxy.address().port}${new URL(appUrl).pathname}${query}`);
      await evaluate(() => netsplit.ready.then(() => true));
    },
    /** The open page's errors since the last call, after two more frames have been drawn. */
    takeErrors: () =>
      evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => done(window.pageErrors?.splice(0) ?? []))))),
    async stop() {
      await driver.quit().finally(() => server.kill());
      proxy.close();
      proxy.closeAllConnections();
    },
  };
}
