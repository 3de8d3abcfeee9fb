//! The stage: the write-ahead log, the tree with a lookup falling through it, and the three amplifications.

mod answers;
mod callout;
mod levels;

use std::collections::VecDeque;

use algorithms::bounded::LastN;
use lab::prelude::*;
use sim::Write;

use super::lab::{LsmLab, PACE, activity};
use super::oracle::{LsmMetrics, LsmOracle};
use super::store::Task;
use super::tree::Tree;
use super::words::count;
use super::workload::key_name;
use super::{Entry, Key, Memtable, Merged, Msg, Note, Op, STORE, Search, Store};
use answers::WriteCost;
use levels::Levels;

/// The parts of the board.
const WAL: usize = 0;
const TREE: usize = 1;

/// The ids of the buttons.
pub(super) const PUT: u32 = 0;
pub(super) const FILL: u32 = 1;
pub(super) const GET: u32 = 2;
pub(super) const MISS: u32 = 3;
pub(super) const DELETE: u32 = 4;
pub(super) const SCAN: u32 = 5;
pub(super) const COMPACT: u32 = 6;

const WAL_CELLS: usize = 12;
const FILL_PUTS: u64 = 20;
/// The length of an animation.
const MOVE_US: u64 = 14_000;

/// The hues of newly written data and of tombstones.
const NEW_HUE: Option<u32> = Some(0);
const TOMBSTONE_HUE: Option<u32> = Some(3);

/// The latest lookup, for as long as the tree that it searched is unchanged.
#[derive(Clone)]
struct Lookup {
    key: Key,
    /// The answers of the runs so far, newest first.
    searches: Vec<Search>,
    /// The time of the response.
    done_us: Option<u64>,
}

impl Lookup {
    fn blocks_read(&self) -> u64 {
        self.searches.iter().filter(|search| search.read_block()).count() as u64
    }
}

/// The entries that a scan stepped over in the memtable or in one run.
#[derive(Clone, Copy)]
struct ScannedRun {
    entries: u64,
    tombstones: u64,
}

impl ScannedRun {
    fn of(entries: &[Entry]) -> Self {
        let tombstones = entries.iter().filter(|(_, value)| value.is_none()).count() as u64;
        Self { entries: entries.len() as u64, tombstones }
    }
}

#[derive(Clone)]
pub(super) struct LsmScene {
    lookup: Option<Lookup>,
    /// The latest scan, until the next request: the memtable first, and then each run.
    scan: Option<Vec<ScannedRun>>,
    scan_times_us: LastN<u64, 12>,
    /// The latest events of each kind, with their times.
    write: Option<(u64, Entry)>,
    merge: Option<(u64, Merged)>,
    compaction: Option<(u64, Merged)>,
    /// The work that has followed the latest command, if that was a write.
    write_cost: Option<WriteCost>,
    /// The time of the latest restart, and the number of records that it replayed.
    recovery: Option<(u64, u64)>,
    /// The newest records of the WAL, and the position after them. Those beyond the disk's end are not synced.
    appended: VecDeque<Entry>,
    appended_end: u64,
    /// A copy of the memtable, to show what a crash took.
    memtable: Memtable,
    /// Both in tenths. Lookups and merges are too rare for the window.
    blocks_per_lookup: LastN<u64, 5>,
    entries_per_write: Level,
}

impl LsmScene {
    pub fn new() -> Self {
        Self {
            lookup: None,
            scan: None,
            scan_times_us: LastN::new(),
            write: None,
            merge: None,
            compaction: None,
            write_cost: None,
            recovery: None,
            appended: VecDeque::new(),
            appended_end: 0,
            memtable: Memtable::default(),
            blocks_per_lookup: LastN::new(),
            entries_per_write: Level::new(PACE.window_us),
        }
    }

    /// The entries written to files per write. It is unknown until a merge has written some.
    fn write_amplification(&self, now_us: u64) -> Headline {
        let history = self.entries_per_write.history(now_us);
        Headline::formatted("Write amplification", history, |mean| {
            if mean == 0 { "–".to_owned() } else { tenths(mean) + "×" }
        })
    }

    /// The cost of reads. Where scans take time, they are the reads of interest.
    fn read_cost(&self, world: &World<Store>) -> Headline {
        if world.config().scan_step_us > 0 {
            let headline = Headline::duration("Latest scan", self.scan_times_us.iter().copied().collect());
            return if self.scan_times_us.iter().next().is_none() { headline.showing("–") } else { headline };
        }
        let history: Vec<u64> = self.blocks_per_lookup.iter().copied().collect();
        let mean = history.iter().sum::<u64>().checked_div(history.len() as u64);
        Headline::count("Files per lookup", history).showing(mean.map_or("–".into(), tenths))
    }

    fn observe_note(&mut self, now_us: u64, note: &Note, store: &Store, metrics: &LsmMetrics) {
        self.scan = None;
        if let Some(cost) = &mut self.write_cost {
            cost.observe(note);
        }
        match *note {
            Note::Recovered { replayed, .. } => {
                self.recovery = Some((now_us, replayed));
                self.appended_end = store.wal.end;
                self.memtable = store.tree.memtable.clone();
            }
            Note::Written { entry, .. } => {
                self.lookup = None;
                self.write = Some((now_us, entry));
                self.memtable.insert(entry);
            }
            Note::LookupStarted(key) => self.lookup = Some(Lookup { key, searches: Vec::new(), done_us: None }),
            Note::Searched { search, .. } => {
                if let Some(lookup) = &mut self.lookup {
                    lookup.searches.push(search);
                }
            }
            Note::Read { .. } => {
                if let Some(lookup) = &mut self.lookup {
                    lookup.done_us = Some(now_us);
                    self.blocks_per_lookup.push(10 * lookup.blocks_read());
                }
            }
            Note::Merged { merged } => {
                self.lookup = None;
                self.merge = Some((now_us, merged));

                if merged.source.is_none() {
                    self.memtable = Memtable::default();
                }
                if merged.source.is_some() || recent(self.compaction, now_us).is_none() {
                    self.compaction = Some((now_us, merged));
                }
            }
            Note::Probed { keys, counts } => {
                self.blocks_per_lookup.push(10 * counts.blocks_read / keys.max(1));
            }
            Note::ScanStarted => (self.lookup, self.compaction) = (None, None),
            Note::Scanned { low, high, .. } => {
                self.lookup = None;
                self.scan = Some(store.tree.entries_scanned(low, high).iter().map(|it| ScannedRun::of(it)).collect());
                self.scan_times_us.push(1_000 * metrics.scan_ms);
            }
        }
    }

    fn wal(&self, world: &World<Store>) -> Strips {
        let disk = world.disk(STORE);
        let is_up = world.node(STORE).is_some();
        let state = if is_up { CellState::Pending } else { CellState::Lost };
        let unsynced = self.appended_end.saturating_sub(disk.end()).min(WAL_CELLS as u64) as usize;
        let synced = &disk.entries()[disk.entries().len().saturating_sub(WAL_CELLS - unsynced)..];
        let pending = self.appended.iter().skip(self.appended.len().saturating_sub(unsynced));
        let cells = synced.iter().map(|record| entry_cell(record.entry));
        let cells: Vec<_> = cells.chain(pending.map(|&entry| entry_cell(entry).state(state))).collect();
        let row = Strip {
            follow: Some(cells.len() as u64),
            capacity: Some(world.config().memtable_entries.min(WAL_CELLS as u64).max(cells.len() as u64) as usize),
            cells,
            ..Strip::default()
        };
        Strips { columns: WAL_CELLS, chars: 6, rows: vec![row], ..Strips::default() }
    }

    fn moves(&self, levels: &Levels<'_>, wal_cells: usize) -> Vec<Move> {
        let glide = |at_us, from, to, text| Move { from, to, text, hue: NEW_HUE, at_us, lasts_us: MOVE_US };
        let mut moves = Vec::new();
        if let Some((at_us, entry)) = self.write {
            let (from, to) =
                (Place::new(WAL, 0, wal_cells.saturating_sub(1) as u64), levels.place_in_memtable(entry.0));
            moves.push(glide(at_us, from, to, entry_cell(entry).text));
        }
        if let Some((at_us, merged)) = self.merge {
            let from = Place::new(TREE, merged.source.map_or(0, |level| levels.row_of_level(level)), 500);
            let to = Place::new(TREE, levels.row_of_level(merged.target), 500);
            moves.push(glide(at_us, from, to, count(merged.entries_in, "entry")));
        }
        moves
    }
}

/// The event, unless it is too old to show.
fn recent<T>(event: Option<(u64, T)>, now_us: u64) -> Option<T> {
    let (at_us, event) = event?;
    (now_us < at_us + PACE.callout_us).then_some(event)
}

/// A key in a cell. A tombstone has a cross, and a long key keeps its two ends.
fn entry_cell((key, value): Entry) -> Cell {
    let mut chars: Vec<char> = key.to_string().chars().collect();
    if chars.len() > 5 {
        chars.drain(3..chars.len() - 2);
        chars[2] = '·';
    }
    let text: String = chars.into_iter().collect();
    if value.is_some() { Cell::new(text, None) } else { Cell::new(format!("×{text}"), TOMBSTONE_HUE) }
}

const fn ratio_in_tenths(part: u64, whole: u64) -> Option<u64> {
    (10 * part + whole / 2).checked_div(whole)
}

fn tenths(value: u64) -> String {
    format!("{}.{}", value / 10, value % 10)
}

/// Read, write and space amplification over the whole run.
fn meters(metrics: &LsmMetrics) -> Strips {
    let ratio = |part: u64, whole: u64| ratio_in_tenths(part, whole).map_or("–".into(), |it| tenths(it) + "×");
    let values = [
        count(metrics.runs, "run"),
        ratio(metrics.entries_written, metrics.writes),
        ratio(metrics.entries_on_disk, metrics.live_keys),
    ];
    let row =
        Strip { label: "Amplification".into(), cells: values.map(|it| Cell::new(it, None)).into(), ..Strip::default() };
    let headings = vec!["Read".into(), "Write".into(), "Space".into()];
    Strips { columns: 3, chars: 7, label_chars: 13, headings, rows: vec![row], ..Strips::default() }
}

fn status(store: &Store, oracle: &LsmOracle) -> Option<Status> {
    if oracle.mismatch.is_some() {
        return Some(Status::new(StatusKind::Trouble, "Wrong data"));
    }
    let text = match store.task.as_ref()? {
        Task::Merging(pending) if pending.merged.source.is_some() => "Compacting",
        Task::Merging(_) => "Flushing",
        Task::Scanning { .. } => "Scanning",
        _ => return None,
    };
    Some(Status::new(StatusKind::Blocked, text))
}

impl SceneModel<LsmLab> for LsmScene {
    fn observe(&mut self, record: &Record<Store>, context: LabContext<'_, LsmLab>) {
        let Some(store) = context.world.node(STORE) else {
            (self.lookup, self.write, self.merge, self.compaction) = (None, None, None, None);
            self.scan = None;
            self.write_cost = None;
            return;
        };
        if let Event::Command(command) = &record.event {
            self.write_cost = WriteCost::after(command, record.time_us);
        }
        if matches!(record.event, Event::Command(Command::Set { .. })) {
            self.blocks_per_lookup.clear();
        }
        if record.event.node() != Some(STORE) {
            return;
        }
        let LsmMetrics { entries_written, writes, .. } = context.oracle.metrics;
        self.entries_per_write.set(record.time_us, ratio_in_tenths(entries_written, writes).unwrap_or(0));
        for outcome in &record.outcomes {
            match outcome {
                Outcome::Noted(note) => self.observe_note(record.time_us, note, store, &context.oracle.metrics),
                Outcome::Wrote { write: Write::Append(logged), .. } => {
                    if self.appended.len() == WAL_CELLS {
                        self.appended.pop_front();
                    }
                    self.appended.push_back(logged.entry);
                    self.appended_end = store.wal.end;
                }
                _ => {}
            }
        }
    }

    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("Database", NodeKind::Database)
    }

    fn scene(&self, context: LabContext<'_, LsmLab>) -> Scene {
        let LabContext { world, oracle, .. } = context;
        let (store, now_us) = (world.node(STORE), world.time_us());
        let on_disk = Tree::open(world.disk(STORE));
        let levels = Levels::new(self, store.map_or(&on_disk, |store| &store.tree), context);
        let wal = self.wal(world);
        let button = |text, id, label: &str| Button::new(text, Press::new(id, label).enabled_if(store.is_some()));
        let buttons = if world.config().scan_step_us > 0 {
            vec![button("Scan", SCAN, "Scan from a to z"), button("Compact", COMPACT, "Merge all runs into one")]
        } else {
            vec![
                button("Get", GET, "Get a key"),
                button("Miss", MISS, "Get a key that does not exist"),
                button("Delete", DELETE, "Delete the last key that was read, and get it again"),
            ]
        };
        let is_falling = self.lookup.as_ref().is_some_and(|lookup| lookup.done_us.is_none());
        Scene {
            cards: vec![Card {
                status: store.and_then(|store| status(store, oracle)),
                ..Card::new(STORE.index(), 0).role("store").label(store.map(activity))
            }],
            moves: self.moves(&levels, wal.rows[0].cells.len()),
            board: vec![
                BoardPart::new("Write-ahead log, on disk", Content::Strips(wal))
                    .button(button("Put", PUT, "Put a key"))
                    .button(button("Put 20", FILL, "Put 20 keys")),
                BoardPart { buttons, ..BoardPart::new("Runs: one bar per file", Content::Ranges(levels.ranges())) }
                    .on_new_row(),
                BoardPart::new("", Content::Strips(meters(&oracle.metrics))).on_new_row(),
            ],
            headlines: vec![self.read_cost(world), self.write_amplification(now_us)],
            controls: vec![
                Control::switch("compaction", "Compaction"),
                Control::slider("bloom-bits", "Filter bits per key", (0, 16), 1),
            ],
            key_moment: is_falling && self.lookup.as_ref().is_some_and(|lookup| levels.is_last_step(lookup)),
            ..Scene::default()
        }
    }

    fn callout(&self, context: LabContext<'_, LsmLab>) -> Option<Finding> {
        callout::choose(self, context)
    }

    fn answers(&self) -> Option<&dyn Answers<LsmLab>> {
        Some(self)
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        match *msg {}
    }

    fn act(&self, id: u32, _: u64, LabContext { world, oracle, .. }: LabContext<'_, LsmLab>) -> Reaction {
        let written = oracle.metrics.writes.clamp(1, world.config().keys);
        let key = key_name(sim::hash::mix(world.net().step_count()) % written);
        let ops = match id {
            PUT => vec![Op::Put(key, oracle.metrics.writes % 1_000)],
            FILL => vec![Op::Fill(FILL_PUTS)],
            GET => vec![Op::Get(key)],
            // The workload has no plurals.
            MISS => vec![Op::Get(key + "s")],
            DELETE => {
                let key = self.lookup.as_ref().map_or(key, |lookup| lookup.key.to_string());
                vec![Op::Delete(key.clone()), Op::Get(key)]
            }
            SCAN => vec![Op::Scan("a".into(), "z".into())],
            COMPACT => vec![Op::Compact],
            _ => Vec::new(),
        };
        Reaction::Commands(ops.into_iter().map(|op| cmd::request("n1", op)).collect())
    }

    fn access(&self, record: &Record<Store>, _: LabContext<'_, LsmLab>) -> Option<Access> {
        let crate::lsm_tree::Reply::Value(value) = record.reply()? else { return None };
        Some(Access::Read(lab::info::scenario::register(*value)))
    }
}
