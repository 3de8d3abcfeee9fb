// Serves the built page on loopback, compressed, with the headers that docs/HOSTING.md recommends.
import { once } from "node:events";
import { STATUS_CODES, createServer } from "node:http";
import compression from "compression";
import serveStatic from "serve-static";
import { DIST, isHashed } from "./contents.mjs";

/** @import { AddressInfo } from "node:net" */
/** @import { RequestListener, ServerResponse } from "node:http" */
/** @typedef {{ root: string, compressed: boolean }} Site */

const HOST = "127.0.0.1";
export const DEFAULT_PORT = 8080;
const LAST_DEFAULT_PORT = DEFAULT_PORT + 49;

const HEADERS = {
  "Content-Security-Policy": "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'",
  "X-Content-Type-Options": "nosniff",
  // A sandboxed frame has no origin, so each of its requests is cross-origin. Only the package's own files are served.
  "Access-Control-Allow-Origin": "*",
};

/**
 * @param {ServerResponse} response
 * @param {string} path
 */
function setCacheControl(response, path) {
  response.setHeader("Cache-Control", isHashed(path) ? "public, max-age=31536000, immutable" : "no-cache");
}

/**
 * @param {ServerResponse} response
 * @param {number} status
 */
function sendError(response, status) {
  if (response.headersSent) {
    response.destroy();
    return;
  }
  response.writeHead(status, { "Content-Type": "text/plain; charset=utf-8", "Cache-Control": "no-store" });
  response.end(`${STATUS_CODES[status]}\n`);
}

/**
 * @param {Site} site
 * @returns {RequestListener}
 */
function createHandler({ root, compressed }) {
  const compress = compression({ filter: compressed ? compression.filter : () => false });
  // No ranges: they would refer to the uncompressed bytes.
  const sendFile = serveStatic(root, { fallthrough: false, acceptRanges: false, setHeaders: setCacheControl });
  return (request, response) => {
    for (const [name, value] of Object.entries(HEADERS)) response.setHeader(name, value);
    if (!request.url?.startsWith("/")) return sendError(response, 400);
    compress(request, response, () => sendFile(request, response, (error) => sendError(response, error?.statusCode ?? 500)));
  };
}

/**
 * Starts a server and returns its URL, or undefined if the port is in use.
 * @param {number} port
 * @param {Site} site
 */
async function listen(port, site) {
  // Closing an idle connection could race with the client's next request on it.
  const server = createServer({ keepAliveTimeout: 0 }, createHandler(site)).listen(port, HOST);
  try {
    await once(server, "listening");
  } catch (error) {
    const { code, message } = /** @type {NodeJS.ErrnoException} */ (error);
    if (code === "EADDRINUSE") return undefined;
    throw new Error(`port ${port} cannot be used (${message}); choose another with --port`, { cause: error });
  }
  return `http://${HOST}:${/** @type {AddressInfo} */ (server.address()).port}/`;
}

/**
 * Serves the page until the process ends, and returns its URL. Without a port, it takes the first free one from the default on.
 * @param {number | undefined} port
 * @param {Site} site
 */
export async function servePage(port, site = { root: DIST, compressed: true }) {
  for (let candidate = port ?? DEFAULT_PORT; candidate <= (port ?? LAST_DEFAULT_PORT); candidate++) {
    const url = await listen(candidate, site);
    if (url) return url;
  }
  const taken = port === undefined ? `ports ${DEFAULT_PORT} to ${LAST_DEFAULT_PORT} are` : `port ${port} is`;
  throw new Error(`${taken} in use; choose another with --port`);
}
