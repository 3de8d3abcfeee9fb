//! A type-erased step with its narration. It is built only for steps that are inspected. Sentences, traces, diagrams
//! and counts are derived from it by code that all labs share.

use serde_json::Value;
use sim::{Command, LossReason, MessageAct, MessageId, NodeId, RequestId};
use view::narration::{Sentence, SentenceKind, Weight};

use crate::narration::Narration;

/// A type-erased event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PlainEvent {
    /// A node started.
    Boot(NodeId),
    /// A message of the named kind arrived.
    Deliver(MessageId, &'static str),
    /// A message of the named kind reached a machine that is down.
    Vanish(MessageId, &'static str),
    /// A node's timer fired.
    Timer(NodeId, &'static str),
    /// A node's write became durable.
    Synced(NodeId),
    Command(Command<Value>),
}

/// A type-erased effect of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PlainOutcome {
    /// A message was sent, with its delivery time in µs.
    Sent(MessageId, u64),
    /// A message of the named kind was lost.
    Lost(MessageId, &'static str, LossReason),
    /// The message that a command refers to is not in flight.
    Missed(MessageId),
    /// A message or reply is waiting for a disk sync.
    Waiting,
    /// A disk write: its kind, its cell and the time at which it becomes durable, in µs (`None` while the disk is
    /// full).
    Wrote(&'static str, Option<&'static str>, Option<u64>),
    /// A crash lost this many writes.
    WritesLost(u64),
    /// A timer was set, with its deadline in µs.
    TimerSet(&'static str, u64),
    /// A request was answered.
    Replied(RequestId),
    /// A request could not reach its node.
    Refused(RequestId),
    /// A node emitted a note.
    Noted(&'static str),
}

/// A type-erased record of one step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlainRecord {
    pub step: u64,
    pub time_us: u64,
    /// The wall clock reading of the step's node, in µs since the start of the run.
    pub wall_us: Option<i64>,
    /// The step that caused it.
    pub cause: Option<u64>,
    pub event: PlainEvent,
    /// The step's effects, in order.
    pub outcomes: Vec<PlainOutcome>,
    /// The lab's narration, or the shared one for steps that are the same in every lab.
    pub narration: Narration,
    /// A hash of the node's notes with their fields, to tell whether two steps report the same; none without notes.
    pub notes_hash: Option<u64>,
}

impl PlainRecord {
    /// Converts the step to a line of the story.
    #[must_use]
    pub fn into_sentence(self) -> Sentence {
        let kind =
            if matches!(self.event, PlainEvent::Command(_)) { SentenceKind::Command } else { SentenceKind::Step };
        Sentence { kind, ..Sentence::new(self.step, self.time_us, self.narration.weight, self.narration.statement) }
    }

    /// Puts each delivery and timer into the story, however routine, in place of the command that chose it.
    pub(crate) fn weigh_as_chosen_by_hand(&mut self) {
        let weight = &mut self.narration.weight;
        match self.event {
            PlainEvent::Command(Command::Message { act: MessageAct::Deliver, .. }) => *weight = Weight::Routine,
            PlainEvent::Deliver(..) | PlainEvent::Vanish(..) | PlainEvent::Timer(..) => {
                *weight = (*weight).max(Weight::Event);
            }
            _ => {}
        }
    }

    /// Returns the node at which the step ran, or `None` for commands on links.
    #[must_use]
    pub fn node(&self) -> Option<NodeId> {
        match &self.event {
            PlainEvent::Boot(node) | PlainEvent::Timer(node, _) | PlainEvent::Synced(node) => Some(*node),
            PlainEvent::Deliver(id, _) | PlainEvent::Vanish(id, _) => Some(id.to),
            PlainEvent::Command(command) => command.node(),
        }
    }

    /// Returns the names of the notes emitted in this step.
    pub fn notes(&self) -> impl Iterator<Item = &'static str> {
        self.outcomes.iter().filter_map(|outcome| match outcome {
            PlainOutcome::Noted(note) => Some(*note),
            _ => None,
        })
    }
}
