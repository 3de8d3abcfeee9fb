//! Maglev hashing: the nodes take turns filling a lookup table of prime size, each following its own permutation of the
//! slots. A lookup costs one division and the shares are almost equal, but a membership change moves slightly more keys
//! than necessary.
//!
//! Daniel Eisenbud et al., "Maglev: A Fast and Reliable Software Network Load Balancer", NSDI 2016, §3.4. The paper
//! does not specify its two hash functions. Here a node's offset comes from the hash of its name, and its skip from the
//! hash of `NAME#skip`. In each turn, a node claims one slot per unit of weight.

use super::{HashKind, Node, Placement, distinct, in_order};

/// The table size: a prime, and the paper's choice for small tables.
pub const SLOTS: u32 = 65_537;

/// A Maglev lookup table.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Maglev {
    hash: HashKind,
    slots: Vec<u32>,
}

/// A node's permutation of the slots: `offset`, `offset + skip` and so on, modulo the table size.
#[derive(Clone, Copy)]
struct Permutation {
    offset: u64,
    /// Between 1 and the table size minus 1.
    skip: u64,
    /// The number of slots that the node claims in each turn.
    weight: u32,
}

impl Maglev {
    /// Builds a table of [`SLOTS`] slots for these nodes.
    #[must_use]
    pub fn new(nodes: Vec<Node>, hash: HashKind) -> Self {
        let permutations: Vec<Permutation> = in_order(nodes)
            .iter()
            .map(|node| {
                let offset = hash.of(node.name.as_bytes()) % SLOTS;
                let skip = hash.of(&[node.name.as_bytes(), b"#skip"].concat()) % (SLOTS - 1) + 1;
                Permutation { offset: u64::from(offset), skip: u64::from(skip), weight: node.shares() }
            })
            .collect();
        Self { hash, slots: populate(&permutations, SLOTS) }
    }

    /// Returns the table: the index of each slot's node.
    #[must_use]
    pub fn slots(&self) -> &[u32] {
        &self.slots
    }
}

/// Fills a table with `slots` slots, which must be a prime number (Pseudocode 1 in the paper).
fn populate(permutations: &[Permutation], slots: u32) -> Vec<u32> {
    const FREE: u32 = u32::MAX;
    if permutations.is_empty() {
        return Vec::new();
    }

    let mut table = vec![FREE; slots as usize];
    let mut next = vec![0u64; permutations.len()];
    let mut free_slots = slots;

    // This terminates because each turn fills at least one slot, and a node tries each slot at most once.
    loop {
        for (node, &Permutation { offset, skip, weight }) in permutations.iter().enumerate() {
            for _ in 0..weight {
                let slot = loop {
                    let slot = ((offset + next[node] * skip) % u64::from(slots)) as usize;
                    next[node] += 1;
                    if table[slot] == FREE {
                        break slot;
                    }
                };
                table[slot] = node as u32;
                free_slots -= 1;
                if free_slots == 0 {
                    return table;
                }
            }
        }
    }
}

impl Placement for Maglev {
    /// Replicas go to the nodes of the following slots.
    fn owners(&self, key: &[u8], count: usize) -> Vec<u32> {
        if self.slots.is_empty() {
            return Vec::new();
        }
        let start = (self.hash.of(key) % SLOTS) as usize;
        distinct(self.slots[start..].iter().chain(&self.slots[..start]).copied(), count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Table 1 of the paper, with seven slots. The permutations are 3 0 4 1 5 2 6 for B0, 0 2 4 6 1 3 5 for B1, and
    /// 3 4 5 6 0 1 2 for B2. The first tests of github.com/dgryski/go-maglev expect the same two tables.
    #[test]
    fn tables_match_the_papers_example_before_and_after_a_removal() {
        let b0 = Permutation { offset: 3, skip: 4, weight: 1 };
        let b1 = Permutation { offset: 0, skip: 2, weight: 1 };
        let b2 = Permutation { offset: 3, skip: 1, weight: 1 };

        assert_eq!(populate(&[b0, b1, b2], 7), [1, 0, 1, 0, 2, 2, 0]);
        // After B1 is removed, B2 has index 1.
        assert_eq!(populate(&[b0, b2], 7), [0, 0, 0, 0, 1, 1, 1]);
    }

    #[test]
    fn slot_counts_are_almost_proportional_to_weights() {
        let nodes = (0..9).map(|number| Node::new(format!("n{number}"), if number == 0 { 3 } else { 1 })).collect();
        for hash in HashKind::ALL {
            let table = Maglev::new(in_order(Vec::clone(&nodes)), hash);
            let mut counts = [0u32; 9];
            for &node in table.slots() {
                counts[node as usize] += 1;
            }

            let share = SLOTS / 11;
            assert!(counts[0].abs_diff(3 * share) <= 3, "{counts:?}");
            assert!(counts[1..].iter().all(|count| count.abs_diff(share) <= 1), "{counts:?}");
        }
    }

    #[test]
    fn a_table_without_nodes_has_no_owners() {
        assert!(Maglev::new(Vec::new(), HashKind::Sha1).owners(b"x", 1).is_empty());
    }
}
