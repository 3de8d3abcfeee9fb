//! The board: the table's rows above the copy's, and the recent changes.

use lab::prelude::*;
use sim::clock::{WALL_AT_START_US, since_start_us};

use super::{Context, Fate, change_text, fate};
use crate::change_data_capture::connector::Phase;
use crate::change_data_capture::oracle::{Commit, is_copy_removed};
use crate::change_data_capture::table::{Change, Key, Kind};
use crate::change_data_capture::words::seconds;
use crate::change_data_capture::workload::EXTRA_ROWS;
use crate::change_data_capture::{CONNECTOR, Capture, Cell as DiskCell, Config, DATABASE, Node};

/// The number of rows that are shown.
const COLUMNS: usize = 8;
/// The number of polling intervals on the time axis.
const POLLS_SHOWN: u64 = 5;

/// Returns whether the copy will keep a wrong row until that row changes again.
pub fn is_lost(key: Key, context: Context<'_>) -> bool {
    let LabContext { world, oracle, .. } = context;
    let Some(latest) = oracle.source.version(key).filter(|_| oracle.wrong.contains_key(&key)) else { return false };
    if is_copy_removed(world) {
        return true;
    }
    if world.config().method() == Capture::Poll {
        return oracle.is_hidden_from_polls(latest);
    }
    // The connector has moved past the change, and is not delivering it.
    let connector = world.node(CONNECTOR).and_then(Node::connector);
    let offset = connector.filter(|it| matches!(it.phase, Phase::Reading(_))).and_then(|it| it.offset);
    let has_passed = world.config().method() == Capture::Log && offset.is_some_and(|it| it.lsn >= latest.lsn);
    has_passed || latest.lsn < oracle.copied_lsn
}

/// Returns the keys of the rows to show, in order. If there are too many, those that are lost come first.
pub fn shown_keys(context: Context<'_>) -> Vec<Key> {
    let oracle = context.oracle;
    let keys = || oracle.source.versions().map(|row| row.key);
    let lost = keys().filter(|&key| is_lost(key, context));
    let mut keys: Vec<Key> = lost.chain(keys().filter(|&key| !is_lost(key, context))).take(COLUMNS).collect();
    keys.sort_unstable();
    keys
}

/// The characters that a change's text can have.
fn chars(config: &Config) -> usize {
    Key(config.initial_rows() + EXTRA_ROWS).to_string().len() + 3
}

fn key_hue(key: Key) -> Option<u32> {
    hue(u64::from(key.0) + 1)
}

fn row_cell(row: Option<&Change>) -> Cell {
    match row.filter(|row| row.kind != Kind::Delete) {
        Some(row) => Cell::new(change_text(row), key_hue(row.key)),
        None => Cell::default().state(CellState::Hollow),
    }
}

pub fn rows(keys: &[Key], context: Context<'_>) -> BoardPart {
    let LabContext { world, oracle, names, .. } = context;
    let copied = |&key: &Key| {
        let cell = row_cell(oracle.copy.version(key));
        match (is_lost(key, context), oracle.wrong.contains_key(&key)) {
            (true, _) if cell.text.is_empty() => Cell::new(format!("no {key}"), None).state(CellState::AtRisk),
            (true, _) => cell.state(CellState::AtRisk),
            (false, true) if !cell.text.is_empty() => cell.state(CellState::Pending),
            (false, _) => cell,
        }
    };
    let more = (oracle.source.versions().count() - keys.len()) as u64;
    let strip = |label: &str, cells| Strip { label: label.into(), cells, more, ..Strip::default() };
    let table = keys.iter().map(|&key| row_cell(oracle.source.version(key))).collect();
    let rows = vec![strip("Table", table), strip(&names.in_prose("Copy"), keys.iter().map(copied).collect())];
    let strips = Strips { columns: COLUMNS, chars: chars(world.config()), label_chars: 5, rows, ..Strips::default() };
    BoardPart::new("Rows", Content::Strips(strips))
}

fn change_cell(commit: &Commit, context: Context<'_>) -> Cell {
    let state = match fate(commit, context) {
        Fate::Captured => CellState::Plain,
        Fate::Waiting => CellState::Pending,
        Fate::Missed => CellState::AtRisk,
    };
    Cell::new(change_text(&commit.change), key_hue(commit.change.key)).state(state)
}

/// The changes as the connector finds them.
pub fn changes(context: Context<'_>) -> BoardPart {
    let part = match context.world.config().method() {
        Capture::Log => log(context),
        Capture::Trigger => side_table(context),
        Capture::Poll => time_axis(context),
    };
    part.on_new_row()
}

fn single_strip(title: &str, strip: Strip, config: &Config) -> BoardPart {
    let strips =
        Strips { columns: COLUMNS, chars: chars(config), label_chars: 5, rows: vec![strip], ..Strips::default() };
    BoardPart::new(title, Content::Strips(strips))
}

fn log(context: Context<'_>) -> BoardPart {
    let LabContext { world, oracle, .. } = context;
    let saved = sim::cell!(world.disk(CONNECTOR), DiskCell::Offset);
    let cursor = StripCursor {
        label: "saved offset".into(),
        before: saved.map_or(0, |it| it.lsn) + 1,
        ..StripCursor::default()
    };
    let strip = Strip {
        label: "Log".into(),
        first: oracle.recent.front().map_or(1, |commit| commit.change.lsn),
        cells: oracle.recent.iter().map(|commit| change_cell(commit, context)).collect(),
        follow: Some(oracle.metrics.changes + 1),
        cursors: vec![cursor],
        ..Strip::default()
    };
    single_strip("Transaction log, in commit order", strip, world.config())
}

fn side_table(LabContext { world, .. }: Context<'_>) -> BoardPart {
    let backlog = world.node(DATABASE).and_then(Node::database).map(|database| &database.backlog);
    let shown = backlog.into_iter().flatten().take(COLUMNS);
    let cells: Vec<Cell> = shown.map(|change| Cell::new(change_text(change), key_hue(change.key))).collect();
    let more = (backlog.map_or(0, |it| it.len()) - cells.len()) as u64;
    let strip = Strip { label: "To do".into(), cells, more, ..Strip::default() };
    single_strip("Side table, filled by triggers", strip, world.config())
}

/// Changes by timestamp. The axis moves on by whole polling intervals.
fn time_axis(context: Context<'_>) -> BoardPart {
    let LabContext { world, oracle, .. } = context;
    let config = world.config();
    let (unit_us, polls) = (config.poll_us.max(1_000_000), if config.poll_us > 5_000_000 { 2 } else { POLLS_SHOWN });
    let timestamps = || oracle.recent.iter().map(|commit| commit.change.timestamp_us);
    let newest_us = timestamps().max().unwrap_or(WALL_AT_START_US);
    let oldest_us = timestamps().fold(WALL_AT_START_US, u64::min);
    let interval_start =
        |time_us: u64| time_us - since_start_us(time_us).rem_euclid(unit_us.cast_signed()).cast_unsigned();
    let start_us = (interval_start(newest_us) - (polls - 1) * unit_us).max(interval_start(oldest_us));
    let position = |time_us: u64| (time_us.saturating_sub(start_us) * 1_000 / (polls * unit_us)).min(1_000) as u32;
    let row = |label: &str, wanted: Fate| {
        let commits = oracle.recent.iter().rev().filter(|commit| fate(commit, context) == wanted);
        // A change that is still missing stays at the left edge.
        let shown = commits.filter(|it| {
            it.change.timestamp_us >= start_us || wanted == Fate::Missed && is_lost(it.change.key, context)
        });
        let keys = shown.map(|commit| (change_cell(commit, context), position(commit.change.timestamp_us)));
        BarRow { label: label.into(), keys: keys.collect(), ..BarRow::default() }
    };
    let mut rows = vec![row("Captured", Fate::Captured), row("Waiting", Fate::Waiting), row("Missed", Fate::Missed)];
    // The cursor's line goes down to the last row that has a result.
    rows[2].result = Some((Verdict::Neutral, String::new()));
    let offset = world.node(CONNECTOR).and_then(Node::connector).and_then(|it| it.offset);
    let cursor_us = offset.map_or(oracle.copied_timestamp_us, |it| it.timestamp_us);
    let probe = Some((format!("cursor {}", seconds(cursor_us)), position(cursor_us)));
    let ranges = Ranges { rows, label_chars: 8, probe, ..Ranges::default() };
    BoardPart::new("Changes by timestamp: a poll looks right of the cursor", Content::Ranges(ranges))
}
