//! Tracks which replicas are behind the others, and which have caught up.

use lab::prelude::*;
use sim::cell;

use super::super::oracle::REPLICAS;
use super::super::{Cell, Node};

/// A healthy replica gets each write well within this time, in µs.
const USUAL_LAG_US: u64 = 500_000;

/// A message that a replica lacks.
#[derive(Clone, Copy)]
pub(super) struct Missing {
    pub key: u64,
    /// The replica that accepted it. No other one passes it on.
    pub source: NodeId,
}

/// One replica's lag.
#[derive(Clone, Copy, Default)]
pub(super) struct Lag {
    /// The time since which it has lacked some message.
    since_us: Option<u64>,
    /// The first message that it lacks of the newest such thread, once that is more than the usual lag.
    pub behind: Option<Missing>,
    pub caught_up: LastSeen,
}

impl Lag {
    pub fn update(&mut self, replica: NodeId, world: &World<Node>) {
        if !world.is_up(replica) {
            return;
        }

        let now_us = world.time_us();
        let Some(missing) = find_missing(replica, world) else {
            self.since_us = None;
            if self.behind.take().is_some() {
                self.caught_up.mark(now_us);
            }
            return;
        };

        let is_overdue = now_us >= *self.since_us.get_or_insert(now_us) + USUAL_LAG_US;
        if self.behind.is_some() || is_overdue || !passes(world, missing.source, replica) {
            self.behind = Some(missing);
        }
    }
}

/// Compares a replica with the disks of the others, so that their crashes do not make it look up to date.
fn find_missing(replica: NodeId, world: &World<Node>) -> Option<Missing> {
    let server = world.node(replica)?.server()?;
    let states = REPLICAS.into_iter().filter_map(|other| cell!(world.disk(other), Cell::State));
    let lacking = states.flat_map(|state| state.table.iter()).filter(|(key, _)| server.lacks(**key));
    let (&key, stored) = lacking.max_by_key(|(key, _)| (super::thread(**key), std::cmp::Reverse(**key)))?;
    Some(Missing { key, source: stored.stamp.node })
}
