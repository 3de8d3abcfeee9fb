//! Transfers in the ledger, from the client's queue to the commit, with all their aborted attempts.

use lab::prelude::*;
use sim::{Presence, Set};

use super::client::QUEUE_MAX;
use super::lab::BankLab;
use super::oracle::{BankOracle, WAY_MAX_US, progress_us};
use super::{Config, DATABASE, Msg, Node};

#[derive(Clone, Default)]
pub(super) struct BankClients {
    /// The clients whose current transfer has been aborted.
    victims: Set<NodeId>,
    commit: LastSeen,
}

impl ClientModel<BankLab> for BankClients {
    const UNIT: &'static str = "transfer";
    const STORES_DATA: bool = true;

    fn observe(&mut self, record: &Record<Node>, world: &World<Node>, _: &BankOracle, ledger: &mut ClientLedger) {
        let Some(node) = record.event.node().filter(|&node| node != DATABASE) else { return };
        let queued = world.node(node).and_then(Node::client).map_or(0, |client| client.transfers.len());
        let waiting = ledger.waiting(node).count();
        match record.event {
            _ if queued > waiting => ledger.begin(node, record.step, Self::UNIT),
            Event::Deliver { msg: Msg::Committed { .. }, .. } if queued < waiting => {
                ledger.end_oldest(node, Self::UNIT, Service::Served);
                self.victims.remove(&node);
                self.commit.mark(record.time_us);
            }
            Event::Deliver { msg: Msg::Aborted { .. }, .. } => _ = self.victims.insert(node),
            // A running client with room in its queue refuses only unknown accounts, which are no work.
            Event::Command(Command::Request { .. })
                if queued == QUEUE_MAX || !world.is_up(node) || world.is_paused(node) =>
            {
                ledger.record(node, Self::UNIT, Service::Failed);
            }
            _ => {}
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let clients = u64::from(config.clients);
        let usual_us = clients * (2 * config.work_us + 3 * round_trip_us(cluster));
        ServiceLimits::new(usual_us, progress_us(config, clients) + 2 * usual_us)
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        oracle: &BankOracle,
    ) -> Result<(), Cause> {
        health.path(&[flow.client, DATABASE])?;
        if round_trip_us(world.cluster()) > 2 * WAY_MAX_US {
            return Err(Cause::Other("the database takes such slow clients for dead"));
        }
        // The database aborts silent clients. A faulty one that it still hears keeps its locks.
        for claim in oracle.claims.iter().filter(|claim| claim.until_us.is_none()) {
            if world.is_up(claim.client) && !world.is_paused(claim.client) && world.link_up(claim.client, DATABASE) {
                health.path(&[claim.client, DATABASE])?;
            }
        }
        // The choice of victims is not fair. That is a cause only while others finish.
        let recent_us = self.limits(world.config(), world.cluster()).deadline_us / 2;
        if self.victims.contains(&flow.client) && self.commit.is_within(recent_us, world.time_us()) {
            return Err(Cause::Other("the database aborted a transfer to let others finish"));
        }
        Ok(())
    }

    fn lost_writes(&self, world: &World<Node>, oracle: &BankOracle) -> u64 {
        if world.presence(DATABASE) == Presence::Removed { oracle.metrics.finished } else { 0 }
    }
}

#[cfg(test)]
mod tests;
