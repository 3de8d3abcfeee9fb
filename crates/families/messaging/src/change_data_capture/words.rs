//! Narration: one sentence per step.

use lab::prelude::*;

use super::table::{Change, Kind};
use super::{Msg, Node, Note, Query, Timer};

/// A row's timestamp in µs since the start of the run, unless it is from long before that.
pub(super) fn time_in_run_us(timestamp_us: u64) -> Option<i64> {
    (timestamp_us > 0).then(|| sim::clock::since_start_us(timestamp_us))
}

/// A row's timestamp in seconds, with one decimal.
pub(super) fn seconds(timestamp_us: u64) -> String {
    match time_in_run_us(timestamp_us) {
        Some(time_us) => signed(time_us, |us| format!("{}.{} s", us / 1_000_000, us / 100_000 % 10)),
        None => "long ago".to_owned(),
    }
}

fn committed(Change { key, kind, value, timestamp_us, .. }: Change) -> Narration {
    let timestamp = seconds(timestamp_us);
    match kind {
        Kind::Insert => event(format!("inserts row {key} with timestamp {timestamp}")),
        Kind::Update => event(format!("updates row {key} to {value}")),
        Kind::Delete => milestone(format!("deletes row {key}")),
    }
}

pub(super) fn narrate(record: &Record<Node>, _: &Names) -> Narration {
    let narrate_note = |note: &Note| match *note {
        Note::Committed(change) => committed(change),
        Note::Refused => event("refuses a write").because("too many changes are waiting for the connector or the disk"),
        Note::Polled(0) => event("polls and finds no newer row"),
        Note::Polled(count) => event(format!("polls and finds {}", quantity(count, "newer row"))),
        Note::Resumed(offset) => milestone(format!("resumes after change {}", offset.lsn)),
        Note::Loaded(count) => milestone(format!("loads a snapshot of {}", quantity(count, "row"))),
        Note::Applied(0) => event("ignores a batch").because("it already has those versions"),
        Note::Applied(count) => event(format!("applies {}", quantity(count, "change"))),
    };
    from_notes(record, narrate_note).unwrap_or_else(|| {
        routine(match &record.event {
            Event::Deliver { msg: Msg::Query { query, .. }, .. } => match query {
                Query::Snapshot => "takes a snapshot of the table",
                Query::ReadLog(_) => "looks for new changes in the log",
                Query::ReadSideTable(_) => "looks for new changes in the side table",
                Query::Poll(_) => "looks for rows with a newer timestamp",
            },
            Event::Deliver { msg: Msg::Rows { .. }, .. } => "receives changes",
            Event::Deliver { msg: Msg::Apply { .. }, .. } => "ignores a repeated batch",
            Event::Deliver { .. } => "learns that the copy has a batch",
            Event::Timer { timer: Timer::Poll, .. } => "is due to poll",
            Event::Timer { timer: Timer::Retry, .. } => "repeats its request",
            Event::Timer { timer: Timer::Synced, .. } => "has its writes on disk",
            Event::Boot(_) => "starts",
            _ => "changes nothing",
        })
    })
}
