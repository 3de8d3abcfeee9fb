//! The callout: why the copy is wrong, or why it is not.

use lab::prelude::*;

use super::board::is_lost;
use super::{Context, Fate, fate};
use crate::change_data_capture::oracle::is_copy_removed;
use crate::change_data_capture::table::{Change, Key, Kind};
use crate::change_data_capture::{CONNECTOR, Capture, Config, SINK};

/// The id of the finding that polling skipped a version of a row.
pub const CHANGE_SKIPPED: &str = "change-skipped";

/// The number of later changes for which a captured delete is pointed out.
const DELETE_SHOWN_FOR: usize = 3;

/// The same for a version that polling skipped.
const SKIP_SHOWN_FOR: usize = 6;

/// Explains why the copy will not get a row's latest version.
fn explain_loss(change: &Change, config: &Config) -> (&'static str, String, &'static str) {
    let key = change.key;
    match (config.method(), change.kind) {
        (Capture::Poll, Kind::Delete) => (
            "delete-missed",
            format!("Row {key} is deleted, but the copy keeps it."),
            "A poll returns only rows that exist, so it never sees a delete.",
        ),
        (Capture::Poll, _) if config.bugs.no_order_by => (
            "cursor-jumped",
            format!("The cursor jumped past row {key}."),
            "Without ORDER BY, the limit cut off a row that is older than the newest one returned.",
        ),
        (Capture::Poll, _) => (
            "committed-behind-cursor",
            format!("Row {key} committed behind the cursor."),
            "Polls ask only for later timestamps, so none of them will return this change.",
        ),
        _ if config.bugs.offset_before_apply => (
            "change-lost",
            format!("The change to row {key} is lost."),
            "The connector saved its offset, then crashed before the copy had the change.",
        ),
        _ => (
            "row-never-copied",
            format!("The copy never got row {key}."),
            "The connector started at the end of the log, without a snapshot.",
        ),
    }
}

/// Reports that the copy matches the table again after a fault.
pub fn caught_up() -> Finding {
    let text = "The connector resumed where it had stopped, and brought every row up to date.";
    Finding::at(SINK, "caught-up", "The copy caught up.", text)
}

/// `keys` are the rows on the board.
pub fn callout(keys: &[Key], context: Context<'_>) -> Option<Finding> {
    let LabContext { world, oracle, .. } = context;
    let in_copy = |key: Key| Some(Target::Board(Place::new(0, 1, keys.iter().position(|it| *it == key)? as u64)));
    if is_copy_removed(world) {
        let text = "It was removed with its disk. A new copy would need a new snapshot.";
        return Some(Finding::at(in_copy(*keys.first()?)?, "copy-gone", "The copy is gone.", text));
    }
    let lost = keys.iter().filter(|&&key| is_lost(key, context)).filter_map(|&key| oracle.source.version(key));
    if let Some(change) = lost.max_by_key(|change| change.lsn) {
        let (id, title, text) = explain_loss(change, world.config());
        return Some(Finding::at(in_copy(change.key)?, id, title, text).keyed(change.key.0.into()));
    }
    if !world.is_up(CONNECTOR) {
        let text = match world.config().method() {
            Capture::Log => "The database keeps its log until the connector resumes from its saved offset.",
            Capture::Trigger => "The changes wait in the side table until it is back.",
            Capture::Poll => "Once it is back, it will see only the latest version of each row.",
        };
        return Some(Finding::at(CONNECTOR, "connector-down", "The connector is down.", text));
    }
    if world.config().method() == Capture::Poll {
        let mut newest = oracle.recent.iter().rev().take(SKIP_SHOWN_FOR);
        newest.find(|it| fate(it, context) == Fate::Missed && it.change.kind != Kind::Delete)?;
        let text = "A poll sees only the latest version of a row, so it misses the versions in between.";
        return Some(Finding::at(CONNECTOR, CHANGE_SKIPPED, "Polling skipped a change.", text));
    }
    let mut newest = oracle.recent.iter().rev().take(DELETE_SHOWN_FOR);
    let deleted = newest.find(|it| it.change.kind == Kind::Delete && fate(it, context) == Fate::Captured)?.change.key;
    let text = "A delete is recorded like any other change, so the connector can pass it on.";
    let callout = Finding::at(in_copy(deleted)?, "delete-copied", format!("The copy deleted row {deleted} too."), text)
        .keyed(deleted.0.into());
    oracle.copy.value(deleted).is_none().then_some(callout)
}
