// The page's address parameters, each with a way to observe what it does.
import { readFileSync } from "node:fs";
import { expect, open } from "../fixtures.mjs";

const TOUR = 'format = 2\nid = "hosted"\ntitle = "Hosted"\nsummary = "A tour."\nlab = "paxos"\n[[step]]\nwords = "First."\n';
const TALK = readFileSync(new URL("../../docs/examples/talk.toml", import.meta.url));
const SCENARIO = readFileSync(new URL("../../fixtures/released/inputs/outage.netsplit", import.meta.url));
const LOG = readFileSync(new URL("../../fixtures/released/inputs/shiviz.log", import.meta.url));

/** Addresses, and the effects that each one has. `host` is pinned with the embed protocol. */
export const ADDRESSES = {
  "?lab=raft-log&variant=commits-old-terms&seed=7&set.nodes=3&set.latency-ms=5..9&t=1.5s&speed=0.25&theme=dark&lens=checks,wire&debug=1&unknown=1": [
    "lab", "variant", "seed", "set", "time_us", "playing", "speed", "dark", "lenses", "debug", "problem", "home",
  ],
  "": ["home", "lab", "variant", "seed", "playing", "dark", "debug"],
  "?lab=paxos&paused=1&theme=light&stage=space-time&chrome=minimal": ["playing", "dark", "stage", "header", "timeline"],
  "?lab=hash-ring&stage=network&theme=auto&embed=1&chrome=full&t=250ms": ["stage", "dark", "header", "timeline", "time_us", "problem"],
  "?lab=hash-ring&stage=ring&embed=1&paused=1": ["stage", "header", "timeline"],
  "?lab=raft-election&chrome=none&paused=1&compare=forgets-vote": ["header", "timeline", "stages", "problem"],
  "?lab=raft-election&paused=1&compare=set.heartbeat-ms:40": ["stages", "problem"],
  "?lab=paxos&seed=x&speed=0&paused=1": ["lab", "seed", "problem"],
  "?tour=cut-the-leader-off&present=1": ["tour", "lab", "present"],
  "?tour=lessons/hosted.toml&edit=1": ["tour", "lab", "editor"],
  "?present=1&paused=1&talk=talks/example.toml": ["present", "talk"],
  "?lab=raft-election&paused=1&experiment=figure-16": ["dialog"],
  "?history=1&paused=1": ["dialog"],
  "?history=write-skew&paused=1": ["dialog", "example"],
  "?lab=vector-clocks&stage=space-time&paused=1&log=logs/hosted.log": ["log", "problem"],
  "?lab=maelstrom&set.workload=echo&paused=1": ["lab", "set", "problem"],
  "?lab=own-node&paused=1": ["lab", "variant", "problem"],
  "?lab=raft-election&name.n2=Frankfurt&t=1s": ["names", "problem"],
  "?challenge=work-queue/lose-a-job&lab=paxos&seed=99": ["challenge", "lab", "variant", "seed", "set", "time_us", "playing"],
  "?challenge=cache/cold-start&embed=1": ["challenge", "lab", "playing", "header", "problem"],
  "?tour=cut-the-leader-off&step=3": ["tour", "tourStep", "playing", "problem"],
  "?lab=raft-election&embed=1&guide=0&caption=Pinned+caption&loop=1s..2s&paused=1": ["caption", "guide", "timeline", "time_us", "playing", "problem"],
  '?lab=raft-election&at=900ms&until=1.2s&speed=1&do=[{"at":"1s","do":"crash","node":"n1"}]&try={"heal":{"do":[{"do":"heal-all"}]}}': [
    "commands", "time_us", "playing", "problem",
  ],
  "?lab=quorum&sites=1&paused=1": ["lab", "sites", "problem"],
  "?page=labs": ["list", "problem"],
  "?page=challenges": ["list", "problem"],
  "?page=paths": ["list", "problem"],
  "?lab=quorum&make=1": ["lab", "make", "problem"],
  "?tour=elections-explained&step=2": ["tourStep", "explainer", "lab", "problem"],
  "?tour=stories/outage.netsplit": ["scenario", "lab", "names", "problem"],
  "#scenario=raft%3A%20Oslo%2C%20Paris%2C%20Tokyo%0Asay%3A%20%C3%9Cber%0Acrash%20Oslo": ["scenario", "lab", "names", "problem"],
};

/** Effects that come from an add-on or a file, later than `netsplit.ready`, and what shows that they have come. */
const LATE = { tour: ".tour", editor: ".editor", dialog: "dialog[open]", log: ".st-search", challenge: '[aria-label="Challenge"]', caption: ".figure-row", make: '[aria-label="Scenario"]', scenario: ".tour-words", explainer: ".tour-words" };

/** Runs in the page. Returns all effects that an address can have. */
function effects() {
  const { lab, variant, seed, set, time_us, playing, speed } = window.netsplit.getState();
  const { names, commands, sites } = window.netsplit.run();
  const root = document.documentElement;
  const shows = (selector) => document.querySelector(selector)?.checkVisibility() ?? false;
  const lenses = [...document.querySelectorAll('.lens[class*="lens-"]:not(.unseen *)')].map((lens) => /\blens-(\S+)/.exec(lens.className)[1]);
  return {
    lab, variant, seed, set, time_us, playing, speed, names, commands,
    sites: sites?.length,
    home: root.hasAttribute("data-home"),
    present: root.hasAttribute("data-present"),
    dark: getComputedStyle(root).colorScheme === "dark",
    lenses: lenses.sort(),
    stage: shows(".stage > .st") ? "space-time" : shows(".layers.ringed") ? "ring" : "network",
    stages: document.querySelectorAll("section.stage").length,
    header: shows("header"),
    timeline: shows('[aria-label="Time"]'),
    debug: shows('[aria-label="Engine"]'),
    problem: shows(".problem"),
    editor: shows('[aria-label="Tour editor"]'),
    dialog: document.querySelector("dialog[open]")?.classList.value,
    example: Boolean(document.querySelector("dialog[open] textarea")?.value),
    log: shows(".st-search") && document.body.innerText.includes("hosted.log"),
    tour: window.netsplit.getTour()?.id,
    tourStep: window.netsplit.getTour()?.index,
    challenge: shows('[aria-label="Challenge"]'),
    caption: document.body.innerText.includes("Pinned caption"),
    guide: shows(".guide .acts"),
    talk: history.state?.talk?.name,
    list: root.getAttribute("data-home"),
    make: Boolean(history.state?.scenario),
    explainer: window.netsplit.getTour()?.explainer,
    scenario: window.netsplit.getTour()?.scenario,
  };
}

/** Opens one of `ADDRESSES`. Returns a function that reads its effects. */
export async function visit(page, address) {
  await page.route("**/lessons/hosted.toml", (route) => route.fulfill({ body: TOUR }));
  await page.route("**/talks/example.toml", (route) => route.fulfill({ body: TALK }));
  await page.route("**/logs/hosted.log", (route) => route.fulfill({ body: LOG }));
  await page.route("**/stories/outage.netsplit", (route) => route.fulfill({ body: SCENARIO }));
  await open(page, address);
  const names = ADDRESSES[address];
  for (const name of names.filter((name) => name in LATE)) await expect(page.locator(LATE[name]).first()).toBeVisible();
  if (names.includes("talk")) await expect.poll(() => page.evaluate(() => history.state?.talk)).toBeDefined();
  await expect(page.locator(".figure-opening")).toHaveCount(0);
  if (address.includes("&until=")) await expect.poll(() => page.evaluate(effects).then(({ time_us, playing }) => time_us > 1_000_000 && !playing)).toBe(true);
  return async () => {
    const all = await page.evaluate(effects);
    return Object.fromEntries(names.map((name) => [name, all[name]]));
  };
}
