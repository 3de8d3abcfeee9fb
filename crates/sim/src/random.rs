//! Keyed randomness: each draw is a pure function of the seed and the draw's purpose.
//!
//! With a shared random stream, removing one event would shift all later draws. Instead, message `n` on link `a→b`
//! draws from `hash(seed, a, b, n, copy, purpose)`, and a node from `(seed, node, incarnation, purpose, n)`. Dropping a
//! message changes no other draw, which keeps branches comparable and makes shrinking work.
//!
//! A [`Source`] hashes the common prefix of a link's or node's keys once, so each draw costs one round of mixing.

use crate::hash::mix;

/// A namespace for random keys, which keeps the draws of nodes, links and other users independent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub enum Domain {
    /// Message latency and faults on a link. See [`Purpose`].
    Link = 1,
    /// A protocol's calls to [`crate::Fx::draw`].
    Node = 4,
    /// Disk sync times.
    DiskSync = 5,
    /// The number of unsynced writes that survive a crash.
    DiskCrash = 6,
    /// Fault plans of seed sweeps.
    Faults = 7,
    /// Generated client operations.
    Workload = 8,
    /// A fault plan's choice of a message in flight.
    Pick = 9,
}

/// The property of a message that a draw decides.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u32)]
pub enum Purpose {
    /// Its latency.
    Latency = 1,
    /// Whether it is lost.
    Loss = 2,
    /// Whether it arrives twice.
    Duplicate = 3,
    /// Whether it gets an extra delay that lets other messages overtake it.
    Reorder = 4,
    /// The length of that extra delay.
    Lateness = 5,
}

/// Returns 64 uniformly distributed bits for a key.
#[inline]
#[must_use]
pub fn keyed(seed: u64, domain: Domain, key: &[u64]) -> u64 {
    let mut word = mix(seed ^ (domain as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15));
    for part in key {
        word = mix(word.rotate_left(23) ^ part.wrapping_mul(STEP)).wrapping_add(*part);
    }
    mix(word)
}

/// The increment between draws. It is odd, so its multiples cover all 64-bit values.
const STEP: u64 = 0xd6e8_feb8_6659_fd93;

/// A random-access generator for one link or node: SplitMix64, seeded with the hash of a key prefix and indexed by draw
/// number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Source(u64);

impl Source {
    /// Creates the source for `key` in `domain`.
    #[must_use]
    pub fn new(seed: u64, domain: Domain, key: &[u64]) -> Self {
        Self(keyed(seed, domain, key))
    }

    /// Returns 64 uniformly distributed bits for draw `number` of `purpose`.
    ///
    /// Draws are distinct as long as `number` is below 2⁴⁰ and `purpose` is below 2²⁴.
    #[inline]
    #[must_use]
    pub const fn draw(self, purpose: u32, number: u64) -> u64 {
        mix(self.0.wrapping_add((number ^ ((purpose as u64) << 40)).wrapping_mul(STEP)))
    }
}

/// Maps 64 random bits to the inclusive range `low..=high`.
///
/// Uses the high half of a 64-bit product (Lemire: "Fast random integer generation in an interval", 2019, without the
/// rejection step: the bias is below span / 2³² and a draw always consumes exactly one random word).
///
/// # Panics
///
/// If `low > high`, or the range spans more than 2³² values.
#[inline]
#[must_use]
pub fn in_range(bits: u64, low: u64, high: u64) -> u64 {
    if low > high || high - low >= 1 << 32 {
        bad_range(low, high);
    }
    low + (((bits >> 32) * (high - low + 1)) >> 32)
}

/// Panics on an invalid range. It is out of line, so that [`in_range`] is small enough to be inlined.
#[cold]
#[inline(never)]
fn bad_range(low: u64, high: u64) -> ! {
    panic!("the range {low}..{high} is {}", if low > high { "empty" } else { "too wide" })
}

/// Maps 64 random bits to `low..=high` with an approximately normal distribution.
///
/// Sums four 16-bit draws, which gives a standard deviation of 0.144 times the width of the range.
///
/// # Panics
///
/// If `low > high`, or the range spans more than 2³² values.
#[must_use]
pub fn in_bell(bits: u64, low: u64, high: u64) -> u64 {
    let sum: u64 = (0..4).map(|part| bits >> (16 * part) & 0xffff).sum();
    // The sum is below 2¹⁸.
    in_range(sum << 46, low, high)
}

/// Maps 64 random bits to `true` with a probability of `ppm` parts per million.
#[inline]
#[must_use]
pub fn happens(bits: u64, ppm: u32) -> bool {
    ppm > 0 && in_range(bits, 0, 999_999) < u64::from(ppm)
}

/// A sequence of draws under one key, for plans and workloads that are made before a run.
#[derive(Clone, Debug)]
pub struct Stream {
    seed: u64,
    domain: Domain,
    key: u64,
    drawn: u64,
}

impl Stream {
    /// Creates the stream for `key` in `domain`.
    #[must_use]
    pub const fn new(seed: u64, domain: Domain, key: u64) -> Self {
        Self { seed, domain, key, drawn: 0 }
    }

    /// Returns the next 64 bits.
    pub fn bits(&mut self) -> u64 {
        self.drawn += 1;
        keyed(self.seed, self.domain, &[self.key, self.drawn])
    }

    /// Returns the next number in the inclusive range `low..=high`; see [`in_range`].
    pub fn range(&mut self, low: u64, high: u64) -> u64 {
        in_range(self.bits(), low, high)
    }

    /// Returns `true` with a probability of `ppm` parts per million.
    pub fn happens(&mut self, ppm: u32) -> bool {
        happens(self.bits(), ppm)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn draws_pass_a_chi_squared_test() {
        // Chi-squared over 64 cells and 64,000 draws: the 99.9 % quantile for 63 degrees of freedom is 103.4. The keys
        // are the worst case: small consecutive integers.
        let assert_uniform = |label: &str, bits: &dyn Fn(u64) -> u64| {
            let mut cells = [0u64; 64];
            for number in 0..64_000 {
                cells[in_range(bits(number), 0, 63) as usize] += 1;
            }
            let chi_squared: u64 = cells.iter().map(|&count| count.abs_diff(1_000).pow(2)).sum::<u64>() / 1_000;
            assert!(chi_squared < 104, "{label}: chi-squared is {chi_squared}");
        };

        for domain in [Domain::Link, Domain::Faults, Domain::Node] {
            assert_uniform(&format!("{domain:?}"), &|number| keyed(1, domain, &[0, 1, number, 0]));
        }

        for pair in [[0, 1], [1, 0], [7, 7]] {
            let source = Source::new(1, Domain::Link, &pair);
            for purpose in [Purpose::Latency, Purpose::Loss] {
                assert_uniform(&format!("{pair:?}, {purpose:?}"), &|number| source.draw(purpose as u32, number));
            }
        }

        // The first draws of many sources are as uniform as many draws from one source.
        assert_uniform("first draws", &|link| Source::new(1, Domain::Link, &[link % 250, link / 250]).draw(1, 1));
    }

    #[test]
    fn bell_draws_are_approximately_normal() {
        let deviations =
            (0..100_000).map(|number| in_bell(keyed(1, Domain::Link, &[number]), 3_000, 17_000).abs_diff(10_000));

        let mut squares = 0;
        let mut within = [0; 3];
        for deviation in deviations {
            assert!(deviation <= 7_000);
            squares += deviation * deviation;
            for (sigmas, count) in (1..).zip(&mut within) {
                *count += u64::from(deviation <= 2_021 * sigmas);
            }
        }

        let variance = squares / 100_000;
        assert!((4_000_000..4_170_000).contains(&variance), "expected a variance near 2,021², found {variance}");
        // A normal distribution has 68.3, 95.4 and 99.7 % within one, two and three standard deviations.
        assert!((67_000..69_500).contains(&within[0]) && within[1] > 95_000 && within[2] > 99_600, "{within:?}");
    }

    #[test]
    fn sources_do_not_share_draws() {
        let mut seen = std::collections::BTreeSet::new();
        for pair in 0..20 {
            let source = Source::new(1, Domain::Link, &[pair, pair + 1]);
            for purpose in 1..=3 {
                for number in 1..=200 {
                    assert!(seen.insert(source.draw(purpose, number)), "a draw repeats");
                }
            }
        }
    }

    #[test]
    fn both_ends_of_a_range_are_reached() {
        assert_eq!(in_range(0, 5, 15), 5);
        assert_eq!(in_range(u64::MAX, 5, 15), 15);
        assert_eq!(in_range(u64::MAX / 3, 7, 7), 7);
    }

    #[test]
    fn every_part_of_the_key_matters() {
        let base = keyed(1, Domain::Link, &[1, 2, 3, 0]);
        assert_ne!(base, keyed(2, Domain::Link, &[1, 2, 3, 0]));
        assert_ne!(base, keyed(1, Domain::Node, &[1, 2, 3, 0]));
        for part in 0..4 {
            let mut key = [1, 2, 3, 0];
            key[part] += 1;
            assert_ne!(base, keyed(1, Domain::Link, &key), "part {part} of the key is ignored");
        }
        assert_ne!(base, keyed(1, Domain::Link, &[2, 1, 3, 0]), "the order of the parts is ignored");
    }

    #[test]
    fn happens_is_true_at_the_requested_rate() {
        let hits = (0..100_000).filter(|&n| happens(keyed(9, Domain::Link, &[n]), 50_000)).count();
        assert!((4_700..5_300).contains(&hits), "expected about 5,000 hits, found {hits}");
        assert!(!(0..1_000).any(|n| happens(keyed(9, Domain::Link, &[n]), 0)));
        assert!((0..1_000).all(|n| happens(keyed(9, Domain::Link, &[n]), 1_000_000)));
    }
}
