// Starts the deck with the plugin that steps through tours, and connects the first slide to its lab.
import Netsplit from "@netsplit/embed/reveal";
import Reveal from "reveal.js";
import "reveal.js/reveal.css";
import "reveal.js/theme/white.css";

new Reveal({ width: 1200, transition: "none", plugins: [Netsplit] }).initialize();

const lab = document.querySelector("netsplit-lab");

lab.on("note", ({ node, note }) => {
  if (note === "became-leader") document.querySelector("output").textContent = `${node} is the leader.`;
});

document.querySelector("#crash").addEventListener("click", async () => {
  await lab.apply({ do: "crash", node: "n3" });
  await lab.setSpeed(0.2);
  await lab.play();
});
