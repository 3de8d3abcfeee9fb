//! Narrates the steps of the bulkhead lab.

use algorithms::traffic::Outcome;
use lab::prelude::*;

use super::{CALLER, Call, Node, Note, Timer};
use crate::common;

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names))
        .unwrap_or_else(|| common::narrate_event(record, names, timer_action))
        .counted(MESSAGES)
}

fn narrate_note(note: &Note, names: &Names) -> Option<Narration> {
    Some(match *note {
        Note::Accepted(call) => routine(format!("accepts {}", describe(call))),
        Note::Begun(call) => {
            routine(format!("A thread of {} starts {}", names.of(CALLER), describe(call))).no_subject()
        }
        Note::Left { .. } => return None,
        Note::Ended { call, outcome } => narrate_response(call, outcome, names.of(call.client)),
        Note::ModeSet(mode) => common::narrate_mode(mode),
    })
}

fn narrate_response(call: Call, outcome: Outcome, client: &str) -> Narration {
    match outcome {
        Outcome::Rejected => {
            event(format!("rejects {} from {client}", describe(call))).because("the pool is full".to_owned())
        }
        Outcome::TimedOut => event(format!("times out on {}", describe(call))).by(client),
        _ => {
            let weight = if outcome == Outcome::Succeeded { Weight::Routine } else { Weight::Event };
            Narration::of(weight, format!("answers {client}")).because(format!("{} {}", describe(call), outcome.name()))
        }
    }
}

fn describe(call: Call) -> String {
    format!("{} call #{}", call.kind.name(), call.id.number)
}

fn timer_action(timer: Timer) -> &'static str {
    if timer == Timer::Request { "sends a request" } else { "answers a call" }
}
