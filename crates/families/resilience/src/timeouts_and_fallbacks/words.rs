//! Narrates the steps of the timeouts and fallbacks lab.

use algorithms::traffic::Outcome;
use algorithms::traffic::breaker::State;
use lab::prelude::*;

use super::{Answer, Node, Note, SERVER, Timer};
use crate::common;

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names))
        .unwrap_or_else(|| common::narrate_event(record, names, timer_action))
        .counted(common::MESSAGES)
}

fn narrate_note(note: &Note, names: &Names) -> Option<Narration> {
    Some(match *note {
        Note::Begun { page, client, .. } => {
            let (server, client) = (names.of(SERVER), names.of(client));
            routine(format!("A thread of {server} begins page #{} for {client}", page.number)).no_subject()
        }
        Note::Called { service, call } if call.attempt > 1 => {
            event(format!("calls {} again for page #{}", names.of(service), call.page.number))
        }
        Note::Called { service, call } => {
            routine(format!("calls {} for page #{}", names.of(service), call.page.number))
        }
        Note::Ended { outcome: Outcome::Succeeded, .. } => return None,
        Note::Ended { service, call, outcome } => {
            event(format!("call to {} for page #{} {}", names.of(service), call.page.number, outcome.name()))
                .possessive_curly()
        }
        Note::Answered { client, answer, .. } => narrate_answer(answer, names.of(client), names),
        Note::Transition { service, state } => narrate_transition(names.of(service), state),
        Note::Serves(call) => routine(format!("begins its part of page #{}", call.page.number)),
        Note::Served { call, outcome: Outcome::Cancelled } => {
            event(format!("drops its part of page #{}", call.page.number))
                .plural(format!("drop their parts of page #{}", call.page.number))
                .because("there is no time left")
        }
        Note::Served { call, .. } => routine(format!("is done with its part of page #{}", call.page.number)),
        Note::ModeSet(mode) => common::narrate_mode(mode),
    })
}

fn narrate_answer(answer: Answer, client: &str, names: &Names) -> Narration {
    match answer {
        Answer::Complete => routine(format!("has a page for {client}")),
        Answer::Partial => event(format!("has a page with fallbacks for {client}")),
        Answer::Error => event(format!("has no page for {client}")).because("a part is missing"),
        Answer::NoThread => event(format!("All threads of {} are busy", names.of(SERVER)))
            .no_subject()
            .because(format!("{client} gets an error")),
    }
}

fn narrate_transition(service: &str, state: State) -> Narration {
    let (change, effect) = match state {
        State::Closed { .. } => ("closes", "calls pass again"),
        State::Open { .. } => ("opens", "pages do without"),
        State::HalfOpen { .. } => ("is half-open", "this call passes as a probe"),
    };
    milestone(format!("breaker for {service} {change}")).possessive_curly().because(effect)
}

fn timer_action(timer: Timer) -> &'static str {
    if timer == Timer::Request { "asks for a page" } else { "goes on" }
}
