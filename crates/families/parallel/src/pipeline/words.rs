//! Narration, and items and workers as text.

use lab::prelude::*;

use super::process::Process;
use super::{Item, Note, Timer, Worker};

/// A worker's name: 2B is the second worker of stage 2.
pub(super) fn name(worker: Worker) -> String {
    format!("{}{}", worker.stage + 1, char::from(b'A' + worker.index as u8))
}

/// Millionths, rounded to one or more decimal places.
pub(super) fn decimal(millionths: i32, places: u32) -> String {
    let (unit, scale) = (10_u32.pow(6 - places), 10_u32.pow(places));
    let rounded = (millionths.unsigned_abs() + unit / 2) / unit;
    let sign = if millionths < 0 && rounded > 0 { "-" } else { "" };
    format!("{sign}{}.{:02$}", rounded / scale, rounded % scale, places as usize)
}

/// An item's number in at most three digits. Unlike its value, that stays the same from stage to stage.
pub(super) fn number(item: Item) -> String {
    ((item.number + 1) % 1_000).to_string()
}

/// The value of an item that `stage` receives, in about four characters.
pub(super) fn value(item: Item, stage: usize) -> String {
    match stage {
        0 | 1 => item.value.to_string(),
        _ if item.value.abs() < 9_950_000 => decimal(item.value, 1),
        _ => ((item.value + 500_000).div_euclid(1_000_000)).to_string(),
    }
}

/// The work that a stage does on an item.
pub(super) fn work(item: Item, stage: usize) -> String {
    let value = value(item, stage);
    match stage {
        0 => format!("abs({value})"),
        1 => format!("f({value})"),
        _ => format!("add {value}"),
    }
}

pub(super) fn narrate(record: &Record<Process>, _: &Names) -> Narration {
    let narrate_note = |note: &Note| {
        let narration = match *note {
            Note::Started => event("The job starts from its first item"),
            Note::Processed(worker @ Worker { stage: 0, .. }, item @ Item { value: 0, .. }) => {
                event(format!("Worker {} drops item {}", name(worker), number(item))).because("its value is zero")
            }
            Note::Processed(worker, item) => routine(format!("Worker {} finishes item {}", name(worker), number(item))),
            Note::Blocked(worker) => {
                event(format!("Worker {} blocks", name(worker))).because("its output channel has no room")
            }
            Note::Backpressure => event("Stages 1 and 2 are both blocked"),
            Note::Emitted(mean) => event(format!("Stage 3 emits the mean {}", decimal(mean, 3))),
            Note::Closed(stage) => milestone(format!("Stage {} closes its output channel", stage + 1)),
            Note::Stalled { stage, extra_us } => {
                milestone(format!("Stage {} will stall for {} ms on its next item", stage + 1, extra_us / 1_000))
            }
            Note::Deadlocked => milestone("Stage 3 waits forever").because("nobody has closed its input channel"),
            Note::Finished => milestone("All stages have finished"),
        };
        Some(narration.no_subject())
    };
    from_notes(record, narrate_note).unwrap_or_else(|| match record.event {
        Event::Timer { timer: Timer::Reconfigure, .. } => routine("adjusts its workers and channels"),
        _ => routine("runs its workers"),
    })
}
