// Runs docs/examples/shop.toml as real HTTP servers on the loopback interface and in the simulator, and compares the
// clients' success rates. It does so without and with a bulkhead on the call to Payments, and takes about seven minutes.
// `node tools/loopback/shop.mjs [NETSPLIT]` exits with 1 if two mean rates are more than five points apart.
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Agent, createServer, get } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";

/** @import { Server } from "node:http" */
/** @import { AddressInfo } from "node:net" */
/** @typedef {(path: string) => Promise<boolean>} Handler Resolves with whether the request succeeded. */
/** @typedef {{ succeeded: number, failed: number }} Counts */
/** @typedef {Record<string, Counts>} CountsByClient */

const NETSPLIT = process.argv[2] ?? "netsplit";
const RUN_MS = 40_000;
const OUTAGE = { fromMs: 10_000, untilMs: 30_000, takesMs: 3_000 };
const BULKHEAD = 4;
/** The overloaded shop varies by several points from run to run, so means are compared. */
const SERVER_RUNS = 5;
const SEEDS = 20;
const GAP_POINTS_MAX = 5;

/** @param {number} mean */
const exponential = (mean) => -mean * Math.log(1 - Math.random());

/** The servers and connections of one experiment. */
class Network {
  /** @type {Server[]} */
  #servers = [];
  #agent = new Agent({ keepAlive: true });
  #isClosed = false;

  /** Starts a server, and returns its port. A handler goes on when its caller hangs up. @param {Handler} handler */
  async serve(handler) {
    const server = createServer({ keepAliveTimeout: 2 * RUN_MS }, async (request, response) => {
      response.writeHead((await handler(request.url ?? "/")) ? 200 : 503).end();
    });
    this.#servers.push(server);
    await once(server.listen(0, "127.0.0.1"), "listening");
    return /** @type {AddressInfo} */ (server.address()).port;
  }

  /** @param {number} port @param {string} [path] @param {number} [timeoutMs] @returns {Promise<boolean>} */
  call(port, path = "/", timeoutMs = undefined) {
    return new Promise((resolve) => {
      if (this.#isClosed) return resolve(false);
      const signal = timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs);
      const request = get({ host: "127.0.0.1", port, path, agent: this.#agent, signal }, (response) => {
        resolve(response.resume().statusCode === 200);
      });
      request.on("error", () => resolve(false));
    });
  }

  close() {
    this.#isClosed = true;
    this.#agent.destroy();
    for (const server of this.#servers) server.close().closeAllConnections();
  }
}

/** Puts a pool of workers and a bounded queue before a handler. @param {number} workers @param {number} queue @param {Handler} handler @returns {Handler} */
function withPool(workers, queue, handler) {
  /** @type {((value?: unknown) => void)[]} */
  const waiting = [];
  let busy = 0;
  return async (path) => {
    if (busy < workers) busy += 1;
    else if (waiting.length < queue) await new Promise((resolve) => waiting.push(resolve));
    else return false;
    const succeeded = await handler(path);
    const next = waiting.shift();
    if (next) next();
    else busy -= 1;
    return succeeded;
  };
}

/** @param {Network} network */
async function startCache(network) {
  const products = await network.serve(withPool(4, Infinity, () => sleep(exponential(10), true)));
  const expiresMs = new Array(100).fill(0);
  return network.serve(async () => {
    const key = Math.floor(Math.random() * expiresMs.length);
    if (performance.now() < expiresMs[key]) return true;
    const isLoaded = await network.call(products);
    if (isLoaded) expiresMs[key] = performance.now() + 5_000;
    return isLoaded;
  });
}

/** @param {Network} network */
async function startOrders(network) {
  const mailer = await network.serve(() => sleep(20, true));
  return network.serve(async () => {
    // The mailer never fails, so one delivery is enough.
    void network.call(mailer);
    return true;
  });
}

/** @param {Network} network @param {{ cache: number, payments: number, orders: number }} ports @param {number} limit */
function startShop(network, { cache, payments, orders }, limit) {
  let paying = 0;
  /** @type {Handler} */
  async function handle(path) {
    await sleep(exponential(5));
    if (path === "/browse") return network.call(cache);
    if (paying >= limit) return false;
    paying += 1;
    const isPaid = await network.call(payments);
    paying -= 1;
    return isPaid && network.call(orders);
  }
  return network.serve(withPool(16, 50, handle));
}

/**
 * Sends Poisson arrivals to the replicas in turn, and counts the requests that end within the run.
 * @param {Network} network @param {number[]} replicas @param {number} startMs @param {{ rate: number, path: string, timeoutMs: number }} client
 */
async function sendLoad(network, replicas, startMs, { rate, path, timeoutMs }) {
  const counts = { succeeded: 0, failed: 0 };
  // Arrival times are absolute, so that a late timer does not lower the rate.
  for (let sent = 0, dueMs = startMs; dueMs < startMs + RUN_MS; sent += 1) {
    void network.call(replicas[sent % replicas.length], path, timeoutMs).then((succeeded) => (counts[succeeded ? "succeeded" : "failed"] += 1));
    dueMs += exponential(1_000 / rate);
    if (dueMs > performance.now()) await sleep(dueMs - performance.now());
  }
  return { ...counts };
}

/** @param {number} limit @returns {Promise<CountsByClient>} */
async function runServers(limit) {
  const [network, startMs] = [new Network(), performance.now()];
  const payments = await network.serve(() => {
    const nowMs = performance.now() - startMs;
    return sleep(nowMs >= OUTAGE.fromMs && nowMs < OUTAGE.untilMs ? OUTAGE.takesMs : 80 + 40 * Math.random(), true);
  });
  const ports = { payments, cache: await startCache(network), orders: await startOrders(network) };
  const shops = [await startShop(network, ports, limit), await startShop(network, ports, limit)];
  const [Browsers, Buyers] = await Promise.all([
    sendLoad(network, shops, startMs, { rate: 200, path: "/browse", timeoutMs: 1_000 }),
    sendLoad(network, shops, startMs, { rate: 20, path: "/buy", timeoutMs: 5_000 }),
  ]);
  network.close();
  return { Browsers, Buyers };
}

/** Returns the components' counts for each seed. @param {number} limit @returns {CountsByClient[]} */
function simulate(limit) {
  const shop = readFileSync(new URL("../../docs/examples/shop.toml", import.meta.url), "utf8");
  const folder = mkdtempSync(join(tmpdir(), "netsplit-loopback-"));
  const file = join(folder, "shop.toml");
  try {
    writeFileSync(file, limit === Infinity ? shop : shop.replace('["Payments",', `[{ to = "Payments", limit = ${limit} },`));
    return Array.from({ length: SEEDS }, (_, index) => {
      const args = ["run", "own-system", "--system", file, "--seed", `${index + 1}`, "--for", `${RUN_MS}ms`, "--json"];
      const { error, status, stdout, stderr } = spawnSync(NETSPLIT, args, { encoding: "utf8", maxBuffer: Infinity });
      // A missed objective exits with 1.
      if (status !== 0 && status !== 1) throw new Error(`${NETSPLIT} failed: ${error?.message ?? stderr}`);
      return JSON.parse(stdout).components;
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns a client's mean success rate, and a text with its range. @param {CountsByClient[]} runs @param {string} client */
function successRate(runs, client) {
  const percents = runs.map(({ [client]: { succeeded, failed } }) => (100 * succeeded) / (succeeded + failed));
  const mean = percents.reduce((sum, percent) => sum + percent) / percents.length;
  return { mean, text: `${mean.toFixed(1)} % (${Math.min(...percents).toFixed(1)} to ${Math.max(...percents).toFixed(1)})` };
}

/** @param {string[]} cells */
const printRow = (...cells) => console.log(cells.map((cell) => cell.padEnd(26)).join("").trimEnd());

printRow("Client", `Servers, ${SERVER_RUNS} runs`, `Simulator, ${SEEDS} seeds`, "Gap");
for (const limit of [Infinity, BULKHEAD]) {
  const [seeds, runs, lag] = [simulate(limit), /** @type {CountsByClient[]} */ ([]), monitorEventLoopDelay()];
  lag.enable();
  while (runs.length < SERVER_RUNS) runs.push(await runServers(limit));
  lag.disable();
  for (const client of ["Browsers", "Buyers"]) {
    const [real, simulated] = [successRate(runs, client), successRate(seeds, client)];
    const gap = Math.abs(real.mean - simulated.mean);
    printRow(limit === Infinity ? client : `${client}, limit = ${limit}`, real.text, simulated.text, gap.toFixed(1));
    if (!(gap <= GAP_POINTS_MAX)) process.exitCode = 1;
  }
  // On a busy machine, the servers take longer than the file says.
  console.log(`The servers' event loop stalled for up to ${Math.round(lag.max / 1e6)} ms.`);
}
