//! Ketama: the hash ring of memcached clients. A node of average weight has 160 points, four from each MD5 digest. A
//! key's token is the first four bytes of its own digest.
//!
//! Richard Jones, "libketama: a consistent hashing algo for memcache clients", 2007, with weights as in libmemcached. A
//! node has ⌊40 · nodes · weight / total weight⌋ digests: those of `NAME-0`, `NAME-1` and so on. Each digest is read as
//! four little-endian numbers. The quotient is exact here, while both C libraries compute it with floats. libmemcached
//! names a node `HOST` if its port is 11211, and `HOST:PORT` otherwise.

use super::functions::{label, md5};
use super::ring::clockwise;
use super::{Node, Placement, Point, distinct, in_order};

/// The number of digests for a node of average weight.
const DIGESTS: u64 = 40;

/// The maximum number of digests per node, whatever its weight.
const DIGESTS_MAX: u64 = 1 << 20;

/// A Ketama ring, which libketama calls the continuum.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Ketama {
    points: Vec<Point>,
}

impl Ketama {
    /// Builds the ring for these nodes.
    #[must_use]
    pub fn new(nodes: Vec<Node>) -> Self {
        let nodes = in_order(nodes);
        let total_weight: u64 = nodes.iter().map(|node| u64::from(node.shares())).sum();

        let mut points = Vec::new();
        for (index, node) in (0u32..).zip(&nodes) {
            let digests = DIGESTS * nodes.len() as u64 * u64::from(node.shares()) / total_weight;
            for number in 0..digests.min(DIGESTS_MAX) as u32 {
                let digest = md5(&label(&node.name, b'-', number));
                let (tokens, _) = digest.as_chunks::<4>();
                points.extend(tokens.iter().map(|token| Point { token: u32::from_le_bytes(*token), node: index }));
            }
        }
        Self { points: clockwise(&points) }
    }

    /// Returns the points, sorted by token.
    #[must_use]
    pub fn points(&self) -> &[Point] {
        &self.points
    }

    /// Returns a key's position on the ring.
    #[must_use]
    pub fn token(key: &[u8]) -> u32 {
        let [a, b, c, d, ..] = md5(key);
        u32::from_le_bytes([a, b, c, d])
    }

    /// Returns the index of the first point at or after `token`, wrapping around after the last.
    #[must_use]
    pub fn at(&self, token: u32) -> usize {
        let position = self.points.partition_point(|point| point.token < token);
        if position == self.points.len() { 0 } else { position }
    }
}

impl Placement for Ketama {
    fn owners(&self, key: &[u8], count: usize) -> Vec<u32> {
        let start = self.at(Self::token(key));
        distinct(self.points[start..].iter().chain(&self.points[..start]).map(|point| point.node), count)
    }
}
