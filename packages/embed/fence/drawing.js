// Has the app's worker draw the animation of a scenario that was not drawn ahead. One hidden frame draws them all, and is then removed.
import { readAnimation } from "../player/animation.js";
import { DownloadError } from "../player/download.js";
import { openFrame } from "./stills.js";
import { Turns } from "./turns.js";

/** @typedef {import("../still/worker.js").AnimationReport} AnimationReport */
/** @typedef {{ figure: import("../still/draw.js").Figure, options: import("../still/draw.js").Options }} Request */

/** How long the frame may take to answer once it has loaded. An error page loads too. */
const FRAME_SILENCE_MAX_MS = 5000;
/** How long a download may stall, or a story take to draw. */
const SILENCE_MAX_MS = 60_000;

const turns = new Turns(1);
/** @type {Set<(share: number) => void>} All waiting figures wait for the same download. */
const progressListeners = new Set();
/** @type {ReturnType<typeof openFrame> | undefined} */
let hidden;

function closeFrame() {
  hidden?.port.close();
  hidden?.wrapper.remove();
  hidden = undefined;
}

/** @type {(request: Request, home: string) => Promise<AnimationReport>} */
function ask(request, home) {
  const { port, frame } = (hidden ??= openFrame(home));
  return new Promise((done) => {
    let timer = 0;
    /** @type {(ms: number, problem: string) => void} */
    const giveUpAfter = (ms, problem) => {
      clearTimeout(timer);
      timer = window.setTimeout(() => done({ problem, isDownload: true }), ms);
    };
    const silent = `no netsplit app answers at ${home}`;
    giveUpAfter(SILENCE_MAX_MS, silent);
    frame.onload = () => giveUpAfter(FRAME_SILENCE_MAX_MS, silent);

    port.onmessage = (/** @type {MessageEvent<AnimationReport>} */ { data }) => {
      if (data.progress === undefined) {
        clearTimeout(timer);
        return done(data);
      }
      giveUpAfter(SILENCE_MAX_MS, "the download has stalled");
      if (data.progress === 0) return;
      for (const listener of progressListeners) listener(data.progress);
    };
    port.postMessage(request);
  });
}

/**
 * Rejects with a `DownloadError` if the simulator did not arrive, and else with the app's message.
 * @param {Element} lab
 * @param {Request} request
 * @param {{ home: string, signal: AbortSignal, onProgress: (share: number) => void }} context
 */
export async function drawAnimation(lab, request, { home, signal, onProgress }) {
  progressListeners.add(onProgress);
  try {
    return await turns.take(lab, async () => {
      signal.throwIfAborted();
      const { svg, failures, problem, isDownload } = await ask(request, home);
      if (isDownload) {
        // A worker remembers a failed import, and a late answer would be taken for that of the next figure.
        closeFrame();
        throw new DownloadError(problem);
      }
      if (!svg) throw new Error(problem);

      const animation = readAnimation(svg);
      animation.metadata.failures ??= failures;
      return animation;
    });
  } finally {
    progressListeners.delete(onProgress);
    if (turns.isIdle) closeFrame();
  }
}
