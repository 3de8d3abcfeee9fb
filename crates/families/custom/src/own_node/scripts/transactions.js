// Optimistic transactions. The whole database is one
// value in the service lin-kv, replaced by compare-and-set.
let [commits, aborts] = [0, 0];

const load = () =>
  node.rpc("lin-kv", { type: "read", key: "db" }).then(
    (reply) => reply.value,
    (error) => (error.code === 20 ? {} : Promise.reject(error)),
  );

node.on("txn", async ({ txn }) => {
  const from = await load();
  const to = { ...from };
  const results = [];
  for (const [f, key, value] of txn) {
    if (f === "w") to[key] = value;
    if (f === "append") to[key] = [...(to[key] ?? []), value];
    results.push([
      f,
      key,
      f === "r" ? (to[key] ?? null) : value,
    ]);
  }
  const swap = {
    type: "cas",
    key: "db",
    from,
    to,
    create_if_not_exists: true,
  };
  await node.rpc("lin-kv", swap).catch((error) => {
    if (error.code !== 22) throw error;
    aborts += 1;
    throw new RpcError(
      30,
      "another transaction committed first",
    );
  });
  commits += 1;
  return { txn: results };
});

node.show(() => ({ commits, aborts }));
