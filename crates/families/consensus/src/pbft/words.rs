//! Narration, and the words and colors of requests.

use lab::prelude::*;

use super::bank::Digest;
use super::{Behavior, Msg, Node, Note, Payee, Timer};

pub(super) fn request_text(digest: Digest) -> &'static str {
    match digest.map(|request| request.payee) {
        Some(Payee::Bob) => "Pay Bob",
        Some(Payee::Eve) => "Pay Eve",
        None => "No-op",
    }
}

pub(super) fn payee_hue(payee: Payee) -> Option<u32> {
    hue(if payee == Payee::Bob { 1 } else { 4 })
}

pub(super) fn request_hue(digest: Digest) -> Option<u32> {
    payee_hue(digest?.payee)
}

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(*note, names)).unwrap_or_else(|| match &record.event {
        Event::Deliver { id, msg } => {
            routine(format!("gets {} from {}", describe(msg), names.of(id.from))).counted(MESSAGES)
        }
        Event::Timer { timer: Timer::Prepared(_, seq), .. } => routine(format!("has saved the prepares for #{seq}")),
        Event::Timer { timer: Timer::Stalled, .. } => routine("asks its peers for the messages that it has missed"),
        Event::Timer { .. } => routine("starts no new payment"),
        Event::Command(Command::Request { .. }) => routine("takes the request, and sends nothing for now"),
        _ => routine("starts"),
    })
}

fn describe(msg: &Msg) -> String {
    match msg {
        Msg::PrePrepare(it) => format!("a pre-prepare for “{}” as #{}", request_text(it.digest()), it.seq),
        Msg::Vote { vote } => format!("a {} for “{}” as #{}", msg.name(), request_text(vote.digest), vote.seq),
        Msg::Reply(reply) => format!("a balance of ${}", reply.receipt.balance),
        _ => format!("a {} message", msg.name()),
    }
}

fn narrate_note(note: Note, names: &Names) -> Narration {
    let shared = |verb: &str, rest: String| event(format!("{verb}s {rest}")).plural(format!("{verb} {rest}"));
    match note {
        Note::Requested => shared("ask", "the primary to pay Bob".into()),
        Note::Retried => event("sends the request to all replicas").because("it has timed out"),
        Note::RepliesDiffer => event("gets replies that contradict each other"),
        Note::Accepted(balance) => event(format!("accepts that Bob has ${balance}")),
        Note::Proposed(seq) => event(format!("proposes a payment as #{seq}")),
        Note::Prepared(seq) => routine(format!("has a quorum of votes for #{seq}")),
        Note::Executed(seq, Some(payee)) => shared("execute", format!("#{seq}, which pays {payee:?}")),
        Note::Executed(seq, None) => shared("execute", format!("#{seq}, which changes nothing")),
        Note::Checkpointed(seq) => routine(format!("has a stable checkpoint at #{seq}")),
        Note::CaughtUp(seq) => event(format!("catches up from the checkpoint at #{seq}")),
        Note::Exposed(primary) => milestone(format!("has proof that {} lied", names.of(primary))),
        Note::ViewChange(view) => shared("ask", format!("to change to view {view}")),
        Note::BecamePrimary(view) => milestone(format!("is the primary of view {view}")),
        Note::EnteredView(view) => shared("enter", format!("view {view}")),
        Note::Turned(Behavior::Honest) => milestone("follows the protocol again"),
        Note::Turned(Behavior::Silent) => milestone("turns traitor and goes silent"),
        Note::Turned(_) => milestone("turns traitor and starts to lie"),
        Note::Equivocated(to) => milestone(format!("tells {} to pay Eve instead", names.of(to))),
        Note::Lied(to) => event(format!("lies to {}", names.of(to))),
    }
}
