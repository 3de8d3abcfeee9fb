//! The neighbor graphs that the broadcast workload suggests to nodes.

use serde_json::{Map, Value};

/// The shape of a neighbor graph.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Topology {
    /// A square grid, filled row by row.
    Grid,
    /// A single line.
    Line,
    /// Every node is a neighbor of every other.
    Total,
    /// A tree in which each node has up to this many children.
    Tree(u8),
}

impl Topology {
    /// Every topology, with Maelstrom's name for it.
    pub const ALL: [(&str, Self); 7] = [
        ("grid", Self::Grid),
        ("line", Self::Line),
        ("total", Self::Total),
        ("tree", Self::Tree(2)),
        ("tree2", Self::Tree(2)),
        ("tree3", Self::Tree(3)),
        ("tree4", Self::Tree(4)),
    ];

    /// Returns whether two of `count` nodes are neighbors, where `low < high`.
    fn links(self, low: usize, high: usize, count: usize) -> bool {
        match self {
            Self::Grid => {
                let side = (count - 1).isqrt() + 1;
                high == low + side || (high == low + 1 && !high.is_multiple_of(side))
            }
            Self::Line => high == low + 1,
            Self::Total => true,
            Self::Tree(children) => (high - 1) / usize::from(children) == low,
        }
    }

    /// Returns the map from each node to its neighbors.
    #[must_use]
    pub fn neighbors(self, nodes: &[String]) -> Map<String, Value> {
        let count = nodes.len();
        let neighbors_of = |me: usize| {
            let neighbors = (0..count).filter(|&other| other != me && self.links(me.min(other), me.max(other), count));
            (nodes[me].clone(), neighbors.map(|other| nodes[other].as_str()).collect())
        };
        (0..count).map(neighbors_of).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn five_nodes_in_each_shape() {
        let nodes = ["a", "b", "c", "d", "e"].map(String::from);
        let of = |topology: Topology| Value::from(topology.neighbors(&nodes));
        let grid = json!({"a": ["b", "d"], "b": ["a", "c", "e"], "c": ["b"], "d": ["a", "e"], "e": ["b", "d"]});
        assert_eq!(of(Topology::Grid), grid);
        assert_eq!(of(Topology::Tree(2))["b"], json!(["a", "d", "e"]));
        assert_eq!(of(Topology::Line)["e"], json!(["d"]));
        assert_eq!(of(Topology::Total)["c"], json!(["a", "b", "d", "e"]));
    }
}
