//! Flushes and compactions: which runs are merged, and how the result becomes durable.

use std::mem::take;
use std::rc::Rc;

use sim::hash::StableHasher;
use sim::{Fx, bug};

use super::tree::{Tree, file_numbers};
use super::{Cell, Config, Entry, Manifest, Memtable, Merged, Note, Run, Store, Strategy, Table};
use algorithms::lsm::{merge, sparse_index};

/// A run is split into files of about two memtables each, but into no more than this many.
const TABLES_PER_RUN_MAX: u64 = 5;

/// A flush or compaction that is due.
#[derive(Clone, Copy, Debug)]
pub(super) struct Job {
    /// The level to empty, or `None` for the memtable.
    source: Option<usize>,
    target: usize,
    /// Whether it takes the runs of all levels.
    is_full: bool,
}

impl Job {
    pub const FLUSH: Self = Self { source: None, target: 0, is_full: false };

    /// Merges all runs into the deepest level that has one. Nothing is older than the result, so it has no tombstones.
    pub fn full(tree: &Tree) -> Option<Self> {
        let target = tree.levels.iter().rposition(|runs| !runs.is_empty())?;
        Some(Self { source: Some(target), target, is_full: true })
    }
}

/// A job whose files and manifest are on their way to the disk.
#[derive(Clone, Debug, Hash)]
pub(super) struct PendingMerge {
    levels: Vec<Vec<Run>>,
    /// The files that it replaces.
    pub obsolete: Vec<u64>,
    pub merged: Merged,
}

pub(super) fn next_job(tree: &Tree, config: &Config) -> Option<Job> {
    let mut capacity = config.memtable_entries;
    for (level, runs) in tree.levels.iter().enumerate() {
        capacity = capacity.saturating_mul(config.size_ratio);
        let is_full = match config.compaction {
            Strategy::Leveled => runs.iter().map(Run::entry_count).sum::<u64>() >= capacity,
            Strategy::Tiered => runs.len() as u64 >= config.size_ratio,
        };
        if is_full {
            return Some(Job { source: Some(level), target: level + 1, is_full: false });
        }
        if config.compaction == Strategy::Leveled && runs.len() > 1 {
            // The strategy was tiered until now.
            return Some(Job { source: Some(level), target: level, is_full: false });
        }
    }
    (tree.memtable.key_count() >= config.memtable_entries).then_some(Job::FLUSH)
}

impl Store {
    /// Writes the new tables, and then the manifest. A crash before the manifest is synced leaves the old tree intact.
    pub(super) fn start_merge(&mut self, job: Job, fx: &mut Fx<'_, Self>) -> PendingMerge {
        let mut levels = self.tree.levels.clone();
        levels.resize(levels.len().max(job.target + 1), Vec::new());
        let mut inputs = match job.source {
            _ if job.is_full => levels.iter_mut().flat_map(take).collect(),
            Some(level) => take(&mut levels[level]),
            None => Vec::new(),
        };
        if fx.config().compaction == Strategy::Leveled {
            // This is the cost of leveling: the run that is already there is rewritten too.
            inputs.append(&mut levels[job.target]);
        }
        let flushed = if job.source.is_none() { self.entries_to_flush(fx) } else { Vec::new() };
        let mut merged = Merged {
            source: job.source.map(|level| level as u32),
            target: job.target as u32,
            entries_in: flushed.len() as u64 + inputs.iter().map(Run::entry_count).sum::<u64>(),
            entries_written: 0,
        };

        let mut obsolete = Vec::new();
        if flushed.is_empty() && inputs.len() == 1 && !job.is_full {
            // There is nothing to merge with, so the run moves down as it is.
            levels[job.target] = inputs;
        } else {
            let mut entries = merge([flushed].into_iter().chain(inputs.iter().map(Run::entries)));
            // A tombstone must stay as long as an older run could hold its key.
            let is_oldest = levels[job.target..].iter().all(Vec::is_empty);
            if is_oldest || bug!(fx, drops_tombstones_early) {
                entries.retain(|(_, value)| value.is_some());
            }
            if !entries.is_empty() {
                levels[job.target].insert(0, self.write_run(&entries, fx));
            }
            merged.entries_written = entries.len() as u64;
            obsolete.extend(inputs.iter().flat_map(|run| &run.tables).map(|table| table.number()));
        }

        let wal_start = if job.source.is_none() { self.wal.end } else { self.wal.start };
        let generated = self.workload.generated;
        fx.save(Cell::Manifest(Manifest { levels: file_numbers(&levels), wal_start, generated }));
        PendingMerge { levels, obsolete, merged }
    }

    /// The manifest is durable: switches to the new runs, and deletes what they replace.
    pub(super) fn finish_merge(&mut self, pending: PendingMerge, fx: &mut Fx<'_, Self>) {
        self.tree.levels = pending.levels;
        if pending.merged.source.is_none() {
            self.tree.memtable = Memtable::default();
            self.wal.discard_before(self.wal.end, fx);
        }
        for number in pending.obsolete {
            fx.save(Cell::DeleteTable(number));
        }
        fx.note(Note::Merged { merged: pending.merged });
    }

    fn entries_to_flush(&self, fx: &Fx<'_, Self>) -> Vec<Entry> {
        let mut entries: Vec<Entry> = self.tree.memtable.entries().collect();
        if bug!(fx, unsorted_flush) {
            // The entries come in the order of a hash table.
            entries.sort_unstable_by_key(|(key, _)| StableHasher::of(key));
        }
        entries
    }

    fn write_run(&mut self, entries: &[Entry], fx: &mut Fx<'_, Self>) -> Run {
        let tables = (entries.len() as u64 / (2 * fx.config().memtable_entries)).clamp(1, TABLES_PER_RUN_MAX);
        let chunks = entries.chunks(entries.len().div_ceil(tables as usize));
        Run { tables: chunks.map(|chunk| self.write_table(chunk, fx)).collect() }
    }

    fn write_table(&mut self, entries: &[Entry], fx: &mut Fx<'_, Self>) -> Rc<Table> {
        let mut index = sparse_index(entries);
        if bug!(fx, offset_before_flush) {
            // Each offset is the length of the file, but all blocks are still in the write buffer.
            for block in &mut index {
                block.offset = 0;
            }
        }
        let table = Rc::new(Table::new(self.next_file, entries.to_vec(), index, fx.config().bloom_bits));
        self.next_file += 1;
        fx.save(Cell::Table(table.clone()));
        table
    }
}
