//! The cards of the router and the servers.

use lab::prelude::*;

use super::traffic::Traffic;
use super::{RouterState, server_hue};
use crate::sharding::mover::Plan;
use crate::sharding::words::shard_name;
use crate::sharding::{Node, ROUTER};
use algorithms::shard_map::Shard;

pub(super) fn router(plan: &Plan) -> Card {
    Card {
        rows: vec![Row::new("Map version", plan.routing.epoch.to_string())],
        label: format!("epoch {}", plan.routing.epoch),
        ..Card::new(ROUTER.index(), 0).role("router")
    }
}

pub(super) fn server(
    id: NodeId,
    router: &RouterState,
    traffic: &Traffic,
    hot: Option<Shard>,
    world: &World<Node>,
) -> Card {
    let config = world.config();
    let server = world.node(id).and_then(Node::server);
    let mut shards = router.plan.routing.map.shards();
    shards.retain(|&shard| config.host(shard) == id);
    let hosted = match shards.iter().as_slice() {
        [] => String::new(),
        [shard] => shard_name(*shard),
        several => several.len().to_string(),
    };
    let rows = vec![
        running_row("Writes", format!("{} %", traffic.share(|shard| config.host(shard) == id, world))),
        running_row("Keys", server.map(|server| server.store.key_count().to_string()).unwrap_or_default()),
        Row::new(if shards.len() > 1 { "Shards" } else { "Shard" }, hosted).hue(server_hue(id)),
    ];
    let status = match hot {
        _ if server.is_none() || world.is_paused(id) => None,
        Some(shard) if config.host(shard) == id => Some(Status::new(StatusKind::Trouble, "Hot shard")),
        _ => None,
    };
    Card { chars: 12, rows, status, hue: server_hue(id), ..plain_server(id, world) }
}

/// A server without rows, which is all that a machine that was added later shows.
pub(super) fn plain_server(id: NodeId, world: &World<Node>) -> Card {
    let keys = world.node(id).and_then(Node::server).map(|server| quantity(server.store.key_count(), "key"));
    Card::new(id.index(), 1).role("server").label(keys)
}
