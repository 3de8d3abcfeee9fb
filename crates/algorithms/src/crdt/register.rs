//! The last-writer-wins register (RR-7506, §3.2).

use sim::NodeId;

use super::Join;

/// The unique timestamp of a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Stamp {
    /// The writer's wall clock time, in µs. If necessary, it is raised above the replaced value's timestamp.
    pub time_us: u64,
    /// The writer, which breaks ties between equal times.
    pub node: NodeId,
}

impl Default for Stamp {
    /// Returns a timestamp that precedes all writes.
    fn default() -> Self {
        Self { time_us: 0, node: NodeId(0) }
    }
}

/// A last-writer-wins register, which keeps the value with the latest timestamp. Replicas converge because they all
/// discard the same writes: of two concurrent writes, one is silently lost.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LwwRegister<T> {
    /// The timestamp of the winning write.
    pub stamp: Stamp,
    /// The value.
    pub value: T,
}

impl<T> LwwRegister<T> {
    /// Writes a value at the replica `me`, whose wall clock reads `wall_us`.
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
