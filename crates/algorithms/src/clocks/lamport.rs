//! Lamport clocks: a single counter that increases with every event.
//!
//! Leslie Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 21(7), 1978.

use super::Order;

/// The Lamport clock of one process: the timestamp of its latest event, or 0 before the first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LamportClock(pub u64);

impl LamportClock {
    /// Records a local or send event (rule IR1). Returns the event's timestamp, which a send attaches to its message.
    pub const fn tick(&mut self) -> Self {
        self.0 = self.0.saturating_add(1);
        *self
    }

    /// Records the receipt of a message: takes the maximum, then ticks. This equals the paper's rules IR1 and IR2
    /// together.
    pub fn receive(&mut self, attached: Self) -> Self {
        self.0 = self.0.max(attached.0);
        self.tick()
    }

    /// Applies only the paper's rule IR2(b): the clock keeps at least its current value, and exceeds the attached
    /// timestamp.
    ///
    /// If the receiver is already ahead, the clock does not change. A receipt that counts as an event also needs IR1,
    /// which gives [`LamportClock::receive`].
    pub fn receive_without_tick(&mut self, attached: Self) -> Self {
        self.0 = self.0.max(attached.0.saturating_add(1));
        *self
    }

    /// Compares two timestamps. The result is never [`Order::Concurrent`], and [`Order::Before`] only means that the
    /// second event did not happen before the first.
    #[must_use]
    pub fn compare(&self, other: &Self) -> Order {
        Order::total(self, other)
    }
}
