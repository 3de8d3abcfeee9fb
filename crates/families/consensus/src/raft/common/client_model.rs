//! The client model. It records each read and write in the ledger, and expects a healthy majority to serve them.

use check::Oracle as _;
use lab::prelude::*;

use super::RaftLab;
use super::acknowledged::AcknowledgedWrites;
use crate::raft::oracles::{EVENTUALLY_A_LEADER, HALF_CONNECTED, NO_MAJORITY, SLOW_MAJORITY, newest_leader};
use crate::raft::{Config, Note, Op, Origin, Raft, RaftOracle, Ret};

/// A client's operation, which it retries until it is answered.
const REQUEST: &str = "request";
/// An operation submitted directly to a server. Only a leader accepts it.
const DIRECT: &str = "direct request";

#[derive(Clone, Default)]
pub struct RaftClients {
    writes: AcknowledgedWrites,
}

impl ClientModel<RaftLab> for RaftClients {
    const STORES_DATA: bool = true;

    fn observe(&mut self, record: &Record<Raft>, world: &World<Raft>, _: &RaftOracle, ledger: &mut ClientLedger) {
        // Most steps are heartbeats, which neither start nor finish an operation.
        let is_relevant = |outcome: &Outcome<Raft>| matches!(outcome, Outcome::Noted(_) | Outcome::Replied { .. });
        if !matches!(record.event, Event::Command(_)) && !record.outcomes.iter().any(is_relevant) {
            return;
        }

        let Some(node) = record.event.node() else { return };
        let is_client = world.config().is_client(node);
        ledger.observe_requests(
            record,
            world,
            |op| matches!(op, Op::Kv(_)).then_some(if is_client { REQUEST } else { DIRECT }),
            |ret| Service::served_if(matches!(ret, Ret::Kv(_))),
        );
        self.writes.observe(node, record, world);

        if !is_client {
            return;
        }
        for note in record.notes() {
            match *note {
                // Only the background workload starts an operation from a timer.
                Note::Invoked { origin: Origin::Session { number, .. }, .. }
                    if matches!(record.event, Event::Timer { .. }) =>
                {
                    ledger.begin(node, number, REQUEST);
                }
                Note::Answered { origin: Origin::Session { number, .. }, .. } => {
                    ledger.end(node, number, Service::Served)
                }
                _ => {}
            }
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let election_us = config.election_timeout_us.1;
        let retry_us = config.retry_us();
        // A client that searches for the leader may follow each server's stale redirect a few times.
        let search_us = 4 * u64::from(config.servers + 2) * (retry_us + round_trip_us(cluster));
        // A write can wait for two batches on a sole voter's disk, each with an entry per client and the two writes of a
        // snapshot. As much again is allowed for direct requests.
        let disk_queue_us = 4 * u64::from(config.clients + 2) * cluster.disk_sync_us.1;

        let usual_us = election_us + retry_us + 4 * round_trip_us(cluster);
        ServiceLimits::new(usual_us, 20 * election_us + search_us.max(disk_queue_us))
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Raft>,
        oracle: &RaftOracle,
    ) -> Result<(), Cause> {
        let servers: Vec<NodeId> = world.node_ids().filter(|&node| !world.config().is_client(node)).collect();
        if !servers.iter().any(|&node| world.is_up(node)) {
            return Err(Cause::Other("all servers are down"));
        }

        let newest = newest_leader(world);
        // A server that gets the leader's heartbeats starts no election, even if its other links are faulty.
        let all_hear_leader = newest.is_some_and(|(leader, server)| {
            servers.iter().all(|&node| {
                !world.is_up(node) || server.members().contains(&node) && health.path(&[leader, node]).is_ok()
            })
        });
        let leader_lacks_majority = newest.is_some_and(|(leader, server)| {
            !server
                .log
                .members()
                .quorum()
                .is_met_by(|peer| peer == leader || world.is_up(peer) && world.link_up(peer, leader))
        });

        match oracle.suspension(&EVENTUALLY_A_LEADER) {
            Some(HALF_CONNECTED) if all_hear_leader => {}
            Some(HALF_CONNECTED | SLOW_MAJORITY) if leader_lacks_majority && !world.config().check_quorum => {
                return Err(Cause::Consequence("the leader hears no majority, and needs check-quorum to step down"));
            }
            Some(SLOW_MAJORITY) => return Err(Cause::Consequence("no majority is healthy and fully connected")),
            Some(reason @ (HALF_CONNECTED | NO_MAJORITY)) => return Err(Cause::Consequence(reason)),
            Some(reason) => return Err(Cause::Other(reason)),
            None => {}
        }

        if flow.kind == DIRECT && newest.is_none_or(|(leader, _)| leader != flow.client) {
            return Err(Cause::Other("only the current leader answers"));
        }
        let client = world.node(flow.client).and_then(Raft::client);
        let retries = if client.is_some_and(|client| client.awaits_manual_retry(world.config())) {
            Err(Cause::Other("clients do not retry by themselves"))
        } else {
            Ok(())
        };

        let Some((leader, server)) = newest else { return retries };
        if !server.log.members().excluded().is_empty() {
            return Err(Cause::Other("a forced recovery has left servers behind"));
        }
        if server.log.last_term() < server.current_term && !is_writing(flow.client, world) {
            return Err(Cause::Other("the leader skipped its no-op, so reads wait for the next write"));
        }
        // Followers do not forward requests, and a leader that is only slow is not replaced.
        health.link(flow.client, leader)?;

        let members: Vec<NodeId> = servers.iter().copied().filter(|node| server.members().contains(node)).collect();
        if 2 * health.reachable(leader, members.iter().copied()).len() <= server.members().len() {
            return health.fails_cleanly(&members).and(retries);
        }
        health.fails_cleanly(&[leader]).and(retries)
    }

    fn lost_writes(&self, world: &World<Raft>, _: &RaftOracle) -> u64 {
        self.writes.lost(world)
    }
}

/// Whether a client's operation in progress is a write.
fn is_writing(node: NodeId, world: &World<Raft>) -> bool {
    let current = world.node(node).and_then(Raft::client).and_then(|client| client.current.as_ref());
    current.is_some_and(|(_, op)| !op.is_read())
}

#[cfg(test)]
mod tests;
