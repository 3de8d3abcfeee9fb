//! Single-leader replication: one server takes all writes, and the others follow its log.
//!
//! Clients post to a feed, and read it. The *primary* appends each post to its log and sends that on. It answers at once
//! (`async`), when one replica has the post on disk (`semi-sync`), or when all have it (`sync`). Replicas show what is
//! committed, which they hear with the next message. With a majority of all servers it is the lab
//! [`primary_log_replication`](crate::primary_log_replication).
//!
//! A monitor, m1, gives up a primary that is silent for too long. It begins a new *epoch*: who has heard of it takes nothing
//! from older primaries. That is the fence. Then m1 promotes the server whose log ends last, once all but one have answered.
//! As each acknowledged post is on two disks, one of those has it. With `async` there is no such promise, and m1 takes
//! whoever answers. An old primary that comes back follows, and drops what nobody else had. Entries carry epochs, as Raft's
//! carry terms (Ongaro and Ousterhout, USENIX ATC 2014, §5.4), and a primary begins with an entry of its own for the same
//! reason as there.
//!
//! Clients may read from replicas, which lag. With each read goes the position that the client has seen, and a replica
//! that is not there yet answers later (Terry et al., PDIS 1994, §4). Where clients read from the primary, replicas refuse
//! reads. The primary holds no lease, so one that is replaced and has not heard of it still answers, with a stale feed.
//!
//! The page opens this lab in asynchronous mode, with a `copy-delay-ms` that keeps a few posts at risk. On its stage,
//! `A7` is Alice's seventh post and `e2` is the entry that starts epoch 2.
//!
//! Tolerates: crashes, pauses, partitions, torn and slow disks, and lost, duplicated or delayed messages. There is no failover
//! while the monitor is down. The monitor replaces only a silent primary: one that still answers it, but has a full disk or is
//! cut off from its clients or the replicas that it waits for, blocks writes until that is repaired. Left out: in-sync replica
//! sets, falling back to asynchronous replication, a server that restarts as a primary (a restart always makes it a replica, so
//! only a partition or a pause leaves two primaries), and replacing a server that is gone for good, for which synchronous writes
//! wait forever.

mod client;
mod client_model;
pub(crate) mod lab;
mod log;
mod monitor;
pub(crate) mod oracle;
pub(crate) mod panes;
pub(crate) mod purposes;
pub(crate) mod scenario;
mod scene;
mod server;
mod words;
mod workload;

use algorithms::client::Origin;
use sim::{Actor, Disk, Flags, Fx, Named, NodeId, Operation, Param, Params, Protocol, Variants};

use client::Client;
use log::{Entry, Feed, Log, Position, Posts};
use monitor::Monitor;
use server::Server;

pub use lab::ENTRY;

const CLIENTS: u32 = 2;

/// How often the primary is heard of at least, by replicas and by m1, in µs.
const HEARTBEAT_US: u64 = 100_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
pub(crate) struct Config {
    #[param(title = "Replicas", default = 2, bounds = 1..=6)]
    replicas: u32,
    /// `Mode::Majority` is not offered as a choice: it is the lab `primary-log-replication`.
    #[param(
        title = "Replication",
        default = Mode::SemiSync,
        choices = [("async", "asynchronous"), ("semi-sync", "semi-synchronous"), ("sync", "synchronous")],
        live
    )]
    mode: Mode,
    #[param(title = "Reads", default = Reads::Replica, live)]
    reads: Reads,
    #[param(title = "Session", live)]
    session: Session,
    /// Where nobody waits for replicas, how often they get what is new, in µs.
    #[param("copy-every-ms", title = "Replication interval (async)", default = 500, bounds = 10..=60_000, live)]
    copy_us: u64,
    /// A primary that is silent for so long is given up, in µs.
    #[param("failover-after-ms", title = "Failover timeout", default = 500, bounds = 300..=60_000, live)]
    failover_us: u64,
    /// From post to post of each client, in µs; 0 for none.
    #[param("post-every-ms", title = "Post interval (0 = off)", default = 300, bounds = 0..=60_000, live)]
    post_us: u64,
    /// So many entries stay in the log after they are committed. Who lacks older ones gets a copy of it all.
    #[param("keep-entries", title = "Entries kept after compaction", default = 32, bounds = 1..=100)]
    kept: u32,
    /// In asynchronous mode, the time that a batch of entries waits at the primary before it is sent, in µs.
    #[param("copy-delay-ms", title = "Replication delay (async)", default = 0, bounds = 0..=5_000, live)]
    delay_us: u64,
    #[param(title = "Server that clients ask (0 = any)", default = 0, bounds = 0..=7, live)]
    contact: u32,
    bugs: Bugs,
}

impl Config {
    /// The server that reads from a replica go to, and posts at first.
    fn contact(&self) -> Option<NodeId> {
        self.servers().find(|server| server.0 + 1 == self.contact)
    }

    /// The primary and its replicas: the first machines. Clients follow, and then the monitor.
    fn servers(&self) -> impl DoubleEndedIterator<Item = NodeId> + use<> {
        (0..=self.replicas).map(NodeId)
    }

    const fn monitor(&self) -> NodeId {
        NodeId(self.replicas + 1 + CLIENTS)
    }

    /// The number of servers that must answer the monitor, so that one of them has every acknowledged post.
    const fn failover_quorum(&self) -> usize {
        let replicas = self.replicas as usize;
        match self.mode {
            // There is no such promise.
            Mode::Async => 1,
            // All but one: such a post is on two disks.
            Mode::SemiSync | Mode::Sync => replicas,
            Mode::Majority => replicas / 2 + 1,
        }
    }
}

/// Who has to have a post before it is acknowledged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
pub(crate) enum Mode {
    /// The primary.
    Async,
    /// One replica as well.
    #[default]
    SemiSync,
    /// All replicas.
    Sync,
    /// So many that it is on most servers.
    Majority,
}

/// Who is asked for the feed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
pub(crate) enum Reads {
    #[choice("from the primary")]
    Primary,
    #[default]
    #[choice("from a replica")]
    Replica,
}

/// What keeps a client from seeing less than before.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
pub(crate) enum Session {
    /// Whoever is asked waits until it has what the client has seen.
    #[default]
    #[choice("wait to catch up")]
    Wait,
    /// The client asks the same replica each time.
    #[choice("same replica each time")]
    Sticky,
    #[choice("no guarantee")]
    Off,
}

/// The bug variants. With all flags off, the algorithm is correct.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
pub(crate) struct Bugs {
    /// Epochs are not checked. A primary that was wrongly declared dead keeps going, and replicas still accept its posts.
    #[title("no fencing, two primaries")]
    two_primaries: bool,
    /// The primary commits an entry as soon as it appends it, without waiting for a majority. The entry is lost if the
    /// primary crashes before replicating it.
    #[title("commits on append")]
    commits_on_append: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
pub(crate) enum Msg {
    /// From a client: a post, by its name.
    Post(Origin),
    /// It is acknowledged.
    Posted(Posts),
    /// From a client. Who has committed less than `seen` waits.
    Read { origin: Origin, seen: Position },
    /// The posts up to a position.
    Feed { origin: Origin, feed: Feed, at: Position },
    /// This one is the primary, as far as the sender knows.
    NotPrimary(Option<NodeId>),
    /// From the primary: what stands behind a position of its log, and up to where that is committed.
    Append { epoch: u64, after: Position, entries: Vec<Entry>, committed: Position },
    /// From the primary, for who lacks too much: all of its log.
    Copy { epoch: u64, log: Box<Log> },
    /// To the primary of an epoch: everything up to here is on disk.
    Has { epoch: u64, end: Position },
    /// To the primary of an epoch: the entries do not fit, and this is committed here.
    Lacks { epoch: u64, committed: Position },
    /// To an old primary: there is a newer epoch.
    Fenced(u64),
    /// From m1: nothing from older epochs counts any more. Where does your log end?
    Seal(u64),
    /// To m1: it ends there, for good as far as older epochs go.
    Sealed { epoch: u64, end: Position },
    /// From m1: you are the primary of this epoch.
    Lead(u64),
    /// To m1: so it is.
    Leads(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub(crate) enum Timer {
    /// Of the primary: it is time to send this replica something.
    Copy(NodeId),
    /// Of m1: it is time to check on the primary.
    Watch,
    /// Of clients: it is time for a post.
    Post,
    /// Of clients: nobody has answered.
    Again,
    /// Of clients: automatic posts are off, and may have been switched on again.
    Idle,
    /// Of the primary: a batch for a replica, up to this index, has waited out the replication delay. The time at which
    /// the batch was made keeps equal batches apart.
    Batch { to: NodeId, up_to: u64, made_us: u64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
pub(crate) enum Op {
    /// Of clients: to post something.
    Post,
    /// Of clients: to read the feed.
    Read,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
pub(crate) enum Cell {
    /// The newest epoch that a server has heard of.
    Epoch(u64),
    /// What it has.
    Log(Log),
    /// Of m1: the epoch, and its primary once that is chosen.
    Chosen { epoch: u64, primary: Option<NodeId> },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
pub(crate) enum Note {
    /// m1 has not heard of the primary for too long.
    GivesUp(NodeId),
    /// m1 has chosen the primary of an epoch.
    Promotes { node: NodeId, epoch: u64 },
    /// A server is the primary from now on.
    #[named(if *epoch > 1 { "takes-over" } else { "leads" })]
    Leads { epoch: u64 },
    /// It is not any more, or takes nothing from the one before.
    Sealed { epoch: u64 },
    /// It follows a primary.
    Follows { epoch: u64, primary: NodeId },
    /// It has dropped posts that the primary does not have.
    Drops(u64),
    /// A client's post is acknowledged, so many µs after it was sent first. `count` is its number, as the primary counts.
    Posted { count: u64, took_us: u64 },
    /// A client has read the feed. So many of its own posts are missing.
    #[named(if *missing > 0 { "misses-post" } else { "saw" })]
    Saw { missing: u64 },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Variants)]
pub(crate) enum Node {
    Server(Box<Server>),
    Client(Box<Client>),
    Monitor(Monitor),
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
        match fx.me() {
            me if me.0 <= fx.config().replicas => Self::Server(Actor::boot(disk, fx)),
            me if me == fx.config().monitor() => Self::Monitor(Actor::boot(disk, fx)),
            _ => Self::Client(Actor::boot(disk, fx)),
        }
    }

    sim::actors!(Server, Client, Monitor);
}
