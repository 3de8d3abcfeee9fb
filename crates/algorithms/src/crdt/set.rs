//! Sets in which an addition wins over a removal that did not know of it (RR-7506, §3.3).

use sim::{NodeId, Set};

use super::Join;
use crate::clocks::{Dot, VectorClock};

/// A set from which one removes what one has seen (OR-set). Each addition has a tag of its own, and a removal takes away the
/// tags that are there.
///
/// Removed tags need no tombstones: who has seen a tag and does not have it any more has removed it (Annette Bieniusa et al., "An
/// Optimized Conflict-free Replicated Set", INRIA RR-8083, 2012).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct OrSet<T> {
    /// All tags that it has ever had: so many of each replica.
    seen: VectorClock,
    tags: Set<(T, Dot)>,
}

impl<T: Ord + Clone> OrSet<T> {
    /// Adds an item at the replica `me`. Its new tag replaces those that it has here.
    pub fn add(&mut self, me: NodeId, item: T) {
        self.remove(&item);
        self.seen.tick(me);
        self.tags.insert((item, Dot { node: me, number: self.seen.get(me) }));
    }

    /// Removes an item: all its tags that are known here.
    pub fn remove(&mut self, item: &T) {
        self.tags.retain(|(tagged, _)| tagged != item);
    }

    /// Whether an item is in it.
    #[must_use]
    pub fn contains(&self, item: &T) -> bool {
        self.tags.iter().any(|(tagged, _)| tagged == item)
    }

    /// How many tags of each replica it has ever had.
    #[must_use]
    pub const fn seen(&self) -> &VectorClock {
        &self.seen
    }

    /// The items with their tags, in order. One that was added at several replicas at once has several.
    pub fn tags(&self) -> impl Iterator<Item = &(T, Dot)> {
        self.tags.iter()
    }

    /// The items, in order.
    pub fn items(&self) -> impl Iterator<Item = &T> {
        let mut last = None;
        self.tags.iter().map(|(item, _)| item).filter(move |item| last.replace(*item) != Some(*item))
    }
}

impl<T: Ord + Clone> Join for OrSet<T> {
    fn merge(&mut self, other: &Self) {
        let Self { seen, tags } = self;
        tags.retain(|tag| other.tags.contains(tag) || !tag.1.is_in(&other.seen));
        tags.extend(other.tags.iter().filter(|tag| !tag.1.is_in(seen)).cloned());
        seen.merge(&other.seen);
    }
}
