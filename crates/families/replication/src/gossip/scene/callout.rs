//! Callouts: protocol failures first, and otherwise the rumor's outcome.

use lab::prelude::*;
use sim::cell;

use super::{Context, GossipScene, Notice, blocked_by, running};
use crate::gossip::lab::PACE;
use crate::gossip::swim::MemberState;
use crate::gossip::{Cell, Node, StopRule};

fn callout_at(node: NodeId, title: impl Into<String>, text: impl Into<String>) -> Callout {
    Callout::new(Target::Node(node.index()), title, text)
}

impl GossipScene {
    pub(super) fn callout(&self, context: Context<'_>, can_spread: bool) -> Option<Callout> {
        let world = context.world;
        deadlock(world)
            .or_else(|| false_death(world))
            .or_else(|| self.recent_notice(world))
            .or_else(|| self.outcome(context, can_spread))
    }

    fn recent_notice(&self, world: &World<Node>) -> Option<Callout> {
        let (notice, node, _) = self.notice.filter(|&(_, _, at_us)| world.time_us() < at_us + PACE.callout_us)?;
        Some(match notice {
            Notice::Overwritten => callout_at(
                node,
                "Old gossip erased a newer value.",
                "This node does not compare versions, so it keeps whatever it heard last.",
            ),
            Notice::Outranked => callout_at(
                node,
                "This write lost to an earlier one.",
                "The node had missed the newest value, so its own write got a lower version.",
            ),
        })
    }

    /// Describes the rumor's outcome, once it has reached every node or can no longer spread.
    fn outcome(&self, context: Context<'_>, can_spread: bool) -> Option<Callout> {
        let world = context.world;
        let informed = context.oracle.informed;
        let up = context.oracle.up;
        let writer = self.rumor?.by;

        let Some((missed, _)) = running(world).find(|(_, node)| !self.has_rumor(node)) else {
            let rounds = self.last_round();
            let title = if up as usize == world.machine_count() {
                "The rumor reached every node."
            } else {
                "Every running node has the rumor."
            };
            let time = match rounds {
                0 => "less than a round".to_owned(),
                1 => "1 round".to_owned(),
                _ => format!("{rounds} rounds"),
            };
            let text = format!("It took {time}, and no node had to track who had heard it.");
            return (up > 1 && self.has_spread).then(|| callout_at(writer, title, text));
        };

        if can_spread {
            return None;
        }
        if informed > 0 && world.config().stop_rule != StopRule::Off {
            let text = format!("{} of {up} nodes missed it. All the others have stopped spreading it.", up - informed);
            return Some(callout_at(missed, "The rumor died out.", text));
        }

        let is_stored = |&id: &NodeId| cell!(world.disk(id), Cell::Value).copied().flatten() == self.rumor;
        Some(match world.node_ids().filter(|&id| !world.is_up(id)).find(is_stored) {
            Some(id) => {
                callout_at(id, "No running node has the rumor.", "It survives on the disk of this crashed node.")
            }
            None => callout_at(
                writer,
                "The newest value is gone.",
                "No node has it anymore, so gossip cannot bring it back.",
            ),
        })
    }
}

fn deadlock(world: &World<Node>) -> Option<Callout> {
    let is_in_cycle = |&id: &NodeId| {
        let chain = std::iter::successors(blocked_by(world, id), |&next| blocked_by(world, next));
        chain.take(world.machine_count()).any(|other| other == id)
    };
    let text = "Each holds its lock until its peer replies, and the peer needs its own lock to reply.";
    Some(callout_at(world.node_ids().find(is_in_cycle)?, "Deadlock: nodes wait for each other.", text))
}

fn false_death(world: &World<Node>) -> Option<Callout> {
    if !world.config().swim {
        return None;
    }

    let (id, entry) = running(world).find_map(|(id, _)| {
        let entries = running(world).map(|(_, peer)| peer.members.entry(id));
        Some((id, entries.filter(|entry| entry.state == MemberState::Dead).max()?))
    })?;

    let text = if entry.incarnation == u32::MAX {
        "It missed one probe. Without a suspicion phase, it can never refute that."
    } else {
        "It did not answer probes in time. It can refute that with a higher incarnation number."
    };
    Some(callout_at(id, "A live node is listed as dead.", text))
}
