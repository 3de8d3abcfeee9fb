//! The acceptors from which a proposer can get an answer before its phase times out.

use lab::prelude::*;
use sim::DiskMode;
use sim::disk::SLOW_FACTOR;

use crate::paxos::Node;

pub(super) fn acceptors(world: &World<Node>) -> impl Iterator<Item = NodeId> + use<> {
    (0..world.config().acceptors).map(NodeId)
}

pub(super) fn proposers(world: &World<Node>) -> impl Iterator<Item = NodeId> {
    world.node_ids().filter(|node| node.0 >= world.config().acceptors)
}

/// Whether a proposer runs, and has a value or a ballot to finish.
pub(super) fn is_trying(world: &World<Node>, proposer: NodeId) -> bool {
    is_running(world, proposer) && world.node(proposer).is_some_and(Node::is_busy)
}

/// The proposers that try to get a value chosen, and have the means to.
pub(super) fn contenders(world: &World<Node>) -> impl Iterator<Item = NodeId> {
    proposers(world).filter(|&proposer| is_trying(world, proposer) && can_finish(world, proposer))
}

/// Whether a proposer would get a ballot through if it had no rival.
pub(super) fn can_finish(world: &World<Node>, proposer: NodeId) -> bool {
    own_obstacle(world, proposer).is_none() && answering(world, proposer) >= world.config().quorum()
}

/// A proposer seldom writes, so a full disk stops it only once a write is stuck.
pub(super) fn own_obstacle(world: &World<Node>, proposer: NodeId) -> Option<Cause> {
    stopped(world, proposer).or_else(|| stalled(world, proposer).filter(|_| world.unsynced_writes(proposer) > 0))
}

/// The number of acceptors that answer a proposer in time.
pub(super) fn answering(world: &World<Node>, proposer: NodeId) -> usize {
    acceptors(world).filter(|&acceptor| answer_us(world, proposer, acceptor).is_ok()).count()
}

/// The reasons why the other acceptors do not.
pub(super) fn obstacles(world: &World<Node>, proposer: NodeId) -> Vec<Cause> {
    acceptors(world).filter_map(|acceptor| answer_us(world, proposer, acceptor).err()).collect()
}

/// Whether a proposer has no link to any acceptor, in either direction.
pub(super) fn is_cut_off(world: &World<Node>, proposer: NodeId) -> bool {
    acceptors(world).all(|acceptor| !world.link_up(proposer, acceptor) && !world.link_up(acceptor, proposer))
}

/// Whether every quorum of a proposer includes a link that loses messages.
pub(super) fn needs_lossy_link(world: &World<Node>, proposer: NodeId) -> bool {
    let is_reliable = |&acceptor: &NodeId| {
        !is_lossy_either_way(world, proposer, acceptor) && answer_us(world, proposer, acceptor).is_ok()
    };
    acceptors(world).filter(is_reliable).count() < world.config().quorum()
}

/// The time in which the fastest quorum answers a proposer, in µs.
pub(super) fn phase_us(world: &World<Node>, proposer: NodeId) -> Option<u64> {
    let times_us = || acceptors(world).filter_map(|acceptor| answer_us(world, proposer, acceptor).ok());
    let has_quorum = |&limit_us: &u64| times_us().filter(|&us| us <= limit_us).count() >= world.config().quorum();
    times_us().filter(has_quorum).min()
}

/// That time in a cluster without faults, in µs.
pub(super) fn usual_phase_us(world: &World<Node>) -> u64 {
    2 * world.cluster().link.latency_us.0 + world.cluster().disk_sync_us.0
}

/// The shortest time in which an acceptor answers, in µs.
fn answer_us(world: &World<Node>, proposer: NodeId, acceptor: NodeId) -> Result<u64, Cause> {
    if let Some(cause) = stalled(world, acceptor).or_else(|| severed_either_way(world, proposer, acceptor)) {
        return Err(cause);
    }

    let network_us = shortest_way_us(world, proposer, acceptor) + shortest_way_us(world, acceptor, proposer);
    let disk_us = match world.disk_mode(acceptor) {
        (_, Some((low_us, _))) => low_us,
        (DiskMode::Slow, None) => SLOW_FACTOR * world.cluster().disk_sync_us.0,
        (_, None) => world.cluster().disk_sync_us.0,
    };
    if network_us + disk_us < world.config().timeout_us {
        Ok(network_us + disk_us)
    } else if disk_us > network_us {
        Err(Cause::DiskSlow(acceptor))
    } else {
        Err(Cause::SlowLink(proposer, acceptor))
    }
}
