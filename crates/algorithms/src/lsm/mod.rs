//! The parts of a log-structured merge tree: a memtable, SSTables with a sparse index and a Bloom filter, and a merge.
//!
//! Tables are immutable and shared through `Rc`, so cloning or hashing a sorted run does not touch its entries.

mod bloom;
mod memtable;
mod merge;
mod run;
mod table;
#[cfg(test)]
mod tests;

pub use memtable::Memtable;
pub use merge::merge;
pub use run::Run;
pub use table::{Search, Table, sparse_index};

/// A key and its value. A value of `None` is a tombstone: it hides the key's older values.
pub type Entry<K, V> = (K, Option<V>);
