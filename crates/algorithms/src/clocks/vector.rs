//! Vector clocks: one counter per process, for the number of its events in the causal past.
//!
//! Colin Fidge, "Timestamps in Message-Passing Systems That Preserve the Partial Ordering", 1988; Friedemann Mattern,
//! "Virtual Time and Global States of Distributed Systems", 1989.

use check::convergence::Received;
use sim::{Map, NodeId};

use super::Order;

/// A sparse vector clock. A missing entry counts as 0, and zeros are never stored.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct VectorClock(Map<NodeId, u64>);

impl VectorClock {
    /// The clock whose entries are all 0.
    pub const EMPTY: Self = Self(Map::new());

    /// Creates a clock from entries. If a process appears more than once, its largest count wins.
    #[must_use]
    pub fn of(entries: impl IntoIterator<Item = (NodeId, u64)>) -> Self {
        let mut clock = Self::default();
        for (node, count) in entries {
            clock.raise(node, count);
        }
        clock
    }

    /// Returns a process's entry.
    #[must_use]
    pub fn get(&self, node: NodeId) -> u64 {
        self.0.get(&node).copied().unwrap_or(0)
    }

    /// Iterates over the nonzero entries, in process order.
    pub fn entries(&self) -> impl Iterator<Item = (NodeId, u64)> + '_ {
        self.0.iter().map(|(&node, &count)| (node, count))
    }

    /// Returns the number of nonzero entries: at most one for each process that has ever had an event.
    #[must_use]
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns whether all entries are 0.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Records a local or send event at `me`. A send attaches the updated clock to its message.
    pub fn tick(&mut self, me: NodeId) {
        let count = self.0.entry(me).or_default();
        *count = count.saturating_add(1);
    }

    /// Records that `me` received a message: merges the attached clock, then ticks.
    pub fn receive(&mut self, me: NodeId, attached: &Self) {
        self.merge(attached);
        self.tick(me);
    }

    /// Takes the entrywise maximum, which is the least upper bound of both clocks.
    pub fn merge(&mut self, other: &Self) {
        for (node, count) in other.entries() {
            self.raise(node, count);
        }
    }

    /// Removes a process's entry to save space.
    ///
    /// Pruning is incorrect if this clock may still be compared with clocks that have the entry. This clock forgets the
    /// process's events, so "before" can turn into "concurrent".
    pub fn prune(&mut self, node: NodeId) {
        self.0.remove(&node);
    }

    /// Returns whether every entry is at most the corresponding entry of `other`.
    #[must_use]
    pub fn at_most(&self, other: &Self) -> bool {
        self.len() <= other.len() && self.entries().all(|(node, count)| count <= other.get(node))
    }

    /// Returns the causal order of the events with these clocks.
    #[must_use]
    pub fn compare(&self, other: &Self) -> Order {
        Order::of(self.at_most(other), other.at_most(self))
    }

    /// Raises a process's entry to at least `count`.
    pub fn raise(&mut self, node: NodeId, count: u64) {
        if count > 0 {
            let entry = self.0.entry(node).or_default();
            *entry = count.max(*entry);
        }
    }
}

impl Received for VectorClock {
    fn at_most(&self, other: &Self) -> bool {
        self.at_most(other)
    }

    fn merge(&mut self, other: &Self) {
        self.merge(other);
    }
}
