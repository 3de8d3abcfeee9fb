//! Narration, and the wording of keys and values.

use std::borrow::Cow;

use lab::prelude::*;
use view::lens::annotation::Dot;

use super::dynamo::Sibling;
use super::{KEYS_MAX, Msg, Node, Note, Op, Ret, StoreReason, Timer, Versioned};

/// Formats a value, or "nothing" for a missing or deleted key.
pub(super) fn value(value: Option<i64>, names: &Names) -> String {
    value.map_or_else(|| "nothing".to_owned(), |value| names.datum(value))
}

/// Formats the values of siblings: `7 | 8`.
pub(super) fn values(siblings: &[Sibling], names: &Names) -> String {
    let text = |sibling: &Sibling| sibling.value.map_or_else(|| "del".to_owned(), |value| names.datum(value));
    if siblings.is_empty() { value(None, names) } else { siblings.iter().map(text).collect::<Vec<_>>().join(" | ") }
}

/// The keys' display names, from key 1 on.
pub(super) const KEY_NAMES: [&str; KEYS_MAX as usize] =
    ["x", "y", "z", "k4", "k5", "k6", "k7", "k8", "k9", "k10", "k11", "k12", "k13", "k14", "k15", "k16"];

/// A key's display name.
pub(super) fn key_name(key: u64, names: &Names) -> String {
    names.datum(own_key_name(key))
}

/// Whether a story uses a key. The picture then makes room for it and its values.
pub(super) fn is_authors(key: u64, names: &Names) -> bool {
    names.has_datum(&own_key_name(key))
}

/// A key in an oracle's reason.
pub(super) fn key_placeholder(key: u64) -> String {
    template::datum(own_key_name(key))
}

pub(super) fn own_key_name(key: u64) -> Cow<'static, str> {
    let listed = key.checked_sub(1).and_then(|index| KEY_NAMES.get(index as usize));
    listed.map_or_else(|| format!("k{key}").into(), |&name| name.into())
}

/// Formats an operation's key, and for a write also its value: `x=12`.
pub(super) fn operand(op: Op, names: &Names) -> String {
    match op {
        Op::Write(key, value) => format!("{}={}", key_name(key, names), names.datum(value)),
        Op::Read(key) | Op::Delete(key) => key_name(key, names),
    }
}

/// Narrates a boot, a delivery, a timer or a request.
pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names)).unwrap_or_else(|| match &record.event {
        Event::Boot(_) => routine("starts"),
        // A replica writes to its disk unless it has this version already, or a newer one.
        Event::Deliver { id, msg: msg @ Msg::Store { reason: StoreReason::Write, .. } }
            if !record.outcomes.iter().any(|outcome| matches!(outcome, sim::Outcome::Wrote { .. })) =>
        {
            narrate_delivery(msg, names.of(id.from), names.of(id.to), names).drawn("Ignored: not newer", Dot::Wrong)
        }
        Event::Deliver { id, msg } => narrate_delivery(msg, names.of(id.from), names.of(id.to), names),
        Event::Timer { timer: Timer::Timeout(_), .. } => routine("stops waiting for the remaining replicas"),
        Event::Timer { timer: Timer::Sync, .. } => routine("compares its Merkle tree with another replica’s"),
        Event::Timer { timer: Timer::Push, .. } => routine("takes its turn at anti-entropy"),
        Event::Command(Command::Request { .. }) if matches!(record.reply(), Some(Ret::Refused)) => {
            routine("cannot do that").because("only clients read and write")
        }
        Event::Command(Command::Request { .. }) => routine("queues the operation"),
        _ => routine("skips its turn"),
    })
}

pub(super) fn narrate_note(note: &Note, names: &Names) -> Narration {
    match note {
        Note::Invoked { op: Op::Read(key), .. } => {
            event(format!("reads {}", key_name(*key, names))).plural(format!("read {}", key_name(*key, names)))
        }
        Note::Invoked { op, .. } => event(format!("{}s {}", op.name(), operand(*op, names))),
        Note::Collected { from, .. } => routine(format!("has answers from {}", names.list(from))),
        Note::Answered { op: Op::Read(key), stored, .. } => event(format!("has read {}", key_name(*key, names)))
            .plural(format!("have read {}", key_name(*key, names)))
            .because(value(stored.and_then(|stored| stored.value), names)),
        Note::Returned { op: Op::Read(key), siblings, .. } => event(format!("has read {}", key_name(*key, names)))
            .plural(format!("have read {}", key_name(*key, names)))
            .because(values(siblings, names)),
        Note::Answered { op, by, .. } | Note::Returned { op, by, .. } => {
            let verb = if matches!(op, Op::Delete(_)) { "deleted" } else { "written" };
            event(format!("has {verb} {}", operand(*op, names))).because(format!("{} acknowledged it", names.list(by)))
        }
        Note::Failed { key, .. } => milestone(format!("reports its write of {} as failed", key_name(*key, names))),
        Note::Retried(1) => event("retries").plural("retry").because("one replica has not answered"),
        Note::Retried(missing) => {
            event("retries").plural("retry").because(format!("{missing} replicas have not answered"))
        }

        Note::HintKept { replica, key } => {
            let hint = format!("{} as a hint for {}, which did not answer", key_name(*key, names), names.of(*replica));
            event(format!("keeps {hint}")).plural(format!("keep {hint}"))
        }
        Note::CaughtUp { reason, from, key } => {
            let mechanism = match reason {
                StoreReason::Handoff => "hinted handoff",
                StoreReason::AntiEntropy => "anti-entropy",
                StoreReason::WriteBack => "write-back",
                StoreReason::ReadRepair | StoreReason::Write => "read repair",
            };
            let update = format!("a newer {} from {} by {mechanism}", key_name(*key, names), names.of(*from));
            event(format!("gets {update}")).plural(format!("get {update}"))
        }
        Note::TombstoneExpired { key } => {
            let tombstone = format!("the tombstone of {}", key_name(*key, names));
            milestone(format!("drops {tombstone}")).plural(format!("drop {tombstone}")).because("it has expired")
        }
        Note::Restored(from) => milestone(format!("overwrites its data with a copy from {}", names.of(*from))),
    }
}

fn narrate_delivery(msg: &Msg, from: &str, me: &str, names: &Names) -> Narration {
    let version = |stored: &Versioned| format!("version {}", stored.version.number());
    match msg {
        Msg::Read { key, .. } => routine(format!("asks {me} for {}", key_name(*key, names))).by(from),
        Msg::Answer { stored: Some(stored), .. } => {
            routine(format!("tells {me} that it has {}", version(stored))).by(from)
        }
        Msg::Answer { stored: None, .. } => routine(format!("tells {me} that it has nothing")).by(from),
        Msg::Store { key, stored, .. } => {
            routine(format!("sends {me} {} of {}", version(stored), key_name(*key, names))).by(from)
        }
        Msg::Hint { key, .. } => routine(format!("already has this hint for {}", key_name(*key, names))),
        Msg::Ack { key, .. } => routine(format!("tells {me} that {} is on its disk", key_name(*key, names))).by(from),
        Msg::Ping { .. } => routine(format!("pings {me} to measure its latency")).by(from),
        Msg::Pong { .. } => routine(format!("answers {me}’s ping")).by(from),

        Msg::Compare(_) => routine(format!("compares its Merkle tree with {from}’s")),
        Msg::Keys { .. } => routine(format!("already has the keys that {from} sends")),
        Msg::Put { key, siblings, .. } => {
            routine(format!("sends {me} {}={}", key_name(*key, names), values(siblings, names))).by(from)
        }
        Msg::Siblings { siblings, .. } => {
            routine(format!("tells {me} that it has {}", values(siblings, names))).by(from)
        }
        Msg::Restore => routine(format!("asks {me} for the writes that it missed")).by(from),
        Msg::Copy(_) | Msg::Push(_) => routine(format!("already has everything that {from} has")),
    }
}
