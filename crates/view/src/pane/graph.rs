//! Graphs: who points at whom, laid out in layers, as a tree, on a circle, or where the lab wants it.

use serde::Serialize;

use super::{Item, sentence, spoken_items};

/// A graph.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Graph {
    /// What it shows, in a few words.
    pub caption: String,
    /// Where its nodes stand.
    pub layout: Layout,
    /// The nodes; those beyond [`Graph::NODES_MAX`] are only counted.
    pub nodes: Vec<Node>,
    /// The edges.
    pub edges: Vec<Edge>,
    /// A cycle that one should see, as nodes by position, each of which has an edge to the next, and the last one to the
    /// first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cycle: Vec<usize>,
}

/// Where the nodes of a graph stand.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Layout {
    /// In layers, so that edges point down where they can.
    #[default]
    Layered,
    /// Parents above the middle of their children.
    Tree,
    /// On a circle, in order.
    Circle,
    /// Where they say.
    Given,
}

/// A node of a graph.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Node {
    /// What it is.
    pub item: Item,
    /// What is in it; none where nothing can be. It may move from one node to another, so all that hold something are
    /// large enough for everything.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub holds: Option<Vec<Item>>,
    /// A line at its foot, such as what is left of a timeout, and how much that is, filled; none where there never is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub remark: Option<Item>,
    /// Where its middle stands if the layout is given, in pixels; where there is more room, the picture becomes wider.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<(i32, i32)>,
}

/// An edge of a graph.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Edge {
    /// Where it begins: a node by position.
    pub from: usize,
    /// Where it ends.
    pub to: usize,
    /// What it says.
    pub item: Item,
    /// How often it counts, where that is worth a number; one that counts for nothing is pale.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub count: Option<u64>,
}

impl Graph {
    /// Most nodes that are drawn.
    pub const NODES_MAX: usize = 200;

    pub(super) fn spoken(&self) -> String {
        let mut sentences = vec![sentence(&self.caption)];
        let node = |node: &Node| {
            let remark = node.remark.as_ref().filter(|remark| !remark.text.is_empty());
            let name = node.item.spoken() + &remark.map_or(String::new(), |remark| format!(", {}", remark.spoken()));
            match &node.holds {
                None => name,
                Some(held) if held.is_empty() => format!("{name}: empty"),
                Some(held) => format!("{name}: {}", spoken_items(held)),
            }
        };
        let nodes = self.nodes.iter().map(node).collect::<Vec<_>>().join("; ");
        if !nodes.is_empty() {
            sentences.push(sentence(&nodes));
        }
        let name = |place: usize| self.nodes.get(place).map(|node| node.item.text.as_str());
        for edge in &self.edges {
            if let (Some(from), Some(to)) = (name(edge.from), name(edge.to)) {
                let what = edge.item.spoken();
                let what = if what.is_empty() { what } else { format!(", {what}") };
                let count = edge.count.map_or(String::new(), |count| format!(": {count}×"));
                sentences.push(sentence(&format!("{from} to {to}{what}{count}")));
            }
        }
        let cycle: Vec<&str> = self.cycle.iter().chain(self.cycle.first()).filter_map(|&place| name(place)).collect();
        if !cycle.is_empty() {
            sentences.push(sentence(&format!("A cycle: {}", cycle.join(", "))));
        }
        sentences.retain(|sentence| !sentence.is_empty());
        sentences.join(" ")
    }
}
