// How every script here starts Chromium, and where it finds the page. `cargo xtask` sets the environment.
import { chromium } from "@playwright/test";

/** The page's address, with a slash at its end. */
export const url = process.env.NETSPLIT_URL;

export const launchOptions = {
  // Without a path Playwright takes its own Chromium.
  executablePath: process.env.NETSPLIT_CHROMIUM || undefined,
  args: [
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
  ],
};

/** For tests, whose pages are short-lived and are read through the DOM. Pictures and benchmarks need `launchOptions`. */
export const testLaunchOptions = {
  ...launchOptions,
  args: [
    ...launchOptions.args,
    // Optimize only wasm that is very hot, and collect garbage less often and on one thread.
    "--js-flags=--wasm-tiering-budget=300000000 --single-threaded-gc --min-semi-space-size=16",
    // Without memory for tiles, Chromium still lays out and paints, but rasterizes little. Screenshots are incomplete.
    "--force-gpu-mem-available-mb=1",
  ],
};

/** Starts a browser for a script that is no test. */
export function launch(options = launchOptions) {
  if (!url) throw new Error("NETSPLIT_URL is not set: start this script through `cargo xtask`");
  return chromium.launch(options);
}

/** Opens the page and waits until the app answers calls. `query` is like `?lab=raft-election&seed=7`. */
export async function open(page, query = "") {
  await page.goto(`./${query}`);
  // The promise resolves with an object full of functions, which cannot leave the page.
  await page.evaluate(() => window.netsplit.ready.then(() => undefined));
}
