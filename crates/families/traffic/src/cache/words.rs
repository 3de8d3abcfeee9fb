//! Narrates the steps of the cache lab.

use lab::prelude::*;

use super::{CACHE, DATABASE, Node, Note, Op, SERVERS, Timer};
use crate::serving::lab::narrate_delivery;

/// A key in a sentence: "key 1", or the author's.
pub(super) fn key_name(key: u64, names: &Names) -> String {
    names.datum(format_args!("key {key}"))
}

/// Returns the author's write, such as `x=7`, or else the version with its key.
pub(super) fn version_name(key: u64, version: u64, names: &Names) -> String {
    let label = format!("v{version}");
    if names.has_datum(&label) { names.whole_write(label) } else { format!("{label} of {}", key_name(key, names)) }
}

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names))
        .unwrap_or_else(|| narrate_event(record, names))
        .counted(MESSAGES)
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    match note {
        Note::Reads { key, .. } => routine(format!("asks {} for {}", names.of(CACHE), key_name(*key, names))),
        Note::Fetches(key) => routine(format!("queries {} for {}", names.of(DATABASE), key_name(*key, names))),
        Note::Got { key, version, hit, .. } => routine(format!(
            "reads {} from {}",
            version_name(*key, *version, names),
            names.of(if *hit { CACHE } else { DATABASE })
        )),
        Note::Failed(_) => event("times out on a read").plural("time out on a read"),
        Note::Wrote { key, version } => event(format!("finishes writing {}", version_name(*key, *version, names))),
        Note::Filled { key, readers: 0 } => event(format!("stores {}", key_name(*key, names))),
        Note::Filled { key, readers: 1 } => {
            event(format!("stores {} and answers a waiting read", key_name(*key, names)))
        }
        Note::Filled { key, readers } => {
            event(format!("stores {} and answers {readers} waiting reads", key_name(*key, names)))
        }
        Note::Discarded(key) => event(format!("drops a late reply for {}", key_name(*key, names)))
            .plural(format!("drop a late reply for {}", key_name(*key, names)))
            .because("the read has ended, so it does not fill the cache"),
    }
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => narrate_delivery(names.of(id.from), msg),
        Event::Timer { timer: Timer::Lease(key), .. } => {
            routine(format!("stops waiting for a fill of {}", key_name(*key, names)))
        }
        Event::Timer { timer: Timer::Serve { .. }, .. } => routine("finishes a request"),
        Event::Timer { timer: Timer::RetryWrite, .. } => routine("retries its write"),
        Event::Timer { .. } => routine("writes"),
        Event::Command(Command::Request { node, op: Op::Write(key), .. }) if node.0 >= SERVERS => {
            routine(format!("starts writing {}", key_name(*key, names)))
        }
        _ => routine("ignores the request, which is for clients"),
    }
}
