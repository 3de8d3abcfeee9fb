//! The premise of Availability: the nodes and links that one request depends on, and the time that it may take.

use sim::{NodeId, Set};

use crate::chain::{Node, Op};
use crate::liveness::{Health, Premise};

/// A client retries at least this often, in µs, even if its clock is slow.
const RETRY_US: u64 = 2_250_000;
/// A heartbeat may queue behind so many writes: two for each client.
const QUEUED_WRITES: u64 = 6;

/// Tightens the bounds so that a heartbeat and its answer arrive before the lease expires. They have two thirds of a lease,
/// less clock drift.
pub(super) fn fit_to_lease(health: &mut Health<'_, Node>) {
    let lease_us = health.world.config().lease_us;
    health.bounds.sync_us = health.world.cluster().disk_sync_us.1.max(lease_us / 30);
    health.bounds.way_us = (lease_us * 3 / 5).saturating_sub(QUEUED_WRITES * health.bounds.sync_us) / 2;
}

/// The premise under which a client's request has to be answered.
pub(super) fn of_request(health: &Health<'_, Node>, client: NodeId, op: Op) -> Result<Premise, &'static str> {
    let (world, config) = (health.world, health.world.config());
    let cfg = config.service();
    let service = world.node(cfg).and_then(Node::service).ok_or("cfg is down, so no lease is renewed")?;
    if world.is_paused(cfg) {
        return Err("cfg is paused, so no lease is renewed");
    }
    if health.bounds.way_us < world.cluster().link.latency_us.1.max(1) {
        return Err("the lease is too short for this latency and these disks");
    }
    health.machine(cfg)?;
    health.process(client)?;
    health.link(client, cfg)?;

    // The service removes the servers that it cannot hear or reach, so nothing depends on them.
    let is_heard = |node: &NodeId| health.runs(*node) && world.link_up(*node, cfg) && world.link_up(cfg, *node);
    let chain: Vec<NodeId> = service.view.chain.iter().copied().filter(is_heard).collect();
    if chain.iter().all(|&node| service.newcomer == Some(node)) {
        return Err("no server that has every write is running and reaches cfg");
    }
    let (head, tail) = (chain[0], chain[chain.len() - 1]);
    for &server in &chain {
        health.machine(server)?;
        health.link(server, cfg)?;
        if op == Op::Read && config.craq {
            health.link(client, server)?;
            health.link(server, tail)?;
        }
    }
    chain.windows(2).try_for_each(|pair| health.link(pair[0], pair[1]))?;
    health.link(client, if op == Op::Read { tail } else { head })?;

    // One retry finds the repaired chain. If the tail's answer is lost, the head answers the next one.
    let retries = if health.link(client, tail).is_ok() { 1 } else { 2 };
    let servers: Set<NodeId> =
        world.node_ids().filter(|&node| world.node(node).and_then(Node::server).is_some()).filter(is_heard).collect();
    let bound_us = retries * RETRY_US + 8 * config.lease_us + servers.len() as u64 * health.hop_us();
    Ok(Premise::exactly(servers, bound_us))
}
