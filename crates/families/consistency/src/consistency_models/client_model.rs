//! The chat's clients in the ledger. The weaker the store, the fewer replicas a request depends on.

use algorithms::clocks::VectorClock;
use lab::prelude::*;
use sim::cell;

use super::client::RETRY_US;
use super::lab::TalkLab;
use super::oracle::{REPLICAS, TalkOracle};
use super::server::{Server, near};
use super::{Cell, Config, Node, Note, Op, PEOPLE, PRIMARY, Store};

#[derive(Clone, Default)]
pub(super) struct ChatClients {
    /// The number of acknowledged writes that each replica has accepted.
    acknowledged: VectorClock,
}

impl ClientModel<TalkLab> for ChatClients {
    const STORES_DATA: bool = true;

    fn observe(&mut self, record: &Record<Node>, world: &World<Node>, _: &TalkOracle, ledger: &mut ClientLedger) {
        let Some(node) = record.event.node().filter(|node| node.0 >= PEOPLE) else { return };
        let mut service = Service::Served;
        for note in record.notes() {
            match note {
                Note::Wrote { stored, .. } => self.acknowledged.tick(stored.stamp.node),
                Note::Expired { .. } => service = Service::Failed,
                _ => {}
            }
        }
        request_queue::follow(
            record,
            world.node(node).and_then(Node::client).map(|client| &client.ops),
            service,
            ledger,
        );
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let copy_us = if config.store == Store::Sequential { config.copy_us } else { 0 };
        let usual_us = RETRY_US + copy_us + 2 * round_trip_us(cluster);
        // Random choices may need many attempts to find the only replica that works.
        let retries = if config.store == Store::Eventual && !config.sticky { 48 } else { 12 };
        ServiceLimits::new(usual_us, retries * RETRY_US + 4 * usual_us)
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        _: &TalkOracle,
    ) -> Result<(), Cause> {
        let (config, client) = (world.config(), flow.client);
        let job = world.node(client).and_then(Node::client).and_then(|client| client.ops.current.as_ref());
        let op = job.map_or(Op::Read, |job| job.op);
        let server = |replica| world.node(replica).and_then(Node::server);
        if op != Op::Read && REPLICAS.into_iter().filter_map(server).any(Server::is_log_full) {
            health.mesh(&REPLICAS)?;
        }
        match (config.store, op) {
            (Store::Strong, _) => health.path(&[client, PRIMARY]),
            (Store::Sequential, Op::Write | Op::Edit) => {
                health.path(&[client, PRIMARY, near(client), client])?;
                // The write may depend on one that another replica accepted under a weaker store.
                if server(near(client)).is_some_and(Server::has_undelivered) { health.mesh(&REPLICAS) } else { Ok(()) }
            }
            (Store::Eventual, Op::Edit | Op::Read) if !config.sticky => {
                health.reaches(client, REPLICAS, 1, "no replica answers")
            }
            _ => health.path(&[client, near(client)]),
        }
    }

    fn lost_writes(&self, world: &World<Node>, _: &TalkOracle) -> u64 {
        let states = || REPLICAS.into_iter().filter_map(|replica| cell!(world.disk(replica), Cell::State));
        let kept = |source| states().map(|state| state.buffer.delivered().get(source)).max().unwrap_or(0);
        self.acknowledged.entries().map(|(source, count)| count.saturating_sub(kept(source))).sum()
    }
}

#[cfg(test)]
mod tests;
