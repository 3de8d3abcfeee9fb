//! Versioned values, and the data that nodes keep on disk.

use algorithms::client::Origin;
use algorithms::clocks::VectorClock;
use sim::{Map, Named, NodeId};

use super::dynamo::SiblingTable;

/// Orders the writes of a key. The higher counter wins, and the writer breaks ties.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Version {
    /// One more than the highest counter that the writer has seen.
    pub counter: u64,
    pub writer: Origin,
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
