//! Narrates the steps of the circuit breaker lab.

use algorithms::traffic::Outcome;
use algorithms::traffic::breaker::State;
use lab::prelude::*;

use super::{Call, Node, Note, Timer};
use crate::common;

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names))
        .unwrap_or_else(|| common::narrate_event(record, names, timer_action))
        .counted(MESSAGES)
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    match *note {
        Note::Ended { call, outcome } => narrate_response(call, outcome, names),
        Note::Transition { service, state } => narrate_transition(names.of(service), state),
        Note::Reset { service } => {
            milestone(format!("resets its breaker for {}", names.of(service))).because("it is switched off")
        }
        Note::ModeSet(mode) => common::narrate_mode(mode),
    }
}

/// Only failures are part of the story, because they move the breaker.
fn narrate_response(call: Call, outcome: Outcome, names: &Names) -> Narration {
    let weight = if matches!(outcome, Outcome::Failed | Outcome::TimedOut) { Weight::Event } else { Weight::Routine };
    let result = format!("call #{} to {} {}", call.id.number, names.of(call.service), outcome.name());
    Narration::of(weight, format!("answers {}", names.of(call.client))).because(result)
}

fn narrate_transition(service: &str, state: State) -> Narration {
    let (change, effect) = match state {
        State::Closed { .. } => ("closes", "calls pass again"),
        State::Open { .. } => ("opens", "calls are rejected at once"),
        State::HalfOpen { .. } => ("is half-open", "this call passes as a probe"),
    };
    milestone(format!("breaker for {service} {change}")).possessive_curly().because(effect)
}

fn timer_action(timer: Timer) -> &'static str {
    match timer {
        Timer::Request => "sends a request",
        Timer::Timeout(..) | Timer::Serve { .. } => "answers a call",
    }
}
