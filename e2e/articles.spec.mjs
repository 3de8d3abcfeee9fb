// The articles' sources: what their text says about each figure is true of its run. No browser is needed.
import { writeFileSync } from "node:fs";
import { expect, test } from "@playwright/test";
import { parseTime } from "../packages/embed/fence/time.js";
import { articleAnimations, articleHtml, articleStills, parseArticle, readArticles } from "../xtask/src/site/articles.mjs";
import { source } from "../xtask/src/site/built.mjs";
import { toursHtml } from "../xtask/src/site/tours.mjs";
import { native } from "./native.mjs";

/** The end of a figure's run, after one of its actions if given. */
function play({ scenario, query, commands, actions, until_us }, action) {
  if (scenario) {
    writeFileSync(test.info().outputPath("figure.netsplit"), scenario);
    return native("run", test.info().outputPath("figure.netsplit"));
  }
  // An address starts from the lab's opening settings, which a run file has to spell out.
  const { lab, variant, seed, set } = native("run", `?${new URLSearchParams(query)}`, "--for", "1ms");
  const added = (actions[action]?.do ?? []).map(({ at, ...command }) => ({ ...command, at_us: parseTime(at ?? actions[action].at, "at") }));
  const file = test.info().outputPath("run.json");
  writeFileSync(file, JSON.stringify({ lab, variant, seed, set, commands: [...commands, ...added].sort((a, b) => a.at_us - b.at_us) }));
  return native("run", file, "--for", actions[action]?.until ?? `${until_us}us`);
}

function outcome(figure, action) {
  const { metrics, verdicts, state } = play(figure, action);
  const servers = state.nodes.filter(({ id }) => id.startsWith("n"));
  const nameOf = ({ id }) => figure.query[`name.${id}`] ?? figure.scenario?.split(/[:,] |\n/)[id.slice(1)];
  return {
    ...metrics,
    ...Object.fromEntries(servers.map((node) => [nameOf(node), node.detail])),
    violated: verdicts.filter(({ status }) => status === "violated").map(({ property }) => property),
    leading: servers.filter(({ role }) => role === "leader").map((node) => `${nameOf(node)} ${node.detail.term}`),
    x: servers.map(({ detail }) => detail?.map?.x ?? 0),
    keys: servers.map(({ detail }) => detail?.ring?.owned),
    percent: servers.map(({ detail }) => Math.round(detail?.ring?.share_ppm / 1e4)),
  };
}

const fund = (...values) => ({ Maya: { registers: { fund: values } }, Omar: { registers: { fund: values } } });
const FULL_CART = { set: ["cap", "map", "mug"] };

/** For each `FIGURE` and `FIGURE:ACTION`: a quote from the article, and the facts behind it. */
const CLAIMS = {
  "leader-election": {
    first: ["after 159 ms", { leading: ["Paris 1"], "first-leader-ms": 183 }],
    crash: ["no leader for 229 ms", { leading: ["Oslo 2"], "downtime-ms": 229 }],
    "crash:restart": ["falls in line", { leading: ["Oslo 2"], Paris: { term: 2 } }],
    tie: ["After three terms there is still no leader", { leaders: 0, elections: 15 }],
    "tie:nudge": ["it wins term 3", { leading: ["Oslo 3"] }],
    minority: ["the term climbs to 4", { leading: [], Dublin: { term: 4 } }],
    "minority:restart": ["Dublin wins the very next election", { leading: ["Dublin 4"] }],
    split: ["`x = 1` hangs", { leading: ["Oslo 2", "Paris 1"], x: [2, 2, 0, 0, 2], violated: [] }],
    "split:heal": ["drops `x = 1`", { leading: ["Oslo 2"], x: [2, 2, 2, 2, 2], violated: [] }],
    brain: ["both have reported success", { x: [2, 2, 1, 1, 2], "operations-answered": 2 }],
  },
  "network-partitions": {
    healthy: ["about 200 ms", { sold: 4, oversold: 0, "answer-us-p50": expect.closeTo(200_000, -4) }],
    refuse: ["they sell seats 1 and 2", { sold: 2, refused: 2, Lisbon: { tickets_known: 0 } }],
    "refuse:heal": ["sells seat 3", { sold: 3, oversold: 0, Lisbon: { last: "booked" } }],
    stale: ["Lisbon says zero", { sold: 1, reads: 1, Lisbon: { tickets_known: 0 }, violated: ["linearizability"] }],
    oversell: ["Four people hold tickets for two seats", { sold: 4, oversold: 2, refused: 0, apologies: 0 }],
    bill: ["Two customers in Lisbon get an apology", { apologies: 2 }],
    cart: ["a cap in Lisbon", { Lisbon: { set: ["cap", "map"] }, Berlin: { set: ["map", "mug"] }, Warsaw: { set: ["map", "mug"] } }],
    "cart:heal": ["the map, the cap and the mug", { Lisbon: FULL_CART, Berlin: FULL_CART, Warsaw: FULL_CART }],
  },
  "consistent-hashing": {
    modulo: ["21 of 24. Only seven of those went to E", { "keys-moved": 21, keys: [7, 3, 1, 6, 7] }],
    ring: ["B owns 55% of the ring and C only 5%", { percent: [20, 55, 5, 20], keys: [5, 13, 1, 5] }],
    join: ["Three keys move instead of 21, all from B to E", { "keys-moved": 3, keys: [5, 10, 1, 5, 3] }],
    leave: ["from one key to 14", { keys: [5, 0, 14, 5] }],
    virtual: ["between 20% and 29%", { percent: [29, 29, 21, 20] }],
    "virtual:remove": ["all three take a part", { percent: [36, 34, 30, 0] }],
    weight: ["to 40%. Seven keys move", { "keys-moved": 7, percent: [22, 18, 40, 20] }],
  },
  "logical-clocks": {
    skew: ["stamps the answer 280", { Omar: { wall_us: 280_000, hybrid: { wall_us: 300_000, count: 2 } } }],
    "skew:fix": ["the bug goes away", { Omar: { wall_us: 370_000 }, "wall-clock-reversals": 0 }],
    lamport: ["reads at 4 and sends at 5", { Omar: { lamport: 3 }, Zoe: { lamport: 5 } }],
    vector: ["Zoe's `[0 0 1]`", { Zoe: { lamport: 1, vector: { n3: 1 } }, Maya: { vector: { n2: 2 } } }],
    "vector:reply": ["`[1 4 1]`", { Omar: { vector: { n1: 1, n2: 4, n3: 1 } } }],
    lost: ["Both copies end at 120", { ...fund(120), violated: ["no-lost-write"] }],
    siblings: ["neither replaces the other", { ...fund(120, 70), violated: [] }],
    "siblings:merge": ["write 90", fund(90)],
    hybrid: ["`360+0`", { Omar: { hybrid: { wall_us: 360_000, count: 0 } } }],
  },
};

for (const { id, explainer, prose, figures } of readArticles()) {
  test(`${id}: every figure and button does what the text says`, () => {
    const runs = figures.flatMap((figure) => [figure.id, ...Object.keys(figure.actions).map((action) => `${figure.id}:${action}`)]);
    expect(Object.keys(CLAIMS[id])).toEqual(runs);
    for (const [run, [quote, facts]] of Object.entries(CLAIMS[id])) {
      const [name, action] = run.split(":");
      expect.soft(prose, run).toContain(quote);
      expect.soft(outcome(figures.find((figure) => figure.id === name), action), run).toMatchObject(facts);
    }
  });

  test(`${id}: has an explainer, and every timed figure plays for a second before its first command`, () => {
    expect(explainer).toBeDefined();
    for (const { id: name, isAnimated, scenario, commands, query, at_us, until_us } of figures) {
      expect.soft(isAnimated, name).toBe(true);
      if (scenario) continue;
      const action_us = commands.length > 0 ? commands.find((command) => command.at_us >= at_us)?.at_us : until_us;
      expect.soft((action_us - at_us) / query.speed, name).toBeGreaterThanOrEqual(1e6);
    }
  });
}

const [, EXAMPLE] = source("docs/WRITING-A-LAB.md").match(/````markdown\n(.*)````/s);
const STILLS = { text: () => '<svg width="880" height="500"><desc>A "leader"</desc></svg>' };

function render(text) {
  const article = parseArticle("mine", text);
  return articleHtml(STILLS, new Map(articleAnimations(article).map(({ file }) => [file, STILLS.text()])), article);
}

test("the documented example is drawn ahead, also with a BOM and CRLF", () => {
  const article = parseArticle("mine", EXAMPLE);
  expect(articleAnimations(article)).toEqual([{ file: "articles/mine/crash.netsplit.svg", source: expect.stringMatching(/^id = "crash"\n/), place: "assets/articles/mine.md:9" }]);
  expect(articleStills(article)).toEqual([]);
  expect(render(EXAMPLE)).toContain('<img src="crash.netsplit.svg" id="crash" width="880" height="500" fetchpriority="high" alt="A &#34;leader&#34;">');
  expect(render(`\uFEFF${EXAMPLE.replaceAll("\n", "\r\n")}`)).toBe(render(EXAMPLE));
});

test("a figure that asks to wait for the reader shows only its result", () => {
  const query = { lab: "raft-election", "name.n3": "Paris" };
  const commands = [{ at_us: 300_000, do: "crash", node: "n3" }];
  for (const field of ["paused = true", 'loading = "click"']) {
    const text = EXAMPLE.replace("until", `${field}\nuntil`);
    expect(articleStills(parseArticle("mine", text))).toEqual([{ file: "articles/mine/crash", query, commands, at_us: 660_000 }]);
    expect(render(text)).toContain('<img src="crash.svg" width="880" height="500" fetchpriority="high" alt="A &#34;leader&#34;">');
  }
});

test("a mistake in an article names its file and line", () => {
  const mistakes = [
    ["title", "name", "mine.md:1: an article starts with title"],
    ['"failover"', '"fallover"', 'mine.md:1: labs: there is no lab "fallover"'],
    ["summary =", 'explainer = "dueling-proposers"\nsummary =', "mine.md:1: explainer: the article's labs have no tour"],
    ["summary =", "summary:", "mine.md:3: "],
    [":replay", ":heal", "mine.md:7: #netsplit:crash:heal: there is no such"],
    ['id = "crash"', "", "mine.md:9: a figure in an article needs an id"],
    ["240ms", "soon", "mine.md:14: at: expected a time"],
  ];
  for (const [right, wrong, message] of mistakes) expect(() => render(EXAMPLE.replace(right, wrong))).toThrow(message);
});

test("the text of articles and tours is never markup", () => {
  const text = "<u>東京";
  expect(render(EXAMPLE.replace(/Paris|Another/g, text))).not.toContain("<u>");
  const predict = { question: text, answers: [{ says: text, right: true }], reveal: text };
  const step = [{ words: `${text} *term* 2 * f`, predict, try: { label: text } }, { words: text, goal: [{ says: text }] }];
  const html = toursHtml(STILLS, [{ id: "mine", lab: "paxos", title: text, summary: text, step }]);
  expect(html).not.toContain("<u>");
  expect(html).toContain("<p>&lt;u&gt;東京 <em>term</em> 2 * f</p>");
});
