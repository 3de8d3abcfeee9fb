//! Narrates the steps of the failover lab.

use algorithms::traffic::Outcome;
use lab::prelude::*;

use super::{Node, Note, Timer};
use crate::common;

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names))
        .unwrap_or_else(|| common::narrate_event(record, names, timer_action))
        .counted(common::MESSAGES)
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    match *note {
        Note::Ended { id, call, outcome, .. } => {
            let weight = if outcome == Outcome::Succeeded { Weight::Routine } else { Weight::Event };
            let kind = if call.write { "write" } else { "read" };
            Narration::of(weight, format!("answers {}", names.of(call.client))).because(format!(
                "{kind} #{} {}",
                id.number,
                outcome.name()
            ))
        }
        Note::GivesUp(region) => milestone(format!("gives up {}, which has failed too many checks", names.of(region))),
        Note::HandsOver(region) => event(format!("rejects writes until {} has all of them", names.of(region))),
        Note::Moved { to, .. } => milestone(format!("sends writes to {} from now on", names.of(to))),
        Note::Leads(epoch) => milestone(format!("is the primary of epoch {epoch}")),
        Note::Follows => event("steps down, and discards any writes that the new primary does not have")
            .plural("step down, and discard any writes that the new primary does not have"),
        Note::ModeSet(mode) => common::narrate_mode(mode),
    }
}

fn timer_action(timer: Timer) -> &'static str {
    match timer {
        Timer::Request => "sends a request",
        Timer::Check => "checks all regions",
        Timer::Timeout(_) => "asks another region",
        Timer::Copy => "copies its writes to the other regions",
        Timer::Serve { .. } | Timer::Inspect { .. } => "answers a call",
    }
}
