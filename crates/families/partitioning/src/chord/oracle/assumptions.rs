//! Chord's operating assumptions: enough nodes stay up, and a timeout means a crash.
//!
//! Zave states the first in terms of the nodes' own lists. Here it depends only on the faults since the ring was last ideal, so
//! that a node with a bad list cannot excuse itself.

use check::works::Bounds;
use sim::{Command, MessageAct, NodeId, Set, World};

use crate::chord::identifiers::successor_in;
use crate::chord::{Config, Id, Node, Op};

#[derive(Clone, Debug, Default)]
pub(super) struct Assumptions {
    /// The members of the last ideal ring that have stayed up, in order. No list may skip them, so they are principals.
    pub base: Vec<Id>,
    /// The members that have crashed since then.
    pub failed: Set<Id>,
    /// Whether a live node can miss a timeout now.
    pub is_untimely: bool,
    /// Whether that was so at any time since the last ideal ring.
    pub was_untimely: bool,
    /// Whether two machines have the same identifier.
    pub has_duplicate: bool,
}

/// The limits within which every reply beats its timeout, even on a fast clock.
pub(in crate::chord) const fn timely_bounds(config: &Config) -> Bounds {
    Bounds { way_us: config.timeout_us * 45 / 100, ..Bounds::GENEROUS }
}

impl Assumptions {
    /// Starts over from an ideal ring.
    pub fn settle(&mut self, members: Vec<Id>, world: &World<Node>) {
        *self = Self { base: members, has_duplicate: self.has_duplicate, ..Self::default() };
        self.check_timing(world);
    }

    pub fn on_failure(&mut self, id: Id) {
        self.base.retain(|&member| member != id);
        self.failed.insert(id);
    }

    pub fn on_command(&mut self, command: &Command<Op>, world: &World<Node>) {
        self.was_untimely |= matches!(command, Command::Message { act: MessageAct::Drop | MessageAct::Hold, .. });
        self.check_timing(world);
    }

    fn check_timing(&mut self, world: &World<Node>) {
        let bounds = timely_bounds(world.config());
        let up: Vec<NodeId> = world.node_ids().filter(|&node| world.is_up(node)).collect();
        let is_late = |&from: &NodeId| {
            let is_timely = |to| bounds.passes(world, from, to) && world.link_profile(from, to).reorder_ppm == 0;
            world.is_paused(from)
                || world.clock(from).drift_ppm().unsigned_abs() > bounds.drift_ppm
                || up.iter().any(|&to| to != from && !is_timely(to))
        };
        self.is_untimely = up.iter().any(is_late);
        self.was_untimely |= self.is_untimely;
    }

    /// The assumption that does not hold, if there is one.
    pub fn broken(&self, list_length: usize) -> Option<&'static str> {
        let gap = |id: &Id| successor_in(&self.base, *id);
        let failed_in_a_row = |id: &Id| self.failed.iter().filter(|other| gap(other) == gap(id)).count();
        if self.has_duplicate {
            Some("two nodes have the same identifier")
        } else if self.is_untimely {
            Some("live nodes can look dead")
        } else if self.was_untimely {
            Some("live nodes looked dead for a while")
        } else if self.base.len() <= list_length {
            Some("too few nodes stayed up")
        } else if self.failed.iter().any(|id| failed_in_a_row(id) >= list_length) {
            Some("as many neighbors crashed as a successor list holds")
        } else {
            None
        }
    }
}
