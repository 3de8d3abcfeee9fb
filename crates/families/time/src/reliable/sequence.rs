//! Bookkeeping for sequence numbers, which count from 1.

use sim::{Map, Set};

/// A set of sequence numbers that stays small while its gaps get filled.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct SeqSet {
    /// All numbers up to this one are in the set.
    prefix: u64,
    /// The numbers after the first gap.
    beyond: Set<u64>,
}

impl SeqSet {
    pub fn contains(&self, seq: u64) -> bool {
        seq <= self.prefix || self.beyond.contains(&seq)
    }

    /// Adds a number, and returns whether it is new.
    pub fn insert(&mut self, seq: u64) -> bool {
        let is_new = seq > self.prefix && self.beyond.insert(seq);
        while self.beyond.remove(&(self.prefix + 1)) {
            self.prefix += 1;
        }
        is_new
    }
}

/// A hold-back queue that releases one sender's items in order. The sender's window bounds it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct FifoBuffer<T> {
    /// The sequence number of the last item released.
    released: u64,
    held: Map<u64, T>,
}

impl<T> Default for FifoBuffer<T> {
    fn default() -> Self {
        Self { released: 0, held: Map::new() }
    }
}

impl<T> FifoBuffer<T> {
    pub fn insert(&mut self, seq: u64, item: T) {
        self.held.insert(seq, item);
    }

    /// Whether the next item has arrived.
    pub fn is_ready(&self) -> bool {
        self.held.contains_key(&(self.released + 1))
    }

    /// Releases the next item with its number, if it has arrived.
    pub fn pop(&mut self) -> Option<(u64, T)> {
        let item = self.held.remove(&(self.released + 1))?;
        self.released += 1;
        Some((self.released, item))
    }

    /// Adds an item, and releases all that are now in order.
    pub fn receive(&mut self, seq: u64, item: T) -> Vec<T> {
        self.insert(seq, item);
        std::iter::from_fn(|| self.pop()).map(|(_, item)| item).collect()
    }
}
