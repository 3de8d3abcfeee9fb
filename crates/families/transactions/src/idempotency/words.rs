//! Narration: one sentence for each step of a payment.

use lab::prelude::*;

use super::{Charge, End, Key, Msg, Node, Note, SERVER, Timer};

pub(super) fn key_name((client, number): Key, names: &Names) -> String {
    format!("{}-{number}", names.of(client))
}

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names)).unwrap_or_else(|| narrate_event(&record.event, names))
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    let key = |charge: &Charge| match charge.key {
        Some(key) => format!("key {}", key_name(key, names)),
        None => "no key".into(),
    };
    match note {
        Note::Tried(charge, 1) => routine(format!("asks to pay ${} with {}", charge.amount, key(charge))),
        Note::Tried(charge, _) => event(format!("has no receipt and retries ${} with {}", charge.amount, key(charge))),
        Note::Charged(charge) => event(format!("charges {} ${}", names.of(charge.intent.0), charge.amount)),
        Note::NoKey => event("gets a request without a key and takes it as a new payment"),
        Note::Replayed(charge) => event(format!("recognizes {} and resends the stored receipt", key(charge))),
        Note::Conflict(charge) => event(format!("is already working on {} and replies “in progress”", key(charge))),
        Note::Mismatch(charge) => {
            event(format!("rejects {}", key(charge))).because("it was used for a different amount")
        }
        Note::Ended { amount, end, .. } => match end {
            End::Paid => routine(format!("gets a receipt and marks ${amount} as paid")),
            End::Rejected => event(format!("learns that its ${amount} was rejected")),
            End::GaveUp => event(format!("gives up, not knowing whether it has paid ${amount}")),
        },
    }
}

fn narrate_event(trigger: &Event<Node>, names: &Names) -> Narration {
    match trigger {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg: Msg::Charge(charge) } => {
            routine(format!("takes ${} from {} as a new payment", charge.amount, names.of(id.from)))
        }
        Event::Deliver { msg: Msg::InProgress, .. } => routine("hears that its payment is still in progress"),
        Event::Deliver { .. } => routine("ignores a reply it no longer needs"),
        Event::Timer { timer: Timer::Commit(_), .. } => routine("stores the key, after the charge"),
        _ if trigger.node() == Some(SERVER) => routine("is the server").because("ask a client to pay"),
        _ => routine("is still waiting for an earlier payment"),
    }
}
