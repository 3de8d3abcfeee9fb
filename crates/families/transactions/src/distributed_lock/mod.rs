//! A lock that expires, and the fencing token that makes it safe.
//!
//! A store grants a *lease* to one owner at a time (Gray and Cheriton, "Leases", 1989). The holder renews it, and counts its TTL
//! from when it asked, less an allowance for clock drift, so it gives up before the store does. That is not enough: a process can
//! be paused between checking its lease and writing. So every grant carries a larger *fencing token*, and the database rejects
//! tokens below the highest it has seen (Burrows, "The Chubby lock service", 2006; Kleppmann, "How to do distributed locking", 2016).
//! The fence goes up only with the new holder's first write: until that arrives, the old holder's writes are still applied.
//!
//! The lock lives on one store, on a primary with a replica, or on a majority of three. With a majority, a second round tells the
//! stores which token was chosen, so that any later majority hands out a larger one. Redlock is such a majority, without the
//! tokens. Two majorities may share just one store, so a store that expires leases by its wall clock can give the lock to a second
//! holder when that clock jumps forward. A monotonic clock does not jump (Sanfilippo, "Is Redlock safe?", 2016).
//!
//! With `store=elected`, three lock managers keep sessions with a registry, which evicts the silent ones and elects a leader among
//! those that are in sync. The leader grants and renews only once every member has the change, and the followers serve reads.
//!
//! Tolerates: any fault of machines, disks and links, clock drift within the allowance, and clock jumps unless leases expire by
//! the wall clock. Writes stop while the lock is unreachable, or while a holder that still renews its lease cannot reach the
//! database. Left out: several locks, a fair queue of waiters, failing back to the old primary, replacing a dead replica, and
//! Redlock's five servers, random lock values and delayed restarts (these stores write every grant to disk). With `store=elected`,
//! a grant needs every member: a dead follower blocks grants until the registry evicts it, after a quarter of the TTL, and one
//! that reaches the registry but not the leader blocks them until the link heals. A new leader has every grant, though a holder
//! on a slow network may miss its renewal meanwhile. The registry is one machine with a disk, and the first leader is n1. A read
//! returns one store's copy, which may be stale or not yet granted.

mod client;
mod client_model;
mod database;
mod lab;
mod manager;
mod oracle;
mod panes;
mod purposes;
mod registry;
mod scenario;
mod scene;
#[cfg(not(target_family = "wasm"))]
mod scope;
mod store;
mod token;
mod words;

use sim::{Actor, Disk, Flags, Fx, Named, NodeId, Operation, Param, Params, Protocol, Variants};

use client::Client;
use database::Database;
pub use lab::ENTRY;
use manager::Manager;
use registry::{Registry, Roster, View};
use store::{Lock, Store};
use token::FencingToken;

/// What the lock protects. Two clients come before it, and the stores after it.
const DATABASE: NodeId = NodeId(2);
const PRIMARY: NodeId = NodeId(3);
const REPLICA: NodeId = NodeId(4);
/// Follows the three lock managers. Other topologies have no registry.
const REGISTRY: NodeId = NodeId(6);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    #[param(title = "Lock store")]
    store: Topology,
    #[param(title = "Fencing", default = true, live)]
    fencing: bool,
    #[param("ttl-ms", title = "Lease TTL", default = 5_000, bounds = 500..=60_000)]
    ttl_us: u64,
    #[param("skew-ms", title = "Clock skew allowance", default = 100, bounds = 0..=250)]
    skew_us: u64,
    #[param("retry-ms", title = "Retry interval", default = 100, bounds = 50..=5_000)]
    retry_us: u64,
    #[param("deadline-ms", title = "Give up waiting after", default = 30_000, bounds = 500..=600_000)]
    deadline_us: u64,
    /// How long a client keeps the lock; 0 for as long as it can.
    #[param("hold-ms", title = "Release after (0 = never)", default = 0, bounds = 0..=60_000, live)]
    hold_us: u64,
    /// Stores time leases by the wall clock, as Redis does, instead of the monotonic clock.
    #[param(title = "Expire by wall clock", default = false)]
    wall_clock: bool,
    #[param(title = "First fencing token", default = 1, bounds = 1..=1_000)]
    first_token: u64,
    #[param(title = "Clients act on their own", default = true)]
    automatic: bool,
    bugs: Bugs,
}

impl Config {
    const fn store_count(&self) -> u32 {
        match self.store {
            Topology::Single => 1,
            Topology::Replicated => 2,
            Topology::Majority | Topology::Elected => 3,
        }
    }

    fn stores(&self) -> impl Iterator<Item = NodeId> + use<> {
        (PRIMARY.0..PRIMARY.0 + self.store_count()).map(NodeId)
    }

    fn registry(&self) -> Option<NodeId> {
        (self.store == Topology::Elected).then_some(REGISTRY)
    }

    fn is_client(&self, node: NodeId) -> bool {
        node != DATABASE && Some(node) != self.registry() && self.stores().all(|store| store != node)
    }

    /// The silence after which the registry evicts a manager. It is short enough for a failover between two renewals.
    const fn session_us(&self) -> u64 {
        self.ttl_us / 4
    }

    /// How long a client waits for an answer, and between renewals. A leader needs a further round trip to its followers.
    fn request_timeout_us(&self) -> u64 {
        if self.store == Topology::Elected { self.ttl_us * 2 / 5 } else { self.ttl_us / 3 }
    }

    /// How many answers decide a request, either way.
    fn quorum(&self) -> usize {
        if self.store == Topology::Majority { 2 } else { 1 }
    }

    const fn expires_by_wall_clock(&self) -> bool {
        self.wall_clock || sim::bug!(self, wall_clock_expiry)
    }

    /// How long a client trusts a lease after asking for it.
    const fn trusted_us(&self) -> u64 {
        self.ttl_us.saturating_sub(self.skew_us)
    }

    /// The drift that the allowance covers, with one clock fast and the other slow.
    const fn covered_drift_ppm(&self) -> u32 {
        (self.skew_us * 500_000 / self.ttl_us) as u32
    }
}

/// Where the lock lives.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
enum Topology {
    #[default]
    #[choice("single store")]
    Single,
    #[choice("primary and replica")]
    Replicated,
    #[choice("majority of three")]
    Majority,
    #[choice("elected leader")]
    Elected,
}

/// Known mistakes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// The database ignores tokens. A holder that wakes up from a long pause overwrites its successor's data.
    #[title("ignores fencing tokens")]
    no_fencing: bool,
    /// Release deletes the lock no matter who owns it. A client whose lease has expired unlocks somebody else's.
    #[title("releases any owner’s lock")]
    delete_without_owner_check: bool,
    /// The lock never expires. If its holder dies, nobody else ever gets it.
    #[title("lock never expires")]
    no_ttl: bool,
    /// The clock is read once, before the wait loop. After a long wait, a client’s lease is over as soon as it starts.
    #[title("reads the clock once")]
    stale_now: bool,
    /// Renewals fail in the background, and nobody tells the code that does the work.
    #[title("ignores failed renewals")]
    silent_renewal_loss: bool,
    /// Tokens are timestamps. When the store's clock is set back, a new holder gets a smaller token than the old one.
    #[title("uses timestamps as tokens")]
    clock_based_version: bool,
    /// The primary grants the lock before its replica knows. After a failover the replica grants it again.
    #[title("replicates asynchronously")]
    async_failover: bool,
    /// The stores expire leases by the wall clock, as in Redlock. When one clock jumps forward, a second client can win a majority.
    #[title("expires by the wall clock")]
    wall_clock_expiry: bool,
}

/// The owner token: unique to one attempt of one process. A client's later attempts are larger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Owner {
    client: NodeId,
    incarnation: u32,
    attempt: u64,
}

/// A store's answer. Round 0 acquires, later rounds extend.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Answer {
    owner: Owner,
    round: u64,
    /// None is a refusal.
    token: Option<FencingToken>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Msg {
    /// `stale_us` is the age of the client's clock reading, which a correct client takes afresh for each request.
    Acquire {
        owner: Owner,
        stale_us: u64,
    },
    Extend {
        owner: Owner,
        round: u64,
        token: FencingToken,
    },
    Release(Owner),
    Answer(Answer),
    /// The primary's state, and an answer to pass on once that is on disk. It doubles as a heartbeat.
    Replicate(Lock, Option<Answer>),
    /// The replica has taken over.
    StepDown,
    Write(FencingToken),
    Rejected(FencingToken),
    /// Manager to registry: renews its session. A leader also says whether every member of this epoch has its state.
    KeepAlive {
        epoch: u32,
        is_replicated: bool,
    },
    /// The current view, for a manager that may not know it.
    View(View),
    /// Leader to follower: its state.
    Copy(View, Lock),
    /// Follower to leader: this version is on its disk.
    Copied(u64),
    /// Asks who holds the lock.
    Read,
    /// The holder according to one store, if there is one.
    Holder(Option<NodeId>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    Retry,
    Renew,
    /// The holder's next write is ready.
    Work,
    /// Store: the lease has reached its TTL.
    CleanUp,
    Heartbeat,
    Failover,
    /// Manager: time to renew its session.
    KeepAlive,
    /// Registry: this manager's session has timed out.
    Session(NodeId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
enum Op {
    Release,
    Acquire,
    Extend,
    /// Reads who holds the lock.
    Peek,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Cell {
    Lock(Lock),
    Data(Database),
    View(View),
    Roster(Roster),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    Acquired(Owner, FencingToken),
    Renewed,
    Released,
    Lost,
    TimedOut,
    Expired(Owner),
    Promoted,
    Applied(NodeId, FencingToken),
    /// The database sees this token for the first time.
    NewToken(FencingToken),
    /// It has applied a write that it should have rejected.
    Overwritten(NodeId, FencingToken),
    Fenced(NodeId, FencingToken),
    /// The registry has changed this manager's place in the group.
    Evicted(NodeId),
    Rejoined(NodeId),
    Elected(NodeId),
    /// A client has read who holds the lock.
    HolderRead {
        store: NodeId,
        holder: Option<NodeId>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Variants)]
enum Node {
    Client(Client),
    Database(Database),
    Store(Store),
    Manager(Manager),
    Registry(Registry),
}

impl Node {
    /// Returns the node's copy of the lock, whether it is a plain store or a manager.
    fn lock_store(&self) -> Option<&Store> {
        self.store().or_else(|| self.manager().map(|manager| &manager.store))
    }
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    /// Whether there was anything to do.
    type Ret = bool;
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        if fx.me() == DATABASE {
            Self::Database(Actor::boot(disk, fx))
        } else if fx.config().is_client(fx.me()) {
            Self::Client(Actor::boot(disk, fx))
        } else if fx.config().store != Topology::Elected {
            Self::Store(Actor::boot(disk, fx))
        } else if fx.me() == REGISTRY {
            Self::Registry(Actor::boot(disk, fx))
        } else {
            Self::Manager(Actor::boot(disk, fx))
        }
    }

    sim::actors!(Client, Database, Store, Manager, Registry);
}
