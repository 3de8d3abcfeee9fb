//! The observed-remove set, in which an add wins over a concurrent remove (RR-7506, §3.3).

use sim::{NodeId, Set};

use super::Join;
use crate::clocks::{Dot, VectorClock};

/// An observed-remove set (OR-Set). Each add creates a unique tag, and a remove deletes only the tags that its replica
/// has observed.
///
/// Removed tags need no tombstones: if a replica has seen a tag but no longer holds it, the tag was removed (Annette
/// Bieniusa et al., "An Optimized Conflict-free Replicated Set", INRIA RR-8083, 2012).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct OrSet<T> {
    /// A version vector of all tags that this replica has seen, including removed ones.
    seen: VectorClock,
    tags: Set<(T, Dot)>,
}

impl<T: Ord + Clone> OrSet<T> {
    /// Adds an item at the replica `me`. The new tag replaces the item's existing tags.
    pub fn add(&mut self, me: NodeId, item: T) {
        self.remove(&item);
        self.seen.tick(me);
        self.tags.insert((item, Dot { node: me, number: self.seen.get(me) }));
    }

    /// Removes an item by deleting all its tags that this replica holds.
    pub fn remove(&mut self, item: &T) {
        self.tags.retain(|(tagged, _)| tagged != item);
    }

    /// Returns whether the set contains an item.
    #[must_use]
    pub fn contains(&self, item: &T) -> bool {
        self.tags.iter().any(|(tagged, _)| tagged == item)
    }

    /// Returns the version vector of all tags that this replica has seen.
    #[must_use]
    pub const fn seen(&self) -> &VectorClock {
        &self.seen
    }

    /// Iterates over the items with their tags, in order. An item that was added concurrently at several replicas has
    /// several tags.
    pub fn tags(&self) -> impl Iterator<Item = &(T, Dot)> {
        self.tags.iter()
    }

    /// Iterates over the distinct items, in order.
    pub fn items(&self) -> impl Iterator<Item = &T> {
        let mut last = None;
        self.tags.iter().map(|(item, _)| item).filter(move |item| last.replace(*item) != Some(*item))
    }
}

impl<T: Ord + Clone> Join for OrSet<T> {
    fn merge(&mut self, other: &Self) {
        let Self { seen, tags } = self;
        // Drop the tags that the other replica has seen and removed.
        tags.retain(|tag| other.tags.contains(tag) || !tag.1.is_in(&other.seen));
        // Add the tags that this replica has never seen.
        tags.extend(other.tags.iter().filter(|tag| !tag.1.is_in(seen)).cloned());
        seen.merge(&other.seen);
    }
}
