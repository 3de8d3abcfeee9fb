//! Narration: one sentence for each step.

use lab::prelude::*;

use super::{Msg, Node, Note, Timer};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, narrate_note).unwrap_or_else(|| narrate_event(record, names)).counted(MESSAGES)
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg: Msg::Request(_) } => {
            routine(format!("receives a request from {}", names.of(id.from)))
        }
        Event::Deliver { id, .. } => routine(format!("receives a response from {}", names.of(id.from))),
        Event::Timer { timer: Timer::Request, .. } => routine("sends a request"),
        Event::Command(_) => routine("sends a burst of requests"),
        _ => routine("finishes a request"),
    }
}

fn narrate_note(note: &Note) -> Option<Narration> {
    match note {
        Note::Came { .. } => None,
        Note::Rejected => Some(event("drops a request").because("its queue is full")),
        Note::Served { took_us, .. } => Some(routine(format!("answers a request and reports {} ms", took_us / 1_000))),
    }
}
