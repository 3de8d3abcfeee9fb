//! The event queue, ordered by time and then by sequence number, which is the order of scheduling.
//!
//! Entries are never removed from the middle of the queue. Instead, each message, timer or write stores the sequence
//! number of its current entry. An entry that no longer matches is stale, and is skipped when it reaches the front.
//!
//! The queue is a tournament tree (Knuth: The Art of Computer Programming, vol. 3, §5.4.1). Entries stay in their
//! leaves, and each inner node stores the index of the earliest leaf below it. An update replays the matches from one
//! leaf to the root. Unlike in a heap, that path is known in advance, so there is no branch to mispredict. Unlike in a
//! calendar queue, the cost does not depend on the distribution of times. Most events schedule another event, which
//! reuses the popped event's leaf, so a pop and a push share one replay.

use std::hint::select_unpredictable;

use crate::network::NodeId;

/// The event that an entry schedules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EntryKind {
    /// The message in this slot arrives.
    Arrival(u32),
    /// A timer of this node may have expired.
    Timer(NodeId),
    /// This node's oldest unsynced write becomes durable.
    Sync(NodeId),
}

/// A scheduled event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Entry {
    pub(crate) time_us: u64,
    pub(crate) sequence: u64,
    pub(crate) kind: EntryKind,
}

impl Entry {
    /// The placeholder in a free leaf. It sorts after every real entry.
    const VACANT: Self = Self { time_us: u64::MAX, sequence: u64::MAX, kind: EntryKind::Arrival(0) };

    /// Returns whether this entry sorts before `other`, without a branch.
    ///
    /// Comparing `u128` keys instead would make the compiler emit branches for the `select_unpredictable` calls that
    /// use the result.
    #[inline]
    fn precedes(&self, other: &Self) -> bool {
        let tied = self.time_us == other.time_us;
        let key = |entry: &Self| select_unpredictable(tied, entry.sequence, entry.time_us);
        key(self) < key(other)
    }

    #[inline]
    const fn is_vacant(&self) -> bool {
        self.sequence == Self::VACANT.sequence
    }
}

/// The number of leaves below which the tree does not shrink.
const SHRINK_FLOOR: usize = 32;

/// A priority queue of events.
#[derive(Clone, Debug)]
pub(crate) struct Queue {
    /// The earliest entry. It is kept out of the tree, so that the next event can start before the latest replay of
    /// matches has finished.
    first: Entry,
    leaves: Vec<Entry>,
    /// The earliest leaf below each node. The root is node 1, the children of node `n` are `2n` and `2n + 1`, and the
    /// second half of the array represents the leaves themselves.
    winners: Vec<u32>,
    /// The vacant leaves.
    free: Vec<u32>,
    /// Whether the root's winner has moved to `first`. The next push overwrites its leaf, or the next pop clears it.
    popped: bool,
    /// The last sequence number allocated.
    sequence: u64,
}

impl Default for Queue {
    fn default() -> Self {
        Self {
            first: Entry::VACANT,
            leaves: vec![Entry::VACANT],
            winners: vec![0; 2],
            free: vec![0],
            popped: false,
            sequence: 0,
        }
    }
}

impl Queue {
    /// Allocates a sequence number for an event that may be scheduled.
    #[inline]
    pub(crate) fn next_sequence(&mut self) -> u64 {
        self.sequence += 1;
        self.sequence
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn push(&mut self, time_us: u64, sequence: u64, kind: EntryKind) {
        let mut entry = Entry { time_us, sequence, kind };
        if entry.precedes(&self.first) {
            entry = std::mem::replace(&mut self.first, entry);
            if entry.is_vacant() {
                return;
            }
        }

        if std::mem::take(&mut self.popped) {
            self.set(self.winners[1], entry);
        } else {
            self.insert(entry.time_us, entry.sequence, entry.kind);
        }
    }

    #[inline]
    pub(crate) fn peek(&self) -> Option<&Entry> {
        (!self.first.is_vacant()).then_some(&self.first)
    }

    /// Removes the earliest entry. There must be one.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn pop(&mut self) -> Entry {
        debug_assert!(!self.first.is_vacant(), "the queue is empty");
        if self.popped {
            self.clear_popped();
        }

        let next = self.leaves[self.winners[1] as usize];
        self.popped = !next.is_vacant();
        std::mem::replace(&mut self.first, next)
    }

    pub(crate) fn len(&self) -> usize {
        usize::from(!self.first.is_vacant()) + self.leaves.len() - self.free.len() - usize::from(self.popped)
    }

    /// Returns the number of bytes that a clone allocates.
    pub(crate) fn bytes(&self) -> usize {
        size_of_val(&self.leaves[..]) + size_of_val(&self.winners[..]) + size_of_val(&self.free[..])
    }

    /// Puts an entry into a leaf and replays its matches up to the root.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn set(&mut self, leaf: u32, entry: Entry) {
        let leaves = &mut self.leaves[..];
        let winners = &mut self.winners[..];
        leaves[leaf as usize] = entry;

        let mut winner = leaf;
        let mut best = entry;
        let mut node = leaves.len() + leaf as usize;
        while node > 1 {
            winners[node] = winner;
            let rival = winners[node ^ 1];
            let other = &leaves[rival as usize];
            let beaten = other.precedes(&best);
            winner = select_unpredictable(beaten, rival, winner);
            best.time_us = select_unpredictable(beaten, other.time_us, best.time_us);
            best.sequence = select_unpredictable(beaten, other.sequence, best.sequence);
            node /= 2;
        }
        winners[1] = winner;
    }

    /// Puts an entry into a vacant leaf, and promotes it toward the root until it loses a match.
    #[inline(never)]
    fn insert(&mut self, time_us: u64, sequence: u64, kind: EntryKind) {
        if self.free.is_empty() {
            self.resize(self.leaves.len() * 2);
        }
        let leaf = self.free.pop().expect("a leaf is free after growing");

        let entry = Entry { time_us, sequence, kind };
        let leaves = &mut self.leaves[..];
        let winners = &mut self.winners[..];
        let mut node = (leaves.len() + leaf as usize) / 2;
        while node > 0 && entry.precedes(&leaves[winners[node] as usize]) {
            winners[node] = leaf;
            node /= 2;
        }
        leaves[leaf as usize] = entry;
    }

    /// Frees the leaf whose entry has moved to `first`.
    #[inline(never)]
    fn clear_popped(&mut self) {
        let leaf = self.winners[1];
        self.popped = false;
        self.free.push(leaf);
        self.set(leaf, Entry::VACANT);

        // Shrink after a burst of events, so that later keyframes do not copy a mostly empty tree.
        if self.leaves.len() > SHRINK_FLOOR && self.len() < self.leaves.len() / 16 {
            self.resize(self.leaves.len() / 2);
        }
    }

    /// Rebuilds the tree with `count` leaves: a power of two, so that all paths have the same length.
    #[cold]
    fn resize(&mut self, count: usize) {
        let old_leaves = std::mem::replace(&mut self.leaves, vec![Entry::VACANT; count]);
        self.free = (0..count as u32).collect();
        self.winners = vec![0; 2 * count];
        for node in (1..2 * count).rev() {
            self.winners[node] = if node < count { self.winners[2 * node] } else { (node - count) as u32 };
        }

        for entry in old_leaves.iter().filter(|entry| !entry.is_vacant()) {
            self.insert(entry.time_us, entry.sequence, entry.kind);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::{Domain, Stream};

    #[test]
    fn queue_matches_a_sorted_list_while_growing_and_shrinking() {
        // All times tied, many ties, almost no ties, and times at the end of the range.
        for (base_us, spread_us) in [(0, 0), (0, 5), (1 << 40, 1 << 30), (u64::MAX - 1, 1)] {
            let mut random = Stream::new(spread_us, Domain::Workload, 0);
            let mut queue = Queue::default();
            let mut model = Vec::<Entry>::new();
            let mut backlog = Vec::new();
            assert_eq!(queue.peek(), None);

            for push_ppm in [500_000, 800_000, 500_000, 100_000, 600_000, 0] {
                for round in 0..2_000 {
                    if random.happens(push_ppm) {
                        // Sometimes push an old entry again, as the end of a pause does.
                        let entry = backlog.pop_if(|_| random.happens(200_000)).unwrap_or_else(|| Entry {
                            time_us: base_us + random.range(0, spread_us),
                            sequence: queue.next_sequence(),
                            kind: EntryKind::Arrival(round),
                        });
                        queue.push(entry.time_us, entry.sequence, entry.kind);
                        let earlier = |other: &Entry| (other.time_us, other.sequence) < (entry.time_us, entry.sequence);
                        model.insert(model.partition_point(earlier), entry);
                    } else {
                        assert_eq!(queue.peek(), model.first());
                        if !model.is_empty() && random.happens(900_000) {
                            assert_eq!(queue.pop(), model[0]);
                            backlog.push(model.remove(0));
                        }
                    }
                    assert_eq!(queue.len(), model.len());
                }
            }

            assert_eq!((queue.len(), queue.leaves.len()), (0, SHRINK_FLOOR));
        }
    }
}
