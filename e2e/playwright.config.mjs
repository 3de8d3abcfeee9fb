// Playwright's settings: one real Chromium, against our own server with its strict content security policy.
import { fileURLToPath } from "node:url";
import { defineConfig } from "@playwright/test";
import { testLaunchOptions, url } from "./browser.mjs";

// `cargo xtask test` serves the page itself. Started by hand, Playwright asks for a server of its own, and never
// takes one that happens to listen.
const port = 4173;

// Playwright takes several stack traces for each call, and passes them through source maps. The specs are plain JavaScript, so
// they run untransformed (see `build`), and need none.
if (process.env.TEST_WORKER_INDEX) Error.prepareStackTrace = undefined;

export default defineConfig({
  testDir: ".",
  outputDir: "../test-results",
  // `xtask` reads the counts from the list reporter's closing lines.
  reporter: "list",
  build: { external: ["**/*"] },
  forbidOnly: true,
  retries: 0,
  // Each page draws without a GPU. Two would leave two cores idle whenever both wait for a frame or a poll.
  workers: 3,
  fullyParallel: true,
  // Limits are generous: a slow machine is no defect.
  timeout: 135_000,
  expect: { timeout: 20_000 },
  use: {
    baseURL: url ?? `http://127.0.0.1:${port}/`,
    browserName: "chromium",
    launchOptions: testLaunchOptions,
    // It would hide requests from `page.route`. offline.spec.mjs allows it.
    serviceWorkers: "block",
    viewport: { width: 1280, height: 800 },
    // A trace takes pictures all the time, and a test twice as long.
    trace: process.env.NETSPLIT_TRACE ? "retain-on-failure" : "off",
  },
  webServer: url
    ? undefined
    : {
        command: `cargo xtask serve --port ${port}`,
        cwd: fileURLToPath(new URL("..", import.meta.url)),
        port,
        reuseExistingServer: false,
      },
});
