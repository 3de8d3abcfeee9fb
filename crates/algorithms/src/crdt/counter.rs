//! Counters: each replica counts for itself, and the value is the sum (RR-7506, §3.1).

use sim::NodeId;

use super::Join;
use crate::clocks::VectorClock;

/// A counter that only grows (G-counter). It is a vector of what each replica has added; merging takes the larger entries.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct GCounter(VectorClock);

impl GCounter {
    /// Adds so much at the replica `me`.
    pub fn add(&mut self, me: NodeId, amount: u64) {
        self.0.raise(me, self.0.get(me).saturating_add(amount));
    }

    /// What a replica has added.
    #[must_use]
    pub fn of(&self, replica: NodeId) -> u64 {
        self.0.get(replica)
    }

    /// The sum of all that was added.
    #[must_use]
    pub fn value(&self) -> u64 {
        self.0.entries().fold(0, |sum, (_, count)| sum.saturating_add(count))
    }
}

impl Join for GCounter {
    fn merge(&mut self, other: &Self) {
        self.0.merge(&other.0);
    }
}

/// A counter that grows and shrinks (PN-counter): two that only grow. One alone would not do, because the larger of two entries
/// would undo what was subtracted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct PnCounter {
    /// What was added.
    pub added: GCounter,
    /// What was subtracted.
    pub subtracted: GCounter,
}

impl PnCounter {
    /// Adds so much at the replica `me`; subtracts what is below 0.
    pub fn add(&mut self, me: NodeId, amount: i64) {
        let part = if amount < 0 { &mut self.subtracted } else { &mut self.added };
        part.add(me, amount.unsigned_abs());
    }

    /// What was added, without what was subtracted.
    #[must_use]
    pub fn value(&self) -> i64 {
        let difference = i128::from(self.added.value()) - i128::from(self.subtracted.value());
        difference.clamp(i64::MIN.into(), i64::MAX.into()) as i64
    }
}

impl Join for PnCounter {
    fn merge(&mut self, other: &Self) {
        self.added.merge(&other.added);
        self.subtracted.merge(&other.subtracted);
    }
}
