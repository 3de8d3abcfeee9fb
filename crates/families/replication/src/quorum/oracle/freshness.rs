//! Detects stale reads from the order in which clients were answered. Versions are not used, because they may come from
//! skewed clocks.
//!
//! A write A is *superseded* once a write B of the same key is acknowledged, if B began after A was acknowledged. A
//! read is stale if it returns a write that was superseded before the read began.

use algorithms::bounded::LastN;
use algorithms::client::Origin;

/// The number of writes that are remembered for each key.
const WRITES_MAX: usize = 32;

#[derive(Clone, Copy, Debug)]
struct Write {
    origin: Origin,
    began_step: u64,
    acked_step: Option<u64>,
}

/// The latest writes of one key.
#[derive(Clone, Debug, Default)]
pub(super) struct RecentWrites {
    recent: LastN<Write, WRITES_MAX>,
    /// The latest step in which an acknowledged write began. Writes that were acknowledged before this step are
    /// superseded. `None` until a write is acknowledged.
    pub barrier: Option<u64>,
}

impl RecentWrites {
    pub fn begin(&mut self, origin: Origin, step: u64) {
        self.recent.push(Write { origin, began_step: step, acked_step: None });
    }

    pub fn acknowledge(&mut self, origin: Origin, began_step: u64, step: u64) {
        if let Some(write) = self.recent.iter_mut().rfind(|write| write.origin == origin) {
            write.acked_step = Some(step);
        }
        self.barrier = self.barrier.max(Some(began_step));
    }

    /// Whether a read is stale. `barrier` is the barrier when the read began, and `writer` identifies the write that
    /// the read returned, if any.
    pub fn is_stale(&self, barrier: u64, writer: Option<Origin>) -> bool {
        let Some(writer) = writer else { return true };
        match self.recent.iter().rfind(|write| write.origin == writer) {
            // A client may start its next write in the step that acknowledges its previous write.
            Some(write) => write.began_step < barrier && write.acked_step.is_some_and(|step| step <= barrier),
            // A forgotten write is older than all that are remembered.
            None => self.recent.front().is_some_and(|oldest| oldest.began_step <= barrier),
        }
    }
}

#[cfg(test)]
mod tests {
    use sim::NodeId;

    use super::*;

    const fn origin(number: u64) -> Origin {
        Origin { client: NodeId(0), session: 1, number }
    }

    #[test]
    fn either_of_two_concurrent_writes_is_fresh_until_a_later_one_is_acknowledged() {
        let mut writes = RecentWrites::default();
        let stale =
            |writes: &RecentWrites| [1, 2].map(|write| writes.is_stale(writes.barrier.unwrap(), Some(origin(write))));

        writes.begin(origin(1), 1);
        writes.begin(origin(2), 2);
        writes.acknowledge(origin(1), 1, 3);
        writes.acknowledge(origin(2), 2, 4);
        writes.begin(origin(3), 4);
        assert_eq!(stale(&writes), [false, false]);

        writes.acknowledge(origin(3), 4, 5);
        assert_eq!(stale(&writes), [true, true]);

        for number in 10..100 {
            writes.begin(origin(number), 2 * number);
            writes.acknowledge(origin(number), 2 * number, 2 * number + 1);
        }
        assert_eq!((stale(&writes), writes.recent.len()), ([true, true], WRITES_MAX));
    }
}
