//! Narrates the steps of the cache lab.

use lab::prelude::*;

use super::{Node, Note, Op, SERVERS, Timer};
use crate::serving::lab::narrate_delivery;

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, narrate_note).unwrap_or_else(|| narrate_event(record, names)).counted(MESSAGES)
}

fn narrate_note(note: &Note) -> Narration {
    match note {
        Note::Reads { key, .. } => routine(format!("asks n1 for key {key}")),
        Note::Fetches(key) => routine(format!("queries n2 for key {key}")),
        Note::Got { key, version, hit, .. } => {
            routine(format!("reads v{version} of key {key} from {}", if *hit { "n1" } else { "n2" }))
        }
        Note::Failed(_) => event("times out on a read").plural("time out on a read"),
        Note::Wrote { key, version } => event(format!("finishes writing v{version} of key {key}")),
        Note::Filled { key, readers: 0 } => event(format!("stores key {key}")),
        Note::Filled { key, readers: 1 } => event(format!("stores key {key} and answers a waiting read")),
        Note::Filled { key, readers } => event(format!("stores key {key} and answers {readers} waiting reads")),
        Note::Discarded(key) => event(format!("drops a late reply for key {key}"))
            .plural(format!("drop a late reply for key {key}"))
            .because("the read has ended, so it does not fill the cache"),
    }
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => narrate_delivery(names.of(id.from), msg),
        Event::Timer { timer: Timer::Lease(key), .. } => routine(format!("stops waiting for a fill of key {key}")),
        Event::Timer { timer: Timer::Serve { .. }, .. } => routine("finishes a request"),
        Event::Timer { timer: Timer::RetryWrite, .. } => routine("retries its write"),
        Event::Timer { .. } => routine("writes"),
        Event::Command(Command::Request { node, op: Op::Write(key), .. }) if node.0 >= SERVERS => {
            routine(format!("starts writing key {key}"))
        }
        _ => routine("ignores the request, which is for clients"),
    }
}
