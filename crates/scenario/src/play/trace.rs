//! Reads the records of a session's steps.

use lab::commands::MessageAct;
use lab::narration::record::{PlainEvent, PlainOutcome, PlainRecord};
use sim::MessageId;

use crate::print;
use crate::story::cast::{Cast, MemberId};
use crate::story::hand::{Hand, Messages};
use crate::story::nodes::Nodes;

/// The arrival of a message.
pub struct Delivery {
    pub time_us: u64,
    /// The name of its type.
    pub kind: &'static str,
    pub from: MemberId,
    pub to: MemberId,
}

impl Delivery {
    /// The delivery that a step is, if it is one.
    pub const fn of(record: &PlainRecord) -> Option<Self> {
        let PlainEvent::Deliver(id, kind) = record.event else { return None };
        Some(Self { time_us: record.time_us, kind, from: id.from.index(), to: id.to.index() })
    }

    /// The line that holds all messages of its kind, or those with these ends.
    pub fn hold_line(&self, from: Option<MemberId>, to: Option<MemberId>, cast: &Cast) -> String {
        let end = |node: Option<MemberId>| node.map(|node| Nodes::named([node]));
        let messages = Messages { is_next: false, kind: self.kind.to_owned(), from: end(from), to: end(to) };
        print::hand(&Hand::Act(MessageAct::Hold, messages), cast)
    }
}

/// The messages that a step sends or loses.
pub fn messages(record: &PlainRecord) -> impl Iterator<Item = MessageId> {
    record.outcomes.iter().filter_map(|outcome| match *outcome {
        PlainOutcome::Sent(id, _) | PlainOutcome::Lost(id, ..) | PlainOutcome::Missed(id) => Some(id),
        _ => None,
    })
}

/// The nodes that a step sends to.
pub fn receivers(record: &PlainRecord) -> impl Iterator<Item = MemberId> {
    messages(record).map(|id| id.to.index())
}

/// The time at which the last message or disk write of a step completes, in µs.
pub fn last_due_us(record: &PlainRecord) -> u64 {
    let due_us = record.outcomes.iter().filter_map(|outcome| match *outcome {
        PlainOutcome::Sent(_, due_us) => Some(due_us),
        PlainOutcome::Wrote(.., due_us) => due_us,
        _ => None,
    });
    due_us.max().unwrap_or(0)
}

/// The step whose message or disk write a step continues. A timer begins something new.
pub const fn direct_cause(record: &PlainRecord) -> Option<u64> {
    if matches!(record.event, PlainEvent::Timer(..)) { None } else { record.cause }
}
