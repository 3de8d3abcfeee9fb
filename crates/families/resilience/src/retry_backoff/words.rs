//! Narrates the steps of the retry lab.

use algorithms::traffic::Outcome;
use lab::prelude::*;

use super::{Node, Note, Timer};
use crate::common;

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, actor(record, names)))
        .unwrap_or_else(|| common::narrate_event(record, names, timer_action))
        .counted(common::MESSAGES)
}

fn narrate_note(note: &Note, node: &str) -> Narration {
    match *note {
        Note::Wants(intent) if intent.is_payment => routine(format!("makes payment #{}", intent.id.number)),
        Note::Wants(intent) => routine(format!("begins call #{}", intent.id.number)),
        Note::Waits { tries, wait_us } => {
            event(format!("Try {tries} of {node} has failed; it waits for {} ms", wait_us / 1_000)).no_subject()
        }
        Note::Done { intent, .. } if intent.is_payment => routine("has made a payment"),
        Note::Done { .. } => routine("has done what was asked"),
        Note::Ended { outcome: Outcome::Succeeded, tries, .. } => {
            let weight = if tries > 1 { Weight::Event } else { Weight::Routine };
            Narration::of(weight, format!("succeeds on attempt {tries}")).plural(format!("succeed on attempt {tries}"))
        }
        Note::Ended { intent, outcome, tries } => {
            milestone(format!("Call #{} of {node} {} on try {tries}", intent.id.number, outcome.name())).no_subject()
        }
        Note::ModeSet(mode) => common::narrate_mode(mode),
    }
}

fn timer_action(timer: Timer) -> &'static str {
    match timer {
        Timer::Retry(_) => "tries again",
        Timer::Timeout(_) => "gives up on a call",
        Timer::Request | Timer::Serve(_) => "answers a call",
    }
}
