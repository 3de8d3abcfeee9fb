//! A sorted run: SSTables whose key ranges do not overlap.

use std::hash::Hash;
use std::rc::Rc;

use super::{Entry, Search, Table};

/// A sorted run. It has at most one entry for each key.
#[derive(Clone, Debug, Hash)]
pub struct Run<K, V> {
    /// The tables, in key order.
    pub tables: Vec<Rc<Table<K, V>>>,
}

impl<K: Copy + Ord + Hash, V: Copy + Hash> Run<K, V> {
    /// Searches the one table whose range can hold the key.
    pub fn search(&self, key: K) -> Search<V> {
        let position = self.tables.partition_point(|table| table.last_key() < key);
        self.tables.get(position).map_or(Search::OutOfRange, |table| table.search(key))
    }

    /// Copies all entries, in key order.
    pub fn entries(&self) -> Vec<Entry<K, V>> {
        let mut entries = Vec::new();
        for table in &self.tables {
            entries.extend_from_slice(table.entries());
        }
        entries
    }

    /// Copies the entries from `low` to `high`, inclusive.
    pub fn range(&self, low: K, high: K) -> Vec<Entry<K, V>> {
        let mut entries = Vec::new();
        for table in &self.tables {
            let rest = &table.entries()[table.entries().partition_point(|entry| entry.0 < low)..];
            entries.extend_from_slice(&rest[..rest.partition_point(|entry| entry.0 <= high)]);
        }
        entries
    }

    /// Returns the number of entries, including tombstones.
    pub fn entry_count(&self) -> u64 {
        self.tables.iter().map(|table| table.entries().len() as u64).sum()
    }
}
