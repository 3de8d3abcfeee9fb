// Damaged messages from an embedding host: each gets exactly one answer, and one that is refused leaves the run as it was.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { inspect } from "node:util";
import { manualFrames } from "./chaos.mjs";
import { expect } from "./fixtures.mjs";
import { test } from "./hosts.mjs";
import { ROUNDS, SEED, generator } from "./random.mjs";

const corpus = JSON.parse(readFileSync(new URL("../fixtures/corpus/embed-calls.json", import.meta.url), "utf8"));
const JSON_VALUES = [null, true, 0, 1, -1, 0.5, 2 ** 53, 1e300, "", "n1", "listen", "__proto__", "a\nb", "\ud800", "é".repeat(5000), [], [[]], {}, { length: 1e9 }];
/** A message can carry more than JSON. */
const CLONED_VALUES = [...JSON_VALUES, undefined, NaN, 1n, new Date(0), /x/, new Uint8Array(3)];

const message = ([method, ...args]) => ({ ns: "netsplit", v: 1, type: "call", id: 1, method, args: JSON.stringify(args) });

/** A copy in which one value, at any depth, is replaced or added. */
function damage(value, replacements, random) {
  const key = random.pick(Object.keys(value)) ?? 0;
  const inner = value[key];
  const descends = inner !== null && typeof inner === "object" && !random.oneIn(5);
  return Object.assign(structuredClone(value), { [key]: descends ? damage(inner, replacements, random) : random.pick(replacements) });
}

function damagedMessage(random) {
  const [method, ...args] = random.pick(corpus.accepted);
  if (random.oneIn(10)) return damage({ ns: "netsplit", v: 1, type: "listen", events: ["step", "note", "tour"] }, CLONED_VALUES, random);
  if (random.oneIn(4)) return damage(message([method, ...args]), CLONED_VALUES, random);
  return message([method, ...damage(args, JSON_VALUES, random)]);
}

test("the corpus of embed messages, as it is and damaged", async ({ page, host, baseURL }) => {
  test.setTimeout(180_000 * ROUNDS);
  await host.open("", null);
  const port = await page.evaluateHandle(async (app) => {
    const next = (target) => new Promise((done) => (target.onmessage = done));
    const src = `${app}?lab=raft-log&embed=1&paused=1&host=${origin}`;
    document.body.append(Object.assign(document.createElement("iframe"), { src, width: 800, height: 560 }));
    const { source } = await next(window);
    const { port1, port2 } = new MessageChannel();
    source.postMessage({ ns: "netsplit", v: 1, type: "connect" }, "*", [port2]);
    await next(port1);
    return port1;
  }, baseURL);
  // Without frames only messages move the run, even after one has started a tour.
  await page.frames()[1].evaluateHandle(manualFrames);

  /** Sends a message and then asks for the run. Answers come in order, so all before the run belong to the message. */
  const exchange = (sent) =>
    port.evaluate((port, [sent, probe]) => new Promise((done) => {
      const answers = [];
      port.onmessage = ({ data }) => {
        if (data.id === probe.id) done({ answers, run: data.value });
        else if (data.type === "result" || data.type === "error") answers.push(data.message ?? null);
      };
      port.postMessage(sent);
      port.postMessage(probe);
    }), [sent, { ...message(["getRun"]), id: 777 }]);

  let before;
  /** Why the message was refused, or null. */
  const refusal = async (sent) => {
    const { answers, run } = await exchange(sent);
    const [problem = null] = answers;
    const context = `${inspect(sent, { maxStringLength: 300 })}: ${problem}`;
    // A subscription is only answered when it is refused.
    assert.equal(answers.length, sent.type === "listen" && problem === null ? 0 : 1, context);
    assert.ok(run, context);
    if (problem !== null) {
      assert.match(problem, /^.{1,1000}$/, context);
      assert.equal(run, before, context);
    }
    before = run;
    return problem;
  };

  for (const call of corpus.accepted) expect(await refusal(message(call)), call[0]).toBeNull();
  for (const call of corpus.refused) expect(await refusal(message(call)), call[0]).toMatch(/^[^:]+: /);
  const random = generator(`embed ${SEED}`);
  for (let sent = 0; sent < 300 * ROUNDS; sent += 1) await refusal(damagedMessage(random));
});
