//! How long requests took: all of them, and second by second.

use std::collections::VecDeque;

use algorithms::bounded::LastN;
use algorithms::traffic::Histogram;

/// How long requests took.
#[derive(Clone, Debug, Default)]
pub(crate) struct Times {
    pub all: Histogram,
    /// Of each of the last seconds in which some ended: its end, in µs, and [`Times::QUANTILES_PPM`], in µs.
    pub seconds: VecDeque<(u64, [u64; 3])>,
    /// The last [`Times::RECENT_S`] of these seconds, in full.
    recent: LastN<(u64, Histogram), { Times::RECENT_S as usize }>,
    second: Histogram,
    until_us: u64,
}

impl Times {
    /// Median, p95 and p99.
    pub const QUANTILES_PPM: [u32; 3] = [500_000, 950_000, 990_000];
    /// So many seconds are remembered.
    pub const KEPT: u64 = 60;
    /// The length of the recent window, in seconds.
    pub const RECENT_S: u64 = 5;
    const SECOND_US: u64 = 1_000_000;

    /// Notes that one has ended after this time, in µs.
    pub fn record(&mut self, took_us: u64, now_us: u64) {
        if now_us >= self.until_us {
            if self.second.count() > 0 {
                self.seconds.push_back((self.until_us, quantiles(&self.second)));
                self.recent.push((self.until_us, std::mem::take(&mut self.second)));
            }
            self.until_us = (now_us / Self::SECOND_US + 1) * Self::SECOND_US;
            while self.seconds.front().is_some_and(|second| second.0 + Self::KEPT * Self::SECOND_US < now_us) {
                self.seconds.pop_front();
            }
        }
        self.second.record(took_us);
        self.all.record(took_us);
    }

    /// The times that were recorded in the last [`Times::RECENT_S`] seconds, of which the newest has only begun.
    pub fn recent(&self, now_us: u64) -> Histogram {
        let seconds = self.recent.iter().map(|(until_us, second)| (*until_us, second));
        let mut recent = Histogram::new();
        for (until_us, second) in seconds.chain([(self.until_us, &self.second)]) {
            if until_us + (Self::RECENT_S - 1) * Self::SECOND_US > now_us {
                recent.merge(second);
            }
        }
        recent
    }
}

/// [`Times::QUANTILES_PPM`], in µs.
pub(crate) fn quantiles(times: &Histogram) -> [u64; 3] {
    Times::QUANTILES_PPM.map(|ppm| times.quantile(ppm).unwrap_or(0))
}

/// The mean, in µs, rounded down.
pub(crate) fn mean_us(times: &Histogram) -> u64 {
    times.total() / times.count().max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_recent_window_forgets_older_seconds() {
        let mut times = Times::default();
        (0..10).for_each(|second| times.record(second, second * 1_000_000));
        assert_eq!((times.all.count(), times.recent(9_500_000).total()), (10, 5 + 6 + 7 + 8 + 9));
        assert_eq!((times.recent(13_500_000).total(), times.recent(14_000_000).count()), (9, 0));
    }
}
