//! Narration: one sentence for each step of a transfer.

use lab::prelude::*;

use super::{Msg, Node, Note, Strategy, Timer, name};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names))
        .unwrap_or_else(|| narrate_event(record, names))
        .counted(MESSAGES)
}

/// All notes come from the database, but most are told with the client as their subject.
fn narrate_note(note: &Note, names: &Names) -> Narration {
    let aborts = |client, why: &str| milestone(format!("aborts {}, {why}", names.of(client)));
    match *note {
        Note::Locked(client, account) => event(format!("locks {}", name(account))).by(names.of(client)),
        Note::Waits(client, account) => event(format!("waits for {}", name(account)))
            .plural(format!("wait for {}", name(account)))
            .by(names.of(client)),
        Note::Deadlocked(client, account) => milestone(format!("waits for {}, which closes a cycle", name(account)))
            .because("deadlock")
            .by(names.of(client)),
        Note::Victim(client, Strategy::Timeout) => aborts(client, "whose lock wait timed out"),
        Note::Victim(client, Strategy::Detect) => aborts(client, "the youngest transaction in the cycle"),
        Note::Victim(client, _) => aborts(client, "which locked out of order"),
        Note::Abandoned(client) => aborts(client, "whose session timed out"),
        Note::Finished(client) => {
            event("commits and releases its locks").plural("commit and release their locks").by(names.of(client))
        }
    }
}

fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => narrate_delivery(msg, names.of(id.from), names.of(id.to)),
        Event::Timer { timer: Timer::Transfer, .. } => routine("is due for its next transfer"),
        Event::Timer { timer: Timer::Proceed, .. } => routine("takes the next step of its transfer"),
        Event::Timer { timer: Timer::Resend, .. } => routine("resends its request"),
        Event::Timer { timer: Timer::Check, .. } => routine("scans its open transactions"),
        _ if record.reply() == Some(&true) => routine("accepts a transfer"),
        _ => routine("rejects a transfer").because("it needs existing accounts and a client with room in its queue"),
    }
}

fn narrate_delivery(msg: &Msg, from: &str, to: &str) -> Narration {
    match *msg {
        Msg::Lock { account, .. } => routine(format!("asks {to} for the lock on {}", name(account))).by(from),
        Msg::Granted { account, balance, .. } => routine(format!("reads a balance of {balance} in {}", name(account))),
        Msg::Commit { .. } => routine(format!("asks {to} to commit a transaction that has already ended")).by(from),
        Msg::Committed { .. } => routine("learns that its transfer committed"),
        Msg::Aborted { .. } => routine("learns that its transaction was aborted"),
    }
}
