// Observes `fence.js`: the fields of a fence, the markup that it recognizes, and buttons in the prose.
import { call, labOf, ready } from "../embed-helpers.mjs";
import { expect } from "../fixtures.mjs";
import { systemText } from "./calls.mjs";

/** Fences that use every field between them. */
const FENCES = {
  run: `lab = "raft-election"
    variant = "forgets-vote"
    seed = 7
    set = { nodes = 3 }
    names = { n1 = "São Paulo" }
    do = [{ at = "1s", do = "crash", node = "n1" }]
    at = "500ms"
    until = "1.2s"
    paused = true
    speed = 1
    stage = "network"
    lens = "checks"
    caption = "A crash"
    height = 420
    theme = "dark"
    still = "1s"
    [try.heal]
    do = [{ at = "1.1s", do = "restart", node = "n1" }]
    at = "900ms"
    until = "1.3s"`,
  loop: 'lab = "paxos"\nloop = "1s..2s"\ncontrols = "minimal"',
  step: 'tour = "cut-the-leader-off"\nstep = 3\nguide = true',
  link: 'run = "https://example.org/#v1.abc"',
  system: `system = '''\n${systemText("Inline")}'''`,
};

/** Fences that are not TOML, and so have no `id`. */
const STORIES = {
  scenario: "raft: Oslo, Paris, Tokyo\ncrash Oslo: Über ✓",
  mermaid: "sequenceDiagram\n  A->>B: hello",
};

/** The attributes by which site generators mark a code block. */
const MARKS = ['class="language-netsplit"', 'class="highlight-netsplit"', 'class="netsplit"', 'data-lang="netsplit"', 'data-language="netsplit"'];

const fence = (id) => `<pre><code class="language-netsplit">id = "${id}"\nloading = "eager"\n${FENCES[id]}</code></pre>`;

/** Returns the frame that each fence gets, and which marks make a figure. The frames are empty pages. */
export async function observeFences(page, host) {
  host.put("netsplit/index.html", "<!doctype html><title>Empty</title>");
  const marked = MARKS.map((mark) => `<pre ${mark}>lab = "paxos"\nloading = "click"</pre>`);
  await host.open([...Object.keys(FENCES).map(fence), ...marked].join(""), "netsplit/fence.js");
  const observed = {};
  for (const id of Object.keys(FENCES)) {
    observed[id] = await page.locator(`#${id} iframe`).evaluate((frame) => {
      const { searchParams, hash } = new URL(frame.src);
      searchParams.delete("host");
      return { query: Object.fromEntries(searchParams), hash, height: frame.getRootNode().host.style.height };
    });
  }
  for (const mark of MARKS) observed[mark] = await page.locator(`pre[${mark}] + netsplit-lab`).count();
  return observed;
}

/** Returns the lab and the steps' lines of the live figure that each of `STORIES` becomes. */
export async function observeStories(page, host, baseURL) {
  const observed = {};
  for (const [name, text] of Object.entries(STORIES)) {
    await host.open(`<pre><code class="language-netsplit">${text}</code></pre>`, `${baseURL}fence.js`);
    const lab = labOf(page);
    await ready(lab);
    observed[name] = { lab: (await call(lab, "getState")).lab, lines: (await call(lab, "getTour")).scenario.lines };
  }
  return observed;
}

/** Returns where a live figure opens, and where it stops after each kind of button. */
export async function observeButtons(page, host, baseURL) {
  const prose = '<a href="#netsplit:run:heal">heal</a> <button data-netsplit="run:replay">replay</button>';
  await host.open(prose + fence("run"), `${baseURL}fence.js`);
  const lab = labOf(page);
  await ready(lab);
  const describe = async () => {
    const [{ time_us, playing }, { commands, names }] = [await call(lab, "getState"), await call(lab, "getRun")];
    return { time_us, playing, commands, names };
  };
  const observed = { opening: await describe() };
  for (const [name, time_us] of [["heal", 1_300_000], ["replay", 1_200_000]]) {
    await page.getByRole("button", { name }).click();
    await expect.poll(describe).toMatchObject({ time_us, playing: false });
    observed[name] = await describe();
  }
  return observed;
}
