//! Consistent hashing with bounded loads: each node has a capacity slightly above the mean load, and a key whose node
//! is full moves on clockwise.
//!
//! Vahab Mirrokni, Mikkel Thorup, Morteza Zadimoghaddam, "Consistent Hashing with Bounded Loads", SODA 2018
//! (arXiv:1608.01350, 2016). A node's capacity is ⌈c · keys · weight / total weight⌉.
//!
//! Left out: the paper rounds some capacities down so that they add up exactly, and supports removing keys.

use super::{HashKind, Node, Placement, Ring, in_order};

/// A hash ring that limits each node's load.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Bounded {
    ring: Ring,
    shares: Vec<u32>,
    percent: u32,
}

impl Bounded {
    /// The default load limit, in percent of the mean load.
    pub const PERCENT: u32 = 125;

    /// Creates a ring like [`Ring::new`], on which no node gets more than `percent` percent of its fair share. A value
    /// below 100 counts as 100.
    #[must_use]
    pub fn new(nodes: Vec<Node>, hash: HashKind, vnodes_per_weight: u32, percent: u32) -> Self {
        let nodes = in_order(nodes);
        let shares = nodes.iter().map(Node::shares).collect();
        Self { ring: Ring::new(nodes, hash, vnodes_per_weight), shares, percent: percent.max(100) }
    }

    /// Returns each node's capacity when there are `keys` keys in total.
    #[must_use]
    pub fn room(&self, keys: u64) -> Vec<u64> {
        let total_weight: u128 = self.shares.iter().copied().map(u128::from).sum();
        let capacity = |&shares: &u32| {
            let scaled = u128::from(self.percent) * u128::from(keys) * u128::from(shares);
            scaled.div_ceil((100 * total_weight).max(1)) as u64
        };
        self.shares.iter().map(capacity).collect()
    }
}

impl Placement for Bounded {
    /// When a key is placed alone, no node is full, so the key has the same owners as on the plain ring.
    fn owners(&self, key: &[u8], count: usize) -> Vec<u32> {
        self.ring.owners(key, count)
    }

    /// A key counts only against the capacity of its primary owner.
    fn place(&self, keys: &[&[u8]], count: usize) -> Vec<Vec<u32>> {
        let mut free_capacity = self.room(keys.len() as u64);
        // For each node, the sequence number of the last key that visited it. This lets a key's walk skip repeated
        // nodes and stop early, instead of going around the whole ring.
        let mut last_visit = vec![0usize; free_capacity.len()];
        let mut placements = Vec::with_capacity(keys.len());

        for (key_number, key) in (1..).zip(keys) {
            let mut full_nodes = Vec::new();
            let mut owners = Vec::new();
            for node in self.ring.walk(self.ring.hash().of(key)) {
                if std::mem::replace(&mut last_visit[node as usize], key_number) == key_number {
                    continue;
                }
                if owners.is_empty() && free_capacity[node as usize] == 0 {
                    full_nodes.push(node);
                    continue;
                }
                owners.push(node);
                if owners.len() >= count {
                    break;
                }
            }

            if let Some(&primary) = owners.first() {
                free_capacity[primary as usize] -= 1;
                // The full nodes that were skipped can still hold replicas. They go last in the preference list.
                owners.extend(full_nodes);
            }
            owners.truncate(count);
            placements.push(owners);
        }
        placements
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_key_is_placed_and_no_node_exceeds_its_capacity() {
        let nodes: Vec<Node> = (0..7).map(|number| Node::new(format!("n{number}"), 1 + number % 2)).collect();
        let keys: Vec<String> = (0..1_000).map(|number| format!("k{number}")).collect();
        let keys: Vec<&[u8]> = keys.iter().map(String::as_bytes).collect();

        for percent in [100, 110, 125, 400] {
            let bounded = Bounded::new(nodes.clone(), HashKind::Sha1, 3, percent);
            let capacity = bounded.room(1_000);
            let mut loads = [0u64; 7];
            for owners in bounded.place(&keys, 2) {
                assert_eq!(owners.len(), 2);
                assert_ne!(owners[0], owners[1]);
                loads[owners[0] as usize] += 1;
            }
            assert!(loads.iter().zip(&capacity).all(|(load, capacity)| load <= capacity), "{loads:?} {capacity:?}");
            assert_eq!(loads.iter().sum::<u64>(), 1_000);
        }

        // With ample capacity, the placement equals that of the plain ring.
        let loose = Bounded::new(nodes.clone(), HashKind::Sha1, 3, 1_000_000);
        let ring = Ring::new(nodes, HashKind::Sha1, 3);
        assert_eq!(loose.place(&keys, 3), ring.place(&keys, 3));
    }

    /// A reference implementation that walks the whole ring for each key.
    fn place_by_full_walks(bounded: &Bounded, keys: &[&[u8]], count: usize) -> Vec<Vec<u32>> {
        let mut free_capacity = bounded.room(keys.len() as u64);
        let mut place = |key: &&[u8]| {
            let walk = bounded.ring.owners(key, free_capacity.len());
            let first =
                walk.iter().position(|&node| free_capacity[node as usize] > 0).expect("some node has free capacity");
            free_capacity[walk[first] as usize] -= 1;
            walk[first..].iter().chain(&walk[..first]).copied().take(count).collect()
        };
        keys.iter().map(&mut place).collect()
    }

    #[test]
    fn ending_the_walk_early_gives_the_same_owners_and_stays_fast() {
        let nodes = |count: u32| (0..count).map(|number| Node::new(format!("n{number}"), 1 + number % 3)).collect();
        let keys: Vec<String> = (0..20_000).map(|number| format!("k{number}")).collect();
        let keys: Vec<&[u8]> = keys.iter().map(String::as_bytes).collect();

        for (percent, count) in [(100, 1), (100, 4), (105, 9), (125, 3), (125, 12)] {
            let bounded = Bounded::new(nodes(9), HashKind::Sha1, 4, percent);
            assert_eq!(bounded.place(&keys[..900], count), place_by_full_walks(&bounded, &keys[..900], count));
        }

        // A key visits only a few of the 1,000 nodes, so placement takes a few times as long as without bounds. Full
        // walks would take hundreds of times as long: 3·10⁹ steps.
        let time = |place: &dyn Fn() -> Vec<Vec<u32>>| {
            let started = std::time::Instant::now();
            assert_eq!(place().len(), 20_000);
            started.elapsed()
        };
        let bounded = Bounded::new(nodes(1_000), HashKind::Sha1, 75, Bounded::PERCENT);
        let unbounded_time = time(&|| bounded.ring.place(&keys, 2));
        let bounded_time = time(&|| bounded.place(&keys, 2));
        assert!(bounded_time < unbounded_time * 50, "{unbounded_time:?} without bounds, {bounded_time:?} with them");
    }

    #[test]
    fn a_full_node_passes_keys_on_clockwise() {
        let nodes: Vec<Node> = ["a", "b"].iter().map(|name| Node::new(*name, 1)).collect();
        let bounded = Bounded::new(nodes, HashKind::Sha1, 1, 100);

        // Place the same key four times. Each node takes two, in order of arrival.
        let first = bounded.owners(b"x", 1)[0];
        let placed = bounded.place(&[b"x", b"x", b"x", b"x"], 1);
        assert_eq!(placed, [[first], [first], [1 - first], [1 - first]]);
    }
}
