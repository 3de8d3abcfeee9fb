//! Narrates the steps of the RPC lab.

use algorithms::traffic::Outcome;
use lab::prelude::*;

use super::{Msg, Node, Note, Timer};
use crate::serving::lab as serving;

/// Names the outcome of a call that returned no value.
pub(super) fn failure(outcome: Outcome) -> String {
    if outcome == Outcome::Rejected { "refused".into() } else { outcome.name().replace('-', " ") }
}

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names))
        .unwrap_or_else(|| narrate_event(record, names))
        .counted(MESSAGES)
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg: Msg::Call { numbers: (a, b), .. } } => {
            routine(format!("receives {a} + {b} from {}", names.of(id.from)))
        }
        Event::Deliver { id, msg } => serving::narrate_delivery(names.of(id.from), msg),
        Event::Timer { timer: Timer::Request, .. }
            if record
                .outcomes
                .iter()
                .any(|outcome| matches!(outcome, sim::Outcome::Sent { .. } | sim::Outcome::Lost { .. })) =>
        {
            routine("makes its next call")
        }
        Event::Timer { timer: Timer::Request, .. } => routine("is due for its next call"),
        Event::Timer { timer: Timer::TimeOut, .. } => routine("times out and retries"),
        Event::Timer { timer: Timer::Consume, .. } => routine("consumes an item"),
        Event::Timer { timer: Timer::Pull, .. } => routine("requests the missing items"),
        _ => routine("cannot do that now"),
    }
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    match note {
        Note::Executed { client, .. } => routine(format!("executes a call from {}", names.of(*client))),
        Note::Repeated { client, .. } => {
            event(format!("detects a duplicate and resends its saved reply to {}", names.of(*client)))
        }
        Note::ShuttingDown => milestone("starts draining").because("it refuses new calls"),
        Note::Stopped => milestone("has finished its calls and stops"),
        Note::Started => milestone("starts again"),
        Note::Ended { numbers: (a, b), sum: Some(sum), .. } => {
            routine("returns a result").because(format!("{a} + {b} = {sum}"))
        }
        Note::Ended { numbers: (a, b), outcome: Outcome::TimedOut, .. } => event(format!("gives up on {a} + {b}"))
            .plural(format!("give up on {a} + {b}"))
            .because("no result arrived, so the call may or may not have run"),
        Note::Ended { numbers: (a, b), .. } => event(format!("call {a} + {b} is refused"))
            .possessive_curly()
            .because(format!("{} is shutting down or stopped", names.of(super::SERVER))),
        Note::Streamed => event("finishes its stream").plural("finish their streams"),
    }
}
