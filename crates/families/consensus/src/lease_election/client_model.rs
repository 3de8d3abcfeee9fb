//! The leader's writes in the ledger. Any server may do the next one, so it is the database that waits for it.

use lab::prelude::*;

use super::lab::ElectionLab;
use super::oracle::{ElectionOracle, VACANT_TTLS, is_campaigning};
use super::{Config, Node};

#[derive(Clone, Default)]
pub(super) struct ElectionClients {
    applied: u64,
}

impl ClientModel<ElectionLab> for ElectionClients {
    const UNIT: &'static str = "write";
    const SURVIVES_CRASH: bool = true;

    fn observe(
        &mut self,
        record: &Record<Node>,
        world: &World<Node>,
        oracle: &ElectionOracle,
        ledger: &mut ClientLedger,
    ) {
        let database = world.config().database();
        if record.event.node() != Some(database) {
            return;
        }
        let applied = oracle.metrics.writes;
        if applied > self.applied || matches!(record.event, Event::Boot(_)) {
            ledger.end(database, applied, Service::Served);
            ledger.begin(database, applied + 1, Self::UNIT);
            self.applied = applied;
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let usual_us = 2 * (config.write_us() + round_trip_us(cluster));
        ServiceLimits::new(usual_us, VACANT_TTLS * config.ttl_us + usual_us)
    }

    fn can_serve(
        &self,
        _: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        _: &ElectionOracle,
    ) -> Result<(), Cause> {
        let (config, registry) = (world.config(), world.config().registry());
        health.node(registry)?;
        let candidates = || world.node_ids().filter(|&node| is_campaigning(world, node));
        if candidates().next().is_none() {
            return Err(Cause::Other("no server is campaigning"));
        }
        // A renewal waits for the registry's disk. Each candidate that loses its session adds two writes to its queue.
        let queue_us = 2 * candidates().count() as u64 * world.cluster().disk_sync_us.1;
        if 2 * round_trip_us(world.cluster()) + queue_us > config.ttl_us {
            return Err(Cause::Other("the lease is too short for the network and disks"));
        }
        // The first in line keeps its place as long as the registry hears it, even if it cannot write.
        if let Some(first) = world.node(registry).and_then(Node::registry).and_then(|it| Some(it.queue.first()?.owner))
            && world.is_up(first)
            && !world.is_paused(first)
            && world.link_up(first, registry)
        {
            health.path(&[registry, first, config.database()])?;
        }
        health.reaches(registry, candidates(), 1, "no working server reaches the registry")
    }
}

#[cfg(test)]
mod tests;
