//! Counters: each replica increments only its own entry, and the value is the sum of all entries (RR-7506, §3.1).

use sim::NodeId;

use super::Join;
use crate::clocks::VectorClock;

/// A grow-only counter (G-Counter). It has one entry per replica, and merging takes the entrywise maximum.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct GCounter(VectorClock);

impl GCounter {
    /// Adds `amount` at the replica `me`.
    pub fn add(&mut self, me: NodeId, amount: u64) {
        self.0.raise(me, self.0.get(me).saturating_add(amount));
    }

    /// Returns the total that one replica has added.
    #[must_use]
    pub fn of(&self, replica: NodeId) -> u64 {
        self.0.get(replica)
    }

    /// Returns the sum over all replicas.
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

/// A counter that can also decrease (PN-Counter), built from two G-Counters. A single G-Counter would not work, because
/// taking the maximum would undo decrements.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct PnCounter {
    /// The increments.
    pub added: GCounter,
    /// The decrements.
    pub subtracted: GCounter,
}

impl PnCounter {
    /// Adds `amount` at the replica `me`. A negative amount is a decrement.
    pub fn add(&mut self, me: NodeId, amount: i64) {
        let counter = if amount < 0 { &mut self.subtracted } else { &mut self.added };
        counter.add(me, amount.unsigned_abs());
    }

    /// Returns the increments minus the decrements.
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
