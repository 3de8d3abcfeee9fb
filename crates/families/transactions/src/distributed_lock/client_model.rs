//! The holder's writes in the ledger. Any worker may do the next one, so it is the database that waits for it.

use lab::prelude::*;

use super::client::{REST_US, is_idle};
use super::lab::LockLab;
use super::oracle::{LockOracle, bound_us};
use super::{Config, DATABASE, Node, PRIMARY, REGISTRY, REPLICA, Topology};

#[derive(Clone, Default)]
pub(super) struct Workers {
    applied: u64,
}

impl ClientModel<LockLab> for Workers {
    const UNIT: &'static str = "write";
    const SURVIVES_CRASH: bool = true;

    fn observe(&mut self, record: &Record<Node>, world: &World<Node>, oracle: &LockOracle, ledger: &mut ClientLedger) {
        if world.node_ids().all(|node| is_idle(world, node)) {
            ledger.cancel(DATABASE, self.applied + 1);
            self.applied = oracle.metrics.writes;
            return;
        }
        if !world.config().automatic {
            ledger.begin(DATABASE, self.applied + 1, Self::UNIT);
        }
        if record.event.node() != Some(DATABASE) {
            return;
        }
        let applied = oracle.metrics.writes;
        if applied > self.applied || matches!(record.event, Event::Boot(_)) {
            ledger.end(DATABASE, applied, Service::Served);
            ledger.begin(DATABASE, applied + 1, Self::UNIT);
            self.applied = applied;
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let handover_us = REST_US + 2 * round_trip_us(cluster);
        ServiceLimits::new(handover_us.max(config.ttl_us / 5), bound_us(config) + config.ttl_us + handover_us)
    }

    fn can_serve(
        &self,
        _: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        oracle: &LockOracle,
    ) -> Result<(), Cause> {
        let (config, trip_us) = (world.config(), round_trip_us(world.cluster()));
        let runs = |node| world.is_up(node) && !world.is_paused(node) && !is_idle(world, node);
        let workers =
            || world.node_ids().filter(|&node| runs(node) && world.node(node).and_then(Node::client).is_some());
        let access = workers().map(|worker| reaches_lock(worker, health, world));
        access.reduce(Result::or).unwrap_or(Err(Cause::Other("no worker is running")))?;
        let grant_us = if config.store == Topology::Single { trip_us } else { 2 * trip_us };
        if grant_us >= config.trusted_us().min(config.request_timeout_us() * config.quorum() as u64) {
            return Err(Cause::Other("the lease is too short for the network and disks"));
        }
        // One refusal starts the retry timer, and the other stores have to beat it.
        if config.store == Topology::Majority && trip_us > config.retry_us {
            return Err(Cause::Other("the workers retry before a majority can answer"));
        }
        // A worker that a store hears can keep the lock from the others, even if it cannot use it.
        for worker in workers().filter(|&worker| config.stores().any(|store| world.link_up(worker, store))) {
            reaches_lock(worker, health, world)?;
            if oracle.holds.last().is_some_and(|hold| hold.client == worker) {
                health.link(worker, DATABASE)?;
            }
        }
        Ok(())
    }
}

/// Checks the stores and links that a worker needs to get the lock.
fn reaches_lock(worker: NodeId, health: Health<'_>, world: &World<Node>) -> Result<(), Cause> {
    let config = world.config();
    match config.store {
        Topology::Single => health.path(&[worker, PRIMARY]),
        Topology::Majority => {
            health.reaches(worker, config.stores(), config.quorum(), "no majority of the lock stores answers")
        }
        Topology::Elected => {
            health.node(REGISTRY)?;
            // The registry evicts only the managers that it cannot hear. A grant needs all the others.
            let is_heard =
                |&node: &NodeId| world.is_up(node) && !world.is_paused(node) && world.link_up(node, REGISTRY);
            let managers: Vec<NodeId> = config.stores().filter(is_heard).collect();
            health.mesh(&[&managers[..], &[REGISTRY]].concat())?;
            managers.iter().try_for_each(|&manager| health.link(worker, manager))?;
            let registry = world.node(REGISTRY).and_then(Node::registry);
            if registry.is_some_and(|it| managers.iter().any(|manager| it.roster.in_sync.contains(manager))) {
                Ok(())
            } else {
                Err(Cause::Other("no manager that has every grant is left"))
            }
        }
        Topology::Replicated => {
            health.path(&[worker, REPLICA])?;
            let is_promoted = world.node(REPLICA).and_then(Node::store).is_some_and(|store| store.lock.promoted);
            let is_silent = !world.is_up(PRIMARY) || world.is_paused(PRIMARY) || !world.link_up(PRIMARY, REPLICA);
            if is_promoted || is_silent { Ok(()) } else { health.path(&[worker, PRIMARY, REPLICA]) }
        }
    }
}

#[cfg(test)]
mod tests;
