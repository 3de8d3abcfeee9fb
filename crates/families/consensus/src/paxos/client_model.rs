//! Proposals in the ledger. A proposal is served when its proposer learns that it was chosen, and declined if the only slot is taken.

use lab::prelude::*;
use sim::Presence;

use super::lab::PaxosLab;
use super::oracle::{PaxosOracle, STALL_TIMEOUTS};
use super::{Config, Msg, Node, Note, Ret};

#[derive(Clone, Default)]
pub(super) struct PaxosClients {
    answered: u64,
    /// The answered proposals that lost the only slot to another value.
    too_late: u64,
}

impl ClientModel<PaxosLab> for PaxosClients {
    const UNIT: &'static str = "proposal";
    const STORES_DATA: bool = true;

    fn observe(&mut self, record: &Record<Node>, world: &World<Node>, _: &PaxosOracle, ledger: &mut ClientLedger) {
        let Some(node) = record.event.node() else { return };
        let is_acceptor = node.0 < world.config().acceptors;
        if is_acceptor && matches!(record.event, Event::Deliver { .. }) {
            return;
        }
        if let Event::Vanish { id, msg: Msg::Forward(_) } = record.event {
            ledger.record(id.from, Self::UNIT, Service::Failed);
        }
        for outcome in &record.outcomes {
            match outcome {
                Outcome::Noted(Note::Asked(decree)) => ledger.begin(node, decree.serial.1, Self::UNIT),
                Outcome::Noted(Note::TooLate(_)) => self.too_late += 1,
                Outcome::Refused(_) | Outcome::Replied { ret: Ret::Refused, .. } => {
                    ledger.record(node, Self::UNIT, Service::Failed)
                }
                Outcome::Lost { id, msg: Msg::Forward(_), .. } => ledger.record(id.from, Self::UNIT, Service::Failed),
                _ => {}
            }
        }
        if is_acceptor || ledger.totals().waiting == 0 {
            return;
        }
        let Some(queue) = world.node(node).map(Node::queue) else { return };
        let too_late = record.notes().filter(|note| matches!(note, Note::TooLate(_))).count();
        for _ in queue.len()..ledger.waiting(node).count() {
            let answered = ledger.waiting(node).find(|&(id, ..)| queue.iter().all(|decree| decree.serial.1 != id));
            if let Some((id, ..)) = answered {
                // Only the oldest proposal can have been chosen.
                let is_too_late = ledger.waiting(node).count() - queue.len() <= too_late;
                ledger.end(node, id, if is_too_late { Service::Declined } else { Service::Served });
                self.answered += 1;
            }
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        ServiceLimits::new(4 * round_trip_us(cluster), 2 * STALL_TIMEOUTS * config.timeout_us)
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        oracle: &PaxosOracle,
    ) -> Result<(), Cause> {
        let config = world.config();
        if flow.client.0 < config.acceptors {
            return health.path(&[flow.client, NodeId(config.acceptors)]);
        }
        // Once a proposer knows the only value, it answers without asking anybody.
        let knows_value = world.node(flow.client).and_then(Node::applied).is_some_and(|(slots, _)| slots > 0);
        if knows_value && !config.has_log() {
            return Ok(());
        }
        let has_majority = |proposer| {
            health.reaches(proposer, oracle.acceptors(), config.majority(), "no majority of the acceptors answers")
        };
        has_majority(flow.client)?;
        let phase_us = round_trip_us(world.cluster()) + 2 * world.cluster().disk_sync_us.1;
        if phase_us >= config.timeout_us {
            return Err(Cause::Other("the timeout is too short for the network and disks"));
        }
        // A backoff lasts up to half a timeout, and ends a duel only if both phases fit into it.
        let backoff_helps = config.backoff && 4 * phase_us < config.timeout_us;
        // A rival can preempt the client only at an acceptor that both of them reach.
        let shares_acceptor =
            |rival| oracle.acceptors().any(|node| world.link_up(rival, node) && world.link_up(node, flow.client));
        let is_rival = |&node: &NodeId| {
            let is_busy = world.node(node).is_some_and(Node::is_busy);
            node != flow.client && is_busy && oracle.can_compete(world, node) && shares_acceptor(node)
        };
        if world.node_ids().filter(is_rival).any(|rival| !backoff_helps || has_majority(rival).is_err()) {
            return Err(Cause::Other("the proposers keep outbidding each other"));
        }
        Ok(())
    }

    fn lost_writes(&self, world: &World<Node>, oracle: &PaxosOracle) -> u64 {
        let has_acceptor = oracle.acceptors().any(|node| world.presence(node) == Presence::Present);
        if has_acceptor { 0 } else { self.answered - self.too_late }
    }
}

#[cfg(test)]
mod tests;
