//! A Merkle tree over a replica’s keys: two replicas find what is different by a few hashes, and not by all their keys (Merkle,
//! "A Digital Signature Based on a Conventional Encryption Function", CRYPTO 1987; Dynamo, §4.7).
//!
//! Nodes are numbered from the root, 1; those below node `i` are `2i` and `2i + 1`. The leaves are buckets of keys.

use sim::hash::{StableHasher, mix};

use super::{Stored, Table};

/// The root.
pub(super) const ROOT: u32 = 1;
/// How many buckets there are; it is also the number of the first.
pub(super) const BUCKETS: u32 = 8;

/// The bucket of a key.
pub(super) const fn bucket(key: u64) -> u32 {
    BUCKETS + (key % BUCKETS as u64) as u32
}

/// The hash of a node: of the versions in its bucket, or of the hashes below it.
pub(super) fn hash(table: &Table, node: u32) -> u64 {
    if node >= BUCKETS {
        let here = table.iter().filter(|(key, _)| bucket(**key) == node);
        return here.fold(0, |hash, (key, stored)| mix(hash ^ StableHasher::of(&(*key, stored.version))));
    }
    mix(hash(table, 2 * node) ^ mix(hash(table, 2 * node + 1)))
}

/// Those nodes whose hashes are other ones here.
pub(super) fn differing(table: &Table, hashes: &[(u32, u64)]) -> Vec<u32> {
    hashes.iter().filter(|(node, theirs)| hash(table, *node) != *theirs).map(|(node, _)| *node).collect()
}

/// What is in these buckets.
pub(super) fn content(table: &Table, buckets: &[u32]) -> Vec<(u64, Stored)> {
    let here = table.iter().filter(|(key, _)| buckets.contains(&bucket(**key)));
    here.map(|(key, stored)| (*key, *stored)).collect()
}
