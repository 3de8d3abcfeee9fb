//! The client model. It records each read and write in the ledger. An operation has to succeed as long as its client
//! can reach a replica, and that replica can reach a quorum.

use std::collections::BTreeMap;

use lab::prelude::*;
use sim::Presence;

use super::lab::HashRingLab;
use super::lab::ring::newest_view;
use super::{Client, Config, DurableState, Epoch, HashRing, HashRingOracle, KeyOp, Msg, Note, Op, Ret, Timer, Version};

/// A disk with more unsynced writes than this is overloaded.
const UNSYNCED_MAX: usize = 16;

#[derive(Clone, Default)]
pub struct RingClients {
    /// The newest epoch that any node has received.
    epoch: Epoch,
    /// The latest operation that each client has given up.
    abandoned: BTreeMap<NodeId, KeyOp>,
}

impl ClientModel<HashRingLab> for RingClients {
    const STORES_DATA: bool = true;

    /// The ledger counts reads and writes as one kind of work, because they share their client's queue.
    fn observe(
        &mut self,
        record: &Record<HashRing>,
        world: &World<HashRing>,
        _: &HashRingOracle,
        ledger: &mut ClientLedger,
    ) {
        let Some(node) = record.event.node() else { return };
        if let Event::Deliver { msg: Msg::Membership(view), .. } = &record.event
            && view.epoch > self.epoch
        {
            // A new epoch restarts the deadlines, because servers drop their pending operations. Restarting them at the
            // command is not enough: a queued change may start much later.
            self.epoch = view.epoch;
            ledger.disturb();
        }

        if !world.config().is_client(node) {
            return;
        }
        ledger.observe_requests(
            record,
            world,
            |op| matches!(op, Op::Key(_)).then_some(Self::UNIT),
            |ret| Service::served_if(!matches!(ret, Ret::Refused(_) | Ret::TimedOut)),
        );

        for note in record.notes() {
            match note {
                Note::Invoked { origin, .. } if matches!(record.event, Event::Timer { timer: Timer::Workload, .. }) => {
                    ledger.begin(node, origin.number, Self::UNIT)
                }
                Note::Answered { origin, .. } => ledger.end(node, origin.number, Service::Served),
                Note::GaveUp { origin, op } => {
                    ledger.end(node, origin.number, Service::Failed);
                    self.abandoned.insert(node, op.clone());
                }
                _ => {}
            }
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let usual_us = 2 * config.retry_us + 5 * round_trip_us(cluster);
        // Both rounds of a write may try every replica in the current ring and in the next ring.
        let deadline_us =
            4 * u64::from(config.replicas + 1) * usual_us + 4 * UNSYNCED_MAX as u64 * cluster.disk_sync_us.1;
        ServiceLimits::new(usual_us, deadline_us)
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<HashRing>,
        _: &HashRingOracle,
    ) -> Result<(), Cause> {
        let config = world.config();
        if !world.node_ids().any(|node| config.is_server(node) && world.is_up(node)) {
            return Err(Cause::Other("all servers are down"));
        }

        let Some(client) = world.node(flow.client).and_then(HashRing::client) else { return Ok(()) };
        if config.client_ejection {
            // It may have ejected the key's owner, and then depends on the others.
            let mut servers = client.rings.current().nodes().iter();
            servers.try_for_each(|&server| health.path(&[flow.client, server]))?;
        }
        let current = client.requests.current.as_ref().map(|job| &job.op);
        let mut ops = current.into_iter().chain(self.abandoned.get(&flow.client));
        ops.try_for_each(|op| can_serve_op(flow.client, client, op, health, world))?;

        let round_trips = if config.replicas > 1 { 2 } else { 1 };
        let across_sites_us = 2 * config.topology.longest_us() + world.cluster().disk_sync_us.1;
        let round_trip_us = round_trip_us(world.cluster()).max(across_sites_us);
        if config.give_up && round_trips * round_trip_us > config.client_timeout_us() {
            return Err(Cause::Other("replies take longer than clients wait"));
        }
        Ok(())
    }

    /// Counts the keys whose newest acknowledged value is on no server and in no message, or was lost in a forced
    /// removal or an eviction. Sample data counts as acknowledged.
    fn lost_writes(&self, world: &World<HashRing>, oracle: &HashRingOracle) -> u64 {
        let config = world.config();
        // Only a removal can lose a sample, but that may have moved there from any server.
        let has_removal =
            (0..world.machine_count() as u32).any(|node| world.presence(NodeId(node)) == Presence::Removed);
        let mut samples = Vec::new();
        if has_removal {
            samples.extend(config.initial_servers().flat_map(|node| DurableState::initial(config, node).keys));
        }
        let mut missing: BTreeMap<&String, Version> =
            samples.iter().map(|(key, stored)| (key, stored.version)).collect();
        missing.extend(oracle.acknowledged());

        // An evicted server deletes its values as soon as it hears of that.
        let members = config.cache.then(|| newest_view(world).all_members());
        let keeps_values = |node: &NodeId| members.as_ref().map_or(config.is_server(*node), |it| it.contains(node));
        let has_value =
            |key: &str, needed: Version, stored: Version| stored >= needed && oracle.is_current(key, stored);
        for node in world.node_ids().filter(keeps_values) {
            let state = DurableState::of(node, world);
            missing
                .retain(|&key, &mut needed| state.keys.get(key).is_none_or(|it| !has_value(key, needed, it.version)));
        }

        for flight in world.flights() {
            if let Msg::Batch { keys, .. } = flight.msg {
                missing.retain(|&key, &mut needed| {
                    !keys.iter().any(|(sent, stored)| sent == key && has_value(key, needed, stored.version))
                });
            }
        }
        (missing.len() + oracle.lost_keys().filter(|(key, _)| !missing.contains_key(key)).count()) as u64
    }
}

/// Checks that a client reaches a replica that can coordinate an operation.
fn can_serve_op(
    id: NodeId,
    client: &Client,
    op: &KeyOp,
    health: Health<'_>,
    world: &World<HashRing>,
) -> Result<(), Cause> {
    let replicas = client.rings.replicas(op.key()).all();
    if let Some(&server) =
        replicas.iter().find(|&&replica| world.unsynced_writes(replica) > UNSYNCED_MAX && health.node(replica).is_ok())
    {
        return Err(Cause::DiskSlow(server));
    }

    match replicas[..] {
        [] => return Ok(()),
        [only] => health.path(&[id, only])?,
        _ => health.reaches(id, replicas.clone(), 1, "no replica of the key is reachable")?,
    }

    if health.reachable(id, replicas).into_iter().any(|server| can_coordinate(server, op, health, world)) {
        Ok(())
    } else {
        Err(Cause::Consequence("too few replicas of the key are reachable"))
    }
}

/// Whether a server is a replica of the key in its own view, and reaches the quorums that the operation needs.
fn can_coordinate(node: NodeId, op: &KeyOp, health: Health<'_>, world: &World<HashRing>) -> bool {
    let config = world.config();
    let Some(server) = world.node(node).and_then(HashRing::server) else { return false };
    let needed = match op {
        KeyOp::Get { .. } => config.read_quorum,
        KeyOp::Put { .. } => config.read_quorum.max(config.write_quorum),
    };

    let replicas = server.rings.replicas(op.key());
    replicas.contains(node) && replicas.has_quorum(needed, |other| health.path(&[node, other]).is_ok())
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::hash_ring::ENTRY;

    const CLIENT_METRICS: [&str; 4] = ["client-served", "client-failed", "client-waiting", "client-lost-writes"];

    #[test]
    fn no_request_succeeds_while_all_servers_are_down() {
        let run = Scenario::<HashRingLab>::new(&ENTRY)
            .at_ms(2_000, cmd::crash("n1"))
            .at_ms(2_000, cmd::crash("n2"))
            .at_ms(2_000, cmd::crash("n3"))
            .at_ms(2_000, cmd::crash("n4"))
            .at_ms(2_000, cmd::crash("n5"))
            .run_until_ms(30_000);

        assert_eq!(run.service_text(), "No request has succeeded for 28 s: all servers are down");
        assert_eq!(run.metrics(CLIENT_METRICS), [20, 0, 2, 0]);
        assert!(!run.service().is_violated());
    }

    #[test]
    fn a_quorum_masks_a_dead_server() {
        let run = Scenario::<HashRingLab>::new(&ENTRY).at_ms(2_000, cmd::crash("n1")).run_until_ms(10_000);

        assert_eq!(run.service_text(), "85 requests have succeeded");
        assert_eq!(run.metrics(CLIENT_METRICS), [85, 0, 2, 0]);
        assert!(!run.service().is_violated());
    }

    #[test]
    fn removing_the_only_replica_loses_its_keys() {
        let run = Scenario::<HashRingLab>::new(&ENTRY)
            .set("replicas=1")
            .at_ms(5_000, cmd::remove_node("n2"))
            .run_until_ms(10_000);

        assert_eq!(run.service_text(), "No request of c1 has succeeded for 3.7 s: n2 was removed");
        assert_eq!(run.metrics(CLIENT_METRICS), [82, 0, 1, 1]);
        assert!(!run.service().is_violated());
    }
}
