//! Hybrid logical clocks: timestamps that respect causality and stay close to the wall clock.
//!
//! Sandeep Kulkarni, Murat Demirbas, Deepak Madappa, Bharadwaj Avva, Marcelo Leone, "Logical Physical Clocks", OPODIS
//! 2014, Figure 5. A timestamp is a pair (l, c), with two guarantees:
//!
//! - a → b implies (l, c)(a) < (l, c)(b).
//! - l is the largest wall clock reading in the event's causal past. It is therefore never behind the local wall clock,
//!   and ahead of it by at most the largest skew between any two clocks.
//!
//! Left out: rejecting messages that are too far ahead, and packing both parts into 64 bits.

use super::Order;

/// A hybrid timestamp, ordered by `wall_us` and then by `count`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Hybrid {
    /// The largest wall clock reading seen so far, in µs (l in the paper).
    pub wall_us: u64,
    /// A counter that orders events with the same `wall_us` (c in the paper).
    pub count: u64,
}

impl Hybrid {
    /// Compares two timestamps. The result is never [`Order::Concurrent`].
    #[must_use]
    pub fn compare(&self, other: &Self) -> Order {
        Order::total(self, other)
    }
}

/// The hybrid logical clock of one process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct HybridClock {
    newest: Hybrid,
}

impl HybridClock {
    /// Returns the timestamp of the latest event.
    #[must_use]
    pub const fn newest(&self) -> Hybrid {
        self.newest
    }

    /// Records a local or send event when the wall clock reads `wall_us`. Returns the event's timestamp, which a send
    /// attaches to its message.
    pub fn tick(&mut self, wall_us: u64) -> Hybrid {
        let previous = self.newest;
        let wall_us = previous.wall_us.max(wall_us);
        let count = if wall_us == previous.wall_us { previous.count.saturating_add(1) } else { 0 };
        self.newest = Hybrid { wall_us, count };
        self.newest
    }

    /// Records the receipt of a message when the wall clock reads `wall_us`, and returns the event's timestamp.
    pub fn receive(&mut self, attached: Hybrid, wall_us: u64) -> Hybrid {
        let previous = self.newest;
        let wall_us = previous.wall_us.max(attached.wall_us).max(wall_us);
        let count = match (wall_us == previous.wall_us, wall_us == attached.wall_us) {
            (true, true) => previous.count.max(attached.count).saturating_add(1),
            (true, false) => previous.count.saturating_add(1),
            (false, true) => attached.count.saturating_add(1),
            (false, false) => 0,
        };
        self.newest = Hybrid { wall_us, count };
        self.newest
    }

    /// Overwrites the clock without applying the rules. It exists for modeling bugs.
    pub const fn set(&mut self, timestamp: Hybrid) {
        self.newest = timestamp;
    }
}
