// Unique ids without coordination: a node's name,
// the number of its boot, and a counter.
const boot = (disk.load() ?? 0) + 1;
// Replies wait until earlier writes are on disk.
disk.save(boot);
let count = 0;

node.on("generate", () => ({
  id: `${node.id}-${boot}-${++count}`,
}));

node.show(() => ({ count, boot }));
