//! The SSTable: an immutable file of sorted entries, with a sparse index and a Bloom filter.

use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};

use sim::hash::StableHasher;

use super::Entry;
use super::bloom::BloomFilter;

/// The number of entries in a block, the unit that is read from disk.
pub const BLOCK_ENTRIES: usize = 4;

/// An entry of the sparse index.
#[derive(Clone, Copy, Debug, Hash)]
pub struct BlockHandle<K> {
    /// The block's first key.
    pub first_key: K,
    /// The block's position in the file, in entries.
    pub offset: u32,
}

/// Builds the index of a table with these entries: one handle per block.
pub fn sparse_index<K: Copy, V>(entries: &[Entry<K, V>]) -> Vec<BlockHandle<K>> {
    let offsets = (0..entries.len()).step_by(BLOCK_ENTRIES);
    offsets.map(|offset| BlockHandle { first_key: entries[offset].0, offset: offset as u32 }).collect()
}

/// The result of searching for a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Search<V> {
    /// The key is outside the range of keys. Nothing was read.
    OutOfRange,
    /// The Bloom filter ruled the key out. Nothing was read.
    FilteredOut,
    /// The filter let the key pass, but the block that was read does not have it.
    FalsePositive,
    /// The block that was read has this value, or a tombstone.
    Found(Option<V>),
}

impl<V> Search<V> {
    /// Returns whether the search read a block from disk.
    pub const fn read_block(&self) -> bool {
        matches!(self, Self::FalsePositive | Self::Found(_))
    }
}

/// An SSTable. Hashing it takes constant time.
pub struct Table<K, V> {
    number: u64,
    entries: Vec<Entry<K, V>>,
    index: Vec<BlockHandle<K>>,
    filter: BloomFilter,
    checksum: u64,
}

impl<K: Copy + Ord + Hash, V: Copy + Hash> Table<K, V> {
    /// Creates the file `number` from sorted entries and their [`sparse_index`].
    ///
    /// # Panics
    ///
    /// If there are no entries.
    pub fn new(number: u64, entries: Vec<Entry<K, V>>, index: Vec<BlockHandle<K>>, bloom_bits: u32) -> Self {
        assert!(!entries.is_empty(), "expected at least one entry, found none");
        let filter = BloomFilter::new(entries.iter().map(|entry| entry.0), bloom_bits);
        let checksum = StableHasher::of(&(number, &entries, &index, bloom_bits));
        Self { number, entries, index, filter, checksum }
    }

    /// Returns the file number.
    pub const fn number(&self) -> u64 {
        self.number
    }

    /// Returns all entries, in file order.
    pub fn entries(&self) -> &[Entry<K, V>] {
        &self.entries
    }

    /// Returns the first key in the file.
    pub fn first_key(&self) -> K {
        self.entries[0].0
    }

    /// Returns the last key in the file.
    pub fn last_key(&self) -> K {
        self.entries[self.entries.len() - 1].0
    }

    /// Checks the key range and the filter, does a binary search of the index, and scans one block.
    pub fn search(&self, key: K) -> Search<V> {
        if key < self.first_key() || key > self.last_key() {
            return Search::OutOfRange;
        }
        if !self.filter.may_contain(&key) {
            return Search::FilteredOut;
        }

        let block_index = self.index.partition_point(|block| block.first_key <= key).saturating_sub(1);
        let offset = self.index.get(block_index).map_or(0, |block| block.offset as usize);
        let mut block = self.entries.iter().skip(offset).take(BLOCK_ENTRIES);
        block.find(|entry| entry.0 == key).map_or(Search::FalsePositive, |entry| Search::Found(entry.1))
    }
}

impl<K, V> Hash for Table<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.checksum.hash(state);
    }
}

impl<K, V> Debug for Table<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Table").field("number", &self.number).field("entries", &self.entries.len()).finish()
    }
}
