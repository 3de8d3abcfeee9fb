//! Measures periods without a leader (Figure 16). This is a statistic, not a check.
//!
//! A leader counts only while it runs and reaches a majority, because otherwise it can commit nothing.

use sim::{NodeId, World};

use crate::raft::{Raft, Server};

/// The lengths of the first and the latest period without a leader. An ongoing period counts up to the last step.
#[derive(Clone, Debug, Default)]
pub(super) struct Outages {
    pub(super) first_us: u64,
    pub(super) latest_us: u64,
    /// The latest time at which there was a leader, or `None` until the first election is won.
    led_until_us: Option<u64>,
    /// Whether there was a leader after the previous step.
    had_leader: bool,
}

impl Outages {
    /// Accounts for the time since the previous step.
    pub(super) fn observe(&mut self, now_us: u64, world: &World<Raft>) {
        if self.had_leader {
            self.led_until_us = Some(now_us);
        } else if let Some(since_us) = self.led_until_us {
            self.latest_us = now_us - since_us;
        } else {
            self.first_us = now_us;
            self.latest_us = now_us;
        }
        self.had_leader = world.node_ids().any(|node| leads_majority(world, node));
    }
}

/// Whether a node is a leader that exchanges messages with a majority. Servers in a later term do not follow it.
fn leads_majority(world: &World<Raft>, node: NodeId) -> bool {
    let Some(leader) = running_server(world, node).filter(|server| server.is_leader()) else { return false };
    let is_open = |from, to| world.link_up(from, to) && !world.link_held_by_command(from, to);
    leader.log.members().quorum().is_met_by(|voter| {
        running_server(world, voter).is_some_and(|server| server.current_term <= leader.current_term)
            && (voter == node || is_open(node, voter) && is_open(voter, node))
    })
}

fn running_server(world: &World<Raft>, node: NodeId) -> Option<&Server> {
    let server = world.node(node)?.server()?;
    if world.is_paused(node) { None } else { Some(server) }
}
