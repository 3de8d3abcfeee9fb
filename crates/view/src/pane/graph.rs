//! Directed graphs, laid out in layers, as a tree, on a circle, or at positions that the lab gives.

use serde::Serialize;

use super::{Item, sentence, spoken_items};

/// A graph.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Graph {
    /// A short caption.
    pub caption: String,
    /// The layout.
    pub layout: Layout,
    /// The nodes; those beyond [`Graph::NODES_MAX`] are only counted.
    pub nodes: Vec<Node>,
    /// The edges.
    pub edges: Vec<Edge>,
    /// A cycle to highlight, as node indices. Each node has an edge to the next, and the last one to the first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cycle: Vec<usize>,
}

/// The layout of a graph.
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
    /// At the positions in [`Node::at`].
    Given,
}

/// A node of a graph.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Node {
    /// The label and style.
    pub item: Item,
    /// The items inside the node, or `None` if it is not a container. Items may move between nodes, so every container
    /// is sized to fit all of the graph's items.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub holds: Option<Vec<Item>>,
    /// A footer line with a progress bar, such as the time left on a timeout. `None` if the node never has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub remark: Option<Item>,
    /// The node's center under [`Layout::Given`], in pixels. The picture is widened if there is more room.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<(i32, i32)>,
}

/// An edge of a graph.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Edge {
    /// The index of the source node.
    pub from: usize,
    /// The index of the target node.
    pub to: usize,
    /// The label and style.
    pub item: Item,
    /// A count to show on the edge. An edge with a count of zero is drawn pale.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub count: Option<u64>,
}

impl Graph {
    /// The maximum number of nodes that are drawn.
    pub const NODES_MAX: usize = 200;

    pub(super) fn spoken(&self) -> String {
        let mut sentences = vec![sentence(&self.caption)];
        let nodes = self.nodes.iter().map(Node::spoken).collect::<Vec<_>>().join("; ");
        if !nodes.is_empty() {
            sentences.push(sentence(&nodes));
        }

        let name = |index: usize| self.nodes.get(index).map(|node| node.item.text.as_str());
        for edge in &self.edges {
            if let (Some(from), Some(to)) = (name(edge.from), name(edge.to)) {
                let label = edge.item.spoken();
                let label = if label.is_empty() { label } else { format!(", {label}") };
                let count = edge.count.map_or(String::new(), |count| format!(": {count}×"));
                sentences.push(sentence(&format!("{from} to {to}{label}{count}")));
            }
        }

        let cycle: Vec<&str> = self.cycle.iter().chain(self.cycle.first()).filter_map(|&index| name(index)).collect();
        if !cycle.is_empty() {
            sentences.push(sentence(&format!("A cycle: {}", cycle.join(", "))));
        }

        sentences.retain(|sentence| !sentence.is_empty());
        sentences.join(" ")
    }
}

impl Node {
    fn spoken(&self) -> String {
        let remark = self.remark.as_ref().filter(|remark| !remark.text.is_empty());
        let name = self.item.spoken() + &remark.map_or(String::new(), |remark| format!(", {}", remark.spoken()));
        match &self.holds {
            None => name,
            Some(items) if items.is_empty() => format!("{name}: empty"),
            Some(items) => format!("{name}: {}", spoken_items(items)),
        }
    }
}
