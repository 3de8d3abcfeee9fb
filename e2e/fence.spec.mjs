// The text of a `netsplit` fence: its fields, what pasting does to it, and the line of each error. Needs no browser.
import { readFileSync } from "node:fs";
import { expect, test } from "@playwright/test";
import { microseconds, readTalk } from "../assets/addons/present/talk.js";
import { FENCE_HOSTS } from "../assets/addons/snippet/fence.js";
import { isScenario, locate, parseFence } from "../packages/embed/fence/parse.js";
import { formatTime, parseTime } from "../packages/embed/fence/time.js";

const FENCE = `lab = "raft-election" # it's [a comment]
names = { n1 = "São Paulo", n2 = "東京" }
set = { nodes = 3, pre-vote = true }
do = [
  { at = "2s", do = "partition", groups = [["n1"], ["n2", "n3"]] },
  { at = "1.001s", do = "crash", node = "n1" },
]
loop = "500ms..3s"
caption = "It’s “down”, not slow: #1."
[try.heal]
do = [{ do = "restart", node = "n1" }]
`;

test("a fence gives the address, the commands in order of time, and its actions", () => {
  const { query, commands, at_us, caption, actions, attributes } = parseFence(FENCE);
  expect(query).toEqual({ lab: "raft-election", "name.n1": "São Paulo", "name.n2": "東京", "set.nodes": "3", "set.pre-vote": "on" });
  expect(commands).toEqual([{ at_us: 1_001_000, do: "crash", node: "n1" }, { at_us: 2_000_000, do: "partition", groups: [["n1"], ["n2", "n3"]] }]);
  expect([at_us, caption, attributes.guide]).toEqual([500_000, "It’s “down”, not slow: #1.", "false"]);
  expect(actions).toEqual({ heal: { do: [{ do: "restart", node: "n1" }] } });
  for (const us of [0, 1, 999_999, 1_000_001, 86_399_999_999]) expect(parseTime(formatTime(us), "at")).toBe(us);
});

test("times and the kind of a text are read as in Rust", () => {
  const cases = JSON.parse(readFileSync(new URL("../fixtures/inputs/syntax.json", import.meta.url), "utf8"));
  for (const [text, us] of Object.entries(cases.times)) {
    if (us === null) expect(() => parseTime(text, "at"), text).toThrow("at: expected");
    else expect(parseTime(text, "at"), text).toBe(us);
  }
  expect(cases.scenarios.filter((text) => !isScenario(text))).toEqual([]);
  expect(cases["other texts"].filter(isScenario)).toEqual([]);
});

test("a talk reads times as a fence does", () => {
  const at = (time) => microseconds(readTalk(`format = 1\ntitle = "T"\n[[part]]\nlab = "paxos"\nat = "${time}"`).parts[0].at);
  expect(["1m", "500µs", "0.3333333333s"].map(at)).toEqual([60e6, 500, 333_333]);
  for (const wrong of ["3m", "soon"]) expect(() => at(wrong)).toThrow("a time up to 120 s");
});

test("a pasted fence is the same figure, with the same lines", () => {
  for (const pasted of [
    FENCE.replace(/^/gm, " \t  "),
    `\ufeff${FENCE.replaceAll("\n", "\r\n")}`,
    FENCE.replaceAll("\n", "\r"),
    FENCE.replaceAll(" = ", "\u00a0=\u202f").replace(/^/gm, "\u200b"),
    ...["“$1”", "„$1“", "”$1”", "«$1»", "‘$1’", '“$1"'].map((quoted) => FENCE.replace(/"(.*?)"/g, quoted)),
  ]) {
    expect(parseFence(pasted), pasted).toEqual(parseFence(FENCE));
    expect(locate(pasted, "do[1].node: no").line).toBe(6);
  }
});

test("a mistake is reported with its line and its cause", () => {
  for (const [text, line, cause] of [
    ["seed: 7", 2, "not YAML"],
    ['names = { n1: "A" }', 2, "not YAML"],
    ["loop = 1s..2s", 2, 'needs quotes: loop = "1s..2s"'],
    ["caption = “Open", 2, "typographic quotes"],
    ["```", 2, "does not belong"],
    ['lab = "again"', 2, "redefine"],
    ['\ncapton = "x"', 3, "capton: unknown field"],
    ["step = 2", 2, "needs a tour"],
    ['tour = "x"\nstep = 0', 3, "from 1"],
    ['tour = "x"\nseed = 2', 3, "cannot be combined with tour"],
    ['loop = "2s..1s"', 2, "must end after"],
    [`caption = "${"🙂".repeat(301)}"`, 2, "has 301 characters"],
    ['caption = """\nat = 1\n"""\nat = "soon"', 5, "at: expected a time"],
    ['[[do]]\ndo = "heal-all"\n[[do]]\ndo = "heal-all"\nat = 3', 6, "do[1].at: expected a time"],
    ['[try.a]\ndo = []\ncaption = "x"', 4, "an action has only do, at and until; above the first [table], caption would apply to the whole figure"],
    ["[try.a]\ndo = []\nset = { nodes = 3 }", 4, 'change a setting with the command { do = "set"'],
    ["[try.play]\ndo = []", 2, "is built in"],
    [`do = [${'{ do = "heal-all" },'.repeat(200)}]`, 2, "too long for an address"],
  ]) {
    expect(() => parseFence(`lab = "paxos"\n${text}`), text).toThrow(expect.objectContaining({ line, message: expect.stringContaining(cause) }));
  }
  expect(() => parseFence("")).toThrow("lab: is missing");
});

test("the app's errors find their line", () => {
  const places = ["lab", "names.n2", "name.n2", "set.nodes", "do[0].groups[1][0]", "try.heal.do[0].node", "origin"];
  expect(places.map((place) => locate(FENCE, `${place}: no`)?.line)).toEqual([1, 2, 2, 3, 5, 11, undefined]);
});

test("the manual's fences are valid, and its MkDocs and Docusaurus setups are the dialog's", () => {
  const manual = readFileSync(new URL("../docs/EMBEDDING.md", import.meta.url), "utf8").replaceAll("\r", "");
  const figures = [...manual.matchAll(/^```netsplit\n([^]*?)^```$/gm)].map(([, text]) => parseFence(text));
  expect(figures.map(({ scenario }) => Boolean(scenario))).toEqual([true, false, false]);
  const script = '"https://example.org/netsplit/fence.js"';
  expect(manual).toContain(FENCE_HOSTS.mkdocs.setup(script).text);
  expect(manual).toContain(FENCE_HOSTS.docusaurus.setup(script).text);
});
