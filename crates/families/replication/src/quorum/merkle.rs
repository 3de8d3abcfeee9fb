//! A Merkle tree over a replica's keys. Two replicas find their differences by exchanging a few hashes instead of all
//! their keys (Merkle, "A Digital Signature Based on a Conventional Encryption Function", CRYPTO 1987; Dynamo, §4.7).
//!
//! Nodes are numbered from the root, 1. The children of node `i` are `2i` and `2i + 1`. The leaves are buckets of keys.

use sim::hash::{StableHasher, mix};

use super::{Table, Versioned};

/// The id of the root node.
pub(super) const ROOT: u32 = 1;
/// The number of buckets, which is also the id of the first leaf.
pub(super) const BUCKETS: u32 = 8;

pub(super) const fn is_leaf(node: u32) -> bool {
    node >= BUCKETS
}

pub(super) const fn children(node: u32) -> [u32; 2] {
    [2 * node, 2 * node + 1]
}

/// Returns the leaf that holds a key.
pub(super) const fn bucket(key: u64) -> u32 {
    BUCKETS + (key % BUCKETS as u64) as u32
}

/// Hashes the versions in a leaf's bucket, or the hashes of an inner node's children.
pub(super) fn hash(table: &Table, node: u32) -> u64 {
    if is_leaf(node) {
        let in_bucket = table.iter().filter(|(key, _)| bucket(**key) == node);
        return in_bucket.fold(0, |hash, (key, stored)| mix(hash ^ StableHasher::of(&(*key, stored.version))));
    }

    let [left, right] = children(node);
    mix(hash(table, left) ^ mix(hash(table, right)))
}

/// Returns the tree nodes whose hash in this table differs from their hash in `hashes`.
pub(super) fn differing(table: &Table, hashes: &[(u32, u64)]) -> Vec<u32> {
    hashes.iter().filter(|(node, theirs)| hash(table, *node) != *theirs).map(|(node, _)| *node).collect()
}

/// Returns the entries in these buckets.
pub(super) fn entries(table: &Table, buckets: &[u32]) -> Vec<(u64, Versioned)> {
    let in_bucket = table.iter().filter(|(key, _)| buckets.contains(&bucket(**key)));
    in_bucket.map(|(key, stored)| (*key, *stored)).collect()
}
