// Has the service worker (`sw.js`) store the rest of its build. Each file is one message, because browsers stop a worker during a long event.

const PARALLEL_DOWNLOADS = 3;
/** Longer than the worker's own limit for a download. */
const REPLY_TIMEOUT_MS = 150_000;

/**
 * Sends a request to the worker, and resolves with its result.
 * @param {ServiceWorker} worker
 * @param {{ type: "status" | "store" | "markFull", path?: string }} request
 * @returns {Promise<any>}
 */
function call(worker, request) {
  return new Promise((resolve, reject) => {
    const { port1, port2 } = new MessageChannel();
    const timer = setTimeout(() => reject(new Error("the service worker does not respond")), REPLY_TIMEOUT_MS);
    port1.onmessage = ({ data }) => {
      clearTimeout(timer);
      port1.close();
      if ("error" in data) reject(new Error(data.error));
      else resolve(data.result);
    };
    worker.postMessage(request, [port2]);
  });
}

/** Returns the worker of the newest build, once it is installed. @param {string} script */
async function newestWorker(script) {
  const registration = await navigator.serviceWorker.register(script).catch(() => undefined);
  if (!registration) throw new Error("the service worker could not be loaded. The server may be unreachable, or the browser may block this site's storage");
  // Without a connection, the installed worker can still confirm that its copy is complete.
  if (!registration.installing) await registration.update().catch(() => {});
  const worker = registration.installing ?? registration.waiting ?? registration.active;
  if (worker?.state === "installing") await new Promise((resolve) => worker.addEventListener("statechange", resolve, { once: true }));
  if (!worker || worker.state === "redundant") throw new Error("the latest version could not be stored. Check the connection and the free space, and turn off data saving");
  return worker;
}

/**
 * Completes the offline copy. After a failure, another call continues with the missing files.
 * @param {string} script The address of the service worker.
 * @param {(saved: number, total: number) => void} onProgress
 */
export async function saveAll(script, onProgress) {
  const worker = await newestWorker(script);
  /** @type {{ missing: string[], total: number }} */
  const { missing, total } = await call(worker, { type: "status" });
  let saved = total - missing.length;
  let failure;
  const download = async () => {
    while (missing.length > 0 && !failure) {
      await call(worker, { type: "store", path: missing.shift() });
      onProgress(++saved, total);
    }
  };
  onProgress(saved, total);
  await Promise.all(Array.from({ length: PARALLEL_DOWNLOADS }, () => download().catch((error) => (failure ??= error))));
  if (failure) throw failure;
  await call(worker, { type: "markFull" });
}
