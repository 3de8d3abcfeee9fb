//! Works out what the present faults do to the keys and to a handoff.

use lab::prelude::*;
use sim::DiskMode;

use super::ring;
use crate::hash_ring::{Client, Config, HashRing, HashRingOracle, View};
use crate::words::reachability::obstacle;

/// The most keys that are examined. A larger ring is judged by this sample.
pub(super) const KEYS_EXAMINED_MAX: usize = 200;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Access {
    Read,
    Write,
}

/// The keys that a client cannot use.
pub(super) struct Outage {
    pub keys: usize,
    /// The number of keys that were examined.
    pub total: usize,
    pub causes: Vec<Cause>,
}

/// A handoff that some old members cannot finish.
pub(super) struct Stall {
    pub causes: Vec<Cause>,
    /// Whether the administrator goes on without those members after its timeout.
    pub is_tolerated: bool,
}

/// The first client that is running.
pub(super) fn running_client(world: &World<HashRing>) -> Option<(NodeId, &Client)> {
    world.node_ids().filter(|&id| !world.is_paused(id)).find_map(|id| Some((id, world.node(id)?.client()?)))
}

pub(super) fn full_disk(world: &World<HashRing>, node: NodeId) -> Option<Cause> {
    (world.disk_mode(node).0 == DiskMode::Full).then_some(Cause::DiskFull(node))
}

/// The time after which a client gives up on a round, in µs.
const fn patience_us(config: &Config) -> u64 {
    if config.give_up { config.replicas as u64 * config.client_timeout_us() } else { u64::MAX }
}

/// The fault that keeps `server` from answering a request of `from`.
pub(super) fn server_fault(world: &World<HashRing>, from: NodeId, server: NodeId, access: Access) -> Option<Cause> {
    let fault = obstacle(world.net(), from, server, patience_us(world.config()));
    fault.or_else(|| if access == Access::Write { full_disk(world, server) } else { None })
}

/// The faults that keep a client from using a key. There are none if some replica can coordinate the request.
pub(super) fn key_faults(
    world: &World<HashRing>,
    (id, client): (NodeId, &Client),
    key: &str,
    access: Access,
) -> Vec<Cause> {
    let config = world.config();
    let replicas = client.rings.replicas(key);
    let quorum = if access == Access::Write { config.read_quorum.max(config.write_quorum) } else { config.read_quorum };

    let mut causes = Vec::new();
    for coordinator in replicas.all() {
        let fault_of = |replica| server_fault(world, coordinator, replica, access);
        if let Some(fault) = server_fault(world, id, coordinator, access) {
            add_distinct(&mut causes, [fault]);
        } else if replicas.has_quorum(quorum, |replica| fault_of(replica).is_none()) {
            return Vec::new();
        } else {
            add_distinct(&mut causes, replicas.all().into_iter().filter_map(fault_of));
        }
    }
    causes
}

/// The keys of the ring, or a sample of them.
pub(super) fn examined_keys(world: &World<HashRing>, oracle: &HashRingOracle) -> Vec<String> {
    let others = ring::other_keys(world, oracle).into_iter().map(str::to_owned);
    world.config().key_names().chain(others).take(KEYS_EXAMINED_MAX).collect()
}

pub(super) fn outage(world: &World<HashRing>, oracle: &HashRingOracle, access: Access) -> Option<Outage> {
    let (id, client) = running_client(world)?;
    let members = client.view.all_members();
    let is_healthy = |&server: &NodeId| server_fault(world, id, server, access).is_none();
    let needs_peers = world.config().replicas > 1 || client.view.next.is_some();
    if members.iter().all(is_healthy) && (!needs_peers || are_links_whole(world, &members)) {
        return None;
    }

    let keys = examined_keys(world, oracle);
    let mut outage = Outage { keys: 0, total: keys.len(), causes: Vec::new() };
    for key in &keys {
        let causes = key_faults(world, (id, client), key, access);
        outage.keys += usize::from(!causes.is_empty());
        add_distinct(&mut outage.causes, causes);
    }
    (outage.keys > 0).then_some(outage)
}

fn are_links_whole(world: &World<HashRing>, servers: &[NodeId]) -> bool {
    let passes = |a, b| server_fault(world, a, b, Access::Read).is_none();
    servers.iter().enumerate().all(|(index, &a)| servers[..index].iter().all(|&b| passes(a, b)))
}

/// The reason why the handoff of `view`, the newest, cannot go on.
pub(super) fn stall(world: &World<HashRing>, view: &View) -> Option<Stall> {
    let config = world.config();
    let admin_id = config.admin();
    view.next.as_ref()?;
    if let Some(fault) = stopped(world.net(), admin_id).or_else(|| full_disk(world, admin_id)) {
        return Some(Stall { causes: vec![fault], is_tolerated: false });
    }

    let admin = world.node(admin_id)?.admin()?;
    let fault_between = |from, to| obstacle(world.net(), from, to, u64::MAX).or_else(|| full_disk(world, to));
    let mut causes = Vec::new();
    let mut missing = 0;
    for &member in view.current.weights.keys().filter(|&&member| admin.waits_for(member)) {
        let server = world.node(member).and_then(HashRing::server);
        let transfer_fault = || server?.pending_receivers().find_map(|to| fault_between(member, to));
        // A member can learn the view from its peers, so only its report needs the link to the administrator.
        let fault = fault_between(admin_id, member).filter(|fault| match fault {
            Cause::Cut(..) => !world.link_up(member, admin_id) || server.is_some_and(|it| it.view.epoch < view.epoch),
            _ => true,
        });
        if let Some(fault) = fault.or_else(transfer_fault) {
            missing += 1;
            add_distinct(&mut causes, [fault]);
        }
    }
    (missing > 0).then_some(Stall { causes, is_tolerated: config.cache || missing < config.write_quorum })
}

/// Adds the faults that are new. A cut link is the same fault from both ends.
fn add_distinct(causes: &mut Vec<Cause>, more: impl IntoIterator<Item = Cause>) {
    for cause in more {
        let reversed = if let Cause::Cut(a, b) = cause { Cause::Cut(b, a) } else { cause };
        if !causes.contains(&cause) && !causes.contains(&reversed) {
            causes.push(cause);
        }
    }
}
