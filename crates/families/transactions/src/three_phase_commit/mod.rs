//! Three-phase commit (3PC) adds a pre-commit phase to two-phase commit: no node commits until every running participant knows that
//! all have voted yes. The survivors of a crash can therefore decide without waiting for a node that is down.
//!
//! Sources: Skeen, "Nonblocking Commit Protocols", 1981; Skeen and Stonebraker, "A Formal Model of Crash Recovery in a Distributed
//! System", 1983, for why no protocol can do this under partitions; Bernstein, Hadzilacos and Goodman, "Concurrency Control and
//! Recovery in Database Systems", 1987, ch. 7.5 (BHG), for the termination rules. The types and steps shared with two-phase commit
//! are in [`crate::commitment`].
//!
//! # States
//!
//! | A participant is | Meaning | Another participant may have | Without a coordinator it |
//! | --- | --- | --- | --- |
//! | free | it has not voted | aborted, but not committed | aborts |
//! | uncertain | it has voted yes | aborted, but not committed | asks its peers |
//! | pre-committed | it knows that all voted yes | committed, or be uncertain | asks its peers |
//! | committed, aborted | it has decided | the same decision | tells its peers |
//!
//! In two-phase commit the second row reads "aborted or committed", which is why that protocol blocks.
//!
//! | While the coordinator | On | It |
//! | --- | --- | --- |
//! | collects votes | a no vote or a timeout | aborts |
//! | | the last yes vote | sends a pre-commit |
//! | collects acknowledgements | the last one or a timeout | commits, presuming that silent participants have crashed |
//!
//! # Termination protocol
//!
//! A participant that times out presumes that its coordinator has crashed, and elects the next node in order: n2, n3 and so on. The
//! new coordinator asks its peers for their states, waits for half a timeout, and applies the rules TR1 to TR4:
//!
//! | Among those that answer | Result |
//! | --- | --- |
//! | one has decided, or has not voted | that decision, or abort |
//! | none is pre-committed | abort |
//! | some are pre-committed and some uncertain | pre-commit, then commit |
//! | all are pre-committed | commit |
//!
//! If it crashes too, the next node starts over. A participant that crashed after its yes vote is *recovered*: the others may have
//! decided without it, so it only asks for the decision. After a total failure, all nodes must restart, and the coordinator decides
//! from their logs.
//!
//! # Fault model
//!
//! Tolerates: crashes of any number of nodes that lose unsynced writes, slow and full disks, clock drift of 5 %, duplicates,
//! and latency up to a fifth of the timeout. A transfer needs the coordinator and all its participants. Once 32 transfers wait
//! for a participant’s acknowledgment, no new one begins. Left out: surviving partitions, pauses and lost or late messages,
//! which look like crashes and can split the decision; quorum-based termination; recovering from a total failure before every
//! node has restarted; client retries; and waiting for locks.
//!
//! A slow disk is harmless because the states that a decision depends on are reported before they are on disk.

mod coordinator;
mod lab;
mod oracle;
mod participant;
mod purposes;
mod scene;
#[cfg(not(target_family = "wasm"))]
mod scope;
#[cfg(test)]
mod tests;

use sim::{Actor, Disk, Flags, Fx, Protocol, Variants};

use crate::commitment::{
    self, Account, COORDINATOR, Cell, Commitment, CoordinatorLog, Msg, Note, Ret, Timer, Transfer,
};
pub(crate) use coordinator::Coordinator;
pub use lab::ENTRY;
pub(crate) use oracle::ThreePhaseOracle;
pub(crate) use participant::Participant;

pub(crate) type Config = commitment::Config<Bugs>;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
pub(crate) struct Bugs {
    /// The same protocol, but the checks also judge partitions. Each side presumes that the other has crashed, and decides alone.
    #[title("used where the network can partition")]
    pub partition: bool,
}

/// The highest latency at which every reply arrives before its timeout, even with clock drift.
pub(crate) const fn latency_max_us(config: &Config) -> u64 {
    config.timeout_us / 5
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Variants)]
pub(crate) enum Node {
    Coordinator(Coordinator),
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

    /// Half the participants' timeout, so that they hear from a running coordinator before they replace it.
    fn reply_timeout_us(config: &Config) -> u64 {
        config.timeout_us / 2
    }
}
