//! The checks. They compare the table on the database's disk with the one on the copy's disk.

mod syncs;

use algorithms::bounded::LastN;
use check::works::{Backlogs, Bounds, holds_message};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, Observer, Record, World};

use super::database::UNSYNCED_MAX;
use super::journal::Batch;
use super::table::{Change, Key, Kind, Table};
use super::{CONNECTOR, Capture, Config, DATABASE, Node, Note, RETRY_US, SINK};
use syncs::Syncs;

pub(super) const NO_MISSED_CHANGE: Property = Property::always(
    "no-missed-change",
    "No Missed Change",
    "The connector skips no change, or if it polls, no row's last change",
);
pub(super) const ROW_ORDER: Property =
    Property::always("row-order", "Row Order", "The copy applies a row's changes in commit order");
pub(super) const CONVERGENCE: Property =
    Property::eventually("convergence", "Convergence", "Every row of the copy catches up with the table");
const SNAPSHOT_HAND_OVER: Property = Property::sometimes(
    "snapshot-hand-over",
    "Snapshot Hand-over",
    "The copy goes on from its snapshot to later changes",
);

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [NO_MISSED_CHANGE, ROW_ORDER, CONVERGENCE, SNAPSHOT_HAND_OVER];

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct CaptureMetrics {
    pub changes: u64,
    /// The changes that reached the copy, without those in the snapshot.
    pub captured: u64,
    pub rows_wrong: u64,
    /// The writes that the database refused, because too many changes were unconfirmed or unsynced.
    pub refused: u64,
}

/// A committed change.
#[derive(Clone, Copy, Debug)]
pub(super) struct Commit {
    pub change: Change,
    step: u64,
    /// Whether the copy got it, by itself or in the snapshot.
    pub captured: bool,
}

#[derive(Clone, Debug)]
pub(super) struct CaptureOracle {
    board: Board,
    /// Whether every change is promised. Polling promises only the latest version of each row.
    promises_all: bool,
    /// The unsynced writes of the database and of the copy.
    syncs: [Syncs; 2],
    backlogs: Backlogs,
    pub source: Table,
    pub copy: Table,
    /// The rows that differ, each with the LSN since which it has, and the step of its latest change.
    pub wrong: Map<Key, (u64, Option<u64>)>,
    pub recent: LastN<Commit, 24>,
    /// The LSN of the copy's snapshot.
    snapshot_lsn: Option<u64>,
    /// The highest LSN and timestamp that the copy has.
    pub copied_lsn: u64,
    pub copied_timestamp_us: u64,
    /// The progress that the current deadline started from.
    progress: Option<u64>,
    /// The longest polling interval so far. A timer that was set with it may still be running.
    poll_us_max: u64,
    /// The reason why no deadline applies.
    fault: Option<&'static str>,
    pub metrics: CaptureMetrics,
}

impl CaptureOracle {
    pub fn new(names: Names, config: &Config) -> Self {
        let source = Table::with_rows(config.initial_rows());
        Self {
            board: Board::new(&PROPERTIES, names),
            promises_all: config.capture != Capture::Poll,
            syncs: Default::default(),
            backlogs: Backlogs::default(),
            wrong: source.rows().map(|row| (row.key, (0, None))).collect(),
            source,
            copy: Table::default(),
            recent: LastN::new(),
            snapshot_lsn: None,
            copied_lsn: 0,
            copied_timestamp_us: 0,
            progress: None,
            poll_us_max: 0,
            fault: None,
            metrics: CaptureMetrics::default(),
        }
    }

    fn on_commit(&mut self, change: Change, step: u64) {
        self.source.apply(change);
        self.recent.push(Commit { change, step, captured: false });
        self.metrics.changes += 1;
        if self.source.value(change.key) == self.copy.value(change.key) {
            self.wrong.remove(&change.key);
        } else {
            self.wrong.entry(change.key).or_insert((change.lsn, None)).1 = Some(step);
        }
    }

    fn on_copied(&mut self, at: At, batch: &Batch, step: u64) {
        for &change in batch.changes.iter() {
            if self.copy.version(change.key).is_some_and(|row| row.lsn >= change.lsn) {
                self.board.violate_with(&ROW_ORDER, at, |names| {
                    let text = format!("{} applies an old version of row {}", names.of(SINK), change.key);
                    Reason::new(text).blames([SINK]).cites([step])
                });
            }
            if batch.snapshot_lsn.is_none() {
                self.on_captured(at, change, step);
            }
            self.copy.apply(change);
            self.copied_lsn = self.copied_lsn.max(change.lsn);
            self.copied_timestamp_us = self.copied_timestamp_us.max(change.timestamp_us);
            if self.source.value(change.key) == self.copy.value(change.key) {
                self.wrong.remove(&change.key);
            } else {
                self.wrong.entry(change.key).or_insert((0, None)).0 = change.lsn + 1;
            }
        }
        if let Some(lsn) = batch.snapshot_lsn {
            (self.snapshot_lsn, self.copied_lsn) = (Some(lsn), self.copied_lsn.max(lsn));
            self.recent.iter_mut().filter(|it| it.change.lsn <= lsn).for_each(|it| it.captured = true);
        }
    }

    fn on_captured(&mut self, at: At, change: Change, step: u64) {
        self.metrics.captured += 1;
        if let Some(commit) = self.recent.iter_mut().find(|commit| commit.change.lsn == change.lsn) {
            commit.captured = true;
        }
        let blame = |text: String| Reason::new(text).blames([CONNECTOR]).involves([DATABASE, SINK]).cites([step]);
        if let Some(lsn) = self.snapshot_lsn {
            self.board.see(&SNAPSHOT_HAND_OVER, at, |_| format!("change {} follows the snapshot at {lsn}", change.lsn));
        } else if let Some(key) = self.source.rows().find(|row| row.lsn == 0 && row.key != change.key).map(|it| it.key)
        {
            self.board.violate_with(&NO_MISSED_CHANGE, at, |names| {
                blame(format!("{} delivers change {}, but never copied row {key}", names.of(CONNECTOR), change.lsn))
            });
        }
        let expected = self.copied_lsn + 1;
        if self.promises_all && change.lsn > expected {
            let skipped = self.recent.iter().find(|commit| commit.change.lsn == expected);
            self.board.violate_with(&NO_MISSED_CHANGE, at, |names| {
                let text = format!("{} delivers change {}, but skipped {expected}", names.of(CONNECTOR), change.lsn);
                blame(text).cites(skipped.map(|commit| commit.step))
            });
        }
    }

    /// The copy is gone with its disk, so it lacks every row.
    fn on_copy_removed(&mut self) {
        (self.copy, self.snapshot_lsn) = (Table::default(), None);
        self.wrong = self.source.rows().map(|row| (row.key, (0, None))).collect();
    }

    /// Returns whether no later poll can return a change: it is not newer than the cursor, or it is a delete.
    pub fn is_hidden_from_polls(&self, change: &Change) -> bool {
        self.snapshot_lsn.is_some() && (change.kind == Kind::Delete || change.timestamp_us <= self.copied_timestamp_us)
    }

    /// Whether a row differs, and the connector has moved past its latest change or has no copy to bring it to.
    pub fn is_missed(&self, key: Key, world: &World<Node>) -> bool {
        let is_passed = |change: &Change| match world.config().method() {
            Capture::Poll => self.is_hidden_from_polls(change),
            Capture::Log | Capture::Trigger => change.lsn < self.copied_lsn,
        };
        self.wrong.contains_key(&key) && (is_copy_removed(world) || self.source.version(key).is_some_and(is_passed))
    }

    pub fn missed_rows(&self, world: &World<Node>) -> u64 {
        self.wrong.keys().filter(|&&key| self.is_missed(key, world)).count() as u64
    }

    /// Checks that a poll can still return the latest version of every row that differs.
    fn check_polling(&mut self, at: At) {
        let latest = self.wrong.iter().filter_map(|(key, (_, step))| Some((*self.source.version(*key)?, *step)));
        let Some((change, step)) = latest.into_iter().find(|(change, _)| self.is_hidden_from_polls(change)) else {
            return;
        };
        self.board.violate_with(&NO_MISSED_CHANGE, at, |names| {
            let (connector, key) = (names.of(CONNECTOR), change.key);
            let text = match change.kind {
                Kind::Delete => format!("row {key} is deleted, and no poll of {connector} can see that"),
                _ => format!("row {key} has changed, but its timestamp is not after the cursor of {connector}"),
            };
            Reason::new(text).blames([CONNECTOR]).involves([DATABASE, SINK]).cites(step)
        });
    }

    fn find_fault(&self, world: &World<Node>) -> Option<&'static str> {
        if is_copy_removed(world) {
            return Some("the copy’s disk is gone");
        }
        let bounds = Bounds::configured(world);
        let fault = [DATABASE, SINK].into_iter().find_map(|peer| {
            let is_held = holds_message(world, CONNECTOR, peer) || holds_message(world, peer, CONNECTOR);
            bounds.fault(world, &[CONNECTOR, peer]).or(is_held.then_some("a message is held"))
        });
        let is_catching_up = [DATABASE, CONNECTOR, SINK].into_iter().any(|node| self.backlogs.contains(node));
        fault.or(is_catching_up.then_some("a disk is catching up"))
    }

    /// The deadline restarts whenever the oldest difference is resolved, so a long backlog is no violation.
    fn check_convergence(&mut self, at: At, world: &World<Node>) {
        let oldest = self.wrong.values().map(|(since, _)| *since).min();
        let is_streaming = world.config().method() != Capture::Poll;
        let progress = oldest.map(|oldest| if is_streaming { self.copied_lsn } else { oldest });
        if progress != self.progress || progress.is_none() {
            self.board.meet(&CONVERGENCE);
        }
        self.progress = progress;
        match (progress, self.fault) {
            (None, _) => {}
            (Some(_), Some(fault)) => self.board.excuse(&CONVERGENCE, fault),
            (Some(_), None) => {
                let poll_us = if is_streaming { 0 } else { self.poll_us_max };
                let bound_us = deadline_us(Bounds::configured(world), poll_us);
                let (premise, missing) = ("all three machines work", "a row of the copy is still wrong");
                self.board.wait_for(&CONVERGENCE, at, bound_us, premise, missing, [CONNECTOR, SINK]);
            }
        }
    }
}

pub(super) fn is_copy_removed(world: &World<Node>) -> bool {
    !world.node_ids().any(|node| node == SINK)
}

/// The time for the next poll and two rounds of the connector, each with a retry and a queue at the database's disk.
pub(super) fn deadline_us(bounds: Bounds, poll_us: u64) -> u64 {
    let round_us = RETRY_US + 4 * bounds.way_us + (u64::from(UNSYNCED_MAX) + 8) * bounds.sync_us;
    poll_us + poll_us / 4 + 2 * round_us
}

impl Observer<Node> for CaptureOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.poll_us_max = self.poll_us_max.max(world.config().poll_us);
        let node = record.event.node();
        let synced = match node {
            Some(DATABASE) => self.syncs[0].observe(DATABASE, record, world),
            Some(SINK) => self.syncs[1].observe(SINK, record, world),
            _ => Vec::new(),
        };
        for (batch, step) in &synced {
            if node == Some(SINK) {
                self.on_copied(at, batch, *step);
            } else {
                batch.changes.iter().for_each(|change| self.on_commit(*change, *step));
            }
        }
        if let Event::Command(Command::RemoveNode(SINK)) = record.event {
            self.on_copy_removed();
        }
        // The application runs inside the database node, so this note is the error that it gets.
        self.metrics.refused += record.notes().filter(|note| **note == Note::Refused).count() as u64;
        self.metrics.rows_wrong = self.wrong.len() as u64;
        if !synced.is_empty() && world.config().method() == Capture::Poll {
            self.check_polling(at);
        }
        let caught_up = self.backlogs.observe(record, world);
        let conditions_changed = caught_up || matches!(record.event, Event::Command(_) | Event::Boot(_));
        if conditions_changed {
            self.fault = self.find_fault(world);
            // The settings that the deadline depends on may have changed too.
            self.progress = None;
        }
        if conditions_changed || !synced.is_empty() {
            self.check_convergence(at, world);
        }
    }
}

impl Oracle<Node> for CaptureOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn basis(&self, property: &Property, _now_us: u64) -> String {
        let CaptureMetrics { changes, captured, .. } = self.metrics;
        match *property {
            NO_MISSED_CHANGE if self.promises_all => format!("{captured} of {changes} changes captured"),
            NO_MISSED_CHANGE => {
                format!("{captured} of {changes} captured; polling promises only a row's latest version")
            }
            _ => String::new(),
        }
    }
}
