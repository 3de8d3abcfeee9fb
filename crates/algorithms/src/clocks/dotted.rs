//! Dotted version vectors: a version carries the id of its write (the dot) separately from its causal past.
//!
//! Nuno Preguiça, Carlos Baquero, Paulo Sérgio Almeida, Victor Fonte, Ricardo Gonçalves, "Brief Announcement: Efficient
//! Causality Tracking in Distributed Storage Systems with Dotted Version Vectors", PODC 2012 (in full: "Dotted Version
//! Vectors: Logical Clocks for Optimistic Replication", 2010).
//!
//! One entry per server is enough for any number of clients. Two clients that write through the same server with the
//! same context get different dots, so both values survive as siblings. With a plain per-server version vector, the
//! second write would overwrite the first.

use sim::NodeId;

use super::{Order, VectorClock};

/// The unique id of a write: a server and a sequence number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Dot {
    /// The server that accepted the write.
    pub node: NodeId,
    /// The write's sequence number at that server, from 1.
    pub number: u64,
}

impl Dot {
    /// Returns whether the version vector `known` includes this write.
    #[must_use]
    pub fn is_in(&self, known: &VectorClock) -> bool {
        self.number <= known.get(self.node)
    }
}

/// A dotted version vector: the clock of one version of a value.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Dotted {
    /// The write that created the version.
    pub dot: Dot,
    /// The causal past: the writes that the writer had seen.
    pub past: VectorClock,
}

impl Dotted {
    /// Compares two versions. One precedes the other if its dot is in the other's past.
    #[must_use]
    pub fn compare(&self, other: &Self) -> Order {
        if self.dot == other.dot {
            return Order::Equal;
        }
        Order::of(self.dot.is_in(&other.past), other.dot.is_in(&self.past))
    }

    /// Degrades the clock to a plain per-server version vector. Its past then includes all earlier writes at the same
    /// server, whether or not the writer had seen them.
    #[must_use]
    pub fn without_dot(mut self) -> Self {
        self.past.merge(&VectorClock::of([(self.dot.node, self.dot.number.saturating_sub(1))]));
        self
    }

    /// Returns the smallest version vector that includes this version and its past.
    #[must_use]
    pub fn ceiling(&self) -> VectorClock {
        let mut vector = self.past.clone();
        vector.merge(&VectorClock::of([(self.dot.node, self.dot.number)]));
        vector
    }
}

/// Merges the versions of two replicas, and drops those that another version supersedes (`sync` in the paper). The
/// result is sorted by dot.
#[must_use]
pub fn sync(first: &[Dotted], second: &[Dotted]) -> Vec<Dotted> {
    let mut siblings: Vec<Dotted> = Vec::new();
    for version in first.iter().chain(second) {
        let is_duplicate = siblings.iter().any(|other| other.dot == version.dot);
        let is_superseded =
            first.iter().chain(second).any(|other| other.dot != version.dot && version.compare(other) == Order::Before);
        if !is_duplicate && !is_superseded {
            let index = siblings.partition_point(|other| other.dot < version.dot);
            siblings.insert(index, version.clone());
        }
    }
    siblings
}

/// Returns the clock of a new write (`update` in the paper). The client has read `context`, and writes through the
/// server `node`, which holds the versions `stored`.
#[must_use]
pub fn update(context: &VectorClock, stored: &[Dotted], node: NodeId) -> Dotted {
    let newest = stored.iter().map(|version| version.ceiling().get(node)).max().unwrap_or(0).max(context.get(node));
    Dotted { dot: Dot { node, number: newest.saturating_add(1) }, past: context.clone() }
}
