//! Ranks the sides of a partition. Servers keep their positions on the ring, so the smaller sides are islands in the largest.

use view::scene::NodeKind;
use view::{Condition, Stage};

/// Numbers each node's side, from the largest to the smallest. A client that reaches several sides counts to the largest.
pub fn ranks_by_size(stage: &Stage) -> Vec<usize> {
    let mut by_size: Vec<usize> = (0..stage.sides.count()).collect();
    by_size.sort_by_key(|&side| stage.nodes.len() - stage.sides.members(side).count());
    let rank = |node| by_size.iter().position(|&side| Some(side) == stage.sides.of(node)).unwrap_or(0);
    (0..stage.nodes.len()).map(rank).collect()
}

/// Whether each node is unable to answer any client: it is stopped, or its link to each client is cut or held.
pub fn silent_nodes(stage: &Stage) -> Vec<bool> {
    let is_client = |node: usize| stage.nodes[node].identity.kind == NodeKind::Client;
    let clients = (0..stage.nodes.len()).filter(|&node| is_client(node)).count();
    let mut broken_links = vec![0; stage.nodes.len()];
    for link in stage.links.iter().filter(|link| !link.up() || link.held) {
        broken_links[link.a] += usize::from(is_client(link.b));
        broken_links[link.b] += usize::from(is_client(link.a));
    }

    let is_cut_off = |broken: usize| clients > 0 && broken == clients;
    let nodes = stage.nodes.iter().zip(broken_links);
    nodes.map(|(node, broken)| node.condition != Condition::Up || is_cut_off(broken)).collect()
}
