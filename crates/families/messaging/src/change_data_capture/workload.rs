//! The application's writes: random updates, a fixed script, and the user's operations.

use sim::Fx;

use super::database::Database;
use super::table::Key;
use super::table::Kind::{self, Delete, Insert, Update};
use super::{Node, Op, Timer, Workload};

/// RNG stream id.
const DRAW_ROW: u32 = 1;
const SECOND_US: u64 = 1_000_000;

/// The number of rows that can be inserted on top of those that the table starts with.
pub(super) const EXTRA_ROWS: u32 = 12;

/// Each change's commit time and timestamp in seconds, its kind, and its key.
const SCRIPT: [(u64, u64, Kind, u8); 10] = [
    (1, 1, Insert, b'a'),
    (2, 2, Insert, b'b'),
    (3, 3, Update, b'a'),
    (4, 4, Insert, b'c'),
    (5, 5, Delete, b'c'),
    (9, 9, Insert, b'e'),
    (11, 8, Insert, b'd'),
    (12, 9, Insert, b'f'),
    (13, 13, Delete, b'b'),
    (15, 15, Update, b'a'),
];

/// Sets the timer for the next write.
pub(super) fn schedule(fx: &mut Fx<'_, Node>) {
    let (config, now_us) = (fx.config(), fx.monotonic_us());
    let after_us = match config.scenario {
        Workload::Updates => Some(config.write_every_us).filter(|&every_us| every_us > 0),
        Workload::Script => SCRIPT.iter().map(|step| step.0 * SECOND_US).find(|&at| at > now_us).map(|at| at - now_us),
    };
    if let Some(after_us) = after_us {
        fx.set_timer(Timer::Write, after_us);
    }
}

/// Commits the write that is due.
pub(super) fn write(database: &mut Database, fx: &mut Fx<'_, Node>) {
    match fx.config().scenario {
        Workload::Updates => execute(database, Op::Update, fx),
        Workload::Script => {
            let now_us = fx.monotonic_us();
            if let Some(&(_, second, kind, letter)) = SCRIPT.iter().rfind(|step| step.0 * SECOND_US <= now_us) {
                let age_us = now_us - second * SECOND_US;
                database.commit(Key(u32::from(letter - b'a')), kind, fx.wall_us() - age_us, fx);
            }
        }
    }
    schedule(fx);
}

/// Commits an operation, unless there is no row for it.
pub(super) fn execute(database: &mut Database, op: Op, fx: &mut Fx<'_, Node>) {
    let (table, config, now_us) = (&database.table, fx.config(), fx.wall_us());
    let keys = || (0..config.initial_rows() + EXTRA_ROWS).map(Key);
    let unused = || keys().find(|&key| table.version(key).is_none());
    let free = || unused().or_else(|| keys().find(|&key| table.value(key).is_none()));
    let (key, kind, timestamp_us) = match op {
        Op::Insert => (free(), Insert, now_us),
        // The transaction began two polls and two updates ago, so a poll has seen a later row since.
        Op::CommitLate => (free(), Insert, now_us - 2 * (config.poll_us + config.write_every_us)),
        Op::Delete => (table.rows().next().map(|row| row.key), Delete, now_us),
        Op::Update => {
            let index = fx.draw(DRAW_ROW, 0, (table.rows().count() as u64).saturating_sub(1));
            (table.rows().nth(index as usize).map(|row| row.key), Update, now_us)
        }
    };
    if let Some(key) = key {
        database.commit(key, kind, timestamp_us, fx);
    }
}
