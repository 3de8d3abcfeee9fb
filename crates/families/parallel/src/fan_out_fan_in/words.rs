//! Narration.

use lab::prelude::*;

use super::Note;
use super::process::Process;

/// A worker's name. Letters tell workers from items.
pub(super) fn name(worker: usize) -> String {
    format!("Worker {}", char::from(b'A' + worker as u8))
}

pub(super) fn narrate(record: &Record<Process>, _: &Names) -> Narration {
    let narrate_note = |note: &Note| {
        let narration = match *note {
            Note::Started => milestone("The job starts"),
            Note::Assigned { worker, item } => routine(format!("{} takes item {item}", name(worker))),
            Note::Computed { worker, item } => routine(format!("{} finishes item {item}", name(worker))),
            Note::Failed { worker, item } => milestone(format!("{} fails on item {item}", name(worker))),
            Note::Cancelled { worker, item } => event(format!("{} abandons item {item}", name(worker))),
            Note::Dropped { worker, item } => milestone(format!("{} cannot send result {item}", name(worker)))
                .because("the result channel is already closed"),
            Note::Held(item) => event(format!("Result {item} is held back")).because("an earlier one is missing"),
            Note::Delivered(item) => event(format!("Result {item} is delivered")),
            Note::Overtook(item) => event(format!("Result {item} overtakes an earlier item")),
            Note::WindowFull => milestone("A free worker gets no item").because("the window is full"),
            Note::Finished => milestone("The job ends"),
        };
        Some(narration.no_subject())
    };
    from_notes(record, narrate_note).unwrap_or_else(|| routine("schedules its tasks"))
}
