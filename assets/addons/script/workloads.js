// The workloads as the editor lists them, each with the requests that a script has to handle.

const SET_READ = "A final read must have every acknowledged value.";
const COUNTER = "add {delta}; read → {value}. A final read must be the sum of the acknowledged adds.";

/** @param {string} write */
const transactions = (write) => `txn {txn} → {txn}: a list of ["r", key, null] and ["${write}", key, value], returned with its reads filled in.`;

/** @type {Record<string, string>} */
export const WORKLOADS = {
  echo: "echo {echo} → {echo}.",
  "unique-ids": "generate → {id}. No id may come twice.",
  broadcast: `broadcast {message}; read → {messages}. ${SET_READ}`,
  "g-set": `add {element}; read → {value}. ${SET_READ}`,
  "g-counter": COUNTER,
  "pn-counter": COUNTER,
  register: "write {value}; read → {value}, which is null at first. The replies must be linearizable.",
  "lin-kv": "write {key, value}; read {key} → {value}; cas {key, from, to}. Error 20 is a missing key, 22 a mismatch.",
  kafka: "send {key, msg} → {offset}; poll {offsets} → {msgs}; commit_offsets {offsets}; list_committed_offsets {keys} → {offsets}.",
  "txn-rw-register": transactions("w"),
  "txn-list-append": transactions("append"),
};

/** The variants with a bug to find, and their titles. */
export const TEMPLATES = { "broadcast-template": "Broadcast", "counter-template": "Counter", "register-template": "Register", "raft-template": "Raft" };

/** The node API in short. `packages/netsplit/node.d.ts` has all of it. */
export const API = [
  ["node.id, .ids, .peers, .neighbors", "This node, all nodes, the others, and its neighbors in a grid."],
  ["node.on(type, (body, from) => reply)", "Handles a message. Throw new RpcError(code, text) to reply with an error."],
  ["node.send(to, body)", "Sends a message with a type."],
  ["await node.rpc(to, body, ms = 200)", "Sends a request. It rejects on an error reply or a timeout."],
  ["disk.save(value), disk.load()", "One value that survives a crash."],
  ["disk.append(value), disk.entries()", "A log that survives a crash."],
  ["node.show(() => state)", "The stage shows the first two fields."],
  ["node.note(text), console.log(…)", "Adds to the story, or prints to the console."],
  ['node.setRole("leader", term)', "Or candidate or follower. The timeline shows it, and the search aims at leaders."],
  ["assert(condition, message)", "Fails a check, so that a search can find it."],
  ["setTimeout, setInterval, sleep(ms)", "Timers in simulated time. Date.now and Math.random are simulated too."],
  ['"lin-kv", "seq-kv", "lww-kv", "lin-tso"', "Services. One joins the cluster if the script has its name as a string."],
];
