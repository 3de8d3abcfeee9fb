//! Folds a stage of machines into one of components. Nodes keep their indices, so ids and messages still refer to machines.

use view::scene::architecture::Component;
use view::scene::{Scene, Status, StatusKind, Target};
use view::sides::Sides;
use view::{Link, Stage};

use super::graph::Graph;
use crate::layout::regions::largest_side;

/// Puts each component's replicas behind its first one, except in the first stack that has one of the `opened` ids.
///
/// Returns the node on top of each node's stack.
pub fn stack_cards(stage: &mut Stage, opened: &[String]) -> Vec<usize> {
    let mut tops: Vec<usize> = (0..stage.nodes.len()).collect();
    let Some(Scene { architecture: Some(architecture), cards, callout, .. }) = &mut stage.scene else { return tops };
    let mut stacks: Vec<&Component> = architecture.components.iter().filter(|it| it.nodes.len() > 1).collect();
    let is_opened = |stack: &&Component| stack.nodes.iter().any(|&node| opened.contains(&stage.nodes[node].id));
    if let Some(index) = stacks.iter().position(is_opened) {
        stacks.remove(index);
    }
    // An explainer may show only some of the replicas.
    stacks.retain(|stack| stack.nodes.iter().all(|&node| !stage.nodes[node].is_hidden));

    for stack in stacks {
        let top = stack.nodes[0];
        for &node in &stack.nodes[1..] {
            tops[node] = top;
            stage.nodes[node].is_stacked = true;
        }
        if let Some(card) = cards.iter_mut().find(|card| card.node == top) {
            card.rows.clone_from(&stack.rows);
            card.status = split_status(stack, &stage.sides).or_else(|| stack.status.clone());
        }
    }
    if let Some(Target::Node(node)) = callout.as_mut().map(|callout| &mut callout.target) {
        *node = tops[*node];
    }
    tops
}

/// The status of a stack whose replicas are on several sides of a partition. That is a fault, which may do no harm.
fn split_status(stack: &Component, sides: &Sides) -> Option<Status> {
    let largest = largest_side(sides)?;
    let cut_off = stack.nodes.iter().filter(|&&node| sides.of(node) != Some(largest)).count();
    let is_split = stack.nodes.iter().any(|&node| sides.separate(node, stack.nodes[0]));
    is_split.then(|| Status::new(StatusKind::Blocked, format!("{cut_off}/{}\u{a0}cut\u{a0}off", stack.nodes.len())))
}

/// Replaces the links between machines with one for each edge, which is cut if any of them is, and drops the messages inside
/// stacks. Returns the cut links that still join some replicas.
pub fn merge_links(stage: &mut Stage, graph: &Graph, tops: &[usize]) -> Vec<(usize, usize)> {
    let faulty: Vec<Link> = stage.links.drain(..).filter(|link| !link.up() || link.held).collect();
    let mut partly_cut = Vec::new();
    for (from, to) in graph.edges.iter().map(|edge| graph.ends(edge)) {
        let (a, b) = (from.min(to), from.max(to));
        if stage.nodes[a].is_hidden || stage.nodes[b].is_hidden {
            continue;
        }

        // A large stage lists no links across a partition.
        let separated = |node| stage.card_nodes(b).filter(|&other| stage.sides.separate(node, other)).count();
        let mut cuts: usize = if stage.sides.count() > 0 { stage.card_nodes(a).map(separated).sum() } else { 0 };
        let mut merged = Link { a, b, forward: cuts == 0, backward: cuts == 0, held: false };
        for link in faulty.iter().filter(|link| (tops[link.a], tops[link.b]) == (a, b)) {
            merged.forward &= link.forward;
            merged.backward &= link.backward;
            merged.held |= link.held;
            cuts += usize::from(!link.up() && !stage.sides.separate(link.a, link.b));
        }
        if cuts > 0 && cuts < stage.card_nodes(a).len() * stage.card_nodes(b).len() {
            partly_cut.push((a, b));
        }
        stage.links.push(merged);
    }

    let has_link = |from: usize, to: usize| {
        let pair = (tops[from.min(to)], tops[from.max(to)]);
        stage.links.iter().any(|link| (link.a, link.b) == pair)
    };
    stage.messages.retain(|message| has_link(message.from, message.to));
    stage.losses.retain(|loss| has_link(loss.from, loss.to));
    partly_cut
}
