// Opens files that a user of a release has kept: a talk, and a recording of `netsplit test`.
import { fileURLToPath } from "node:url";
import { expect, open } from "../fixtures.mjs";
import { withServer } from "./server.mjs";

const inRepository = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const TALK_PARTS = 5;

/** Runs in the page. */
function describePart() {
  const { lab, variant, seed, set, time_us, speed } = window.netsplit.getState();
  const tour = window.netsplit.getTour();
  return tour ? { lab, tour: tour.id } : { lab, variant, seed, set, time_us, speed };
}

/** Steps through the talk, and returns the run or tour of each part. */
export async function observeTalk(page) {
  await page.route("**/talk.toml", (route) => route.fulfill({ path: inRepository("fixtures/released/talk-format-1.toml") }));
  await open(page, "?present=1&paused=1&talk=talk.toml");
  const parts = [];
  for (let part = 0; part < TALK_PARTS; part++) {
    if (part > 0) {
      await page.keyboard.press("o");
      await page.getByRole("button", { name: new RegExp(`^${part + 1}`) }).first().click();
    }
    await expect.poll(() => page.evaluate(() => history.state?.talk?.part)).toBe(part);
    parts.push(await page.evaluate(describePart));
  }
  return parts;
}

/** Returns the vector clocks of the log that `netsplit open` makes of the recording, and how often it quotes the recorded data. */
export function observeRecording(request) {
  const args = ["open", inRepository("fixtures/released/recordings/echo-1"), "--page", inRepository("dist"), "--port", "0", "--no-browser"];
  return withServer(process.env.NETSPLIT_CLI, args, async (address) => {
    const response = await request.get(new URL(address.searchParams.get("log"), address).href);
    const log = await response.text();
    const quotes = ["started", "Please echo", "Never echo", "wrong-echo"].map((text) => [text, log.split(text).length - 1]);
    return { clocks: log.match(/^[cn]\d+ \{.*\}$/gm), quotes: Object.fromEntries(quotes) };
  });
}
