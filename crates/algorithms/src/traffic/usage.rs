//! Worker utilization over a sliding window.

/// The length of the sliding window, in µs.
pub const WINDOW_US: u64 = 2_000_000;

/// The number of buckets into which the window is divided.
const BUCKETS: u64 = 20;
/// The length of one bucket, in µs.
const BUCKET_US: u64 = WINDOW_US / BUCKETS;

/// Measures the utilization of workers over the last [`WINDOW_US`], in constant space.
///
/// ```
/// # extern crate netsplit_algorithms as algorithms;
/// use algorithms::traffic::Usage;
///
/// let mut usage = Usage::default();
/// usage.set(3, 0); // Call this whenever the number of busy workers changes.
/// usage.set(0, 500_000);
/// assert_eq!(usage.ppm(4, 1_000_000), 375_000);
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Usage {
    /// A ring buffer of the total busy time in each bucket, in µs.
    busy_us: [u64; BUCKETS as usize],
    busy: u32,
    now_us: u64,
}

impl Usage {
    /// Records that `busy` workers are busy from `now_us` on.
    pub fn set(&mut self, busy: u32, now_us: u64) {
        self.advance_to(now_us);
        self.busy = busy;
    }

    /// Returns the utilization of `workers` workers, in parts per million. The window may be up to one bucket shorter
    /// than [`WINDOW_US`].
    #[must_use]
    pub fn ppm(&self, workers: u32, now_us: u64) -> u32 {
        let mut usage = self.clone();
        usage.advance_to(now_us);

        let window_us = usage.window_us();
        let capacity_us = u128::from(window_us) * u128::from(workers);
        let busy_us: u64 = usage.busy_us.iter().sum();
        (u128::from(busy_us) * 1_000_000 / capacity_us.max(1)) as u32
    }

    /// Returns the time that the buckets cover. It excludes any time before 0, and the part of the current bucket that
    /// has not yet elapsed.
    const fn window_us(&self) -> u64 {
        let unfilled_us = (BUCKET_US - self.now_us % BUCKET_US) % BUCKET_US;
        if self.now_us < WINDOW_US { self.now_us } else { WINDOW_US - unfilled_us }
    }

    /// Adds the busy time up to `now_us` to the buckets.
    fn advance_to(&mut self, now_us: u64) {
        // Skip the time that has already left the window.
        let oldest_us = (now_us / BUCKET_US * BUCKET_US).saturating_sub(WINDOW_US);
        self.now_us = self.now_us.max(oldest_us);

        while self.now_us < now_us {
            let bucket = &mut self.busy_us[(self.now_us / BUCKET_US % BUCKETS) as usize];
            if self.now_us.is_multiple_of(BUCKET_US) {
                *bucket = 0;
            }
            let until_us = now_us.min((self.now_us / BUCKET_US + 1) * BUCKET_US);
            *bucket += (until_us - self.now_us) * u64::from(self.busy);
            self.now_us = until_us;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn utilization_equals_a_sum_over_every_millisecond() {
        // The number of busy workers changes every 10 ms.
        let busy = |tick: u64| (tick * tick / 7 % 5) as u32;
        let mut usage = Usage::default();
        for tick in 0..1_000_u64 {
            usage.set(busy(tick), tick * 10_000);

            // Measure 3 ms after the change.
            let now_us = tick * 10_000 + 3_000;
            let since_us = (now_us / BUCKET_US + 1).saturating_sub(BUCKETS) * BUCKET_US;
            let busy_us = (since_us / 1_000..now_us / 1_000).map(|ms| u64::from(busy(ms / 10)) * 1_000).sum::<u64>();
            let expected = busy_us * 1_000_000 / ((now_us - since_us) * 4);
            assert_eq!(u64::from(usage.ppm(4, now_us)), expected, "at {now_us}");
        }
    }

    #[test]
    fn work_outside_the_window_is_forgotten() {
        let mut usage = Usage::default();
        usage.set(1, 0);
        assert_eq!((usage.ppm(1, 0), usage.ppm(1, 1), usage.ppm(2, 90_000_000)), (0, 1_000_000, 500_000));

        usage.set(0, 5_000_000);
        assert_eq!(usage.ppm(1, 6_000_000), 500_000, "the window has its full length at a bucket boundary");
        assert_eq!(usage.ppm(1, 7_000_000), 0);
        assert_eq!(usage.ppm(1, 700_000_000), 0);
    }
}
