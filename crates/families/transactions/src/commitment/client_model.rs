//! Transfers in the ledger. An abort for insufficient funds is the right answer, and any other abort is a failure.

use lab::prelude::*;
use sim::{Map, Presence};

use super::lab::{CommitLab, LabProtocol};
use super::oracle::TxHistory;
use super::{COORDINATOR, Note, Ret, Timer};

const TRANSFER: &str = "transfer";

#[derive(Clone, Default)]
pub(crate) struct TransferClients {
    /// The number of acknowledged commits for each set of participants, with one bit per node.
    committed: Map<u32, u64>,
    latest_commit: LastSeen,
    /// Whether the latest transfer was aborted by a participant that could afford it.
    found_lock: bool,
    /// The participants that the failures since the latest useful result depended on, with one bit per node.
    failed_participants: u32,
}

impl<P: LabProtocol> ClientModel<CommitLab<P>> for TransferClients {
    const UNIT: &'static str = TRANSFER;
    const STORES_DATA: bool = true;

    fn observe(&mut self, record: &Record<P>, world: &World<P>, oracle: &P::Oracle, ledger: &mut ClientLedger) {
        if record.event.node() != Some(COORDINATOR) {
            return;
        }
        let mut is_refused = matches!(record.event, Event::Timer { timer: Timer::Workload, .. });
        let mut may_be_decided = matches!(record.event, Event::Synced(_) | Event::Command(_));
        for outcome in &record.outcomes {
            match outcome {
                Outcome::Noted(Note::Began { tx, .. }) => {
                    ledger.begin(COORDINATOR, *tx, TRANSFER);
                    is_refused = false;
                }
                Outcome::Noted(Note::Decided { .. }) => may_be_decided = true,
                Outcome::Refused(_) | Outcome::Replied { ret: Ret::Busy, .. } => is_refused = true,
                _ => {}
            }
        }
        if is_refused {
            // The transfers that any one participant does not acknowledge can fill the log.
            self.failed_participants = u32::MAX;
            ledger.record(COORDINATOR, TRANSFER, Service::Failed);
        }
        if !may_be_decided || !world.is_up(COORDINATOR) {
            return;
        }
        let transactions = &P::shared_oracle(oracle).transactions;
        let next_decided = |ledger: &ClientLedger| {
            ledger.waiting(COORDINATOR).find_map(|(tx, ..)| Some((tx, transactions.get(&tx)?.decision(COORDINATOR)?)))
        };
        while let Some((tx, commit)) = next_decided(ledger) {
            let history = &transactions[&tx];
            let service =
                if !commit && lacks_funds(history, world) { Service::Declined } else { Service::served_if(commit) };
            ledger.end(COORDINATOR, tx, service);
            self.failed_participants =
                if service == Service::Failed { self.failed_participants | bits(history.participants()) } else { 0 };
            self.found_lock = service == Service::Failed && history.votes.values().any(|vote| !vote.yes);
            if commit {
                self.latest_commit.mark(record.time_us);
                *self.committed.entry(bits(history.participants())).or_default() += 1;
            }
        }
    }

    fn limits(&self, config: &P::Config, cluster: &ClusterConfig) -> ServiceLimits {
        let trip_us = round_trip_us(cluster);
        // Several transfers in a row may find an account locked.
        ServiceLimits::new(4 * trip_us, 20 * (config.timeout_us + trip_us) + 10 * config.workload_us)
    }

    fn can_serve(&self, _: ClientFlow, health: Health<'_>, world: &World<P>, oracle: &P::Oracle) -> Result<(), Cause> {
        let (config, trip_us) = (world.config(), round_trip_us(world.cluster()));
        if config.stall {
            return Err(Cause::Other("the coordinator is stalled"));
        }
        let undecided = P::shared_oracle(oracle).transactions.values().filter(|it| it.decision(COORDINATOR).is_none());
        let involved = undecided.fold(self.failed_participants, |all, it| all | bits(it.participants()));
        for participant in 1..=config.participants {
            // The next transfer may need any participant, and so may one that holds a lock.
            if involved == 0 || self.found_lock || involved & 1 << participant != 0 {
                health.path(&[COORDINATOR, NodeId(participant)])?;
            }
        }
        if trip_us + 2 * world.cluster().disk_sync_us.1 >= P::reply_timeout_us(config) {
            Err(Cause::Other("the timeout is too short for the network and disks"))
        } else if self.found_lock && self.latest_commit.is_within(4 * trip_us, world.time_us()) {
            Err(Cause::Other("another transfer had locked an account"))
        } else if (1..2 * (trip_us + world.cluster().disk_sync_us.1)).contains(&config.workload_us) {
            Err(Cause::Other("transfers arrive faster than accounts are unlocked"))
        } else {
            Ok(())
        }
    }

    fn lost_writes(&self, world: &World<P>, _: &P::Oracle) -> u64 {
        let removed =
            bits(world.config().nodes().into_iter().filter(|&node| world.presence(node) == Presence::Removed));
        self.committed.iter().filter(|&(participants, _)| participants & removed != 0).map(|(_, count)| count).sum()
    }
}

fn bits(nodes: impl Iterator<Item = NodeId>) -> u32 {
    nodes.map(|node| 1 << node.0).sum()
}

/// Whether the payer has voted no, and cannot afford the transfer.
fn lacks_funds<P: LabProtocol>(history: &TxHistory, world: &World<P>) -> bool {
    history.parts.iter().any(|(&node, change)| {
        history.vote(node) == Some(false)
            && world.node(node).and_then(P::account).is_some_and(|account| account.balance + change < 0)
    })
}

#[cfg(test)]
mod tests;
