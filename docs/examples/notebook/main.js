// Notebook cells on Observable's runtime. Changing the seed re-runs the lab's cell and every cell that depends on it.
import { createLab } from "@netsplit/embed";
import { Inspector } from "@observablehq/inspector";
import { Runtime } from "@observablehq/runtime";

const notebook = new Runtime().module();
const cell = (selector) => notebook.variable(selector && new Inspector(document.querySelector(selector)));

cell().define("seed", async function* () {
  const input = document.querySelector("#seed");
  for (;;) {
    const changed = new Promise((done) => (input.oninput = done));
    yield input.valueAsNumber || 1;
    await changed;
  }
});

cell("#figure").define("figure", ["seed", "invalidation"], (seed, invalidation) => {
  const figure = document.createElement("div");
  const lab = createLab(figure, { appUrl: "http://127.0.0.1:8080/", lab: "raft-election", seed, label: "Raft elects a leader", paused: true });
  invalidation.then(() => lab.destroy());
  return Object.assign(figure, { lab });
});

cell("#button").define(["figure"], ({ lab }) => {
  const onclick = async () => {
    await lab.apply({ do: "crash", node: "n3" });
    await lab.setSpeed(0.2);
    await lab.play();
  };
  return Object.assign(document.createElement("button"), { textContent: "Crash n3", onclick });
});

cell("output").define(["figure", "invalidation"], ({ lab }, invalidation) => {
  const news = document.createElement("span");
  const off = lab.on("note", ({ node, note }) => {
    if (note === "became-leader") news.textContent = `${node} is the leader.`;
  });
  invalidation.then(off);
  return news;
});
