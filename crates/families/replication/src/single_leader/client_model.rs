//! Posts and reads in the ledger. The monitor has to replace a silent primary, and is needed for nothing else.

use lab::prelude::*;
use sim::cell;

use super::lab::ReplicationLab;
use super::oracle::{ReplicationOracle, log_of, quorums};
use super::{Cell, Config, HEARTBEAT_US, Mode, Node, Op, Reads};

/// The time in which a client finds a server that answers, even by random choices, in µs.
const SEARCH_US: u64 = 6_000_000;

#[derive(Clone, Default)]
pub(crate) struct FeedClients;

impl ClientModel<ReplicationLab> for FeedClients {
    const STORES_DATA: bool = true;

    fn observe(
        &mut self,
        record: &Record<Node>,
        world: &World<Node>,
        _: &ReplicationOracle,
        ledger: &mut ClientLedger,
    ) {
        let is_client = |node: &NodeId| node.0 > world.config().replicas && *node != world.config().monitor();
        let Some(node) = record.event.node().filter(is_client) else { return };
        let queue = world.node(node).and_then(Node::client).map(|client| &client.ops);
        request_queue::follow(record, queue, Service::Served, ledger);
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let lag_us = match (config.mode, config.reads) {
            (Mode::Async, Reads::Replica) => 2 * config.copy_us + config.delay_us,
            _ => HEARTBEAT_US,
        };
        let usual_us = 3 * round_trip_us(cluster) + lag_us;
        ServiceLimits::new(usual_us, SEARCH_US + 3 * (config.failover_us + usual_us))
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        _: &ReplicationOracle,
    ) -> Result<(), Cause> {
        let config = world.config();
        if !config.servers().any(|server| world.is_up(server)) {
            return Err(Cause::Other("all servers are down"));
        }
        let (voters, copies) = quorums(config);
        let Some(primary) = lasting_primary(health, world)? else {
            return health.reaches(
                config.monitor(),
                config.servers(),
                voters,
                "the monitor reaches too few servers for a failover",
            );
        };
        health.reaches(primary, config.servers(), copies, "too few replicas answer the primary")?;
        let Some(client) = world.node(flow.client).and_then(Node::client) else { return Ok(()) };
        if config.reads == Reads::Replica && client.ops.current.as_ref().is_some_and(|job| job.op == Op::Read) {
            if let Some(contact) = config.contact() {
                // Every attempt goes to this server, which has to keep up with the primary.
                return health.path(&[flow.client, contact, primary]);
            }
            // Each attempt goes to a random replica.
            let current = health.reachable(primary, config.servers().filter(|&server| server != client.primary));
            let needed = config.replicas.div_ceil(2) as usize;
            return health.reaches(flow.client, current, needed, "too few up-to-date replicas answer reads");
        }
        health.link(flow.client, primary)
    }

    fn lost_writes(&self, world: &World<Node>, oracle: &ReplicationOracle) -> u64 {
        let has_log = world.config().servers().any(|server| log_of(world, server).is_some());
        if has_log { oracle.metrics().lost_after_failover } else { oracle.metrics().acknowledged }
    }
}

/// Returns the primary, unless a failover is due.
fn lasting_primary(health: Health<'_>, world: &World<Node>) -> Result<Option<NodeId>, Cause> {
    let (config, monitor) = (world.config(), world.config().monitor());
    let runs = |node| world.is_up(node) && !world.is_paused(node);
    let chosen = cell!(world.disk(monitor), Cell::Chosen { primary, .. } => *primary).unwrap_or(Some(NodeId(0)));
    let primary = chosen.filter(|&primary| runs(primary));
    if !runs(monitor) {
        return Ok(primary.filter(|&primary| world.node(primary).and_then(Node::server).is_some_and(|it| it.leads())));
    }
    if HEARTBEAT_US + round_trip_us(world.cluster()) > config.failover_us {
        return Err(Cause::Other("the failover timeout is shorter than a health check"));
    }
    let primary = primary.filter(|&primary| world.link_up(primary, monitor) && world.link_up(monitor, primary));
    if let Some(primary) = primary {
        health.path(&[monitor, primary])?;
    }
    Ok(primary)
}

#[cfg(test)]
mod tests;
