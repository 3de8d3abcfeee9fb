//! The database's clients in the ledger. A request is a single statement, or a whole transaction with all its retries.

use lab::prelude::*;
use sim::{Map, Presence};

use super::client::RESEND_US;
use super::lab::MvccLab;
use super::oracle::MvccOracle;
use super::{AbortReason, Config, DATABASE, Msg, Node, ROWS, Ret, Statement};

/// The number of round trips of the longest transaction.
const ROUND_TRIPS: u64 = 8;

#[derive(Clone, Default)]
pub(super) struct MvccClients {
    /// The acknowledged commits that wrote a row.
    acknowledged: u64,
    /// The number of conflicts that each client's current request has lost, and the time of the latest.
    conflicts: Map<NodeId, (u32, LastSeen)>,
}

impl ClientModel<MvccLab> for MvccClients {
    const STORES_DATA: bool = true;

    fn observe(&mut self, record: &Record<Node>, world: &World<Node>, oracle: &MvccOracle, ledger: &mut ClientLedger) {
        let Some(node) = record.event.node().filter(|&node| node != DATABASE) else { return };
        let mut service = Service::Served;
        match record.event {
            Event::Deliver { msg: Msg::Answer { tx, ret: Ret::Aborted(why), .. }, .. } => match why {
                AbortReason::Gone | AbortReason::TooLong if tx > 0 => service = Service::Failed,
                // This ends only a single statement. A whole transaction is retried.
                AbortReason::Overwritten(_) | AbortReason::Dangerous(_) | AbortReason::Deadlock(_) => {
                    let (count, latest) = self.conflicts.entry(node).or_default();
                    service = Service::Aborted;
                    *count += 1;
                    latest.mark(record.time_us);
                }
                _ => {}
            },
            // A request for a row that does not exist is no work.
            Event::Command(_)
                if record.outcomes.iter().any(|it| matches!(it, Outcome::Replied { ret: Ret::Unknown, .. })) =>
            {
                return;
            }
            _ => {}
        }
        request_queue::follow(
            record,
            world.node(node).and_then(Node::client).map(|client| &client.jobs),
            service,
            ledger,
        );
        if ledger.completions().is_empty() {
            return;
        }
        self.conflicts.remove(&node);
        if matches!(record.event, Event::Deliver { msg: Msg::Answer { ret: Ret::Committed, .. }, .. }) {
            let committed = oracle.ended.iter().rfind(|txn| txn.client == node);
            self.acknowledged += u64::from(committed.is_some_and(|txn| !txn.writes.is_empty()));
        }
    }

    fn limits(&self, _: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        ServiceLimits::new(usual_us(cluster), 4 * (usual_us(cluster) + RESEND_US))
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        oracle: &MvccOracle,
    ) -> Result<(), Cause> {
        health.path(&[flow.client, DATABASE])?;
        let client = |node| world.node(node).and_then(Node::client);
        let may_wait = |statement: Statement| {
            statement.is_for_update() || matches!(statement, Statement::Write(..) | Statement::Commit)
        };
        if client(flow.client).and_then(|client| client.asked).is_some_and(may_wait) {
            for txn in oracle.open.values().filter(|txn| txn.client != flow.client && holds_lock(txn.tx, world)) {
                let is_active =
                    client(txn.client).is_some_and(|owner| owner.tx == txn.tx && owner.jobs.current.is_some());
                if !is_active || health.path(&[txn.client, DATABASE]).is_err() {
                    return Err(Cause::Other("an idle transaction holds a lock"));
                }
            }
        }
        let (count, latest) = self.conflicts.get(&flow.client).copied().unwrap_or_default();
        if count > 1 && latest.is_within(usual_us(world.cluster()) + RESEND_US, world.time_us()) {
            return Err(Cause::Other("other transactions keep winning the conflicts"));
        }
        Ok(())
    }

    fn lost_writes(&self, world: &World<Node>, _: &MvccOracle) -> u64 {
        if world.presence(DATABASE) == Presence::Removed { self.acknowledged } else { 0 }
    }
}

/// The time for a transaction and one retry, in µs.
fn usual_us(cluster: &ClusterConfig) -> u64 {
    2 * ROUND_TRIPS * round_trip_us(cluster)
}

fn holds_lock(tx: u64, world: &World<Node>) -> bool {
    let database = world.node(DATABASE).and_then(Node::database);
    database.is_some_and(|database| (0..ROWS.len() as u8).any(|row| database.locks.holder(row) == Some(tx)))
}

#[cfg(test)]
mod tests;
