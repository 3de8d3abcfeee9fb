// A counter as a CRDT. Each node keeps the sum of its
// own adds, and gossips all sums that it knows.
/** @type {Record<string, { sum: number, version: number }>} */
const counts = {
  [node.id]: disk.load() ?? { sum: 0, version: 0 },
};

const total = () =>
  Object.values(counts).reduce((all, { sum }) => all + sum, 0);

node.on("add", ({ delta }) => {
  const { sum, version } = counts[node.id];
  counts[node.id] = { sum: sum + delta, version: version + 1 };
  // The reply waits until this is on disk.
  disk.save(counts[node.id]);
});

node.on("read", () => ({ value: total() }));

node.on("gossip", (body) => {
  for (const [id, count] of Object.entries(body.counts)) {
    if (counts[id]?.version >= count.version) continue;
    counts[id] = count;
  }
});

setInterval(() => {
  for (const id of node.neighbors) {
    node.send(id, { type: "gossip", counts });
  }
}, 100);

node.show(() => ({ total: total(), own: counts[node.id].sum }));
