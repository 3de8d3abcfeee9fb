// Connects the article's button and text to the lab. The lab itself needs none of this.
const lab = document.querySelector("netsplit-lab");

lab.on("note", ({ node, note }) => {
  if (note === "became-leader") document.querySelector("output").textContent = `${node} is the leader.`;
});

document.querySelector("#crash").addEventListener("click", async () => {
  await lab.apply({ do: "crash", node: "n3" });
  await lab.setSpeed(0.2);
  await lab.play();
});
