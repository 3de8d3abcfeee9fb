//! The latest updates and their steps, for violations to cite.

use algorithms::bounded::LastN;
use algorithms::clocks::{Dot, VectorClock};
use check::Reason;
use sim::NodeId;

use super::super::{Op, Type};
use super::counted_with;

/// The most updates that one violation cites.
const CITED_MAX: usize = 3;

/// The part of a replica's state that is wrong.
#[derive(Clone, Debug)]
pub(super) enum Part {
    Value(Type),
    /// One item of the set.
    Item(String),
}

impl Part {
    fn is_changed_by(&self, op: &Op) -> bool {
        match (self, op) {
            (Self::Item(item), Op::AddItem(changed) | Op::RemoveItem(changed)) => item == changed,
            (Self::Value(Type::Text), Op::Insert(..) | Op::Delete(..))
            | (Self::Value(Type::Counter), Op::Add(_))
            | (Self::Value(Type::Set), Op::AddItem(_) | Op::RemoveItem(_))
            | (Self::Value(Type::Register), Op::Write(_)) => true,
            _ => false,
        }
    }
}

#[derive(Clone, Debug)]
struct Update {
    op: Op,
    dot: Dot,
    step: u64,
}

#[derive(Clone, Debug, Default)]
pub(super) struct RecentUpdates(LastN<Update, 32>);

impl RecentUpdates {
    pub fn push(&mut self, op: Op, dot: Dot, step: u64) {
        self.0.push(Update { op, dot, step });
    }

    /// Forgets the updates that a replica lost in a crash. It has restarted with `count` of its own on the clock of this type.
    pub fn roll_back(&mut self, node: NodeId, of: Type, count: u64) {
        self.0.retain(|update| update.dot.node != node || counted_with(&update.op) != of || update.dot.number <= count);
    }

    /// The step of an update, if it is recent.
    pub fn step_of(&self, of: Type, dot: Dot) -> Option<u64> {
        self.0.iter().rfind(|update| update.dot == dot && counted_with(&update.op) == of).map(|update| update.step)
    }

    /// Adds to a reason the latest updates of `part` that are in `received`, and their authors.
    pub fn cite(&self, reason: Reason, part: &Part, received: &VectorClock) -> Reason {
        let relevant =
            self.0.iter().rev().filter(|update| part.is_changed_by(&update.op) && update.dot.is_in(received));
        relevant.take(CITED_MAX).fold(reason, |reason, update| reason.involves([update.dot.node]).cites([update.step]))
    }
}
