//! The narration of each step.

use lab::prelude::*;

use super::{Msg, Node, Note, Ret, Timer, Vote};

/// A value and its slot. The first slot goes without saying, since single-decree Paxos has no other.
fn entry(slot: u64, value: i64) -> String {
    if slot == 1 { value.to_string() } else { format!("{value} for slot {slot}") }
}

pub(super) fn of_note(note: &Note, me: &str) -> (String, Weight) {
    use Weight::{Event, Milestone, Routine};
    let what = |vote: &Vote| format!("{} in ballot {}", entry(vote.slot, vote.decree.value), vote.ballot);
    match note {
        Note::Asked(decree) => (format!("{me} is asked to propose {}", decree.value), Event),
        Note::TooLate(value) => (format!("{me} drops {value}: a value is already chosen"), Event),
        Note::Preparing(ballot) => (format!("{me} starts phase 1 with ballot {ballot}"), Event),
        Note::Proposed(vote) => (format!("{me} has enough promises and proposes {}", what(vote)), Event),
        Note::Adopted(vote) => (format!("{me} finds an accepted value and must propose it: {}", what(vote)), Milestone),
        Note::SkippedPrepare(vote) => (format!("{me} skips phase 1 and proposes {}", what(vote)), Event),
        Note::Preempted(ballot) => (format!("{me} is preempted by ballot {ballot}"), Event),
        Note::TimedOut(ballot) => (format!("{me} times out: too few acceptors answered ballot {ballot}"), Event),
        Note::Chosen(vote) => (format!("{me} hears that a quorum accepted {}: it is chosen", what(vote)), Milestone),
        Note::Learned { slot, decree } => {
            (format!("{me} learns that the acceptors chose {}", entry(*slot, decree.value)), Event)
        }
        Note::Promised(ballot) => (format!("{me} promises to reject ballots below {ballot}"), Routine),
        Note::Accepted(vote) => (format!("{me} accepts {}", what(vote)), Event),
        Note::Rejected { ballot, promised } => {
            (format!("{me} rejects ballot {ballot}: it has promised {promised}"), Routine)
        }
    }
}

/// A step without a note.
pub(super) fn of_step(record: &Record<Node>, me: &str, names: &Names) -> String {
    let full = || format!("{me} refuses the value: its queue is full");
    let (from, msg) = match &record.event {
        Event::Deliver { id, msg } => (names.of(id.from), msg),
        Event::Boot(_) => return format!("{me} starts"),
        Event::Timer { timer: Timer::Announce, .. } => return format!("{me} announces what is chosen, if it knows"),
        Event::Timer { timer: Timer::Start, .. } => return full(),
        Event::Timer { .. } => return format!("{me} has nothing left to propose"),
        Event::Command(Command::Request { .. }) if record.reply() == Some(&Ret::Refused) => return full(),
        Event::Command(Command::Request { .. }) => {
            return format!("{me} is an acceptor, so it forwards the value to p1");
        }
        _ => return String::new(),
    };
    match msg {
        Msg::Prepare(ballot) => format!("{from} asks {me} to promise ballot {ballot}"),
        Msg::Promise { ballot, .. } => format!("{me} gets a promise from {from} for ballot {ballot}"),
        Msg::Accept(proposal) => format!("{me} tells {from} that slot {} is already filled", proposal.slot()),
        Msg::Accepted(vote) => format!("{me} hears that {from} accepted {}", entry(vote.slot, vote.decree.value)),
        Msg::Reject { ballot, .. } => format!("{me} ignores a late rejection of ballot {ballot} from {from}"),
        Msg::Learn(_) => format!("{me} learns nothing new from {from}"),
        Msg::Forward(_) => full(),
    }
}
