//! The tree: a memtable above levels of sorted runs. The first entry that a read meets is the newest.

use sim::{Disk, cell};

use super::{Cell, Entry, Key, Memtable, Run, SCAN_LIMIT, Search, Store};
use algorithms::lsm::{merge, sparse_index};

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Tree {
    pub memtable: Memtable,
    /// The runs of each level, newest first.
    pub levels: Vec<Vec<Run>>,
}

impl Tree {
    /// Opens the tables that the manifest lists. The memtable starts empty.
    pub fn open(disk: &Disk<Store>) -> Self {
        let table = |number: &u64| match disk.files().get(number) {
            Some(Cell::Table(table)) => Some(table.clone()),
            _ => None,
        };
        let run = |numbers: &Vec<u64>| Run { tables: numbers.iter().filter_map(table).collect() };
        let levels = cell!(disk, Cell::Manifest).into_iter().flat_map(|manifest| &manifest.levels);
        Self { memtable: Memtable::default(), levels: levels.map(|runs| runs.iter().map(run).collect()).collect() }
    }

    /// All runs with their levels, newest first.
    pub fn runs(&self) -> impl Iterator<Item = (u32, &Run)> {
        (0..).zip(&self.levels).flat_map(|(level, runs)| runs.iter().map(move |run| (level, run)))
    }

    /// Reads a key at once, and reports each run's answer to `on_search`.
    pub fn get(&self, key: Key, mut on_search: impl FnMut(Search)) -> Option<u64> {
        if let Some((_, value)) = self.memtable.get(key) {
            return value;
        }
        for run in self.levels.iter().flatten() {
            let search = run.search(key);
            on_search(search);
            if let Search::Found(value) = search {
                return value;
            }
        }
        None
    }

    /// Reads the keys from `low` to `high`. Bloom filters cannot help: a scan merges all runs.
    pub fn scan(&self, low: Key, high: Key) -> Vec<(Key, u64)> {
        merge(self.ranges(low, high)).into_iter().filter_map(|(key, value)| Some((key, value?))).collect()
    }

    /// The entries from `low` to `high` in the memtable and in each run, newest first.
    fn ranges(&self, low: Key, high: Key) -> Vec<Vec<Entry>> {
        let buffered = self.memtable.entries().filter(|entry| (low..=high).contains(&entry.0)).collect();
        [buffered].into_iter().chain(self.runs().map(|(_, run)| run.range(low, high))).collect()
    }

    /// The entries that a scan steps over, in the memtable and in each run. Only live keys count toward its limit.
    pub fn entries_scanned(&self, low: Key, high: Key) -> Vec<Vec<Entry>> {
        let last = self.scan(low, high).get(SCAN_LIMIT - 1).map_or(high, |entry| entry.0);
        self.ranges(low, last)
    }

    /// Counts the blocks that a scan reads: in each file, those whose range in the index overlaps the scan's.
    pub fn blocks_scanned(&self, low: Key, high: Key) -> u64 {
        let mut blocks = 0;
        for table in self.runs().flat_map(|(_, run)| &run.tables) {
            if low.max(table.first_key()) <= high.min(table.last_key()) {
                let index = sparse_index(table.entries());
                blocks +=
                    1 + index[1..].iter().filter(|block| low < block.first_key && block.first_key <= high).count();
            }
        }
        blocks as u64
    }
}

/// The file numbers of each run of each level.
pub(super) fn file_numbers(levels: &[Vec<Run>]) -> Vec<Vec<Vec<u64>>> {
    let numbers = |run: &Run| run.tables.iter().map(|table| table.number()).collect();
    levels.iter().map(|runs| runs.iter().map(numbers).collect()).collect()
}
