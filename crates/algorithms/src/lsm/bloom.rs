//! A Bloom filter: a compact set that can give false positives, but no false negatives.

use std::hash::Hash;

use sim::hash::{StableHasher, mix};

/// The natural logarithm of 2, in parts per million.
const LN_2_PPM: u64 = 693_147;

/// A Bloom filter over a fixed set of keys.
#[derive(Clone, Debug)]
pub struct BloomFilter {
    words: Vec<u64>,
    bits: u64,
    probes: u64,
}

impl BloomFilter {
    /// Builds a filter with `bits_per_key` bits for each key. With 0 bits it lets every key pass.
    pub fn new<K: Hash>(keys: impl ExactSizeIterator<Item = K>, bits_per_key: u32) -> Self {
        let bits = (keys.len() as u64 * u64::from(bits_per_key)).max(1);
        let mut filter =
            Self { words: vec![0; bits.div_ceil(64) as usize], bits, probes: optimal_probes(bits_per_key) };
        for key in keys {
            let hash = StableHasher::of(&key);
            for probe in 0..filter.probes {
                let (word, mask) = filter.locate(hash, probe);
                filter.words[word] |= mask;
            }
        }
        filter
    }

    /// Returns false only if the key is certainly absent.
    pub fn may_contain<K: Hash>(&self, key: &K) -> bool {
        let hash = StableHasher::of(key);
        (0..self.probes).all(|probe| {
            let (word, mask) = self.locate(hash, probe);
            self.words[word] & mask != 0
        })
    }

    /// Returns the word index and bit mask of one probe. Each probe is hashed separately, because double hashing raises
    /// the false-positive rate of small filters.
    fn locate(&self, hash: u64, probe: u64) -> (usize, u64) {
        let bit = mix(hash.wrapping_add(probe.wrapping_mul(0x9e37_79b9_7f4a_7c15))) % self.bits;
        ((bit / 64) as usize, 1 << (bit % 64))
    }
}

/// Returns the number of probes with the fewest false positives: round(`bits_per_key` × ln 2).
pub fn optimal_probes(bits_per_key: u32) -> u64 {
    (u64::from(bits_per_key) * LN_2_PPM + 500_000) / 1_000_000
}
