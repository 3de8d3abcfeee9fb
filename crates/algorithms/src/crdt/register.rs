//! Registers: the last write wins (RR-7506, §3.2).

use sim::NodeId;

use super::Join;

/// When a value was written, and where. No two writes have the same stamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Stamp {
    /// By the writer's wall clock, in µs; later than the value that it replaced, whatever the clock says.
    pub time_us: u64,
    /// The writer. It decides between equal times.
    pub node: NodeId,
}

impl Default for Stamp {
    /// Before all writes.
    fn default() -> Self {
        Self { time_us: 0, node: NodeId(0) }
    }
}

/// One value, the one with the latest stamp (LWW-register). Replicas agree because all of them drop the same writes: of two
/// that did not know of each other one is lost, and nobody is told.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LwwRegister<T> {
    /// When the value was written.
    pub stamp: Stamp,
    /// The value.
    pub value: T,
}

impl<T> LwwRegister<T> {
    /// Writes a value at the replica `me`, whose wall clock shows `wall_us`.
    pub fn write(&mut self, me: NodeId, wall_us: u64, value: T) {
        let time_us = wall_us.max(self.stamp.time_us.saturating_add(1));
        *self = Self { stamp: Stamp { time_us, node: me }, value };
    }
}

impl<T: Clone> Join for LwwRegister<T> {
    fn merge(&mut self, other: &Self) {
        if other.stamp > self.stamp {
            self.clone_from(other);
        }
    }
}
