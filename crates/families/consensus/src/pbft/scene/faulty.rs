//! Counts the faulty replicas against f.

use lab::prelude::*;

use super::Context;
use crate::pbft::{Behavior, Node};

/// A replica's behavior, unless it is stopped or cannot write to its disk.
pub(super) fn behavior(world: &World<Node>, node: NodeId) -> Option<Behavior> {
    if stalled(world, node).is_some() {
        return None;
    }
    Some(world.node(node)?.replica()?.behavior)
}

/// The faulty replicas, if there are more traitors than f or too few sound replicas for a quorum.
///
/// A lie stays in the logs, so a former traitor counts against safety. Progress depends only on the present.
pub(super) fn beyond_f(LabContext { world, oracle, .. }: Context<'_>) -> Option<Vec<NodeId>> {
    let config = world.config();
    let is_sound = |node: &NodeId| behavior(world, *node) == Some(Behavior::Honest);
    let is_beyond = oracle.has_too_many_traitors() || config.replicas().filter(is_sound).count() < config.quorum();
    is_beyond.then(|| config.replicas().filter(|node| !is_sound(node) || oracle.traitors.contains(node)).collect())
}
