//! Narration, and the wording that the stage and the panes share.

use lab::prelude::*;

use super::{Node, Note, Outcome, SERVICES, Timer};
use crate::serving::lab::narrate_delivery;

/// The type of part that each of [`SERVICES`] provides.
pub(super) const TYPES: [&str; SERVICES.len()] = ["text", "price", "rating"];

/// Names a part by its type and number: "price 2".
pub(super) fn part_name(part: u32) -> String {
    format!("{} {}", TYPES[part as usize % TYPES.len()], part as usize / TYPES.len() + 1)
}

pub(super) fn percent(ppm: u64) -> String {
    format!("{}.{} %", ppm / 10_000, ppm / 1_000 % 10)
}

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, narrate_note).unwrap_or_else(|| narrate_event(record, names)).counted(MESSAGES)
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => narrate_delivery(names.of(id.from), msg),
        Event::Timer { timer: Timer::Serve { part, .. } | Timer::ServeHedge { part, .. }, .. } => {
            routine(format!("returns {}", part_name(*part)))
        }
        Event::Timer { timer: Timer::Request, .. } => routine("requests a page"),
        Event::Timer { .. } => routine("has nothing left to hedge"),
        _ => routine("receives a command"),
    }
}

fn narrate_note(note: &Note) -> Narration {
    match note {
        Note::Split { parts, .. } => routine(format!("fans a request out into {}", quantity(*parts, "call"))),
        Note::Answered { outcome: Outcome::Complete, .. } => routine("sends a complete page"),
        Note::Answered { outcome: Outcome::Partial, missing, .. } => {
            event(format!("times out and sends a page with {} missing", quantity(missing.len(), "part")))
        }
        Note::Answered { missing, .. } => {
            event(format!("times out and discards a page with {} missing", quantity(missing.len(), "part")))
        }
        Note::Is { slow: true } => event("slows down").plural("slow down"),
        Note::Is { .. } => event("returns to normal speed").plural("return to normal speed"),
        Note::Hedged { calls, .. } => event(format!("hedges {}", quantity(*calls, "late call"))),
        Note::Stalled => event("stalls on one call").plural("stall on one call each"),
    }
}
