//! Sets of operations, and the fingerprints that identify visited configurations.

use std::hash::{Hash, Hasher};

use sim::hash::{StableHasher, mix};

/// The maximum number of earlier configurations that a new one is compared with for subsumption.
pub(super) const COMPARISONS_MAX: usize = 32;

/// Returns a 128-bit hash of a value, made of two 64-bit hashes with different seeds.
pub(super) fn fingerprint<T: Hash>(value: &T) -> u128 {
    let half = |seed| {
        let mut hasher = StableHasher::new(seed);
        value.hash(&mut hasher);
        u128::from(hasher.finish())
    };
    half(0x6c69_6e65) << 64 | half(0x6172_697a)
}

/// Returns an operation's 128-bit Zobrist key. The hash of a set is the XOR of its members' keys
/// (Zobrist: "A new hashing method with application for game playing", 1970).
pub(super) fn zobrist_key(item: u32) -> u128 {
    u128::from(mix(u64::from(item) ^ 0x5a6f_6272_0000_0000)) << 64 | u128::from(mix(!u64::from(item)))
}

/// Returns a copy of a sorted list with `member` inserted.
pub(super) fn with_member(set: &[u32], member: u32) -> Vec<u32> {
    let index = set.partition_point(|&known| known < member);
    let mut result = Vec::with_capacity(set.len() + 1);
    result.extend_from_slice(&set[..index]);
    result.push(member);
    result.extend_from_slice(&set[index..]);
    result
}

/// Returns whether every member of `subset` is in `superset`. Both must be sorted.
pub(super) fn is_subset(subset: &[u32], superset: &[u32]) -> bool {
    let mut rest = superset.iter();
    subset.iter().all(|member| rest.any(|candidate| candidate == member))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distinct_pairs_have_distinct_zobrist_hashes() {
        let mut hashes = std::collections::BTreeSet::new();
        for one in 0..200 {
            for other in 0..one {
                assert!(hashes.insert(zobrist_key(one) ^ zobrist_key(other)));
            }
        }
    }

    #[test]
    fn sorted_lists_support_subset_tests_and_insertion() {
        assert!(is_subset(&[2, 5], &[1, 2, 5]) && !is_subset(&[2, 4], &[1, 2, 5]) && is_subset(&[], &[]));
        assert_eq!(with_member(&[1, 5], 3), [1, 3, 5]);
    }
}
