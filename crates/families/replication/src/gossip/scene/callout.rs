//! Callouts: protocol failures first, and otherwise the rumor's outcome.

use lab::prelude::*;
use sim::cell;

use super::{Context, GossipScene, Notice, RUMOR_SETTLED, blocked_by, running};
use crate::gossip::lab::PACE;
use crate::gossip::swim::MemberState;
use crate::gossip::{Cell, Node, StopRule};

impl GossipScene {
    pub(super) fn choose_callout(&self, context: Context<'_>) -> Option<Finding> {
        let world = context.world;
        deadlock(world)
            .or_else(|| false_death(world))
            .or_else(|| self.recent_notice(world))
            .or_else(|| self.outcome(context))
    }

    fn recent_notice(&self, world: &World<Node>) -> Option<Finding> {
        let (notice, node, _) = self.notice.filter(|&(_, _, at_us)| world.time_us() < at_us + PACE.callout_us)?;
        Some(match notice {
            Notice::Overwritten => {
                let text = "This node does not compare versions, so it keeps whatever it heard last.";
                Finding::at(node, "overwritten", "Old gossip erased a newer value.", text)
            }
            Notice::Outranked => {
                let text = "The node had missed the newest value, so its own write got a lower version.";
                Finding::at(node, "outranked", "This write lost to an earlier one.", text)
            }
        })
    }

    /// Describes the rumor's outcome, once it has reached every node or can no longer spread.
    fn outcome(&self, context: Context<'_>) -> Option<Finding> {
        let world = context.world;
        let informed = context.oracle.informed;
        let up = context.oracle.up;
        let writer = self.rumor?.by;

        let Some((missed, _)) = running(world).find(|(_, node)| !self.has_rumor(node)) else {
            let rounds = self.last_round();
            let (tag, title) = if up as usize == world.machine_count() {
                ("reached-all", "The rumor reached every node.")
            } else {
                ("reached-running", "Every running node has the rumor.")
            };
            let time = match rounds {
                0 => "less than a round".to_owned(),
                1 => "1 round".to_owned(),
                _ => format!("{rounds} rounds"),
            };
            let text = format!("It took {time}, and no node had to track who had heard it.");
            return (up > 1 && self.has_spread).then(|| settled(writer, tag, title, &text));
        };

        if self.can_spread(world) {
            return None;
        }
        if informed > 0 && world.config().stop_rule != StopRule::Off {
            let text = format!("{} of {up} nodes missed it. All the others have stopped spreading it.", up - informed);
            return Some(settled(missed, "died-out", "The rumor died out.", &text));
        }

        let is_stored = |&id: &NodeId| cell!(world.disk(id), Cell::Value).copied().flatten() == self.rumor;
        Some(match world.node_ids().filter(|&id| !world.is_up(id)).find(is_stored) {
            Some(id) => settled(
                id,
                "only-on-disk",
                "No running node has the rumor.",
                "It survives on the disk of this crashed node.",
            ),
            None => settled(
                writer,
                "gone",
                "The newest value is gone.",
                "No node has it anymore, so gossip cannot bring it back.",
            ),
        })
    }
}

/// The outcomes share the id that the guide waits for, and a tag tells them apart.
fn settled(node: NodeId, tag: &str, title: &str, text: &str) -> Finding {
    Finding::at(node, RUMOR_SETTLED, title, text).keyed_by_text(tag)
}

fn deadlock(world: &World<Node>) -> Option<Finding> {
    let is_in_cycle = |&id: &NodeId| {
        let chain = std::iter::successors(blocked_by(world, id), |&next| blocked_by(world, next));
        chain.take(world.machine_count()).any(|other| other == id)
    };
    let text = "Each holds its lock until its peer replies, and the peer needs its own lock to reply.";
    Some(Finding::at(world.node_ids().find(is_in_cycle)?, "deadlock", "Deadlock: nodes wait for each other.", text))
}

fn false_death(world: &World<Node>) -> Option<Finding> {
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
    Some(Finding::at(id, "false-death", "A live node is listed as dead.", text))
}
