// A key-value store on Raft, without snapshots or
// membership changes.

/** @typedef {{ term: number, op?: Body }} Entry */
let { term, votedFor } = disk.load() ?? { term: 0 };
/** Index 0 is a placeholder. @type {Entry[]} */
const log = [{ term: 0 }];
for (const [index, entry] of disk.entries()) {
  log.length = index;
  log.push(entry);
}

let role = "follower";
let leader = "";
let commitIndex = 0;
let electionTimer = 0;
/** @type {Record<string, { next: number, match: number }>} */
const progress = {};
/** Clients, by log index. @type {Map<number, Function>} */
const waiting = new Map();
const store = new Map();

/** @param {number} count */
const isMajority = (count) => count > node.ids.length / 2;
const lastTerm = () => log[log.length - 1].term;
const ignore = () => {};

/**
 * Overwrites the log from an index on.
 * @param {number} index
 * @param {Entry} entry
 */
function put(index, entry) {
  log.length = index;
  log.push(entry);
  disk.append([index, entry]);
}

// Elections

/**
 * @param {"follower" | "candidate" | "leader"} next
 * @param {string} knownLeader
 */
function become(next, knownLeader = "") {
  [role, leader] = [next, knownLeader];
  node.setRole(next, term); // For the timeline and search.
}

/** Steps down on a newer term. @param {Body} body */
function observe(body) {
  if (body.term <= term) return;
  [term, votedFor] = [body.term, null];
  disk.save({ term, votedFor });
  become("follower");
  waiting.clear();
}

function resetElectionTimer() {
  clearTimeout(electionTimer);
  electionTimer = setTimeout(
    campaign,
    200 + 200 * Math.random(),
  );
}

function campaign() {
  resetElectionTimer();
  if (role === "leader") return;
  [term, votedFor] = [term + 1, node.id];
  disk.save({ term, votedFor });
  become("candidate");
  const request = {
    type: "vote",
    term,
    lastTerm: lastTerm(),
    length: log.length,
  };
  let votes = 0;
  const count = () => {
    const isRunning =
      role === "candidate" && term === request.term;
    if (isMajority(++votes) && isRunning) becomeLeader();
  };
  count();
  for (const id of node.peers) {
    node.rpc(id, request).then((reply) => {
      observe(reply);
      if (reply.granted) count();
    }, ignore);
  }
}

node.on("vote", (body, from) => {
  observe(body);
  const isUpToDate =
    (body.lastTerm - lastTerm() || body.length - log.length) >=
    0;
  const granted =
    body.term === term &&
    (votedFor ?? from) === from &&
    isUpToDate;
  if (granted) {
    votedFor = from;
    disk.save({ term, votedFor });
    resetElectionTimer();
  }
  return { term, granted };
});

function becomeLeader() {
  become("leader", node.id);
  for (const id of node.peers)
    progress[id] = { next: log.length, match: 0 };
  // An entry of this term commits all earlier ones.
  put(log.length, { term });
  replicate();
}

// Replication

function replicate() {
  if (role !== "leader") return;
  node.peers.forEach(sendEntries);
  advanceCommit();
}

/** @param {string} id */
function sendEntries(id) {
  const [peer, sentTerm] = [progress[id], term];
  const prev = peer.next - 1;
  const entries = log.slice(prev + 1, prev + 101);
  const request = {
    type: "append",
    term,
    prev,
    prevTerm: log[prev].term,
    entries,
    commitIndex,
  };
  node.rpc(id, request).then((reply) => {
    observe(reply);
    if (term !== sentTerm) return;
    if (reply.ok)
      peer.match = Math.max(peer.match, prev + entries.length);
    peer.next =
      (reply.ok
        ? peer.match
        : Math.max(peer.match, reply.commitIndex)) + 1;
    advanceCommit();
  }, ignore);
}

node.on("append", (body, from) => {
  observe(body);
  if (body.term < term) return { term };
  become("follower", from);
  resetElectionTimer();
  if (log[body.prev]?.term !== body.prevTerm)
    return { term, commitIndex };
  let index = body.prev;
  for (const entry of body.entries) {
    if (log[++index]?.term !== entry.term) put(index, entry);
  }
  commit(Math.min(body.commitIndex, index));
  return { term, ok: true };
});

function advanceCommit() {
  const matches = [
    log.length - 1,
    ...node.peers.map((id) => progress[id].match),
  ];
  const index = matches.sort((a, b) => b - a)[
    Math.floor(node.ids.length / 2)
  ];
  if (log[index].term === term) commit(index);
}

/** @param {number} index */
function commit(index) {
  while (commitIndex < index) {
    const { op } = log[++commitIndex];
    const result = op && apply(op);
    waiting.get(commitIndex)?.(result);
    waiting.delete(commitIndex);
  }
}

// The state machine and its clients

/** Returns the reply. @param {Body} op */
function apply({ type, key, value, from, to }) {
  if (type !== "write" && !store.has(key))
    return { type: "error", code: 20 };
  if (type === "read") return { value: store.get(key) };
  if (type === "cas" && store.get(key) !== from)
    return { type: "error", code: 22 };
  store.set(key, type === "cas" ? to : value);
  return {};
}

/** @param {Body} request @param {string} sender */
function submit(request, sender) {
  const op = { ...request, msg_id: undefined };
  if (role !== "leader") {
    if (!leader || node.ids.includes(sender))
      throw new RpcError(11, "no leader");
    return node.rpc(leader, op, 450);
  }
  const index = log.length;
  put(index, { term, op });
  const result = new Promise((resolve) =>
    waiting.set(index, resolve),
  );
  replicate();
  return result;
}

for (const type of ["read", "write", "cas"])
  node.on(type, submit);
setInterval(replicate, 80);
resetElectionTimer();

node.show(() => ({
  term,
  committed: commitIndex,
  role,
  log: log.length - 1,
}));
