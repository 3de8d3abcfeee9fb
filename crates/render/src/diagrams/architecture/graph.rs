//! The cards and edges of a folded stage, without any value that changes during a run.

use std::sync::Arc;

use view::Stage;
use view::layout::Position;
use view::scene::architecture::{Architecture, Protection};

use crate::layout::diagram::card_title;
use crate::layout::spec::NodeSpec;
use crate::shapes::text::Font;

#[derive(Default, PartialEq)]
pub struct Graph {
    /// Clients come first, so that a cycle is broken at the call that leads back toward them.
    pub cards: Vec<NodeSpec>,
    /// Each node's index in `cards`.
    pub card_of: Vec<usize>,
    pub edges: Vec<Edge>,
}

/// The link between two cards.
#[derive(PartialEq)]
pub struct Edge {
    pub from: usize,
    pub to: usize,
    /// The call in the edge's direction, and the opposite one if there is one. The link to a standby has none.
    pub calls: Vec<EdgeCall>,
}

#[derive(PartialEq)]
pub struct EdgeCall {
    /// Its index in the architecture.
    pub index: usize,
    /// Of the arrows of an opened stack, only the first has a label.
    pub label: Option<Arc<[Protection]>>,
}

impl Edge {
    /// Whether its ends are in different layers.
    pub const fn is_layered(&self) -> bool {
        !self.calls.is_empty()
    }
}

impl Graph {
    /// `stack_tops` has, for each node, the node whose card stands for it.
    pub fn new(stage: &Stage, stack_tops: &[usize]) -> Self {
        let mut graph = Self { card_of: vec![0; stack_tops.len()], ..Self::default() };
        let Some((scene, architecture)) = stage.scene.as_ref().zip(stage.architecture()) else { return graph };
        let drawn = scene.cards.iter().filter(|card| stack_tops[card.node] == card.node);
        let (clients, servers): (Vec<_>, Vec<_>) = drawn.partition(|card| stage.nodes[card.node].small);
        for card in clients.into_iter().chain(servers) {
            let title = card_title(stage, card.node);
            graph.card_of[stage.card_nodes(card.node)].fill(graph.cards.len());
            graph.cards.push(NodeSpec {
                node: card.node,
                title_width: Font::NAME.width(&title),
                label_width: Font::SMALL_BOLD.width(&title),
                chars: card.chars,
                rows: card.rows.len().min(3),
                outcomes: card.outcomes.is_some(),
                ..NodeSpec::default()
            });
        }

        graph.add_calls(architecture);

        // A primary's link to its standby is no call, so it has an edge of its own.
        for wire in &scene.wires {
            let (from, to) = (graph.card_of[wire.from], graph.card_of[wire.to]);
            let is_pair = || architecture.components.iter().any(|it| it.nodes == [wire.from, wire.to]);
            if to == from + 1 && is_pair() {
                graph.edges.push(Edge { from, to, calls: Vec::new() });
            }
        }
        graph
    }

    fn add_calls(&mut self, architecture: &Architecture) {
        let cards = |component: usize| {
            let nodes = &architecture.components[component].nodes;
            nodes.first().zip(nodes.last()).map_or(0..0, |(&first, &last)| self.card_of[first]..self.card_of[last] + 1)
        };
        for (index, call) in architecture.calls.iter().enumerate() {
            let mut label = (!call.protections.is_empty()).then(|| Arc::clone(&call.protections));
            for from in cards(call.from) {
                for to in cards(call.to) {
                    let call = EdgeCall { index, label: label.take() };
                    match self.edges.iter_mut().find(|edge| (edge.to, edge.from) == (from, to)) {
                        Some(opposite) => opposite.calls.push(call),
                        None => self.edges.push(Edge { from, to, calls: vec![call] }),
                    }
                }
            }
        }
    }

    /// The nodes at an edge's ends.
    pub fn ends(&self, edge: &Edge) -> (usize, usize) {
        (self.cards[edge.from].node, self.cards[edge.to].node)
    }

    /// The cards that the user has moved, with their positions in the run.
    pub fn moved_cards(&self, stage: &Stage) -> Vec<(usize, Position)> {
        let nodes = self.cards.iter().map(|card| &stage.nodes[card.node]).enumerate();
        nodes.filter(|(_, node)| node.moved).map(|(card, node)| (card, node.position)).collect()
    }
}
