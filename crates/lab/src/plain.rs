//! A step free of its algorithm's types, with what its lab says of it. It is made only for steps that somebody looks at;
//! sentences, traces, diagrams and counts are all made of it, once for all labs.

use serde_json::Value;
use sim::{Command, LossReason, MessageId, NodeId, RequestId};
use view::narration::Sentence;

use crate::narration::Narration;

/// What happened, as far as all algorithms have it in common.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PlainEvent {
    /// A node started.
    Boot(NodeId),
    /// A message of some kind arrived.
    Deliver(MessageId, &'static str),
    /// A message of some kind reached a machine that is down.
    Vanish(MessageId, &'static str),
    /// A node's timer ran out.
    Timer(NodeId, &'static str),
    /// A node's write became durable.
    Synced(NodeId),
    /// Somebody did something.
    Command(Command<Value>),
}

/// What a step led to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PlainOutcome {
    /// A message left and is due then, in µs.
    Sent(MessageId, u64),
    /// A message of some kind will never arrive.
    Lost(MessageId, &'static str, LossReason),
    /// The command's message is not on its way.
    Missed(MessageId),
    /// A message or an answer waits for the disk.
    Waiting,
    /// A write: what kind, to which cell, and when it is durable, in µs; never while the disk is full.
    Wrote(&'static str, Option<&'static str>, Option<u64>),
    /// A crash took so many writes.
    WritesLost(u64),
    /// A timer is set and due then, in µs.
    TimerSet(&'static str, u64),
    /// A request was answered.
    Replied(RequestId),
    /// A request reached nobody.
    Refused(RequestId),
    /// A node said something about itself.
    Noted(&'static str),
}

/// A step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlainRecord {
    /// Which.
    pub step: u64,
    /// When, in simulated µs.
    pub time_us: u64,
    /// What the wall clock of the node showed at which it took place, in µs.
    pub wall_us: Option<u64>,
    /// The step that caused it.
    pub cause: Option<u64>,
    /// What happened.
    pub event: PlainEvent,
    /// What it led to, in order.
    pub outcomes: Vec<PlainOutcome>,
    /// What the lab says of it; for steps that are the same in every lab, what is said of them everywhere.
    pub narration: Narration,
    /// A hash of the node's notes with their fields, to tell whether two steps report the same; none without notes.
    pub notes_hash: Option<u64>,
}

impl PlainRecord {
    /// The step as a line of the story.
    #[must_use]
    pub fn into_sentence(self) -> Sentence {
        Sentence::new(self.step, self.time_us, self.narration.weight, self.narration.statement)
    }

    /// The node at which it took place; none for commands on links.
    #[must_use]
    pub fn node(&self) -> Option<NodeId> {
        match &self.event {
            PlainEvent::Boot(node) | PlainEvent::Timer(node, _) | PlainEvent::Synced(node) => Some(*node),
            PlainEvent::Deliver(id, _) | PlainEvent::Vanish(id, _) => Some(id.to),
            PlainEvent::Command(command) => command.node(),
        }
    }

    /// What the node said about itself, by name.
    pub fn notes(&self) -> impl Iterator<Item = &'static str> {
        self.outcomes.iter().filter_map(|outcome| match outcome {
            PlainOutcome::Noted(note) => Some(*note),
            _ => None,
        })
    }
}
