//! Narration: one sentence per step.

use lab::prelude::*;

use super::{Merged, Note, Search, Store, Timer};

/// A count with its noun: "1 file", "2 files".
pub(super) fn count(number: u64, noun: &str) -> String {
    match (number, noun) {
        (1, _) => format!("1 {noun}"),
        (_, "entry") => format!("{number} entries"),
        _ => format!("{number} {noun}s"),
    }
}

pub(super) fn narrate(record: &Record<Store>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names)).unwrap_or_else(|| {
        let writes = record.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Wrote { .. }));
        match record.event {
            Event::Boot(_) => routine("starts with an empty tree"),
            _ if writes => routine("writes to disk and waits for the sync"),
            Event::Timer { timer: Timer::Load, .. } => routine("writes nothing to disk for the background client"),
            Event::Timer { .. } => routine("has shortened the write-ahead log"),
            _ if record.reply() == Some(&super::Reply::Busy) => {
                event("rejects a request").because("too many are waiting")
            }
            _ => routine("queues a request"),
        }
    })
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    match *note {
        Note::Recovered { replayed, orphans } => {
            let (records, files) = (count(replayed, "log record"), count(orphans, "leftover file"));
            milestone(format!("replays {records} and deletes {files}"))
        }
        Note::Written { entry: (key, value), background } => {
            let action = value.map_or_else(
                || format!("writes a tombstone for {key}"),
                |it| format!("puts {key} = {}", names.datum(it)),
            );
            if background { routine(action) } else { event(action) }
        }
        Note::LookupStarted(key) => routine(format!("looks for {key} in the memtable")),
        Note::Searched { key, level, search } => {
            let run = format!("a run on level {}", level + 1);
            match search {
                Search::OutOfRange => routine(format!("skips {run}")).because(format!("{key} is outside its range")),
                Search::FilteredOut => routine(format!("skips {run}")).because(format!("the filter rules out {key}")),
                Search::FalsePositive => event(format!("reads a block of {run}, which does not have {key}")),
                Search::Found(_) => routine(format!("finds {key} in {run}")),
            }
        }
        Note::Read { entry: (key, Some(value)), .. } => milestone(format!("reads {key} = {}", names.datum(value))),
        Note::Read { entry: (key, None), .. } => milestone(format!("finds no value for {key}")),
        Note::ScanStarted => routine("starts a scan"),
        Note::Scanned { low, high, ref entries } => {
            event(format!("scans from {low} to {high} and returns {}", count(entries.len() as u64, "key")))
        }
        Note::Probed { keys, counts } => milestone(format!(
            "looks up {} and reads {}",
            count(keys, "absent key"),
            count(counts.blocks_read, "block")
        )),
        Note::Merged { merged: Merged { source, target, entries_written, .. } } => {
            let written = count(entries_written, "entry");
            match source {
                None => event(format!("flushes the memtable to level 1, writing {written}")),
                Some(level) if level == target => {
                    event(format!("merges runs into level {}, writing {written}", target + 1))
                }
                Some(level) => {
                    event(format!("compacts level {} into level {}, writing {written}", level + 1, target + 1))
                }
            }
        }
    }
}
