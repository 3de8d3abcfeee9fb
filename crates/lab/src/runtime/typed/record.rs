//! A step's record, with its types erased.

use std::any::Any;
use std::rc::Rc;

use sim::hash::StableHasher;
use sim::world::record::FlightSlot;
use sim::{Command, Event, LossReason, MessageId, Named, NodeId, Operation, Outcome, Protocol, Record, Write};

use super::AnyOp;
use crate::narration::record::PlainOutcome;

/// A message of any lab.
pub trait AnyMessage: Any {
    /// The message's [name](Named::name).
    fn kind(&self) -> &'static str;
    fn share(&self) -> Rc<dyn AnyMessage>;
}

impl<M: Named + Clone + 'static> AnyMessage for M {
    fn kind(&self) -> &'static str {
        self.name()
    }

    fn share(&self) -> Rc<dyn AnyMessage> {
        Rc::new(self.clone())
    }
}

/// An [`Event`] of any lab.
pub enum AnyEvent<'a> {
    Boot(NodeId),
    Deliver(MessageId, &'a dyn AnyMessage),
    Vanish(MessageId, &'a dyn AnyMessage),
    Timer(NodeId, &'static str),
    Synced(NodeId),
    /// [`AnyRecord::op`] has the operation of a request.
    Command(Command<()>),
}

/// An [`Outcome`] of any lab.
pub enum AnyOutcome<'a> {
    Sent { id: MessageId, due_us: u64, slot: FlightSlot },
    Lost { id: MessageId, msg: &'a dyn AnyMessage, why: LossReason, passed_ppm: Option<u32> },
    Noted { name: &'static str, note: &'a dyn Any },
    Other(PlainOutcome),
}

/// The fields of a [`Record`] that are the same in all labs.
#[derive(Clone, Copy)]
pub struct RecordHead {
    pub step: u64,
    pub time_us: u64,
    pub wall_us: Option<u64>,
    pub cause: Option<u64>,
    /// See [`Event::node`].
    pub node: Option<NodeId>,
}

/// A [`Record`] of any lab.
pub trait AnyRecord: Any {
    fn head(&self) -> RecordHead;
    fn event(&self) -> AnyEvent<'_>;
    /// The operation that the step requests.
    fn op(&self) -> Option<AnyOp>;
    fn outcome(&self, index: usize) -> Option<AnyOutcome<'_>>;
    /// Hashes the step's notes with their fields, if it has any.
    fn notes_hash(&self) -> Option<u64>;
    fn share(&self) -> Rc<dyn AnyRecord>;
}

impl dyn AnyRecord {
    pub fn outcomes(&self) -> impl Iterator<Item = AnyOutcome<'_>> {
        (0..).map_while(|index| self.outcome(index))
    }

    /// The step's notes with their names.
    pub fn named_notes(&self) -> impl Iterator<Item = (&'static str, &dyn Any)> {
        self.outcomes().filter_map(|outcome| match outcome {
            AnyOutcome::Noted { name, note } => Some((name, note)),
            _ => None,
        })
    }

    /// The command that the step applies.
    #[must_use]
    pub fn command(&self) -> Option<Command<AnyOp>> {
        let AnyEvent::Command(command) = self.event() else { return None };
        Some(command.map_op(&|()| self.op().expect("a request has an operation")))
    }
}

impl<P: Protocol<Op: Operation>> AnyRecord for Record<P> {
    fn head(&self) -> RecordHead {
        let Self { step, time_us, wall_us, cause, .. } = *self;
        RecordHead { step, time_us, wall_us, cause, node: self.event.node() }
    }

    fn event(&self) -> AnyEvent<'_> {
        match &self.event {
            Event::Boot(node) => AnyEvent::Boot(*node),
            Event::Deliver { id, msg } => AnyEvent::Deliver(*id, msg),
            Event::Vanish { id, msg } => AnyEvent::Vanish(*id, msg),
            Event::Timer { node, timer } => AnyEvent::Timer(*node, timer.name()),
            Event::Synced(node) => AnyEvent::Synced(*node),
            Event::Command(command) => AnyEvent::Command(command.without_op()),
        }
    }

    fn op(&self) -> Option<AnyOp> {
        let Event::Command(Command::Request { op, .. }) = &self.event else { return None };
        Some(AnyOp::of(op))
    }

    fn outcome(&self, index: usize) -> Option<AnyOutcome<'_>> {
        let plain = match *self.outcomes.get(index)? {
            Outcome::Sent { id, due_us, slot } => return Some(AnyOutcome::Sent { id, due_us, slot }),
            Outcome::Lost { id, ref msg, why, passed_ppm } => {
                return Some(AnyOutcome::Lost { id, msg, why, passed_ppm });
            }
            Outcome::Noted(ref note) => return Some(AnyOutcome::Noted { name: note.name(), note }),
            Outcome::Missed(id) => PlainOutcome::Missed(id),
            Outcome::Waiting => PlainOutcome::Waiting,
            Outcome::Wrote { ref write, due_us } => {
                let (write, cell) = match write {
                    Write::Save(cell) => ("save", Some(cell.name())),
                    Write::Append(_) => ("append", None),
                    Write::Truncate { .. } => ("truncate", None),
                    Write::Discard { .. } => ("discard", None),
                };
                PlainOutcome::Wrote(write, cell, (due_us < u64::MAX).then_some(due_us))
            }
            Outcome::WritesLost(count) => PlainOutcome::WritesLost(count.into()),
            Outcome::TimerSet { timer, due_us } => PlainOutcome::TimerSet(timer.name(), due_us),
            Outcome::Replied { id, .. } => PlainOutcome::Replied(id),
            Outcome::Refused(id) => PlainOutcome::Refused(id),
        };
        Some(AnyOutcome::Other(plain))
    }

    fn notes_hash(&self) -> Option<u64> {
        let mut hash = None;
        for note in self.notes() {
            hash = Some(StableHasher::of(&(hash, note)));
        }
        hash
    }

    fn share(&self) -> Rc<dyn AnyRecord> {
        Rc::new(self.clone())
    }
}
