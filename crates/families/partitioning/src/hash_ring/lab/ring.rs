//! The hash ring as the page draws it: tokens, servers, keys, and the last change.

#[cfg(test)]
mod tests;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::hash_ring::{
    Bugs, Change as MembershipChange, Client, Config, HashRing, HashRingOracle, KEY_BYTES_MAX, Members, Rings,
    Scheme as PlacementScheme, VNODES_MAX, View, WEIGHT_MAX,
};
use sim::{NodeId, Set, World};
use view::Condition;
use view::lens::ring::{Change, Circle, Key, Membership, Query, Ring, Scheme, Server};

use super::words;
use lab::definition::memo::Memo;
use lab::input::names::Names;

/// The maximum number of keys that are shown.
const KEYS_MAX: usize = 12_000;
/// The number of sample keys from which shares are estimated in schemes without arcs.
const SAMPLE_KEYS: u32 = 2_000;

/// Builds the data from which the ring is drawn, for the current moment.
pub fn ring(world: &World<HashRing>, oracle: &HashRingOracle, names: &Names, ask: &Query) -> Ring {
    let config = world.config();
    let view = newest_view(world);
    let rings = rings_of(world, &view).unwrap_or_else(|| Rings::new(config, &view));
    let newest = view.next.as_ref().unwrap_or(&view.current);

    // A crash can undo a change whose start was not yet on disk. Such a change is not shown.
    let last_change = oracle.last_change().filter(|(_, after, _)| *after == newest);
    // Renaming the servers moves all their tokens, so the new ring is not compared with the old one.
    let last_change = last_change.filter(|(.., change)| !matches!(change, MembershipChange::HashNames(_)));
    // Keys that were lost did not move.
    let last_change = last_change.filter(|_| !oracle.lost_keys().any(|(_, epoch)| epoch == view.epoch));
    let before = last_change.map_or(newest, |(before, ..)| before);
    let previous = Rings::new(config, &View { epoch: 0, current: before.clone(), next: None });
    let change = last_change.map(|(before, after, change)| Change {
        what: words::change(change, names),
        before: circle(config, before),
        after: membership(config, after),
    });

    let machines = world.node_ids().filter(|&id| config.is_server(id));
    let servers: Set<NodeId> = machines.chain(view.all_members()).chain(before.weights.keys().copied()).collect();
    let servers: Vec<NodeId> = servers.iter().copied().collect();
    let indexes_of = |nodes: &[NodeId]| -> Vec<usize> {
        nodes.iter().filter_map(|node| servers.iter().position(|known| known == node)).collect()
    };

    let mut held = holders_by_key(world, &servers);
    held.extend(still_lost(oracle).into_iter().map(|key| (key.clone(), Vec::new())));
    let key = |name: &str| {
        let replicas = rings.replicas(name);
        let is_new = change.is_some() && !config.uses_key(name) && oracle.is_newer_than_change(name);
        let earlier = if is_new { &rings } else { &previous };
        Key {
            name: name.to_owned(),
            position: rings.current().token_of(name, config.hash),
            replicas: indexes_of(&replicas.current),
            next: indexes_of(&replicas.next),
            previous: indexes_of(&earlier.current().preference_list(name, 1)).first().copied(),
            is_new,
        }
    };

    let circle = |members: &Members| circle(config, members);
    let now = circle(&view.current);
    let next = view.next.as_ref().map(circle);
    let server_views: Vec<Server> = servers.iter().map(|&id| server(world, &view, id, names)).collect();
    let others = other_keys(world, oracle);
    let scale = config.positions.as_ref().filter(|it| !it.is_empty()).map(|it| super::positions::scale_of(it.grid));
    let mut example = key(&example_key(world));
    if let Some(client) = followed_client(world).filter(|_| config.client_ejection) {
        example.replicas = indexes_of(client.ejections.server_for(client.rings.current(), &example.name).as_slice());
    }

    // The list of keys is expensive, so the caller's previous list is reused if its inputs are unchanged.
    let has_same_keys = |known: &&Ring| {
        let same_servers =
            known.servers.iter().map(|server| &server.name).eq(server_views.iter().map(|server| &server.name));
        known.now.membership == now.membership
            && known.next.as_ref().map(|next| &next.membership) == next.as_ref().map(|next| &next.membership)
            && (known.count, known.scheme, known.used) == (config.replicas as usize, scheme(config), config.keys)
            && same_servers
            && (scale.is_none()
                || known.keys.iter().all(|it| it.position == rings.current().token_of(&it.name, config.hash)))
            && known.scale == scale
            && known.change == change
            && known.example == example
            && known.keys.len() == (config.keys as usize + others.len()).min(KEYS_MAX)
            && others.iter().all(|name| known.key(rings.current().token_of(name, config.hash), name).is_some())
    };
    let keys = match ask.known.as_deref().filter(has_same_keys) {
        Some(known) => known.keys.clone(),
        None => {
            let used = config.key_names().chain(others.iter().map(|&name| name.to_owned()));
            let mut keys: Vec<Key> = used.take(KEYS_MAX).map(|name| key(&name)).collect();
            keys.sort_by(|a, b| (a.position, &a.name).cmp(&(b.position, &b.name)));
            Arc::new(keys)
        }
    };

    let asked = ask.key.as_deref().filter(|name| !name.is_empty() && name.len() <= KEY_BYTES_MAX).map(key);
    Ring {
        epoch: view.epoch,
        count: config.replicas as usize,
        scheme: scheme(config),
        scale,
        now,
        next,
        queued: queued_members(world, newest).as_ref().map(circle),
        servers: server_views,
        keys,
        used: config.keys,
        held,
        arcs_without_quorum: arcs_without_quorum(world, &rings),
        asked,
        example,
        change,
        vnodes_max: VNODES_MAX,
        weight_max: WEIGHT_MAX,
        admin: names.of(config.admin()).to_owned(),
    }
}

/// The arcs of which too few replicas run for a read or a write. With one replica, the picture fades a dead server's arcs instead.
fn arcs_without_quorum(world: &World<HashRing>, rings: &Rings) -> Vec<(u32, u32)> {
    let config = world.config();
    let runs = |server: &&NodeId| world.is_up(**server) && !world.is_paused(**server);
    let members = rings.current().nodes();
    let needed = config.read_quorum.max(config.write_quorum) as usize;
    let stopped = members.len() - members.iter().filter(runs).count();
    if config.replicas == 1 || stopped + needed <= config.replicas as usize {
        return Vec::new();
    }

    let arcs = rings.current().arcs(config.replicas).into_iter();
    arcs.filter(|(_, servers)| servers.iter().filter(runs).count() < needed).map(|(arc, _)| arc).collect()
}

/// Maps each stored key to the running servers that have it, as indexes into `servers`.
fn holders_by_key(world: &World<HashRing>, servers: &[NodeId]) -> BTreeMap<String, Vec<usize>> {
    let mut holders: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for (index, &id) in servers.iter().enumerate() {
        let Some(server) = world.node(id).and_then(HashRing::server) else { continue };
        for key in server.state.keys.keys() {
            if let Some(indexes) = holders.get_mut(key) {
                indexes.push(index);
            } else {
                holders.insert(key.clone(), vec![index]);
            }
        }
    }
    holders
}

/// The keys that were lost in a forced removal, and have not been written since.
fn still_lost(oracle: &HashRingOracle) -> Vec<&String> {
    let mut keys: Vec<&String> = oracle.lost_keys().map(|(key, _)| key).collect();
    keys.retain(|lost| oracle.acknowledged().all(|(key, _)| key != *lost));
    keys
}

/// The written keys that the workload does not use. They stay on the ring while their servers are down.
pub(super) fn other_keys<'a>(world: &'a World<HashRing>, oracle: &'a HashRingOracle) -> BTreeSet<&'a str> {
    let stored = world.node_ids().filter_map(|id| world.node(id)?.server()).flat_map(|server| server.state.keys.keys());
    let written = stored.chain(oracle.acknowledged().map(|(key, _)| key)).chain(oracle.lost_keys().map(|(key, _)| key));
    written.map(String::as_str).filter(|key| !world.config().uses_key(key)).collect()
}

/// The client whose requests the picture looks up, if any.
fn followed_client(world: &World<HashRing>) -> Option<&Client> {
    let config = world.config();
    if config.follow_requests { world.node(NodeId(config.servers))?.client() } else { None }
}

/// The key whose lookup is shown until the user types a key.
fn example_key(world: &World<HashRing>) -> String {
    if let Some(client) = followed_client(world)
        && let Some(op) =
            client.requests.current.as_ref().map(|job| &job.op).or(client.last_result.as_ref().map(|(op, _)| op))
    {
        return op.key().to_owned();
    }
    world.config().key_name(1)
}

/// Returns the members with the queued changes to virtual nodes applied, or `None` if those change nothing.
fn queued_members(world: &World<HashRing>, newest: &Members) -> Option<Members> {
    let admin = world.node(world.config().admin())?.admin()?;
    let mut members = newest.clone();
    for (_, change) in &admin.queue {
        match *change {
            MembershipChange::Token(node, index, position) if index < members.vnodes_of(node) => {
                // A move that the administrator will refuse changes nothing.
                let _ = members.move_token(node, index, position, world.config());
            }
            MembershipChange::Vnodes(vnodes) => members.vnodes = vnodes.clamp(1, VNODES_MAX),
            _ => {}
        }
    }
    (members != *newest).then_some(members)
}

/// The newest view of any running node. While the administrator is up, this is the administrator's view.
pub(in crate::hash_ring) fn newest_view(world: &World<HashRing>) -> View {
    let views = world.node_ids().filter_map(|id| world.node(id)).map(|node| match node {
        HashRing::Server(server) => &server.view,
        HashRing::Client(client) => &client.view,
        HashRing::Admin(admin) => &admin.view,
    });
    views.max_by_key(|view| view.epoch).cloned().unwrap_or_else(|| View::initial(world.config()))
}

/// Returns the placement tables of any node that has this view, to avoid rebuilding them.
fn rings_of(world: &World<HashRing>, view: &View) -> Option<Rings> {
    world.node_ids().filter_map(|id| world.node(id)).find_map(|node| match node {
        HashRing::Server(server) if server.view == *view => Some(server.rings.clone()),
        HashRing::Client(client) if client.view == *view => Some(client.rings.clone()),
        _ => None,
    })
}

const fn scheme(config: &Config) -> Scheme {
    match (config.bugs, config.scheme) {
        (Bugs { modulo: true, .. }, _) => Scheme::Modulo,
        (_, PlacementScheme::Rendezvous) => Scheme::Rendezvous,
        (Bugs { unsorted_ring: true, .. }, _) => Scheme::Unsorted,
        (_, PlacementScheme::Ring) => Scheme::Clockwise,
    }
}

/// Converts the members to the form that the ring lens uses.
pub(super) fn membership(config: &Config, members: &Members) -> Membership {
    let nodes = members.sorted_by_name(config);
    let index_of = |node: &NodeId| nodes.iter().position(|known| known == node);
    let moved = members.tokens.iter().filter_map(|((node, index), &token)| Some((index_of(node)?, *index, token)));
    Membership {
        hash: config.hash.name(),
        vnodes: members.vnodes,
        servers: nodes.iter().map(|node| (config.name(*node), members.weights[node])).collect(),
        moved: moved.collect(),
        hashed_names: nodes
            .iter()
            .filter_map(|&node| Some((config.name(node), members.names.get(node)?.clone())))
            .collect(),
    }
}

thread_local! {
    /// A cache of the shares that were estimated from sample keys.
    static SAMPLED_SHARES: RefCell<Memo<(Scheme, Membership), Arc<Circle>>> = const { RefCell::new(Memo::new()) };
}

/// Returns the tokens and shares of these members. A scheme without arcs has only shares.
pub(super) fn circle(config: &Config, members: &Members) -> Arc<Circle> {
    let scheme = scheme(config);
    let membership = membership(config, members);
    match scheme {
        Scheme::Clockwise | Scheme::Unsorted => lab::definition::placements::circle(membership),
        Scheme::Rendezvous | Scheme::Modulo => SAMPLED_SHARES.with_borrow_mut(|cache| {
            cache
                .of((scheme, membership), |(_, membership)| {
                    Arc::new(sample_shares(config, members, membership.clone()))
                })
                .clone()
        }),
    }
}

/// Estimates each member's share by placing the sample keys.
fn sample_shares(config: &Config, members: &Members, membership: Membership) -> Circle {
    let view = View { epoch: 0, current: members.clone(), next: None };
    let rings = Rings::new(config, &view);
    let nodes = members.sorted_by_name(config);
    let mut share_ppm = vec![0; nodes.len()];

    for number in 0..SAMPLE_KEYS {
        let owner = rings.current().preference_list(&Config::key(number), 1).first().copied();
        if let Some(index) = nodes.iter().position(|node| Some(*node) == owner) {
            share_ppm[index] += 1_000_000 / SAMPLE_KEYS;
        }
    }
    Circle { membership, tokens: Vec::new(), share_ppm }
}

/// The hue of a server.
pub(super) const fn hue(config: &Config, id: NodeId) -> u32 {
    view::shapes::distinct_hue(config.number(id).saturating_sub(1))
}

fn server(world: &World<HashRing>, view: &View, id: NodeId, names: &Names) -> Server {
    let config = world.config();
    let running = world.node(id).and_then(HashRing::server);
    Server {
        name: names.of(id).to_owned(),
        hue: hue(config, id),
        condition: match (running.is_some(), world.is_paused(id)) {
            (false, _) => Condition::Crashed,
            (true, true) => Condition::Paused,
            (true, false) => Condition::Up,
        },
        weight: view.current.weights.get(&id).copied(),
        next_weight: view.next.as_ref().and_then(|next| next.weights.get(&id).copied()),
        keys: running.map(|server| server.state.keys.len() as u32),
    }
}
