//! The client model. It records each request in the ledger. A client must be served while it can reach a quorum.

use lab::prelude::*;

use super::lab::QuorumLab;
use super::oracle::QuorumOracle;
use super::{Config, Node, Note};
use crate::liveness::GRACE_US;

#[derive(Clone, Default)]
pub(super) struct QuorumClients;

impl ClientModel<QuorumLab> for QuorumClients {
    const STORES_DATA: bool = true;

    fn observe(&mut self, record: &Record<Node>, world: &World<Node>, _: &QuorumOracle, ledger: &mut ClientLedger) {
        let Some(node) = record.event.node().filter(|node| node.0 >= world.config().servers()) else { return };
        let queue = match world.node(node) {
            Some(Node::Client(client)) => Some(&client.requests),
            Some(Node::DynamoClient(client)) => Some(&client.requests),
            _ => None,
        };
        let has_failed = record.notes().any(|note| matches!(note, Note::Failed { .. }));
        request_queue::follow(record, queue, Service::served_if(!has_failed), ledger);
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        // An operation takes two rounds. Each may need a retry, and may wait for the other clients' writes to sync.
        let queue_us = u64::from(config.clients) * cluster.disk_sync_us.1;
        let usual_us = 2 * (config.timeout_us + round_trip_us(cluster) + queue_us);
        ServiceLimits::new(usual_us, 4 * (usual_us + GRACE_US))
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        oracle: &QuorumOracle,
    ) -> Result<(), Cause> {
        let config = world.config().for_client(flow.client);
        if !config.replicas().any(|replica| world.is_up(replica)) {
            return Err(Cause::Other("all replicas are down"));
        }
        let needed = oracle.replicas_needed(flow.client).unwrap_or(config.read_quorum());
        health.reaches(flow.client, config.voters(), needed, "too few replicas answer for a quorum")
    }

    fn lost_writes(&self, world: &World<Node>, oracle: &QuorumOracle) -> u64 {
        oracle.lost_writes(world)
    }
}

#[cfg(test)]
mod tests;
