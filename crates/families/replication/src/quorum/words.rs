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

/// A step that boots a node, delivers a message, runs a timer or handles a request.
pub(super) fn tell(record: &Record<Node>, names: &Names) -> (String, Weight) {
    let refused = matches!(record.reply(), Some(Ret::Refused));
    let otherwise = |me: &str| match &record.event {
        Event::Boot(_) => format!("{me} starts"),
        Event::Deliver { id, msg } => deliver(names.of(id.from), me, msg),
        Event::Timer { timer: Timer::Silent(_), .. } => format!("{me} has waited for the last replicas"),
        Event::Timer { timer: Timer::Sync, .. } => format!("{me} compares its tree with another replica’s"),
        Event::Command(Command::Request { .. }) if refused => {
            format!("{me} cannot do that: only clients read and write")
        }
        Event::Command(Command::Request { .. }) => format!("{me} does this next"),
        _ => format!("{me} has nothing to ask for"),
    };
    told(record, names, |said, me| Some(note(said, me, names)), |me| (otherwise(me), Weight::Routine))
}

pub(super) fn note(note: &Note, me: &str, names: &Names) -> (String, Weight) {
    match note {
        Note::Asked { op, .. } => (format!("{me} {}", act(op)), Weight::Event),
        Note::Collected { from, .. } => (format!("{me} has answers from {}", names.list(from)), Weight::Routine),
        Note::Answered { op: Op::Read(key), stored, .. } => {
            let found = value(stored.and_then(|stored| stored.value));
            (format!("{me} has read k{key}: {found}"), Weight::Event)
        }
        Note::Answered { op, by, .. } => (format!("{me} {}: {} have it", act(op), names.list(by)), Weight::Event),
        Note::Failed { key, .. } => (format!("{me} reports its write of k{key} as failed"), Weight::Milestone),
        Note::AskedAgain(silent) => (format!("{me} asks again: {silent} have not answered"), Weight::Event),
        Note::HintKept { replica, key } => {
            (format!("{me} keeps k{key} as a hint for {}, which is silent", names.of(*replica)), Weight::Event)
        }
        Note::CaughtUp { why, from, key } => {
            let (from, how) = (
                names.of(*from),
                match why {
                    Why::Handoff => "which kept it as a hint",
                    Why::AntiEntropy => "because their trees differ",
                    _ => "which has read it elsewhere",
                },
            );
            (format!("{me} gets a newer k{key} from {from}, {how}"), Weight::Event)
        }
        Note::Restored(from) => {
            (format!("{me} copies the data of {} over its own", names.of(*from)), Weight::Milestone)
        }
    }
}

fn deliver(from: &str, me: &str, msg: &Msg) -> String {
    let version = |stored: &Stored| format!("version {}", stored.version.counter);
    match msg {
        Msg::Read { key, .. } => format!("{from} asks {me} for k{key}"),
        Msg::Answer { stored: Some(stored), .. } => format!("{from} tells {me} that it has {}", version(stored)),
        Msg::Answer { stored: None, .. } => format!("{from} tells {me} that it has nothing"),
        Msg::Store { key, stored, .. } => format!("{from} sends {me} {} of k{key}", version(stored)),
        Msg::Hint { key, .. } => format!("{from} asks {me} to keep k{key}, which it does already"),
        Msg::Ack { key, .. } => format!("{from} tells {me} that k{key} is on its disk"),
        Msg::Compare(_) => format!("{me} compares its tree with that of {from}"),
        Msg::Keys { .. } => format!("{me} has all that {from} sends"),
        Msg::Restore => format!("{from} asks {me} for what it has missed"),
        Msg::Copy(_) => format!("{me} has missed nothing that {from} has"),
    }
}
