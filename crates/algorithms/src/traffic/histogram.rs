//! A latency histogram that takes a few kilobytes, however many values it records.
//!
//! The buckets follow Gil Tene's HdrHistogram: each power of two is divided into sub-buckets of equal width.

use sim::Map;

/// The base-2 logarithm of the number of sub-buckets per power of two.
const SUB_BUCKET_BITS: u32 = 5;

/// A histogram of integers. Reported values are within 1 part in 64 of the true ones, and exact below 64.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Histogram {
    /// The count of each bucket, keyed by the bucket's lowest value.
    buckets: Map<u64, u64>,
    count: u64,
    total: u64,
}

impl Histogram {
    /// Creates an empty histogram.
    #[must_use]
    pub const fn new() -> Self {
        Self { buckets: Map::new(), count: 0, total: 0 }
    }

    /// Records a value.
    pub fn record(&mut self, value: u64) {
        *self.buckets.entry(value & !bucket_mask(value)).or_default() += 1;
        self.count += 1;
        self.total = self.total.saturating_add(value);
    }

    /// Adds all values of another histogram.
    pub fn merge(&mut self, other: &Self) {
        for (&lowest, count) in other.buckets.iter() {
            *self.buckets.entry(lowest).or_default() += count;
        }
        self.count += other.count;
        self.total = self.total.saturating_add(other.total);
    }

    /// Returns the number of recorded values.
    #[must_use]
    pub const fn count(&self) -> u64 {
        self.count
    }

    /// Returns the exact sum of the recorded values.
    #[must_use]
    pub const fn total(&self) -> u64 {
        self.total
    }

    /// Iterates over the non-empty buckets in order, as (inclusive lower bound, exclusive upper bound, count).
    pub fn buckets(&self) -> impl Iterator<Item = (u64, u64, u64)> {
        self.buckets.iter().map(|(&lowest, &count)| (lowest, (lowest + bucket_mask(lowest)).saturating_add(1), count))
    }

    /// Returns the quantile at `ppm` parts per million: the smallest value such that at least this fraction of all
    /// values are at or below it. 500,000 gives the median, and 990,000 gives p99. Returns `None` if the histogram is
    /// empty.
    #[must_use]
    pub fn quantile(&self, ppm: u32) -> Option<u64> {
        let rank = (u128::from(self.count) * u128::from(ppm)).div_ceil(1_000_000).max(1);

        let mut cumulative = 0;
        for (&lowest, &count) in self.buckets.iter() {
            cumulative += u128::from(count);
            if cumulative >= rank {
                return Some(lowest + bucket_mask(lowest) / 2);
            }
        }
        None
    }
}

/// Returns the mask of the low bits that vary within the bucket of `value`. It equals the bucket's width minus 1.
const fn bucket_mask(value: u64) -> u64 {
    (1 << (value | 1).ilog2().saturating_sub(SUB_BUCKET_BITS)) - 1
}
