//! What happens among replicas and clients, in words.

use lab::prelude::*;

use super::{Msg, Node, Note, Op, Ret, Stored, Timer, Why};

/// A value, as people read it.
pub(super) fn value(value: Option<i64>) -> String {
    value.map_or_else(|| "nothing".to_owned(), |value| value.to_string())
}

/// What a client does: `writes k1=12`.
fn act(op: &Op) -> String {
    match op {
        Op::Write(key, value) => format!("writes k{key}={value}"),
        Op::Read(key) => format!("reads k{key}"),
        Op::Delete(key) => format!("deletes k{key}"),
    }
}

/// Narrates a boot, a delivery, a timer or a request.
pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names)).unwrap_or_else(|| match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => narrate_delivery(msg, names.of(id.from), names.of(id.to)),
        Event::Timer { timer: Timer::Silent(_), .. } => routine("has waited for the last replicas"),
        Event::Timer { timer: Timer::Sync, .. } => routine("compares its tree with another replica’s"),
        Event::Command(Command::Request { .. }) if matches!(record.reply(), Some(Ret::Refused)) => {
            routine("cannot do that").because("only clients read and write")
        }
        Event::Command(Command::Request { .. }) => routine("does this next"),
        _ => routine("has nothing to ask for"),
    })
}

pub(super) fn narrate_note(note: &Note, names: &Names) -> Narration {
    match note {
        Note::Asked { op: op @ Op::Read(key), .. } => event(act(op)).plural(format!("read k{key}")),
        Note::Asked { op, .. } => event(act(op)),
        Note::Collected { from, .. } => routine(format!("has answers from {}", names.list(from))),
        Note::Answered { op: Op::Read(key), stored, .. } => event(format!("has read k{key}"))
            .plural(format!("have read k{key}"))
            .because(value(stored.and_then(|stored| stored.value))),
        Note::Answered { op, by, .. } => event(act(op)).because(format!("{} have it", names.list(by))),
        Note::Failed { key, .. } => milestone(format!("reports its write of k{key} as failed")),
        Note::AskedAgain(silent) => {
            event("asks again").plural("ask again").because(format!("{silent} have not answered"))
        }
        Note::HintKept { replica, key } => {
            let hint = format!("k{key} as a hint for {}, which is silent", names.of(*replica));
            event(format!("keeps {hint}")).plural(format!("keep {hint}"))
        }
        Note::CaughtUp { why, from, key } => {
            let how = match why {
                Why::Handoff => "which kept it as a hint",
                Why::AntiEntropy => "because their trees differ",
                _ => "which has read it elsewhere",
            };
            let update = format!("a newer k{key} from {}, {how}", names.of(*from));
            event(format!("gets {update}")).plural(format!("get {update}"))
        }
        Note::Restored(from) => milestone(format!("copies the data of {} over its own", names.of(*from))),
    }
}

fn narrate_delivery(msg: &Msg, from: &str, me: &str) -> Narration {
    let version = |stored: &Stored| format!("version {}", stored.version.counter);
    match msg {
        Msg::Read { key, .. } => routine(format!("asks {me} for k{key}")).by(from),
        Msg::Answer { stored: Some(stored), .. } => {
            routine(format!("tells {me} that it has {}", version(stored))).by(from)
        }
        Msg::Answer { stored: None, .. } => routine(format!("tells {me} that it has nothing")).by(from),
        Msg::Store { key, stored, .. } => routine(format!("sends {me} {} of k{key}", version(stored))).by(from),
        Msg::Hint { key, .. } => routine(format!("asks {me} to keep k{key}, which it does already")).by(from),
        Msg::Ack { key, .. } => routine(format!("tells {me} that k{key} is on its disk")).by(from),
        Msg::Compare(_) => routine(format!("compares its tree with that of {from}")),
        Msg::Keys { .. } => routine(format!("has all that {from} sends")),
        Msg::Restore => routine(format!("asks {me} for what it has missed")).by(from),
        Msg::Copy(_) => routine(format!("has missed nothing that {from} has")),
    }
}
