//! The tree as rows of key ranges: the memtable, then one row per run in the order in which a read checks them.

use lab::prelude::*;

use super::super::lab::LsmLab;
use super::super::oracle::Mismatch;
use super::super::store::Task;
use super::super::tree::Tree;
use super::super::words::count;
use super::super::workload::WORDS;
use super::super::{Entry, Key, Run, STORE, Search, Store, Table};
use super::{Lookup, LsmScene, NEW_HUE, ScannedRun, TOMBSTONE_HUE, TREE, entry_cell, recent};

/// The rows below the memtable. The last one stands for all runs that do not fit.
const RUN_ROWS: usize = 6;
/// A bar extends this far beyond its keys, so that a lookup of its first key lands on it.
const BAR_MARGIN: u32 = 5;
/// The most memtable keys that are drawn.
const KEYS_MAX: usize = 32;

/// The width of a key's cell on a phone, on the scale of [`position`].
const KEY_WIDTH: u32 = 250;

/// A key's position from 0 to 1,000. The workload's words are spaced evenly, clear of the results on the right.
fn position(key: Key) -> u32 {
    let rank = WORDS.partition_point(|word| Key::new(word) <= key);
    (rank * 960 / (WORDS.len() + 1)) as u32
}

pub(super) fn place(row: usize, key: Key) -> Place {
    Place::new(TREE, row, position(key).into())
}

/// Moves ascending positions apart until their cells do not overlap, if all of them fit in a row.
fn spread(positions: &mut [u32]) {
    if !(2..=1_000 / KEY_WIDTH as usize).contains(&positions.len()) {
        return;
    }

    let mut lowest = KEY_WIDTH / 2;
    for position in positions.iter_mut() {
        *position = lowest.max(*position);
        lowest = *position + KEY_WIDTH;
    }

    let mut highest = 1_000 - KEY_WIDTH / 2;
    for position in positions.iter_mut().rev() {
        *position = highest.min(*position);
        highest = position.saturating_sub(KEY_WIDTH);
    }
}

/// A row below the memtable: a run, or an empty level.
struct RunRow<'a> {
    level: u32,
    /// The run and its position among all runs.
    run: Option<(usize, &'a Run)>,
}

pub(super) struct Levels<'a> {
    scene: &'a LsmScene,
    pub tree: &'a Tree,
    world: &'a World<Store>,
    mismatch: Option<Mismatch>,
    rows: Vec<RunRow<'a>>,
}

impl<'a> Levels<'a> {
    pub fn new(scene: &'a LsmScene, tree: &'a Tree, context: LabContext<'a, LsmLab>) -> Self {
        let mut rows = Vec::new();
        let mut next_level = 0;
        for (index, (level, run)) in tree.runs().enumerate() {
            rows.extend((next_level..level).map(|level| RunRow { level, run: None }));
            rows.push(RunRow { level, run: Some((index, run)) });
            next_level = level + 1;
        }
        while rows.len() > RUN_ROWS
            && let Some(empty) = rows.iter().rposition(|row| row.run.is_none())
        {
            rows.remove(empty);
        }
        let missing = RUN_ROWS.saturating_sub(rows.len());
        rows.extend((next_level..).take(missing).map(|level| RunRow { level, run: None }));
        Self { scene, tree, world: context.world, mismatch: context.oracle.mismatch, rows }
    }

    /// The first row of a level.
    pub fn row_of_level(&self, level: u32) -> usize {
        (1 + self.rows.iter().take_while(|row| row.level < level).count()).min(RUN_ROWS)
    }

    /// The middle of the first file of a level.
    pub fn place_of_level(&self, level: u32) -> Place {
        let table = self.tree.levels.get(level as usize).and_then(|runs| runs.first()?.tables.first());
        let column = table.map_or(500, |table| position(table.first_key()).midpoint(position(table.last_key())));
        Place::new(TREE, self.row_of_level(level), column.into())
    }

    /// The row that a lookup has reached.
    pub fn row_of_lookup(&self, lookup: &Lookup) -> usize {
        let is_last = |row: &RunRow<'_>| row.run.is_some_and(|(index, _)| index + 1 == lookup.searches.len());
        self.rows.iter().position(is_last).map_or(0, |row| (row + 1).min(RUN_ROWS))
    }

    /// Whether a lookup is about to end.
    pub fn is_last_step(&self, lookup: &Lookup) -> bool {
        let next = self.tree.runs().nth(lookup.searches.len());
        next.is_none_or(|(_, run)| matches!(run.search(lookup.key), Search::Found(_)))
    }

    pub fn ranges(&self) -> Ranges {
        let mut rows = vec![self.memtable_row()];
        rows.extend(self.rows.iter().take(RUN_ROWS).map(|row| self.run_row(row)));
        if self.rows.len() > RUN_ROWS {
            rows[RUN_ROWS] = self.overflow_row();
        }
        let probe = self.scene.lookup.as_ref().map(|lookup| (format!("get {}", lookup.key), position(lookup.key)));
        Ranges { rows, label_chars: 9, result_chars: 19, probe, ..Ranges::default() }
    }

    /// The memtable's entries that are drawn, with their positions. A lookup's line needs each key at its true position.
    fn memtable_keys(&self) -> Vec<(Entry, u32)> {
        let entries = self.scene.memtable.entries();
        let stride = entries.len().div_ceil(KEYS_MAX).max(1);
        let mut entries: Vec<Entry> = entries.step_by(stride).collect();
        entries.sort_by_key(|entry| entry.0);

        let mut positions: Vec<u32> = entries.iter().map(|entry| position(entry.0)).collect();
        if self.scene.lookup.is_none() {
            spread(&mut positions);
        }
        entries.into_iter().zip(positions).collect()
    }

    pub fn place_in_memtable(&self, key: Key) -> Place {
        let drawn = self.memtable_keys().into_iter().find(|(entry, _)| entry.0 == key);
        drawn.map_or(place(0, key), |(_, position)| Place::new(TREE, 0, position.into()))
    }

    fn memtable_row(&self) -> BarRow {
        let state = if self.world.node(STORE).is_some() { CellState::Plain } else { CellState::Lost };
        let wanted = self.scene.lookup.as_ref().and_then(|lookup| self.scene.memtable.get(lookup.key));
        // The first key is drawn in full even where others crowd it.
        let first = wanted.map(|entry| (entry, position(entry.0)));
        let keys = first.into_iter().chain(self.memtable_keys()).map(|(entry, position)| {
            let cell = entry_cell(entry).state(state);
            (Cell { hue: cell.hue.or(NEW_HUE), ..cell }, position)
        });
        let result = self.scene.lookup.as_ref().map(|lookup| match wanted {
            Some((_, value)) => self.result(Search::Found(value)),
            None => (Verdict::Neutral, format!("no {}", lookup.key)),
        });
        let result = result.or_else(|| self.scan_result(0));
        BarRow { label: "Memtable".into(), bars: Vec::new(), keys: keys.collect(), result }
    }

    fn run_row(&self, row: &RunRow<'_>) -> BarRow {
        let mut bar_row = BarRow { label: format!("Level {}", row.level + 1), ..BarRow::default() };
        let Some((index, run)) = row.run else { return bar_row };
        let lookup = self.scene.lookup.as_ref();
        let search = lookup.and_then(|lookup| lookup.searches.get(index).copied());
        let merge = recent(self.scene.merge, self.world.time_us());
        let is_newest_of_level = self.tree.runs().position(|(level, _)| level == row.level) == Some(index);
        let is_new = lookup.is_none() && is_newest_of_level && merge.is_some_and(|merged| merged.target == row.level);
        for table in &run.tables {
            let (low, high) = (table.first_key().min(table.last_key()), table.first_key().max(table.last_key()));
            let covers_key = lookup.is_some_and(|lookup| (low..=high).contains(&lookup.key));
            let state = match search {
                Some(Search::Found(_)) if covers_key => CellState::Done,
                Some(Search::FalsePositive) if covers_key => CellState::AtRisk,
                _ if self.is_being_merged(table) => CellState::Waiting,
                _ => CellState::Plain,
            };
            let is_tombstones = table.entries().iter().all(|(_, value)| value.is_none());
            let bar = Bar {
                low: (low.to_string(), position(low).saturating_sub(BAR_MARGIN)),
                high: (high.to_string(), position(high) + BAR_MARGIN),
                text: if is_tombstones { "×".into() } else { String::new() },
                hue: if is_tombstones {
                    TOMBSTONE_HUE
                } else if is_new {
                    NEW_HUE
                } else {
                    None
                },
                state,
                ..Bar::default()
            };
            if covers_key && search.is_none() {
                bar_row.keys.extend(self.hidden_entry(table));
            }
            bar_row.keys.extend(self.misread_entry(table));
            bar_row.bars.push(bar);
        }
        // The bars' keys would collide with a single entry, or with each other in an unsorted run.
        let overlaps = |pair: &[Bar]| pair[0].high.1 > pair[1].low.1 + 2 * BAR_MARGIN;
        if !bar_row.keys.is_empty() || bar_row.bars.windows(2).any(overlaps) {
            for bar in &mut bar_row.bars {
                (bar.low.0, bar.high.0) = Default::default();
            }
        }
        bar_row.result = search.map(|search| self.result(search)).or_else(|| self.scan_result(1 + index));
        bar_row
    }

    /// An older entry for the key of a finished lookup, which the entry that it found shadows.
    fn hidden_entry(&self, table: &Table) -> Option<(Cell, u32)> {
        let Lookup { key, done_us: Some(_), .. } = *self.scene.lookup.as_ref()? else { return None };
        let Search::Found(value) = table.search(key) else { return None };
        Some((entry_cell((key, value)).state(CellState::Lost), position(key)))
    }

    /// The entry behind a wrong result: the one that was returned, or else the one that was missed.
    fn misread_entry(&self, table: &Table) -> Option<(Cell, u32)> {
        let Mismatch { key, expected, actual, .. } = self.mismatch?;
        let entry = (key, actual.or(expected));
        table.entries().contains(&entry).then(|| (entry_cell(entry).state(CellState::AtRisk), position(key)))
    }

    fn overflow_row(&self) -> BarRow {
        let text = count((self.rows.len() - RUN_ROWS + 1) as u64, "more run");
        let bar = Bar { high: (String::new(), 1_000), text, state: CellState::Pending, ..Bar::default() };
        let searches = self.scene.lookup.as_ref().and_then(|lookup| lookup.searches.get(RUN_ROWS - 1..));
        let result = searches.and_then(<[Search]>::last).map(|&search| self.result(search));
        BarRow { label: "Older".into(), bars: vec![bar], keys: Vec::new(), result }
    }

    fn is_being_merged(&self, table: &Table) -> bool {
        let task = self.world.node(STORE).and_then(|store| store.task.as_ref());
        matches!(task, Some(Task::Merging(pending)) if pending.obsolete.contains(&table.number()))
    }

    /// The entries that the latest scan stepped over in the memtable (0) or in a run (from 1).
    fn scan_result(&self, source: usize) -> Option<(Verdict, String)> {
        let text = match *self.scene.scan.as_ref()?.get(source)? {
            ScannedRun { entries: 0, .. } => return None,
            ScannedRun { entries, tombstones } if tombstones == entries => count(tombstones, "tombstone"),
            ScannedRun { entries, .. } => count(entries, "entry"),
        };
        Some((Verdict::Neutral, text))
    }

    /// A run's answer. A narrow window shows only the first word.
    fn result(&self, search: Search) -> (Verdict, String) {
        let (verdict, text) = match search {
            Search::OutOfRange => (Verdict::Neutral, "skipped: out of range"),
            Search::FilteredOut => (Verdict::Neutral, "skipped: filter says no"),
            Search::FalsePositive if self.world.config().bloom_bits == 0 => (Verdict::Bad, "read in vain"),
            Search::FalsePositive => (Verdict::Bad, "miss: false positive"),
            Search::Found(Some(_)) => (Verdict::Good, "found"),
            Search::Found(None) => (Verdict::Neutral, "deleted: tombstone"),
        };
        (verdict, text.into())
    }
}
