//! Rendezvous hashing, or highest random weight: every node gets a hash score for the key, and the highest score wins.
//!
//! David Thaler and Chinya Ravishankar, "Using Name-Based Mappings to Increase Hit Rates", IEEE/ACM Transactions on
//! Networking 6(1), 1998. The weighted score is −w / ln(h) for a hash h in (0, 1), so that a node wins in proportion to
//! its weight: Jason Resch, "New Hashing Algorithms for Data Storage", SNIA 2015.
//!
//! Logarithms are fixed-point numbers, so that scores are the same on every machine. −log₂(h) is truncated to
//! [`LOG_BITS`] fractional bits, which makes it too small by less than 2⁻⁴⁰. If two scores are equal at that precision,
//! the lower name wins. Weighted scores are compared exactly, by cross-multiplication.

use sim::hash::mix;

use super::{HashKind, Node, Placement, in_order};

/// The number of fractional bits in a fixed-point logarithm.
pub const LOG_BITS: u32 = 40;

/// Placement by rendezvous hashing.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Rendezvous {
    hash: HashKind,
    /// Each node's name hash and weight.
    nodes: Vec<(u32, u32)>,
    weighted: bool,
}

/// A node that competes for one key. The lowest `cost / weight` wins.
struct Candidate {
    node: u32,
    cost: u64,
    weight: u32,
}

impl Rendezvous {
    /// Creates a placement that ignores weights.
    #[must_use]
    pub fn new(nodes: Vec<Node>, hash: HashKind) -> Self {
        let nodes = in_order(nodes).iter().map(|node| (hash.of(node.name.as_bytes()), node.shares())).collect();
        Self { hash, nodes, weighted: false }
    }

    /// Creates a placement in which a node wins in proportion to its weight.
    #[must_use]
    pub fn weighted(nodes: Vec<Node>, hash: HashKind) -> Self {
        Self { weighted: true, ..Self::new(nodes, hash) }
    }
}

impl Placement for Rendezvous {
    fn owners(&self, key: &[u8], count: usize) -> Vec<u32> {
        let key_hash = u64::from(self.hash.of(key));

        let mut best: Vec<Candidate> = Vec::new();
        for (node, &(name_hash, weight)) in (0u32..).zip(&self.nodes) {
            // Mix both hashes into 64 bits. The XOR or the sum of two weak hashes would correlate the nodes' scores.
            let score = mix(key_hash << 32 | u64::from(name_hash));
            let candidate = if self.weighted {
                // Maximizing w / −log(h) is the same as minimizing −log(h) / w.
                Candidate { node, cost: minus_log2(score), weight }
            } else {
                Candidate { node, cost: !score, weight: 1 }
            };

            // Compare by cross-multiplication. Nodes are visited in name order, so the lower name wins a tie.
            let rank = best.partition_point(|other| {
                u128::from(other.cost) * u128::from(candidate.weight)
                    <= u128::from(candidate.cost) * u128::from(other.weight)
            });
            if rank < count {
                best.truncate(count - 1);
                best.insert(rank, candidate);
            }
        }

        best.into_iter().map(|candidate| candidate.node).collect()
    }
}

/// Returns −log₂((score + ½) / 2⁶⁴) as a fixed-point number with [`LOG_BITS`] fractional bits.
///
/// Each squaring of the mantissa yields one bit: for x in [1, 2), x² ≥ 2 exactly when log₂(x) ≥ ½. The mantissa has 63
/// fractional bits. Each squaring's truncation affects the result half as much as the previous squaring's, so the total
/// error is below 2⁻⁶¹.
pub(crate) fn minus_log2(score: u64) -> u64 {
    let odd = u128::from(score) * 2 + 1;
    let exponent = 127 - odd.leading_zeros();
    let mut mantissa = if exponent >= 63 { odd >> (exponent - 63) } else { odd << (63 - exponent) } as u64;

    let mut log = u64::from(exponent);
    for _ in 0..LOG_BITS {
        // Square in 32-bit halves, because wasm has no 128-bit multiplication. `top` holds bits 64 and up of the
        // square, and bit 30 of `middle` is the square's bit 63.
        let (high, low) = (mantissa >> 32, mantissa & 0xffff_ffff);
        let middle = high * low + ((low * low) >> 33);
        let top = high * high + (middle >> 31);
        let bit = top >> 63;
        mantissa = std::hint::select_unpredictable(bit == 1, top, top << 1 | middle >> 30 & 1);
        log = log << 1 | bit;
    }

    // `log` was rounded down, so subtract one more unit to round its complement down as well.
    (65 << LOG_BITS) - log - 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fixed_point_logarithms_are_close_to_floating_point_ones() {
        let mut score = 1u64;
        for _ in 0..20_000 {
            score = mix(score.wrapping_add(0x9e37_79b9));
            for score in [score, score >> (score % 64), !(score >> (score % 64))] {
                // float-ok: only a comparison in a test
                let expected = 64.0 - (score as f64 + 0.5).log2();
                let actual = minus_log2(score) as f64 / (1u64 << LOG_BITS) as f64; // float-ok: as above
                assert!((expected - actual).abs() < 1e-11, "{score}: expected {expected}, found {actual}");
            }
        }

        assert_eq!(minus_log2(0) >> LOG_BITS, 64);
        assert_eq!(minus_log2(u64::MAX), 0);
    }

    #[test]
    fn keys_follow_weights_and_equal_weights_match_the_unweighted_placement() {
        let nodes = |weights: [u32; 3]| -> Vec<Node> {
            ["a", "b", "c"].iter().zip(weights).map(|(name, weight)| Node::new(*name, weight)).collect()
        };
        let unequal = Rendezvous::weighted(nodes([1, 2, 5]), HashKind::Sha1);
        let equal = Rendezvous::weighted(nodes([7, 7, 7]), HashKind::Sha1);
        let unweighted = Rendezvous::new(nodes([1, 2, 5]), HashKind::Sha1);

        let mut counts = [0u32; 3];
        for number in 0..16_000u32 {
            let key = number.to_le_bytes();
            counts[unequal.owners(&key, 1)[0] as usize] += 1;
            assert_eq!(equal.owners(&key, 3), unweighted.owners(&key, 3));
        }

        for (count, expected) in counts.into_iter().zip([2_000, 4_000, 10_000]) {
            assert!(count.abs_diff(expected) < expected / 12, "{counts:?}");
        }
    }
}
