//! Modulo hashing: a key's node is its hash modulo the number of nodes.
//!
//! This is the problem that consistent hashing solves: when a cluster grows from N nodes to N + 1, or shrinks back,
//! about N of every N + 1 keys move.

use super::{HashKind, Node, Placement, in_order};

/// Placement by hash modulo the number of nodes. It ignores weights.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Modulo {
    hash: HashKind,
    nodes: u32,
}

impl Modulo {
    /// Creates a placement over these nodes.
    #[must_use]
    pub fn new(nodes: Vec<Node>, hash: HashKind) -> Self {
        Self { hash, nodes: in_order(nodes).len() as u32 }
    }
}

impl Placement for Modulo {
    /// Replicas go to the next nodes in name order.
    fn owners(&self, key: &[u8], count: usize) -> Vec<u32> {
        let Some(primary) = self.hash.of(key).checked_rem(self.nodes) else { return Vec::new() };
        (primary..self.nodes).chain(0..primary).take(count).collect()
    }
}
