//! Three-phase commit: before anybody commits, everybody who runs knows that everybody has voted yes. So whoever is left after
//! a crash can tell what the others may have done, and nobody waits for a machine that is down.
//!
//! Skeen, "Nonblocking Commit Protocols", SIGMOD 1981; Skeen and Stonebraker, "A Formal Model of Crash Recovery in a
//! Distributed System", 1983, for why no protocol does this when the network can be split; Bernstein, Hadzilacos and Goodman,
//! "Concurrency Control and Recovery in Database Systems", 1987, ch. 7.5 (BHG below), whose termination rules these are.
//!
//! Accounts, votes and how an outcome is told are those of every protocol for [atomic commitment](crate::commitment).
//!
//! # States
//!
//! | a participant is | since | while it is so, another one may have | so without its coordinator |
//! | --- | --- | --- | --- |
//! | free | it has not voted | aborted, never committed | it aborts |
//! | uncertain | its yes | aborted, never committed | it asks the others |
//! | pre-committed | it knows that all have voted yes | committed, or be uncertain | it asks the others |
//! | committed, aborted | for good | the same | it tells the others |
//!
//! In two-phase commit the second line reads "aborted or committed": that is why one blocks there. The third phase is what takes
//! "committed" out of it.
//!
//! | the coordinator | with | does |
//! | --- | --- | --- |
//! | counts votes | a no, or silence | aborts |
//! | | the last yes | tells everybody to pre-commit |
//! | waits for them | the last answer, or silence | commits: whoever is silent has crashed |
//!
//! # Termination
//!
//! A participant that has not heard from its coordinator for a timeout takes it for dead and elects the next one in order:
//! n2, n3 and so on. Who is elected asks the others how they stand, waits for half a timeout, and goes by the textbook (TR1–TR4):
//!
//! | if among those who answer | then |
//! | --- | --- |
//! | somebody knows the outcome, or has not voted | that is the outcome, or it is abort |
//! | nobody is pre-committed | abort |
//! | somebody is pre-committed, and somebody uncertain | these pre-commit first, then commit |
//! | everybody is pre-committed | commit |
//!
//! Should it crash as well, the next one begins anew. Whoever has crashed since its yes comes back *recovered*: the others may have
//! gone on without it, so it takes no part in this any more and only asks for the outcome. Only if all have crashed, the
//! coordinator too, nobody is left to know: then all have to be back, and the coordinator decides by what their disks say.
//!
//! # What it survives
//!
//! Crashes with any loss of unsynced writes, of all but one or of all; slow and full disks, since whatever a decision depends on is
//! told before it is on disk; clocks that drift by a twentieth; duplicates; and any latency up to a fifth of the timeout.
//!
//! What it does not: whatever makes a machine that runs look like one that has crashed. That is a cut link or a partition, a lost
//! message, a pause, a message that takes too long. Then two sides decide without each other.
//!
//! Left out, besides what no protocol here has: after a total failure the book waits only for those who failed last, not for all.

mod coordinator;
mod lab;
mod oracle;
mod participant;
#[cfg(not(target_family = "wasm"))]
mod scope;
#[cfg(test)]
mod tests;

use sim::{Actor, Disk, Flags, Fx, Protocol, Variants};

use crate::commitment::{
    self, Account, COORDINATOR, Cell, Commitment, CoordinatorLog, Msg, Note, Ret, Timer, Transfer,
};
pub(crate) use coordinator::Coordinator;
pub use lab::{ENTRY, PANES};
pub(crate) use oracle::ThreePhaseOracle;
pub(crate) use participant::Participant;

/// What all nodes know from the start.
pub(crate) type Config = commitment::Config<Bugs>;

/// Known mistakes. All off is what the papers say.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
pub(crate) struct Bugs {
    /// The same protocol where partitions can happen, which it is not made for. Each side takes the other for dead, and decides.
    #[title("in a network that splits")]
    pub partition: bool,
}

/// The longest that a message may take, in µs: an answer is there before anybody who waits for it loses patience, whatever the clocks.
pub(crate) const fn way_max_us(config: &Config) -> u64 {
    config.timeout_us / 5
}

/// A node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Variants)]
pub(crate) enum Node {
    /// n1.
    Coordinator(Coordinator),
    /// Any other.
    Participant(Participant),
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Transfer;
    type Ret = Ret;
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        if fx.me() == COORDINATOR {
            Self::Coordinator(Actor::boot(disk, fx))
        } else {
            Self::Participant(Actor::boot(disk, fx))
        }
    }

    fn load_timer(&self, me: sim::NodeId, config: &Config) -> Option<(Timer, u64)> {
        (me == COORDINATOR && config.workload_us > 0).then_some((Timer::Workload, 0))
    }

    sim::actors!(Coordinator, Participant);
}

impl Commitment for Node {
    type Bugs = Bugs;

    fn log(&self) -> Option<&CoordinatorLog> {
        self.coordinator().map(|coordinator| &coordinator.log)
    }

    fn account(&self) -> Option<&Account> {
        self.participant().map(|participant| &participant.account)
    }

    /// So that participants, who wait for twice as long, hear from a coordinator that runs.
    fn reply_timeout_us(config: &Config) -> u64 {
        config.timeout_us / 2
    }
}
