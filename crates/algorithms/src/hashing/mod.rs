//! Algorithms that assign keys to nodes, as plain types that need no cluster.
//!
//! Consistent hashing comes from David Karger et al., "Consistent Hashing and Random Trees", STOC 1997. Each submodule
//! cites its own source. Every algorithm is a pure function of the nodes' names and weights: the order of the nodes
//! never matters, and no floats are used.
//!
//! Left out: incremental updates (tables are always rebuilt) and hashes with a secret seed.

pub mod bounded;
pub mod functions;
pub mod jump;
pub mod ketama;
pub mod maglev;
pub mod modulo;
pub mod rendezvous;
pub mod ring;

pub use bounded::Bounded;
pub use functions::HashKind;
pub use ketama::Ketama;
pub use maglev::Maglev;
pub use modulo::Modulo;
pub use rendezvous::Rendezvous;
pub use ring::{Point, Ring, Spot};

/// A node that keys can be assigned to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Node {
    /// The node's name, which is the input to the hash function.
    pub name: String,
    /// The node's relative share of the keys. A weight of 0 counts as 1.
    pub weight: u32,
}

impl Node {
    /// Creates a node with this name and weight.
    #[must_use]
    pub fn new(name: impl Into<String>, weight: u32) -> Self {
        Self { name: name.into(), weight }
    }

    /// Returns the effective weight, which is at least 1.
    #[must_use]
    pub fn shares(&self) -> u32 {
        self.weight.max(1)
    }
}

/// Sorts nodes by name and removes duplicates, keeping the larger weight. A [`Placement`] identifies a node by its
/// index in this order.
#[must_use]
pub fn in_order(nodes: Vec<Node>) -> Vec<Node> {
    let mut weights: sim::Map<String, u32> = sim::Map::new();
    for Node { name, weight } in nodes {
        let largest = weights.entry(name).or_default();
        *largest = weight.max(*largest);
    }
    weights.into_iter().map(|(name, weight)| Node { name, weight }).collect()
}

/// An algorithm that assigns keys to nodes.
pub trait Placement {
    /// Returns a key's preference list: `count` distinct nodes, or fewer if there are not enough. The first is the
    /// primary owner. Each is an index into the result of [`in_order`].
    fn owners(&self, key: &[u8], count: usize) -> Vec<u32>;

    /// Returns the preference list of each key, placing the keys in the given order. The order matters only for
    /// algorithms in which a full node passes keys on, such as [`Bounded`].
    fn place(&self, keys: &[&[u8]], count: usize) -> Vec<Vec<u32>> {
        keys.iter().map(|key| self.owners(key, count)).collect()
    }
}

/// Returns the first `count` distinct nodes of a finite walk. `count` may be arbitrarily large.
fn distinct(walk: impl Iterator<Item = u32>, count: usize) -> Vec<u32> {
    let mut found: Vec<u32> = Vec::new();
    if count == 0 {
        return found;
    }

    for node in walk {
        if !found.contains(&node) {
            found.push(node);
            if found.len() == count {
                break;
            }
        }
    }
    found
}
