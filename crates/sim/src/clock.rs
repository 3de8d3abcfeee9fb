//! A node's clocks: a monotonic clock that may drift, and a wall clock that may also be offset.
//!
//! Timers run on the monotonic clock, as they do on real machines; only the wall reading carries
//! the offset. A change of drift alters the monotonic clock's rate from that moment on, and never
//! makes it jump.

/// Largest drift that is accepted, in parts per million: a clock at half or one and a half speed.
pub const DRIFT_PPM_MAX: i32 = 500_000;

/// A correct wall clock's reading at the start of a run, in µs since 1970: 2025-01-01T00:00:00Z.
///
/// A clock that is behind from the start therefore reads less than this, and keeps running.
pub const WALL_AT_START_US: u64 = 1_735_689_600_000_000;

const MILLION: u64 = 1_000_000;

/// Converts a wall reading to µs since the start of the run. The result is negative for a clock that is far enough behind.
#[must_use]
pub const fn since_start_us(wall_us: u64) -> i64 {
    wall_us.wrapping_sub(WALL_AT_START_US).cast_signed()
}

/// The clock of one node.
///
/// # Examples
///
/// ```
/// # extern crate netsplit_sim as sim;
/// let mut clock = sim::clock::Clock::default();
/// clock.adjust(0, 500, 100_000); // 500 µs ahead and 10 % fast
/// assert_eq!(clock.monotonic_us(1_000), 1_100);
/// assert_eq!(clock.wall_us(1_000), sim::clock::WALL_AT_START_US + 1_600);
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Clock {
    offset_us: i64,
    drift_ppm: i32,
    /// The true time of the last change of drift, in µs.
    anchor_us: u64,
    /// The monotonic reading at `anchor_us`, in µs.
    anchor_monotonic_us: u64,
}

impl Clock {
    /// Returns the wall clock's offset from the monotonic clock, in µs.
    #[must_use]
    pub const fn offset_us(&self) -> i64 {
        self.offset_us
    }

    /// Returns the drift relative to true time, in parts per million. Positive means fast.
    #[must_use]
    pub const fn drift_ppm(&self) -> i32 {
        self.drift_ppm
    }

    /// Returns the monotonic reading at the true time `now_us`.
    #[must_use]
    pub fn monotonic_us(&self, now_us: u64) -> u64 {
        let elapsed_us = now_us - self.anchor_us;
        if self.drift_ppm == 0 {
            return self.anchor_monotonic_us + elapsed_us;
        }
        std::hint::cold_path();
        self.anchor_monotonic_us + scale(elapsed_us, self.rate(), MILLION)
    }

    /// Returns the wall reading at the true time `now_us`, in µs since 1970. See [`WALL_AT_START_US`].
    #[must_use]
    pub fn wall_us(&self, now_us: u64) -> u64 {
        WALL_AT_START_US.saturating_add_signed(self.signed_wall_us(now_us))
    }

    /// Like [`wall_us`](Self::wall_us), but counts from the start of the run, so it may be negative.
    #[must_use]
    pub fn signed_wall_us(&self, now_us: u64) -> i64 {
        self.offset_us.saturating_add_unsigned(self.monotonic_us(now_us))
    }

    /// Returns the earliest true time, from `now_us` on, at which the monotonic reading is at least `monotonic_us`.
    #[must_use]
    pub fn true_time_of(&self, monotonic_us: u64, now_us: u64) -> u64 {
        let ahead = monotonic_us.saturating_sub(self.anchor_monotonic_us);
        let elapsed = match self.rate() {
            MILLION => ahead,
            rate => scale_up(ahead, MILLION, rate),
        };
        now_us.max(self.anchor_us.saturating_add(elapsed))
    }

    /// Sets offset and drift from `now_us` on. The monotonic reading does not jump.
    ///
    /// # Panics
    ///
    /// If the drift is outside ±[`DRIFT_PPM_MAX`]. Commands are validated before they get here.
    pub fn adjust(&mut self, now_us: u64, offset_us: i64, drift_ppm: i32) {
        assert!(drift_ppm.abs() <= DRIFT_PPM_MAX, "expected a drift within ±{DRIFT_PPM_MAX} ppm, found {drift_ppm}");

        self.offset_us = offset_us;
        // Moving the anchor rounds the reading down, so move it only if the drift changes.
        if self.drift_ppm != drift_ppm {
            self.anchor_monotonic_us = self.monotonic_us(now_us);
            self.anchor_us = now_us;
            self.drift_ppm = drift_ppm;
        }
    }

    const fn rate(&self) -> u64 {
        (MILLION as i64 + self.drift_ppm as i64) as u64
    }
}

/// Computes `value × numerator / denominator`, rounded down and saturating.
///
/// Avoids 128-bit arithmetic where possible, because wasm has to emulate it.
///
/// # Panics
///
/// If the denominator is 0.
#[inline]
#[must_use]
pub fn scale(value: u64, numerator: u64, denominator: u64) -> u64 {
    if value.leading_zeros() + numerator.leading_zeros() >= u64::BITS {
        value * numerator / denominator
    } else {
        scale_wide(value, numerator, 0, denominator)
    }
}

/// Like [`scale`], but rounds up.
#[inline]
#[must_use]
pub fn scale_up(value: u64, numerator: u64, denominator: u64) -> u64 {
    if value.leading_zeros() + numerator.leading_zeros() >= u64::BITS {
        (value * numerator).div_ceil(denominator)
    } else {
        scale_wide(value, numerator, denominator - 1, denominator)
    }
}

#[cold]
fn scale_wide(value: u64, numerator: u64, rounding: u64, denominator: u64) -> u64 {
    let product = u128::from(value) * u128::from(numerator) + u128::from(rounding);
    u64::try_from(product / u128::from(denominator)).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scaling_is_exact_on_both_sides_of_64_bits() {
        let edges: Vec<u64> = (0..64).flat_map(|bit| [(1 << bit) - 1, 1 << bit]).chain([u64::MAX]).collect();
        let narrow = |wide: u128| u64::try_from(wide).unwrap_or(u64::MAX);

        for (&value, &numerator) in edges.iter().flat_map(|value| edges.iter().map(move |other| (value, other))) {
            for denominator in [1, 3, 500, MILLION, u64::MAX] {
                let product = u128::from(value) * u128::from(numerator);
                let divisor = u128::from(denominator);
                assert_eq!(scale(value, numerator, denominator), narrow(product / divisor));
                assert_eq!(scale_up(value, numerator, denominator), narrow(product.div_ceil(divisor)));
            }
        }
    }

    #[test]
    fn changing_the_drift_never_makes_the_clock_jump() {
        let mut clock = Clock::default();
        assert_eq!(clock.monotonic_us(1_000), 1_000);

        clock.adjust(1_000_000, 0, 10_000);
        assert_eq!(clock.monotonic_us(1_000_000), 1_000_000);
        assert_eq!(clock.monotonic_us(2_000_000), 2_010_000);

        clock.adjust(2_000_000, -50, -10_000);
        assert_eq!(clock.monotonic_us(2_000_000), 2_010_000);
        assert_eq!(clock.wall_us(2_000_000), WALL_AT_START_US + 2_009_950);
        assert_eq!(clock.monotonic_us(3_000_000), 3_000_000);
    }

    #[test]
    fn a_timer_is_never_early_by_its_own_clock() {
        let mut clock = Clock::default();
        for (now, drift) in [(0, 333), (5_000, -77), (9_999, 250_000), (20_001, -499_999)] {
            clock.adjust(now, 0, drift);
            for after in [1u64, 2, 3, 999, 150_001] {
                let due = clock.monotonic_us(now) + after;
                let at = clock.true_time_of(due, now);
                assert!(clock.monotonic_us(at) >= due, "the timer fires early");
                assert!(at == now || clock.monotonic_us(at - 1) < due, "the timer fires late");
            }
        }
    }

    #[test]
    fn a_wall_clock_that_is_behind_from_the_start_keeps_running() {
        let mut clock = Clock::default();
        clock.adjust(0, -1_000, 0);
        for (now_us, reading_us) in [(0, -1_000), (400, -600), (1_500, 500)] {
            assert_eq!(since_start_us(clock.wall_us(now_us)), reading_us);
            assert_eq!(clock.signed_wall_us(now_us), reading_us);
        }
    }
}
