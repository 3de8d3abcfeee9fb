//! What happens on the hash ring, in words.

use crate::hash_ring::{Change, HashRing, KeyOp, Msg, Note, Ret, Timer, Why};
use lab::prelude::*;

/// An operation: `k1=5` or `k1`.
pub fn key_op(op: &KeyOp) -> String {
    match op {
        KeyOp::Put { key, value } => format!("{key}={value}"),
        KeyOp::Get { key } => format!("{key}?"),
    }
}

/// An operation and what came of it.
pub fn answer(op: &KeyOp, value: Option<i64>) -> String {
    match (op, value) {
        (KeyOp::Put { key, value }, _) => format!("{key}={value} → done"),
        (KeyOp::Get { key }, Some(value)) => format!("{key} → {value}"),
        (KeyOp::Get { key }, None) => format!("{key} → nothing"),
    }
}

fn keys(count: u32) -> String {
    if count == 1 { "a key".to_owned() } else { format!("{count} keys") }
}

/// A change of the ring.
pub fn change(change: &Change, names: &Names) -> String {
    match change {
        Change::Add(node) => format!("{} joins the ring", names.of(*node)),
        Change::Remove(node) => format!("{} leaves the ring", names.of(*node)),
        Change::Weight(node, weight) => format!("{} gets weight {weight}", names.of(*node)),
        Change::Token(node, index, token) => format!("virtual node {index} of {} goes to {token}", names.of(*node)),
        Change::Vnodes(vnodes) => format!("all servers get {vnodes} virtual nodes per weight"),
    }
}

const fn refusal(why: Why) -> &'static str {
    match why {
        Why::NotAClient => "only clients read and write",
        Why::Busy => "too many requests are in progress",
        Why::NoChange => "nothing would change",
        Why::TooFew => "a key needs as many servers as it has replicas",
        Why::Silent => "the server does not answer",
    }
}

/// A step that boots a node, delivers a message, runs a timer or handles a request.
pub fn tell(record: &Record<HashRing>, names: &Names) -> (String, Weight) {
    told(
        record,
        names,
        |note, me| Some(tell_note(note, me, names)),
        |me| match &record.event {
            Event::Boot(_) => (format!("{me} boots"), Weight::Routine),
            Event::Timer { timer, .. } => {
                let what = match timer {
                    Timer::Retry => "resends what is unanswered",
                    Timer::Workload => "has no new request",
                };
                (format!("{me} {what}"), Weight::Routine)
            }
            Event::Deliver { id, msg } => tell_delivery(names.of(id.from), me, msg),
            Event::Command(Command::Request { op, .. }) => {
                let answer = record.outcomes.iter().find_map(|outcome| match outcome {
                    Outcome::Replied { ret: Ret::Refused(why), .. } => Some(format!("is refused: {}", refusal(*why))),
                    Outcome::Replied { ret: Ret::PassedOn, .. } => Some("is forwarded to the administrator".to_owned()),
                    Outcome::Refused(_) => Some("gets no answer: the node is down".to_owned()),
                    _ => None,
                });
                let asked = sim::Named::name(op);
                let answer = answer.unwrap_or_else(|| "waits in line".into());
                (format!("Request {asked} to {me} {answer}"), Weight::Event)
            }
            _ => (String::new(), Weight::Routine),
        },
    )
}

fn tell_note(note: &Note, me: &str, names: &Names) -> (String, Weight) {
    match note {
        Note::Invoked { op: KeyOp::Put { key, value }, .. } => {
            (format!("{me} writes {key}={value}, after asking for the newest version"), Weight::Event)
        }
        Note::Invoked { op: KeyOp::Get { key }, .. } => (format!("{me} reads {key}"), Weight::Event),
        Note::Answered { op, stored, .. } => {
            let value = stored.map(|stored| stored.value);
            (format!("{me} gets its answer: {}", answer(op, value)), Weight::Event)
        }
        Note::Retried { server } => (format!("{me} retries at {}", names.of(*server)), Weight::Event),
        Note::NobodyToAsk { key } => (format!("{me} finds no owner for {key}"), Weight::Milestone),
        Note::ReadMoving { key } => (
            format!("{me} serves a read of {key}, which is moving: it asks the old and the new replicas"),
            Weight::Event,
        ),
        Note::HintKept { replica, key } => {
            (format!("{me} keeps a hint for {}, which does not answer: {key}", names.of(*replica)), Weight::Event)
        }
        Note::HintDelivered { replica, key } => {
            (format!("{} has {key} now, and {me} deletes the hint", names.of(*replica)), Weight::Event)
        }
        Note::ChangeStarted { epoch, change } => {
            let what = self::change(change, names);
            (format!("{me} starts epoch {epoch}, in which keys move: {what}"), Weight::Milestone)
        }
        Note::ChangeEnded { epoch } => {
            let why = "the old servers have handed over their keys, and only the new ring counts";
            (format!("{me} starts epoch {epoch}: {why}"), Weight::Milestone)
        }
        Note::ChangeRefused { why } => (format!("{me} refuses a change: {}", refusal(*why)), Weight::Event),
        Note::HandOffStarted { keys: count } => (format!("{me} starts to hand over {}", keys(*count)), Weight::Event),
        Note::HandOffResumed => (format!("{me} is back and resumes its hand-off"), Weight::Event),
        Note::HandOffDone => (format!("{me} has handed over every key that moves"), Weight::Event),
        Note::BatchStored { keys: count, from } => {
            (format!("{me} stores {} that {} hands over", keys(*count), names.of(*from)), Weight::Event)
        }
        Note::Dropped { keys: count } => {
            (format!("{me} deletes {}: others hold what it held", keys(*count)), Weight::Event)
        }
    }
}

fn tell_delivery(from: &str, me: &str, msg: &Msg) -> (String, Weight) {
    let text = match msg {
        Msg::Read { key, .. } => format!("{from} asks {me} for {key}"),
        Msg::ReadReply { .. } => format!("{from} answers {me}’s read with what a read quorum has"),
        Msg::Write { key, stored, .. } => format!("{from} asks {me} to store {key}={}", stored.value),
        Msg::WriteReply { .. } => format!("{from} tells {me} that a write quorum has stored it"),
        Msg::NotMine { .. } => format!("{from} tells {me} that it does not own the key"),
        Msg::Fetch { key, .. } => format!("{from} asks {me} for its version of {key}"),
        Msg::Fetched { .. } => format!("{me} receives {from}’s version"),
        Msg::Store { key, stored, .. } => format!("{me} stores {key}={} for {from}", stored.value),
        Msg::Acked { .. } => format!("{from} acknowledges the write to {me}"),
        Msg::Hint { key, .. } => format!("{me} receives {key}, a hint that {from} kept for it"),
        Msg::HintAcked { key, .. } => format!("{from} tells {me} that it already has {key}"),
        Msg::Batch { .. } => format!("{me} ignores a batch from {from}, which is in another epoch"),
        Msg::BatchAcked { .. } => format!("{from} tells {me} that it has stored a batch"),
        Msg::HandedOver { .. } => format!("{from} tells {me} that its hand-off is done"),
        Msg::Membership(view) => format!("{me} learns of epoch {}", view.epoch),
        Msg::MembershipKnown { epoch } => format!("{from} tells {me} that it knows epoch {epoch}"),
        Msg::WhichMembership => format!("{from} asks {me} for the membership"),
        Msg::ChangeRequest(_) => format!("{from} forwards a change to {me}"),
    };
    (text, Weight::Routine)
}
