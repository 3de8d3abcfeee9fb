//! Narration: one sentence for each step of a saga.

use lab::prelude::*;

use super::{Msg, Node, Note, Report, SERVICES, STEPS, Timer};

/// The words for one step: what it acts on, what it does to that, and what its compensation does.
#[derive(Clone, Copy)]
pub(super) struct StepWords {
    pub object: &'static str,
    pub done: &'static str,
    pub undone: &'static str,
}

pub(super) const STEP_WORDS: [StepWords; STEPS as usize] = [
    StepWords { object: "card", done: "charged", undone: "refunded" },
    StepWords { object: "stock", done: "reserved", undone: "released" },
    StepWords { object: "shipment", done: "booked", undone: "canceled" },
];

pub(super) fn narrate(record: &Record<Node>, _: &Names) -> Narration {
    let step = record.event.node().map_or(1, |node| node.0.clamp(1, STEPS));
    let words = STEP_WORDS[step as usize - 1];
    from_notes(record, |note| narrate_note(note, words)).unwrap_or_else(|| narrate_event(&record.event))
}

fn narrate_note(note: &Note, StepWords { object, done, undone }: StepWords) -> Narration {
    match note {
        Note::Started(id) => event(format!("starts the saga for order {id}")),
        Note::Resumed(id) => milestone(format!("finds order {id} in its log and resumes it")),
        Note::TimedOut(id) => milestone("gives up on the reply").because(format!("order {id} has timed out")),
        Note::Completed(id) => milestone(format!("marks order {id} as completed")),
        Note::Aborted(id) => milestone(format!("marks order {id} as aborted")),
        Note::Busy => event("rejects an order until older ones have ended"),
        Note::Executed(id) => event(format!("has {done} the {object} for order {id}")),
        Note::Declined(id) => milestone(format!("declines order {id}")),
        Note::Compensated(id) => event(format!("has {undone} the {object} for order {id}")),
        Note::Tombstoned(id) => {
            event(format!("has nothing to undo for order {id}, and blocks it in case it arrives late"))
                .plural(format!("have nothing to undo for order {id}, and block it in case it arrives late"))
        }
        Note::Duplicate(id) => routine(format!("has already handled order {id} and changes nothing")),
    }
}

fn narrate_event(trigger: &Event<Node>) -> Narration {
    match *trigger {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { msg: Msg::Reply(report) | Msg::Event(report), .. } => {
            routine(format!("receives “{}”", headline(report)))
        }
        Event::Deliver { msg: Msg::Ack(report), .. } => routine(format!("gets an ack for “{}”", headline(report))),
        Event::Deliver { .. } => routine("ignores a call for an order that ended long ago"),
        Event::Timer { timer: Timer::NextOrder, .. } => routine("checks for new orders"),
        Event::Timer { timer: Timer::Timeout(id), .. } => routine(format!("has no reply for order {id} and retries")),
        Event::Timer { timer: Timer::Redeliver(report), .. } => routine(format!("resends “{}”", headline(report))),
        _ => routine("does not take orders").because("only the order service does"),
    }
}

/// The text of an event, such as "order 3 placed".
pub(super) fn headline(Report { order, step, status }: Report) -> String {
    match step {
        0 => format!("order {} placed", order.id),
        1..=STEPS => format!("order {}: {} {}", order.id, SERVICES[step as usize], status.name()),
        _ => format!("order {} canceled", order.id),
    }
}
