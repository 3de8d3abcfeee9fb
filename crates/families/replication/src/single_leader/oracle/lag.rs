//! Replication lag: the age of the oldest entry that a replica lacks.

use algorithms::bounded::LastN;
use sim::{NodeId, World};

use crate::single_leader::{Node, Position};

/// So many of the primary's entries are remembered with their times.
const KEPT: usize = 64;
/// The lag is noted in parts of so many µs, and so many of these are kept.
const PART_US: u64 = 100_000;
const PARTS: usize = 100;
/// The most servers that there can be.
const SERVERS_MAX: usize = 7;

/// The lag of each server in µs; none where it leads or is down.
pub(super) type Lags = [Option<u64>; SERVERS_MAX];

#[derive(Clone, Debug, Default)]
pub(super) struct LagMeter {
    /// The last entries of the primary, and when each was written, in µs.
    written: LastN<(Position, u64), KEPT>,
    /// Since when each server lacks something that the primary has, in µs.
    behind_us: Lags,
    peaks: Lags,
    pub samples: LastN<(u64, Lags), PARTS>,
    pub max_us: u64,
}

impl LagMeter {
    /// Measures against a new primary from here on.
    pub fn restart(&mut self) {
        self.behind_us = Lags::default();
        self.written.clear();
    }

    /// A server's log ends there now.
    pub fn ends(&mut self, now_us: u64, node: NodeId, primary: NodeId, end: Position) {
        if node == primary {
            if self.written.back().is_none_or(|last| last.0 < end) {
                self.written.push((end, now_us));
                self.behind_us.iter_mut().for_each(|since| *since = since.or(Some(now_us)));
            }
            self.behind_us[node.index()] = None;
        } else if let Some(since_us) = self.behind_us[node.index()] {
            let lacks = self.written.iter().find(|(at, _)| *at > end).map(|lacks| lacks.1.max(since_us));
            if lacks != Some(since_us) {
                let lag_us = now_us - since_us;
                self.max_us = self.max_us.max(lag_us);
                self.peaks[node.index()] = self.peaks[node.index()].max(Some(lag_us));
                self.behind_us[node.index()] = lacks;
            }
        }
    }

    /// Notes how far each replica was behind in the part of time that is over.
    pub fn sample(&mut self, world: &World<Node>, primary: NodeId) {
        let now_us = world.time_us();
        let part_us = now_us / PART_US * PART_US;
        if self.samples.back().is_some_and(|last| last.0 == part_us) {
            return;
        }
        let mut lags = std::mem::take(&mut self.peaks);
        for (place, lag) in lags.iter_mut().enumerate().take(world.config().replicas as usize + 1) {
            let node = NodeId(place as u32);
            let lag_us = self.behind_us[place].map_or(0, |since_us| now_us - since_us);
            *lag = (node != primary && world.is_up(node)).then(|| lag.unwrap_or(0).max(lag_us));
            self.max_us = self.max_us.max(lag.unwrap_or(0));
        }
        self.samples.push((part_us, lags));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lag_is_the_age_of_the_oldest_entry_that_a_replica_lacks() {
        let (mut lag, [n1, n2]) = (LagMeter::default(), [0, 1].map(NodeId));
        let end = |index| Position { epoch: 1, index };
        lag.ends(10_000, n1, n1, end(1));
        lag.ends(30_000, n1, n1, end(2));
        lag.ends(40_000, n2, n1, end(1));
        assert_eq!((lag.max_us, lag.behind_us[1], lag.behind_us[0]), (30_000, Some(30_000), None));
        lag.ends(41_000, n2, n1, end(2));
        assert_eq!((lag.max_us, lag.behind_us[1], lag.behind_us[2]), (30_000, None, Some(10_000)));
    }
}
