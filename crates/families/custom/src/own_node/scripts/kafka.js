// Kafka-style logs. The nodes are stateless: each log
// and its committed offset live in the service lin-kv.
let [appends, conflicts] = [0, 0];

/** @param {string} key @param {any} missing */
const read = (key, missing) =>
  node.rpc("lin-kv", { type: "read", key }).then(
    (reply) => reply.value,
    (error) =>
      error.code === 20 ? missing : Promise.reject(error),
  );

/**
 * Fails if the key has changed.
 * @param {string} key
 * @param {unknown} from
 * @param {unknown} to
 */
const cas = (key, from, to) =>
  node
    .rpc("lin-kv", {
      type: "cas",
      key,
      from,
      to,
      create_if_not_exists: true,
    })
    .catch((error) => {
      if (error.code !== 22) throw error;
      conflicts += 1;
      throw new RpcError(30, "another node was faster");
    });

/**
 * Maps keys to results, concurrently.
 * @param {string[]} keys
 * @param {(key: string) => Promise<unknown>} work
 */
const forKeys = async (keys, work) =>
  Object.fromEntries(
    await Promise.all(
      keys.map(async (key) => [key, await work(key)]),
    ),
  );

node.on("send", async ({ key, msg }) => {
  const log = await read(`log-${key}`, []);
  await cas(`log-${key}`, log, [...log, msg]);
  appends += 1;
  return { offset: log.length };
});

node.on("poll", async ({ offsets }) => ({
  msgs: await forKeys(Object.keys(offsets), async (key) => {
    /** @type {unknown[]} */
    const log = await read(`log-${key}`, []);
    return log
      .map((msg, offset) => [offset, msg])
      .slice(offsets[key]);
  }),
}));

node.on("commit_offsets", async ({ offsets }) => {
  await forKeys(Object.keys(offsets), (key) =>
    node.rpc("lin-kv", {
      type: "write",
      key: `committed-${key}`,
      value: offsets[key],
    }),
  );
});

node.on("list_committed_offsets", async ({ keys }) => ({
  offsets: await forKeys(keys, (key) =>
    read(`committed-${key}`, undefined),
  ),
}));

node.show(() => ({ appends, conflicts }));
