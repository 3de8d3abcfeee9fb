//! Versioned values, and a server's data on disk: a snapshot and a write-ahead log.

use std::borrow::Cow;
use std::collections::BTreeMap;

use algorithms::bounded::keep_last;
use sim::{Disk, Map, Named, NodeId, World, cell};

use super::{Config, Epoch, HashRing, Origin, View};

/// The maximum number of hints on a server. Beyond it, the hints that sort first are dropped.
const HINTS_MAX: usize = 1_024;

/// Orders the writes of a key. The highest version wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version {
    /// One more than the highest counter that the writer read.
    pub counter: u64,
    /// The id of the write operation, which breaks ties.
    pub origin: Origin,
}

/// A value with its version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Versioned {
    pub version: Version,
    pub value: i64,
}

/// The durable cells.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
pub enum Cell {
    /// The node's newest view.
    View(View),
    /// The state after applying all log entries before position `end`.
    Snapshot { end: u64, state: DurableState },
}

/// An entry of a server's log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Entry {
    /// Stores a value.
    Put(String, Versioned),
    /// Deletes a key that has moved to other servers.
    Drop(String),
    /// Stores a hint for each of these replicas. Deliveries are not logged, because a repeated hint is harmless.
    Hint(Vec<NodeId>, String, Versioned),
    /// Records that a new replica has acknowledged all keys up to this one.
    Transferred(NodeId, Epoch, String),
}

/// A server's durable state, apart from its view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct DurableState {
    /// The stored values. There may be thousands of keys.
    pub keys: BTreeMap<String, Versioned>,
    /// The writes that are waiting for delivery, by replica and key.
    pub hints: Map<(NodeId, String), Versioned>,
    /// For each new replica, the epoch of the handoff and the last key that the replica acknowledged.
    pub transferred: Map<NodeId, (Epoch, String)>,
}

impl DurableState {
    /// Loads a server's latest snapshot, and replays the log entries after it.
    pub(super) fn recover(disk: &Disk<HashRing>, config: &Config, server: NodeId) -> Self {
        let snapshot = cell!(disk, Cell::Snapshot { end, state } => (*end, state.clone()));
        let (end, mut state) = snapshot.unwrap_or_else(|| (0, Self::initial(config, server)));

        for (position, entry) in (disk.first()..).zip(disk.entries()) {
            if position >= end {
                state.apply(entry.clone());
            }
        }
        state
    }

    /// For the checks: a server's state, which is read from its disk while it is down.
    pub(super) fn of(server: NodeId, world: &World<HashRing>) -> Cow<'_, Self> {
        match world.node(server).and_then(HashRing::server) {
            Some(running) => Cow::Borrowed(&running.state),
            None => Cow::Owned(Self::recover(world.disk(server), world.config(), server)),
        }
    }

    pub(super) fn apply(&mut self, entry: Entry) {
        match entry {
            Entry::Put(key, stored) => {
                self.keys.insert(key, stored);
            }
            Entry::Drop(key) => {
                self.keys.remove(&key);
            }
            Entry::Hint(replicas, key, stored) => {
                for replica in replicas {
                    self.hints.insert((replica, key.clone()), stored);
                }
                keep_last(&mut self.hints, HINTS_MAX);
            }
            Entry::Transferred(replica, epoch, last_key) => {
                self.transferred.insert(replica, (epoch, last_key));
            }
        }
    }
}
