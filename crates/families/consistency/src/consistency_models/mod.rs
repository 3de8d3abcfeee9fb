//! Consistency models: what clients of a replicated store may see, from one up-to-date copy down to eventual consistency.
//!
//! Alice posts a question and edits it once, Bob and Carol answer when they see it, and all three poll the thread until they have
//! all three messages. Each has a replica nearby. The same conversation runs on four stores:
//!
//! - *strong*: every read and write goes through the primary. The other replicas are only backups.
//! - *sequential*: the primary puts all writes into one order, in which each replica applies them. A write is done once the replica nearby has
//!   it, and reads ask nobody else (Attiya and Welch, "Sequential Consistency versus Linearizability", TOCS 12(2), 1994, §4.1).
//! - *causal*: each replica takes writes, and shows one only after all that its author had seen (Ahamad et al., "Causal memory",
//!   1995). Writes go with vector clocks, see [`algorithms::clocks::CausalBuffer`].
//! - *eventual*: each replica takes writes and shows what arrives, and clients ask any of them. The latest write of a message wins.
//!
//! Every guarantee is checked on each store. An anomaly that the store allows is reported but is not a violation. A
//! test checks over many runs that each promised guarantee holds and each of the others breaks at least once. The pane
//! `stores` plays runs of other labs and judges their transcripts; `multi-leader` is left out because it has no reads.
//!
//! Tolerates: crashes, pauses, partitions, lost or delayed messages, and disk and clock faults. On the strong and sequential stores,
//! clients that need the primary wait while it is unreachable. Left out: failover of the primary, bounded staleness, session tokens,
//! and replicas that leave for good: once one is 256 writes behind, the others accept no new ones. Replicas keep only the newest 16
//! threads. The chat windows do not show edits, but the checks see them.

mod client;
mod client_model;
mod lab;
mod oracle;
mod panes;
mod purposes;
mod scene;
mod server;
mod words;
mod workload;

use std::rc::Rc;

use algorithms::client::Origin;
use algorithms::clocks::{Broadcast, VectorClock};
use algorithms::crdt::Stamp;
use sim::{Actor, Disk, Flags, Fx, Named, NodeId, Operation, Param, Params, Protocol, Variants};

use client::Client;
use server::{Server, State};

pub use lab::ENTRY;

/// The number of people in the conversation, and of replicas.
const PEOPLE: u32 = 3;

/// The replica that orders all writes on the strong and sequential stores.
const PRIMARY: NodeId = NodeId(0);

/// RNG stream ids.
mod draw {
    pub const THREAD: u32 = 1;
    pub const READ: u32 = 2;
    pub const REPLICA: u32 = 3;
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    #[param(title = "Store", live)]
    store: Store,
    /// The delay before a write is sent to the other replicas, in µs.
    #[param("copy-after-ms", title = "Replication delay", default = 10, bounds = 0..=10_000, live)]
    copy_us: u64,
    /// The interval between two questions, in µs; 0 for none.
    #[param("thread-every-ms", title = "Thread interval (0 = off)", default = 1_200, bounds = 0..=60_000, live)]
    thread_us: u64,
    /// A request that any replica could serve goes to the client's nearest one instead of a random one.
    #[param(title = "Sticky sessions", default = false, live)]
    sticky: bool,
    bugs: Bugs,
}

/// The consistency models, strongest first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Named, Param)]
enum Store {
    #[default]
    #[choice("strong")]
    Strong,
    #[choice("sequential")]
    Sequential,
    #[choice("causal")]
    Causal,
    #[choice("eventual")]
    Eventual,
}

impl Store {
    const ALL: [Self; 4] = [Self::Strong, Self::Sequential, Self::Causal, Self::Eventual];

    /// Whether all writes go through the primary.
    const fn has_order(self) -> bool {
        matches!(self, Self::Strong | Self::Sequential)
    }
}

/// Bug flags. With all of them off, the stores are correct.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// A causal store shows each write as soon as it arrives. An answer can appear before its question.
    #[title("ignores causal dependencies")]
    reply_before_comment: bool,
    /// The strong store copies each write to one replica after another and waits for all of them, but lets any replica serve
    /// reads. One reader sees the write, and a later one does not.
    #[title("reads during replication")]
    one_by_one_is_strong: bool,
}

/// The key of a message. Each person writes one message per thread.
const fn key(thread: u64, author: u32) -> u64 {
    thread * PEOPLE as u64 + author as u64
}

/// One version of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Stored {
    /// A Lamport timestamp. The last writer wins.
    stamp: Stamp,
    /// The content, which is unique to this write.
    value: i64,
}

/// The messages of a thread, by author.
type Thread = [Option<Stored>; PEOPLE as usize];

/// Whether a thread has an answer but no question.
fn lacks_question(thread: &Thread) -> bool {
    thread[0].is_none() && thread.iter().any(Option::is_some)
}

/// A write as it is replicated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Write {
    key: u64,
    stored: Stored,
    origin: Origin,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Msg {
    /// A client posts or edits a message.
    Write { origin: Origin, key: u64, value: i64 },
    /// The acknowledgment of a write.
    Written { origin: Origin, stored: Stored },
    /// A client reads a thread.
    Read { origin: Origin, thread: u64 },
    /// The result of a read, and the number of the replica's newest thread.
    Seen { origin: Origin, seen: Thread, newest: u64 },
    /// Between replicas: writes that the other one lacks.
    Copy(Vec<Rc<Broadcast<Write>>>),
    /// The number of writes from each replica that the sender has on disk.
    Has(VectorClock),
    /// The thread is no longer kept; this is the newest one.
    Expired { origin: Origin, newest: u64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    /// Starts a thread.
    Thread,
    /// Polls the thread.
    Read,
    /// Retries a request.
    Again,
    /// Sends the other replicas the writes that they lack.
    Copy,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
enum Op {
    /// Posts in the current thread. Alice starts a new one.
    Write,
    /// Overwrites the client's message.
    Edit,
    /// Reads the current thread.
    Read,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Cell {
    State(Box<State>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    /// A client begins to write.
    Writes { origin: Origin, key: u64, value: i64 },
    /// Its write is done.
    Wrote { origin: Origin, key: u64, stored: Stored },
    /// A client begins to read.
    Reads { origin: Origin, thread: u64 },
    /// Its read is done.
    #[named(if lacks_question(seen) { "misses-comment" } else { "saw" })]
    Saw { origin: Origin, thread: u64, seen: Thread },
    /// A replica holds back a write whose dependencies have not arrived.
    Waits,
    /// A client's operation has failed, because its thread is no longer kept.
    Expired { origin: Origin, thread: u64 },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Variants)]
enum Node {
    Server(Box<Server>),
    Client(Box<Client>),
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = ();
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        if fx.me().0 < PEOPLE { Self::Server(Actor::boot(disk, fx)) } else { Self::Client(Actor::boot(disk, fx)) }
    }

    fn load_timer(&self, me: NodeId, config: &Config) -> Option<(Timer, u64)> {
        (me.0 == PEOPLE && config.thread_us > 0).then_some((Timer::Thread, 0))
    }

    sim::actors!(Server, Client);
}
