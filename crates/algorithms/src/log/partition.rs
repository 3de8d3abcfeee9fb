//! Partition names, the partition of a key, and subscription patterns.

use std::fmt;

use sim::Map;

/// One partition of a topic. It is displayed as `t0p3`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Partition {
    /// The topic's number.
    pub topic: u32,
    /// The partition's number within its topic.
    pub index: u32,
}

impl Partition {
    /// Returns the partition of a key with this [`murmur2`] hash, as Kafka's default partitioner does.
    pub fn of_hash(topic: u32, hash: u32, partitions: u32) -> Self {
        Self { topic, index: (hash & 0x7fff_ffff) % partitions.max(1) }
    }
}

impl fmt::Display for Partition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "t{}p{}", self.topic, self.index)
    }
}

/// One offset per partition.
pub type Offsets = Map<Partition, u64>;

/// Returns a partition's offset, or 0 if it has none.
pub fn offset_of(offsets: &Offsets, partition: Partition) -> u64 {
    offsets.get(&partition).copied().unwrap_or(0)
}

/// Computes the 32-bit MurmurHash2 with Kafka's seed.
pub fn murmur2(key: &[u8]) -> u32 {
    const SEED: u32 = 0x9747_b28c;
    const M: u32 = 0x5bd1_e995;

    let mut hash = SEED ^ key.len() as u32;
    for chunk in key.chunks(4) {
        let word = chunk.iter().rev().fold(0, |word, &byte| (word << 8) | u32::from(byte));
        hash = if chunk.len() == 4 {
            let word = word.wrapping_mul(M);
            hash.wrapping_mul(M) ^ (word ^ (word >> 24)).wrapping_mul(M)
        } else {
            (hash ^ word).wrapping_mul(M)
        };
    }

    hash = (hash ^ (hash >> 13)).wrapping_mul(M);
    hash ^ (hash >> 15)
}

/// Returns whether a topic's name matches a pattern, in which `*` stands for any text and `[abc]` for one of those
/// bytes.
pub fn matches(pattern: &[u8], name: &[u8]) -> bool {
    match (pattern, name) {
        ([], _) => name.is_empty(),
        ([b'*', rest @ ..], _) => (0..=name.len()).any(|skipped| matches(rest, &name[skipped..])),
        (_, []) => false,
        ([b'[', rest @ ..], [first, others @ ..]) => match rest.iter().position(|&byte| byte == b']') {
            Some(close) => rest[..close].contains(first) && matches(&rest[close + 1..], others),
            None => false,
        },
        ([expected, rest @ ..], [first, others @ ..]) => expected == first && matches(rest, others),
    }
}
