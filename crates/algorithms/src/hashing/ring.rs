//! The hash ring: each node has several points on a circle, and a key belongs to the next point clockwise.
//!
//! Karger et al., STOC 1997; virtual nodes and preference lists as in DeCandia et al., "Dynamo: Amazon's
//! Highly Available Key-value Store", SOSP 2007, §4.2 and §4.3.

use sim::order::sorted_pairs;

use super::functions::label;
use super::{HashKind, Node, Placement, distinct, in_order};

/// A virtual node: a position on the ring, and the node that owns it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Point {
    /// The position on the ring.
    pub token: u32,
    /// The owner's index in name order. If two virtual nodes have the same token, the lower name comes first and gets
    /// the keys.
    pub node: u32,
}

/// Sorts points by token, and then by node.
pub(super) fn clockwise(points: &[Point]) -> Vec<Point> {
    let pairs = points.iter().map(|point| (point.token, point.node));
    sorted_pairs(pairs).into_iter().map(|(token, node)| Point { token, node }).collect()
}

/// An override that pins a virtual node to a chosen token.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Spot {
    /// The node's name.
    pub name: String,
    /// The virtual node's index within its node, from 0.
    pub index: u32,
    /// The virtual node's new position on the ring.
    pub token: u32,
}

/// A consistent hash ring with virtual nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Ring {
    hash: HashKind,
    points: Vec<Point>,
}

impl Ring {
    /// Builds a ring on which each node has `vnodes_per_weight` virtual nodes per unit of weight. Their tokens are the
    /// hashes of `NAME#0`, `NAME#1` and so on.
    #[must_use]
    pub fn new(nodes: Vec<Node>, hash: HashKind, vnodes_per_weight: u32) -> Self {
        Self::with_spots(nodes, hash, vnodes_per_weight, &[])
    }

    /// Like [`Ring::new`], but the virtual nodes in `spots` get the given tokens instead of their hashes.
    #[must_use]
    pub fn with_spots(nodes: Vec<Node>, hash: HashKind, vnodes_per_weight: u32, spots: &[Spot]) -> Self {
        let nodes = in_order(nodes);
        let mut points = Vec::new();
        for (node, Node { name, weight }) in (0u32..).zip(&nodes) {
            for index in 0..(*weight).max(1).saturating_mul(vnodes_per_weight.max(1)) {
                let pinned = spots.iter().find(|spot| spot.index == index && spot.name == *name);
                let token = pinned.map_or_else(|| hash.of(&label(name, b'#', index)), |spot| spot.token);
                points.push(Point { token, node });
            }
        }
        Self { hash, points: clockwise(&points) }
    }

    /// Returns the points, clockwise from 0.
    #[must_use]
    pub fn points(&self) -> &[Point] {
        &self.points
    }

    /// Returns the ring's hash function.
    #[must_use]
    pub const fn hash(&self) -> HashKind {
        self.hash
    }

    /// Returns the index of the first point at or after `token`, wrapping around after the last.
    #[must_use]
    pub fn at(&self, token: u32) -> usize {
        let position = self.points.partition_point(|point| point.token < token);
        if position == self.points.len() { 0 } else { position }
    }

    /// Iterates once around the ring, clockwise from `token`, and yields the node of each point.
    pub fn walk(&self, token: u32) -> impl Iterator<Item = u32> {
        let start = self.at(token);
        self.points[start..].iter().chain(&self.points[..start]).map(|point| point.node)
    }

    /// Returns the total length of the arcs that each node owns. `nodes` is the number of nodes. The lengths add up to
    /// 2³².
    #[must_use]
    pub fn arcs(&self, nodes: usize) -> Vec<u64> {
        let mut arcs = vec![0u64; nodes];
        let Some(last) = self.points.last() else { return arcs };

        // The first point also owns the arc after the last point.
        let mut previous = i64::from(last.token) - (1 << 32);
        for point in &self.points {
            arcs[point.node as usize] += (i64::from(point.token) - previous) as u64;
            previous = i64::from(point.token);
        }
        arcs
    }
}

impl Placement for Ring {
    fn owners(&self, key: &[u8], count: usize) -> Vec<u32> {
        distinct(self.walk(self.hash.of(key)), count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nodes(names: &[&str]) -> Vec<Node> {
        names.iter().map(|name| Node::new(*name, 1)).collect()
    }

    /// A reference implementation that scans all points for each owner, without relying on their order.
    fn owners_by_linear_scan(points: &[Point], token: u32, count: usize) -> Vec<u32> {
        let mut remaining: Vec<Point> = points.to_vec();
        let mut found = Vec::new();
        while found.len() < count && !remaining.is_empty() {
            let distance = |point: &Point| (point.token.wrapping_sub(token), point.node);
            let next = *remaining.iter().min_by_key(|point| distance(point)).unwrap();
            found.push(next.node);
            remaining.retain(|point| point.node != next.node);
        }
        found
    }

    #[test]
    fn lookup_agrees_with_a_linear_scan() {
        for hash in HashKind::ALL {
            for vnodes_per_weight in [1, 2, 7] {
                let ring = Ring::new(nodes(&["a", "b", "c", "d", "e"]), hash, vnodes_per_weight);
                for number in 0..2_000u32 {
                    let token = number.wrapping_mul(0x9e37_79b9);
                    for count in 0..=6 {
                        let found = distinct(ring.walk(token), count);
                        assert_eq!(found, owners_by_linear_scan(ring.points(), token, count), "{hash:?} {token}");
                    }
                }

                for point in ring.points() {
                    assert_eq!(
                        ring.walk(point.token).next(),
                        owners_by_linear_scan(ring.points(), point.token, 1).pop()
                    );
                }
            }
        }
    }

    #[test]
    fn a_point_owns_its_own_token_and_the_ring_wraps_around() {
        let spots = [("a", 10), ("b", 20)].map(|(name, token)| Spot { name: name.into(), index: 0, token });
        let ring = Ring::with_spots(nodes(&["a", "b"]), HashKind::Sha1, 1, &spots);
        for (token, owner) in [(0, 0), (10, 0), (11, 1), (20, 1), (21, 0), (u32::MAX, 0)] {
            assert_eq!(ring.walk(token).next(), Some(owner), "{token}");
        }
        assert_eq!(ring.arcs(2), [(1 << 32) - 10, 10]);
    }

    #[test]
    fn the_lower_name_wins_a_token_collision() {
        let spots = [("a", 5), ("b", 5)].map(|(name, token)| Spot { name: name.into(), index: 0, token });
        for names in [["a", "b"], ["b", "a"]] {
            let ring = Ring::with_spots(nodes(&names), HashKind::Sha1, 1, &spots);
            assert_eq!(distinct(ring.walk(5), 2), [0, 1]);
            assert_eq!(distinct(ring.walk(6), 2), [0, 1]);
        }
    }

    #[test]
    fn an_empty_ring_owns_nothing() {
        let ring = Ring::new(Vec::new(), HashKind::Fnv1a, 8);
        assert!(ring.owners(b"x", 3).is_empty());
        assert!(ring.arcs(0).is_empty());
    }

    #[test]
    fn arcs_add_up_to_the_circle() {
        for vnodes_per_weight in [1, 10] {
            let ring = Ring::new(nodes(&["a", "b", "c"]), HashKind::Murmur3, vnodes_per_weight);
            assert_eq!(ring.arcs(3).iter().sum::<u64>(), 1 << 32);
        }
    }
}
