// Observes the embed package: its exports, the element's attributes, and the messages of protocol 1.
import { readFileSync } from "node:fs";
import { expect } from "../fixtures.mjs";
import { sampleCalls } from "./calls.mjs";

const PACKAGE = new URL("../../packages/embed/", import.meta.url);
const POSTER = '<svg xmlns="http://www.w3.org/2000/svg"/>';
const read = (name) => readFileSync(new URL(name, PACKAGE), "utf8");
const portable = (members) => Object.fromEntries(Object.entries(members).map(([name, value]) => [name, { $type: typeof value }]));

/** Samples of the package's entry points, with their exports and the names of their types. */
export async function sampleExports() {
  const { name, exports } = JSON.parse(read("package.json"));
  const samples = {};
  for (const [entry, files] of Object.entries(exports)) {
    const module = await import(new URL(files.default, PACKAGE));
    const types = [...read(files.types).matchAll(/^export (?:type|interface) (\w+)/gm)].map(([, type]) => [type, { $type: "type" }]);
    samples[name + entry.slice(1)] = [{ ...portable(module), ...Object.fromEntries(types) }];
    if (module.default) samples[`${name}${entry.slice(1)}.default()`] = [portable(module.default())];
  }
  return samples;
}

/** Elements that use every attribute between them. Their frames are empty pages: only the elements are observed. */
const ELEMENTS = {
  run: `lab="paxos" variant="reuses-ballot" seed="7" set="nodes=3 latency-ms=5..9" t="1s" speed="0.5" lens="checks" stage="network"
    compare="correct" paused controls="full" theme="dark" label="A label" sandbox="allow-scripts" loading="eager"`,
  link: 'run="https://example.org/#v1.abc" loading="lazy"',
  tour: 'tour="cut-the-leader-off" loading="eager"',
  tourLink: 'tour="https://example.org/#tour1.abc" loading="eager"',
  slide: 'lab="paxos" present loading="eager"',
  challenge: 'challenge="race/end-at-two" loading="eager"',
  step: 'tour="cut-the-leader-off" step="3" loading="eager"',
  figure: 'lab="paxos" names="n1=Frankfurt n2=São Paulo" caption="A caption" loop="1s..5s" guide="false" query="at=2s" loading="eager"',
  scenario: 'scenario="raft: Oslo, Paris, Tokyo&#10;crash Oslo" loading="eager"',
  scenarioFile: 'tour="stories/outage.netsplit" loading="eager"',
  ownPoster: 'lab="paxos" poster="own.svg" loading="click"',
  labPoster: 'lab="paxos" theme="dark" loading="click"',
};

/** What each of `ELEMENTS` makes of its attributes, and the attributes that `createLab` makes of its options. */
export async function observeAttributes(page, host) {
  for (const name of ["own.svg", "app/posters/paxos-dark.svg", "app/posters/paxos-light.svg"]) host.put(name, POSTER);
  host.put("app/index.html", "<!doctype html><title>Empty</title>");
  host.put("package.js", read("index.js"));
  await host.open(Object.entries(ELEMENTS).map(([id, attributes]) => `<netsplit-lab id="${id}" app-url="app/" ${attributes}></netsplit-lab>`).join(""));
  await expect(page.locator("#link iframe")).toBeAttached();
  return page.evaluate(async () => {
    const observe = ({ id, status, shadowRoot }) => {
      const frame = shadowRoot.querySelector("iframe");
      if (!frame) return [id, { status, poster: new URL(shadowRoot.querySelector("img").src).pathname }];
      const { pathname, searchParams, hash } = new URL(frame.src);
      const query = { ...Object.fromEntries(searchParams), host: searchParams.get("host") === origin };
      return [id, { status, pathname, query, hash, title: frame.title, sandbox: frame.sandbox.value }];
    };
    const elements = Object.fromEntries([...document.querySelectorAll("netsplit-lab")].map(observe));
    const { createLab } = await import("/package.js");
    const created = createLab("main", { appUrl: "app/", lab: "paxos", seed: 7, set: { nodes: 3 }, paused: false, autoHeight: true, loading: "click" });
    const figure = createLab("main", { appUrl: "app/", lab: "paxos", names: { n1: "São Paulo" }, step: 2, guide: false, loading: "click" });
    const attributesOf = (element) => Object.fromEntries([...element.attributes].map(({ name, value }) => [name, value]));
    return {
      ...elements,
      created: attributesOf(created),
      createdFigure: attributesOf(figure),
      observedAttributes: Object.fromEntries(created.constructor.observedAttributes.map((name) => [name, true])),
    };
  });
}

/** Runs in every frame. Logs the messages of the protocol that the frame sends over a port or gets from another window. */
function logMessages() {
  window.messages = [];
  const log = (data) => data?.ns && window.messages.push({ ...data, ...(data.value instanceof Blob && { value: { $type: "Blob" } }) });
  addEventListener("message", ({ data }) => log(data));
  const { postMessage } = MessagePort.prototype;
  MessagePort.prototype.postMessage = function (data, ...rest) {
    log(data);
    return postMessage.call(this, data, ...rest);
  };
}

/** Samples of the element's members, results and events, and of all messages between it and the app, by `ns/v/type`. */
export async function sampleElement(page, host, baseURL) {
  await page.addInitScript(logMessages);
  await page.setViewportSize({ width: 390, height: 844 });
  host.put("own.svg", POSTER);
  await host.open('<netsplit-lab lab="raft-election" poster="own.svg" paused auto-height></netsplit-lab>');
  const lab = page.locator("netsplit-lab");
  await lab.evaluate((lab) => customElements.whenDefined("netsplit-lab").then(() => lab.ready));
  const samples = await sampleCalls(lab);
  const frame = page.frames()[1];
  const messagesOf = (frame) => frame.evaluate(() => window.messages);

  await lab.evaluate((lab) => {
    window.navigated = new Promise((done) => lab.on("navigate", done));
    lab.style.height = "200px";
    return lab.seek(-1).catch(() => {});
  });
  await frame.getByRole("button", { name: "Play", exact: true }).press("PageDown");
  samples["on(navigate)"] = [await page.evaluate(() => window.navigated)];
  await expect(lab, "auto-height").not.toHaveCSS("height", "200px");

  // The app takes one connection, and refuses a second.
  await lab.evaluate((lab, app) => {
    const { port1, port2 } = new MessageChannel();
    lab.shadowRoot.querySelector("iframe").contentWindow.postMessage({ ns: "netsplit", v: 1, type: "connect" }, app, [port2]);
    return new Promise((done) => (port1.onmessage = () => done()));
  }, new URL(baseURL).origin);
  for (const message of [...(await messagesOf(page)), ...(await messagesOf(frame))]) {
    (samples[`${message.ns}/${message.v}/${message.type}`] ??= []).push(message);
    if (message.type === "call") samples[`${message.ns}/${message.v}/call ${message.method}`] = [true];
  }

  samples.element = [await lab.evaluate((lab) => ({ ready: { $type: lab.ready.constructor.name }, status: lab.status, "destroy()": lab.destroy() }))];
  return samples;
}
