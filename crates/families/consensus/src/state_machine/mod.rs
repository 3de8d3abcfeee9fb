//! State machine replication (Lamport, 1978; Schneider, "Implementing fault-tolerant services using the state machine approach", 1990).
//!
//! Replicas that start in the same state and apply the same commands in the same order end in the same state, as long as applying
//! is deterministic. Any replica takes a command, stamps it with the time, and submits it to a log. All replicas apply the log in
//! order. They keep nothing on disk: after a crash they replay it, from a snapshot once its start has been compacted.
//!
//! Tolerates: crashes, pauses, partitions, lost or duplicated messages, and disk and clock faults. A command that has not reached
//! the log is lost if its replica crashes. Left out: consensus (the log is one durable node, which Raft or Paxos would replicate),
//! returning results to clients, reads, and voting on outputs.

mod client_model;
mod lab;
mod log;
mod machine;
mod oracle;
mod panes;
mod purposes;
mod replica;
mod scene;
mod words;
mod workload;

use sim::{Actor, Disk, Flags, Fx, Named, NodeId, Params, Protocol, Variants};

pub use lab::ENTRY;
use log::{Log, Snapshot};
use machine::{Machine, Op, State};
use replica::Replica;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    #[param("nodes", title = "Replicas", default = 3, bounds = 2..=4)]
    replicas: u32,
    #[param("command-every-ms", title = "Command interval (0 = off)", default = 800, bounds = 0..=60_000)]
    command_every_us: u64,
    #[param("local-clock", title = "Replicas call now() when applying", default = false, live)]
    local_clock: bool,
    bugs: Bugs,
}

impl Config {
    /// Every other machine is a replica, including those added later.
    const fn log(&self) -> NodeId {
        NodeId(self.replicas)
    }
}

/// The bug variants. With all of them off, the algorithm is correct.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// Each replica reads its own clock while it applies a command. The same log leads to different states.
    #[title("reads the local clock")]
    reads_the_clock: bool,
    /// A replica applies its own commands right away, without waiting for the log. Concurrent commands run in different orders.
    #[title("does not wait for the log")]
    own_order: bool,
}

/// A command's sequence number: its replica's incarnation, and a counter within that incarnation.
type Serial = (u32, u64);

/// A command, with everything needed to apply it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Input {
    origin: NodeId,
    serial: Serial,
    op: Op,
    /// The origin's wall clock, read once.
    time_ms: i64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Msg {
    Submit(Input),
    /// Requests the entries after this index.
    Fetch(u64),
    /// The entries that follow index `after`, and the snapshot at that index if the replica needs it.
    Entries {
        after: u64,
        snapshot: Option<Snapshot>,
        entries: Vec<Input>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    Poll,
    Workload,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Cell {
    Log(Log),
}

/// Numbers are indexes of the log, from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    Submitted(Op),
    Appended(u64, Input),
    /// `position` counts the commands that this replica has applied.
    Applied {
        position: u64,
        input: Input,
        from: State,
        to: State,
    },
    ReadClock {
        op: Op,
        time_ms: i64,
    },
    /// The replica's state after exactly the entries up to this index.
    Reached(u64, Machine),
    Gap(u64),
    Restored(u64),
    Replayed(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Variants)]
enum Node {
    Replica(Replica),
    Log(Log),
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    /// Whether the command was accepted. It may not be in the log yet.
    type Ret = bool;
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        if fx.me() == fx.config().log() {
            Self::Log(Actor::boot(disk, fx))
        } else {
            Self::Replica(Actor::boot(disk, fx))
        }
    }

    sim::actors!(Replica, Log);
}
