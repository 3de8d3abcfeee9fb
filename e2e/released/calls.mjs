// One script of calls that reaches every method and event of `window.netsplit` and of the embed element.
import { runOf } from "../systems.mjs";

const TOUR = `format = 2
id = "pinned"
title = "Pinned"
summary = "A tour."
lab = "raft-election"

[[step]]
words = "First."
notes = "A note."

[[step]]
words = "Second."
`;

/** Runs in the page. Returns `{ NAME(): [result, …], on(EVENT): [value, …] }`; a promise is `{ promise: result }`. */
async function callAll(api, { tour, bug }) {
  const samples = {};
  const portable = (value) => (value instanceof Blob ? { $type: value.type } : typeof value === "function" ? { $type: "function" } : value);
  const keep = (name, value) => (samples[name] ??= []).push(value);
  const call = async (method, ...args) => {
    const result = api[method](...args);
    const value = await result;
    keep(`${method}()`, result instanceof Promise ? { promise: portable(value) } : portable(value));
    return value;
  };
  const isElement = api instanceof HTMLElement;
  const getRun = isElement ? "getRun" : "run";
  const heard = [];
  for (const event of ["step", "note", "verdict", "branch", "tour", "error"]) {
    const { promise, resolve } = Promise.withResolvers();
    heard.push(promise);
    await call("on", event, (value) => resolve(keep(`on(${event})`, value)));
  }

  await call("load", { lab: "raft-election", seed: 7, set: { nodes: 3 } });
  await call("setSpeed", "auto");
  await call("setSpeed", 0.1);
  await call("play");
  await call("pause");
  while ((await call("getState")).in_flight.length === 0) await call("step");
  await call("step", 30);
  await call("seek", 1_000_000);
  await call("apply", { do: "crash", node: "n1" });
  await call("getState");
  await call(getRun);
  await call("seek", 500_000);
  await call("apply", { do: "cut", from: "n1", to: "n2" });
  await call("getState");
  await call("undo");
  await call("setBranch", "a");
  await call("setTheme", "dark");
  for (const format of ["svg", "caption", "jsonl", "shiviz", "mermaid"]) await call("export", { format });
  await call("export", { lens: "space-time", theme: "light", at_us: 100_000 });
  await call("export", { format: "svg", width: 640, height: 480 });
  await call("load", await call("shareUrl"));

  await call("load", bug);
  await call("getState");
  if (isElement) {
    for (const format of ["svg", "png"]) await call("exportImage", { format });
    await call("exportImage", { format: "png", caption: true });
    for (const method of ["explain", "exportable"]) await call(method);
  } else {
    for (const method of ["explain", "exportSvg", "exportable"]) await call(method);
    keep("labs()", api.labs().filter(({ id }) => id === "raft-election"));
  }

  await call("getTour");
  await call("loadTour", "cut-the-leader-off");
  await call("getTour");
  await call("loadTour", tour, 1);
  for (const method of ["getTour", "previousStep", "nextStep", "tourUrl"]) await call(method);
  await call("goToStep", 0);
  await call("endTour");
  if (isElement) {
    await call("act", "replay");
    await call("pause");
  }

  // A run that does not end as it says is reported as an error.
  await call("load", { ...(await api[getRun]()), end: { step: 999_999, time_us: 1_000, digest: "0".repeat(16) } });
  await Promise.all(heard);
  return samples;
}

export const systemText = (title, takes = "5ms") =>
  `format = 1\ntitle = "${title}" # Über ✓\n[client.Users]\nrate = 10\ncalls = [{ to = "App", timeout = "1s" }]\n[service.App]\ntakes = "${takes}"\n`;

/** Runs in the page. Returns samples of what needs a system, display names or a partition. */
async function callWithSystem([before, after]) {
  await netsplit.load({ lab: "own-system", system: before });
  const samples = { "setSystem()": [netsplit.setSystem(after)], "run()": [netsplit.run()], "compareSystem()": [netsplit.compareSystem(before)] };
  await netsplit.load({ lab: "raft-election", set: { nodes: 3 }, names: { n1: "Dublin" } });
  netsplit.apply({ do: "partition", groups: [["n1"], ["n2", "n3"]] });
  return { ...samples, "run().names": [netsplit.run().names], "getState().sides": [netsplit.getState().sides] };
}

export const sampleSystemCalls = (page) => page.evaluate(callWithSystem, [systemText("Before"), systemText("After", "9ms")]);

/** Runs in the page. Returns samples of a scenario and of an explainer. */
async function callWithScenario(text) {
  await netsplit.loadTour(text);
  const samples = { "getTour() of a scenario": [netsplit.getTour()], "tourUrl() of a scenario": [await netsplit.tourUrl()] };
  await netsplit.loadTour("elections-explained");
  return { ...samples, "getTour() of an explainer": [netsplit.getTour()] };
}

export const sampleScenarioCalls = (page) => page.evaluate(callWithScenario, "raft: Oslo, Paris, Tokyo\ncrash Oslo: Oslo is down.\n");

/** Calls every method of `api`, a handle or locator, and returns samples for `shapeOf`. */
export const sampleCalls = (api) => api.evaluate(callAll, { tour: TOUR, bug: runOf("raft-election", "bugs/forgets-vote.json") });
