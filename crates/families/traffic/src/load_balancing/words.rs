//! Narrates the steps of the load balancing lab.

use algorithms::traffic::Outcome;
use lab::prelude::*;

use super::{Health, Node, Note, Timer};
use crate::serving::lab as serving;

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names))
        .unwrap_or_else(|| narrate_event(record, names))
        .counted(MESSAGES)
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => serving::narrate_delivery(names.of(id.from), msg),
        Event::Timer { timer: Timer::Request, .. } => routine("sends a request"),
        Event::Timer { timer: Timer::Check, .. } => routine("sends a health check to every server"),
        Event::Timer { timer: Timer::Look, .. } => routine("refreshes its load report"),
        _ => routine("cannot do that"),
    }
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    match note {
        Note::Picked(server) => routine(format!("forwards the request to {}", names.of(*server))),
        Note::Ended { outcome } => event("returns an error").because(match outcome {
            Outcome::TimedOut => "the request timed out",
            Outcome::Rejected => "no server accepted the request",
            _ => "the request failed",
        }),
        Note::Down(server) => milestone(format!("takes {} out of rotation", names.of(*server))),
        Note::Up(server) => milestone(format!("puts {} back into rotation", names.of(*server))),
        Note::Served(took_us) => routine(format!("responds after {} ms", took_us / 1_000)),
        Note::HealthSet(Health::Slow(times)) => {
            event(format!("becomes {times} times slower")).plural(format!("become {times} times slower"))
        }
        Note::HealthSet(Health::Works) => event("is healthy again").plural("are healthy again"),
        Note::HealthSet(Health::Fails) => event("starts failing requests").plural("start failing requests"),
    }
}
