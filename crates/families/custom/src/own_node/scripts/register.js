// A linearizable register on majorities (ABD). Any two
// majorities overlap, so a read meets the latest write.

/** @typedef {{version:number, tie:number, value:any}} Cell */
/** @type {Cell} */
let cell = disk.load() ?? { version: 0, tie: 0, value: null };

/** @param {Cell} a @param {Cell} b */
const newer = (a, b) =>
  (a.version - b.version || a.tie - b.tie) > 0 ? a : b;

// As a replica. A handler's result is its reply.
node.on("get", () => ({ cell }));
node.on("put", (body) => {
  cell = newer(body.cell, cell);
  disk.save(cell); // The reply waits for the disk.
});

/**
 * Sends to all nodes, and waits for a majority.
 * @param {Body} body @returns {Promise<Body[]>}
 */
const majority = (body) =>
  new Promise((resolve, reject) => {
    /** @type {Body[]} */
    const replies = [];
    for (const id of node.ids) {
      node.rpc(id, body).then((reply) => {
        replies.push(reply);
        if (replies.length > node.ids.length / 2)
          resolve(replies);
      }, reject);
    }
  });

async function query() {
  const replies = await majority({ type: "get" });
  return replies.map((reply) => reply.cell).reduce(newer);
}

// As a coordinator, for clients.
node.on("write", async ({ value }) => {
  const version = (await query()).version + 1;
  const next = { version, tie: Math.random(), value };
  await majority({ type: "put", cell: next });
});

node.on("read", async () => {
  const latest = await query();
  await majority({ type: "put", cell: latest });
  return { value: latest.value };
});

node.show(() => ({ value: cell.value, version: cell.version }));
