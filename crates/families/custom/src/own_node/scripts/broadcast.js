// Broadcast by gossip. A node resends each value to
// its neighbors until they acknowledge it.
const seen = new Set(disk.entries());

// The values that each neighbor may still lack.
const unsent = new Map(
  node.neighbors.map((id) => [id, new Set(seen)]),
);

/** @param {number} value @param {string} from */
function learn(value, from) {
  if (seen.has(value)) return;
  seen.add(value);
  // Messages wait until earlier writes are on disk.
  disk.append(value);
  for (const [id, values] of unsent) {
    if (id !== from) values.add(value);
  }
}

node.on("gossip", ({ values }, from) => {
  for (const value of values) learn(value, from);
});

setInterval(() => {
  for (const [id, pending] of unsent) {
    const values = [...pending].slice(0, 200);
    if (values.length === 0) continue;
    node.rpc(id, { type: "gossip", values }).then(
      () => values.forEach((it) => pending.delete(it)),
      () => console.log(`no answer from ${id}`),
    );
  }
}, 100);

// A handler's result is its reply. "add" and "value"
// are the names in the workload g-set.
node.on("broadcast", (body, from) => learn(body.message, from));
node.on("add", (body, from) => learn(body.element, from));
node.on("read", () => ({
  messages: [...seen],
  value: [...seen],
}));

// The stage shows the first two fields.
node.show(() => {
  const sizes = [...unsent.values()].map((it) => it.size);
  return { values: seen.size, unsent: Math.max(0, ...sizes) };
});
