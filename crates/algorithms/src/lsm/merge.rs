//! The merge of sorted runs, which compaction and range scans share.

use std::cmp::Ordering;

use super::Entry;

/// Merges sorted inputs, given newest first, into the newest entry for each key. Tombstones are kept.
pub fn merge<K: Copy + Ord, V: Copy>(inputs: impl IntoIterator<Item = Vec<Entry<K, V>>>) -> Vec<Entry<K, V>> {
    inputs.into_iter().reduce(|newer, older| merge_two(&newer, &older)).unwrap_or_default()
}

fn merge_two<K: Copy + Ord, V: Copy>(mut newer: &[Entry<K, V>], mut older: &[Entry<K, V>]) -> Vec<Entry<K, V>> {
    let mut output = Vec::with_capacity(newer.len() + older.len());
    while let ([new, newer_rest @ ..], [old, older_rest @ ..]) = (newer, older) {
        match new.0.cmp(&old.0) {
            Ordering::Less => {
                output.push(*new);
                newer = newer_rest;
            }
            Ordering::Equal => older = older_rest,
            Ordering::Greater => {
                output.push(*old);
                older = older_rest;
            }
        }
    }

    output.extend_from_slice(newer);
    output.extend_from_slice(older);
    output
}
