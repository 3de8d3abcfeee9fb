//! Versioned values, and the data that nodes keep on disk.

use algorithms::client::Origin;
use algorithms::clocks::VectorClock;
use sim::clock::{WALL_AT_START_US, since_start_us};
use sim::{Map, Named, NodeId};

use super::dynamo::SiblingTable;

/// Orders the writes of a key. The higher counter wins, and the writer breaks ties.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Version {
    /// One more than the highest counter that the writer has seen, or a reading of the writer's wall clock.
    pub counter: u64,
    pub writer: Origin,
}

impl Version {
    /// The counter as it is shown. A wall-clock reading, which no count comes near, is in µs since the start of the run.
    pub const fn number(self) -> i64 {
        if self.counter > WALL_AT_START_US / 2 { since_start_us(self.counter) } else { self.counter.cast_signed() }
    }
}

/// A value with its version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Versioned {
    pub version: Version,
    /// `None` is a tombstone: the key was deleted.
    pub value: Option<i64>,
}

/// A replica's values, by key.
pub(super) type Table = Map<u64, Versioned>;

/// The writes that a server keeps for other replicas, by replica and key.
pub(super) type Hints = Map<(NodeId, u64), Versioned>;

/// The durable cells.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
pub(super) enum Cell {
    Table(Table),
    Hints(Hints),
    /// Dynamo mode: a replica's table.
    Siblings(SiblingTable),
    /// Dynamo mode: a client's context for each key.
    Contexts(Map<u64, VectorClock>),
}
