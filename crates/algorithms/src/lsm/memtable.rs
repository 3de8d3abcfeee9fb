//! The memtable: the newest writes, sorted in memory.

use sim::Map;

use super::Entry;

/// A sorted write buffer with one entry per key.
#[derive(Clone, Debug, Hash)]
pub struct Memtable<K, V>(Map<K, Option<V>>);

impl<K, V> Default for Memtable<K, V> {
    fn default() -> Self {
        Self(Map::new())
    }
}

impl<K: Copy + Ord, V: Copy> Memtable<K, V> {
    /// Adds a value or a tombstone, and replaces the key's earlier entry.
    pub fn insert(&mut self, (key, value): Entry<K, V>) {
        self.0.insert(key, value);
    }

    /// Returns the key's entry, which may be a tombstone.
    pub fn get(&self, key: K) -> Option<Entry<K, V>> {
        self.0.get(&key).map(|&value| (key, value))
    }

    /// Returns all entries, in key order.
    pub fn entries(&self) -> impl ExactSizeIterator<Item = Entry<K, V>> {
        self.0.iter().map(|(&key, &value)| (key, value))
    }

    /// Returns the number of keys, including those with a tombstone.
    pub fn key_count(&self) -> u64 {
        self.0.len() as u64
    }
}
