//! Physical clock synchronization: Cristian's algorithm, Berkeley, NTP's offset and clock filter, PTP, and slewing.
//!
//! Papers: Flaviu Cristian, "Probabilistic Clock Synchronization", Distributed Computing 3, 1989; Riccardo Gusella,
//! Stefano Zatti, "The Accuracy of the Clock Synchronization Achieved by TEMPO in Berkeley UNIX 4.3BSD", IEEE TSE
//! 15(7), 1989; David Mills et al., RFC 5905, 2010 (on-wire protocol §8, clock filter §10, clock discipline §11.3);
//! IEEE Std 1588-2008 (delay request-response mechanism, two-step).
//!
//! All times are clock readings in µs. An offset is positive if the remote clock is ahead of the local one.
//!
//! No exchange of messages can reveal how a round trip splits into its two one-way delays. Assuming that they are equal
//! gives an error of half their difference, and no measurement shows that error.
//!
//! The lab `physical-clocks` runs these algorithms. Left out: peer selection and frequency discipline.

use sim::clock::{scale, scale_up};

/// The number of samples that NTP's clock filter keeps (RFC 5905 §10).
pub const FILTER_STAGES: usize = 8;

/// A sample of a remote clock, from one exchange of messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Measured {
    /// The estimated offset, in µs. Positive means that the remote clock is ahead.
    pub offset_us: i64,
    /// The round-trip delay, in µs.
    pub delay_us: u64,
    /// A known lower bound on the one-way delay, in µs.
    pub way_min_us: u64,
}

impl Measured {
    /// Returns the error bound, in µs. The true offset is within this distance of the estimate, however asymmetric the
    /// delays are.
    #[must_use]
    pub const fn error_max_us(&self) -> u64 {
        self.delay_us.div_ceil(2).saturating_sub(self.way_min_us)
    }
}

/// Returns `a - b`, saturating at the bounds of `i64`.
fn difference(a: u64, b: u64) -> i64 {
    i64::try_from(i128::from(a) - i128::from(b)).unwrap_or(if a > b { i64::MAX } else { i64::MIN })
}

/// Estimates a server's offset with Cristian's algorithm.
///
/// The local clock read `sent_us` when the request left and `received_us` when the response arrived. The server's clock
/// read `server_us` at some moment in between, which is assumed to be the midpoint. With only one server reading, the
/// server's processing time counts as network delay.
///
/// Every message takes at least `one_way_min_us`, so the server read its clock at least that long after the request
/// left and before the response arrived. The error is therefore at most half the round trip minus `one_way_min_us`.
#[must_use]
pub fn cristian(sent_us: u64, server_us: u64, received_us: u64, one_way_min_us: u64) -> Measured {
    let delay_us = received_us.saturating_sub(sent_us);
    let server_now_us = i128::from(server_us) + i128::from(delay_us / 2);
    let offset_us = i64::try_from(server_now_us - i128::from(received_us)).unwrap_or(0);
    Measured { offset_us, delay_us, way_min_us: one_way_min_us }
}

/// Estimates a server's offset with NTP's on-wire protocol.
///
/// The request leaves at `t1_us` and the response arrives at `t4_us`, by the local clock. The server receives the
/// request at `t2_us` and responds at `t3_us`, by its own clock. The server's processing time does not count as delay.
#[must_use]
pub fn ntp(t1_us: u64, t2_us: u64, t3_us: u64, t4_us: u64) -> Measured {
    let request_offset = i128::from(difference(t2_us, t1_us));
    let response_offset = i128::from(difference(t3_us, t4_us));
    let round_trip = i128::from(difference(t4_us, t1_us)) - i128::from(difference(t3_us, t2_us));
    let offset_us = i64::try_from((request_offset + response_offset).div_euclid(2)).unwrap_or(0);
    Measured { offset_us, delay_us: u64::try_from(round_trip).unwrap_or(0), way_min_us: 0 }
}

/// Estimates a master's offset with two-step PTP.
///
/// A sync message leaves the master at `t1_us` by the master's clock, and arrives at `t2_us` by the local clock. A
/// delay request leaves at `t3_us` and reaches the master at `t4_us`. These are NTP's four timestamps in a different
/// order, so asymmetric delays bias the offset in the same way.
#[must_use]
pub fn ptp(t1_us: u64, t2_us: u64, t3_us: u64, t4_us: u64) -> Measured {
    ntp(t3_us, t4_us, t1_us, t2_us)
}

/// NTP's clock filter. Of the last eight samples it selects the one with the lowest delay, because that sample suffered
/// the least queueing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Filter {
    /// Each sample with its local time in µs, oldest first.
    samples: Vec<(Measured, u64)>,
}

impl Filter {
    /// Adds a sample, and returns the best one.
    pub fn add(&mut self, measured: Measured) -> Measured {
        self.add_at(measured, 0).0
    }

    /// Adds a sample that was taken at `at_us`. Returns the best sample and the time at which it was taken.
    pub fn add_at(&mut self, measured: Measured, at_us: u64) -> (Measured, u64) {
        if self.samples.len() == FILTER_STAGES {
            self.samples.remove(0);
        }
        self.samples.push((measured, at_us));

        // Ties go to the newest sample.
        self.samples.iter().rev().min_by_key(|(sample, _)| sample.delay_us).copied().unwrap_or((measured, at_us))
    }

    /// Returns whether the filter has no samples.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.samples.is_empty()
    }

    /// Discards all samples. Call it after setting the clock, which makes them stale.
    pub fn clear(&mut self) {
        self.samples.clear();
    }
}

/// Computes the corrections for one round of the Berkeley algorithm.
///
/// `offsets_us` holds the other clocks' offsets from the coordinator, whose own offset is 0. The target is the average
/// of the largest set of clocks in which no two differ by more than `gamma_us`. Returns the amount that each clock must
/// add: the coordinator's first, then the others' in order.
///
/// Gusella and Zatti do not say how to choose among sets of equal size. Here the set with the smallest spread wins, and
/// then the one closest to the coordinator's clock.
#[must_use]
pub fn berkeley(offsets_us: &[i64], gamma_us: u64) -> Vec<i64> {
    let all_offsets: Vec<i64> = std::iter::once(0).chain(offsets_us.iter().copied()).collect();
    let mut sorted = all_offsets.clone();
    sorted.sort_unstable();

    // The set is a contiguous window of the sorted offsets. Try the longest window that starts at each offset.
    let windows = (0..sorted.len()).map(|first| {
        let within_gamma = sorted[first..].iter().take_while(|offset| offset.abs_diff(sorted[first]) <= gamma_us);
        &sorted[first..first + within_gamma.count()]
    });

    let best = windows.min_by_key(|set| {
        let spread_us = set[set.len() - 1].abs_diff(set[0]);
        (std::cmp::Reverse(set.len()), spread_us, average(set).unsigned_abs())
    });

    let target = best.map_or(0, average);
    all_offsets.into_iter().map(|offset| i64::try_from(target - i128::from(offset)).unwrap_or(0)).collect()
}

/// Returns the mean of a non-empty set of offsets, rounded down.
fn average(offsets_us: &[i64]) -> i128 {
    offsets_us.iter().copied().map(i128::from).sum::<i128>().div_euclid(offsets_us.len() as i128)
}

/// A clock that is corrected by slewing: it runs slightly faster or slower until the offset is gone, so it never jumps
/// back.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Slewed {
    /// The correction that is still to be applied, in µs.
    remaining_us: i64,
    /// The total correction applied so far, in µs.
    applied_us: i64,
    /// The reading of the raw (uncorrected) clock up to which the correction has been applied, in µs.
    raw_us: u64,
    /// The slew rate, in parts per million.
    rate_ppm: u64,
}

impl Slewed {
    /// The default slew rate, 500 ppm. It is the maximum in Unix kernels, and RFC 5905's frequency tolerance.
    pub const RATE_PPM: u64 = 500;

    /// Starts slewing by `offset_us` when the raw clock reads `raw_us`. This replaces any unfinished correction.
    pub fn correct(&mut self, raw_us: u64, offset_us: i64) {
        self.correct_by(raw_us, offset_us, Self::RATE_PPM);
    }

    /// Like [`Slewed::correct`], but at the given rate. The rate must be below 1,000,000 ppm, at which the clock would
    /// stop.
    pub fn correct_by(&mut self, raw_us: u64, offset_us: i64, rate_ppm: u64) {
        self.read(raw_us);
        *self = Self { remaining_us: offset_us, applied_us: self.applied_us, raw_us, rate_ppm };
    }

    /// Steps the clock by `offset_us` at once, and cancels any unfinished correction.
    pub fn step(&mut self, raw_us: u64, offset_us: i64) {
        self.read(raw_us);
        *self = Self {
            remaining_us: 0,
            applied_us: self.applied_us.saturating_add(offset_us),
            raw_us,
            rate_ppm: self.rate_ppm,
        };
    }

    /// Returns the corrected time when the raw clock reads `raw_us`. The raw readings must not decrease.
    pub fn read(&mut self, raw_us: u64) -> u64 {
        let elapsed_us = raw_us.saturating_sub(self.raw_us);
        let step_us = self.pending_us(raw_us);
        self.remaining_us -= step_us;
        self.applied_us = self.applied_us.saturating_add(step_us);

        // Raw time that is too short to yield a whole microsecond of correction carries over to the next reading. The
        // time used is rounded up, so that none of it counts twice.
        let used_us = scale_up(step_us.unsigned_abs(), 1_000_000, self.rate_ppm.max(1)).min(elapsed_us);
        self.raw_us = if self.remaining_us == 0 { raw_us } else { self.raw_us.saturating_add(used_us) };

        raw_us.saturating_add_signed(self.applied_us)
    }

    /// Returns the applied and the remaining correction when the raw clock reads `raw_us`, in µs.
    #[must_use]
    pub fn added_and_left(&self, raw_us: u64) -> (i64, i64) {
        let step_us = self.pending_us(raw_us);
        (self.applied_us.saturating_add(step_us), self.remaining_us - step_us)
    }

    /// Returns the correction that accrues between the last reading and `raw_us`.
    fn pending_us(&self, raw_us: u64) -> i64 {
        let limit_us = scale(raw_us.saturating_sub(self.raw_us), self.rate_ppm, 1_000_000);
        let limit_us = i64::try_from(limit_us).unwrap_or(i64::MAX);
        self.remaining_us.clamp(-limit_us, limit_us)
    }
}

#[cfg(test)]
mod tests {
    use sim::random::{Domain, Stream};

    use super::*;

    const fn measured(offset_us: i64, delay_us: u64) -> Measured {
        Measured { offset_us, delay_us, way_min_us: 0 }
    }

    /// Simulates an NTP exchange that starts at the true time 1 s, with the given one-way delays. The server's clock is
    /// `ahead_us` ahead, and the server takes 3 ms to respond.
    fn exchange(outbound_us: u64, inbound_us: u64, ahead_us: i64) -> Measured {
        let arrives_us = 1_000_000 + outbound_us;
        let server_clock = |true_us: u64| true_us.saturating_add_signed(ahead_us);
        ntp(1_000_000, server_clock(arrives_us), server_clock(arrives_us + 3_000), arrives_us + 3_000 + inbound_us)
    }

    #[test]
    fn ntp_is_exact_with_symmetric_delays_and_otherwise_off_by_half_their_difference() {
        assert_eq!(exchange(10_000, 10_000, 7_000), measured(7_000, 20_000));
        // The clocks agree, but delays of 60 ms out and 10 ms back make NTP report an offset of 25 ms.
        assert_eq!(exchange(60_000, 10_000, 0), measured(25_000, 70_000));
        // The reverse: the clocks are 25 ms apart, but NTP reports no offset.
        assert_eq!(exchange(60_000, 10_000, -25_000).offset_us, 0);
    }

    #[test]
    fn ntp_error_is_at_most_half_the_round_trip() {
        let mut stream = Stream::new(1, Domain::Faults, 1);
        for _ in 0..2_000 {
            let outbound_us = stream.range(0, 80_000);
            let inbound_us = stream.range(0, 80_000);
            let ahead_us = stream.range(0, 400_000) as i64 - 200_000;

            let measured = exchange(outbound_us, inbound_us, ahead_us);

            assert_eq!(measured.delay_us, outbound_us + inbound_us);
            let error_us = measured.offset_us.abs_diff(ahead_us);
            assert!(error_us <= measured.error_max_us());
            assert_eq!(error_us, (outbound_us as i64 - inbound_us as i64).div_euclid(2).unsigned_abs());
        }
    }

    #[test]
    fn cristian_assumes_the_midpoint_and_a_minimum_delay_tightens_its_bound() {
        let measured = cristian(1_000, 51_000, 21_000, 0);
        assert_eq!(measured, Measured { offset_us: 40_000, delay_us: 20_000, way_min_us: 0 });
        assert_eq!(measured.error_max_us(), 10_000);

        // Each message takes at least 8 ms, so only 4 ms of the 20 ms round trip are uncertain.
        assert_eq!(cristian(1_000, 51_000, 21_000, 8_000).error_max_us(), 2_000);
    }

    #[test]
    fn server_processing_time_biases_cristian_but_not_ntp() {
        // The clocks agree and each direction takes 10 ms. The server reads its clock when it responds, 6 ms after the
        // request arrived.
        let sent_us = 1_000_000;
        let arrives_us = 1_010_000;
        let responds_us = arrives_us + 6_000;
        let received_us = responds_us + 10_000;

        assert_eq!(ntp(sent_us, arrives_us, responds_us, received_us), measured(0, 20_000));

        let sample = cristian(sent_us, responds_us, received_us, 10_000);
        assert_eq!((sample.offset_us, sample.delay_us, sample.error_max_us()), (3_000, 26_000, 3_000));
    }

    #[test]
    fn cristian_error_is_at_most_half_the_round_trip_minus_the_minimum_delay() {
        let mut stream = Stream::new(4, Domain::Faults, 1);
        let mut worst_percent = 0;
        for _ in 0..2_000 {
            let one_way_min_us = stream.range(0, 10_000);
            let delays_us = [(); 2].map(|()| one_way_min_us + stream.range(0, 80_000));
            let processing_us = stream.range(0, 5_000);
            let read_after_us = stream.range(0, 5_000);
            let ahead_us = stream.range(0, 400_000) as i64 - 200_000;

            // The server reads its clock at some moment while it processes the request.
            let read_at_us = 1_000_000 + delays_us[0] + read_after_us.min(processing_us);
            let received_us = 1_000_000 + delays_us[0] + processing_us + delays_us[1];
            let measured = cristian(1_000_000, read_at_us.saturating_add_signed(ahead_us), received_us, one_way_min_us);

            let error_us = measured.offset_us.abs_diff(ahead_us);
            assert!(error_us <= measured.error_max_us(), "an error of {error_us} µs exceeds the bound of {measured:?}");
            worst_percent = worst_percent.max(error_us * 100 / measured.error_max_us().max(1));
        }

        assert!(worst_percent > 95, "expected a tight bound, but errors reach only {worst_percent} % of it");
    }

    #[test]
    fn the_filter_selects_the_lowest_delay_of_the_last_eight_samples() {
        let sample = |delay_us: u64| measured(delay_us as i64, delay_us);
        let mut filter = Filter::default();
        assert_eq!([50, 20, 30].map(|delay_us| filter.add(sample(delay_us)).delay_us), [50, 20, 20]);

        let later: Vec<u64> = (0..8).map(|_| filter.add(sample(40)).delay_us).collect();
        assert_eq!(later, [20, 20, 20, 20, 20, 20, 30, 40], "a sample is dropped after eight newer ones");
    }

    #[test]
    fn berkeley_averages_the_largest_set_that_agrees_and_corrects_all() {
        // The clocks read 3:00, 3:25 and 2:50, and the offsets are in minutes. All move to 3:05.
        assert_eq!(berkeley(&[25, -10], 60), [5, -20, 15]);

        // An outlier is corrected, but does not affect the average.
        assert_eq!(berkeley(&[2, -2, 90_000], 10), [0, -2, 2, -90_000]);

        // The same holds if the outlier is the coordinator.
        assert_eq!(berkeley(&[500, 502, 498], 10), [500, 0, -2, 2]);

        // 0, 9 and 18 differ by 18: only two of them agree within 10, although all are near the median.
        assert_eq!(berkeley(&[9, 18], 10), [4, -5, -14]);
        assert_eq!(berkeley(&[9, 18], 18), [9, 0, -9]);

        // Among sets of equal size, the smaller spread wins, and then the set closest to the coordinator.
        assert_eq!(berkeley(&[6, 900, 904], 10), [902, 896, 2, -2]);
        assert_eq!(berkeley(&[900], 10), [0, -900]);
        assert_eq!(berkeley(&[], 0), [0]);
    }

    #[test]
    fn berkeley_agrees_with_a_brute_force_search() {
        let mut stream = Stream::new(6, Domain::Faults, 1);
        for _ in 0..400 {
            let gamma_us = stream.range(0, 60);
            let offsets: Vec<i64> = (0..stream.range(0, 6)).map(|_| stream.range(0, 200) as i64 - 100).collect();
            let all: Vec<i64> = std::iter::once(0).chain(offsets.iter().copied()).collect();

            // Each bit of a mask selects one clock.
            let subset = |mask: u32| (0..all.len()).filter(move |index| mask >> index & 1 == 1).map(|index| all[index]);
            let within_gamma = |mask: &u32| {
                let (low, high) = (subset(*mask).min(), subset(*mask).max());
                low.zip(high).is_some_and(|(low, high)| high.abs_diff(low) <= gamma_us)
            };
            let largest = (1..1 << all.len()).filter(within_gamma).map(u32::count_ones).max().unwrap();

            let target = berkeley(&offsets, gamma_us)[0];
            let hits_target = |mask: u32| subset(mask).sum::<i64>().div_euclid(i64::from(mask.count_ones())) == target;
            let found =
                (1..1 << all.len()).filter(within_gamma).any(|mask| mask.count_ones() == largest && hits_target(mask));
            assert!(found, "no largest subset of {all:?} within {gamma_us} averages {target}");
        }
    }

    #[test]
    fn a_slewed_clock_is_monotonic_and_reaches_its_target() {
        for offset_us in [-30_000, 30_000, 0] {
            let mut clock = Slewed::default();
            clock.correct(0, offset_us);

            let mut previous_us = 0;
            let mut raw_us = 0;
            let mut stream = Stream::new(2, Domain::Faults, 1);
            while raw_us < 70_000_000 {
                raw_us += stream.range(1, 5_000);
                let reading_us = clock.read(raw_us);
                assert!(reading_us >= previous_us, "{reading_us} after {previous_us}");
                previous_us = reading_us;
            }

            assert_eq!(previous_us, raw_us.saturating_add_signed(offset_us), "slewing 30 ms at 500 ppm takes a minute");
        }
    }

    #[test]
    fn a_slewed_clock_is_monotonic_at_any_slew_rate_and_read_frequency() {
        let mut stream = Stream::new(3, Domain::Faults, 1);
        for rate_ppm in [1, 333, 30_000, 70_001, 333_333, 400_000, 999_999] {
            let mut clock = Slewed::default();
            let mut raw_us = 1_000_000;
            let mut previous_us = 1_000_000;
            clock.correct_by(raw_us, -20_000, rate_ppm);

            for round in 0..2_000 {
                // Read the clock every microsecond, with an occasional long pause.
                raw_us += if round % 97 == 0 { stream.range(1, 20_000) } else { 1 };
                let applied_us = clock.added_and_left(raw_us).0;
                let reading_us = clock.read(raw_us);
                assert_eq!(reading_us, raw_us.saturating_add_signed(applied_us));
                assert!(reading_us >= previous_us, "{rate_ppm} ppm: {reading_us} after {previous_us}");
                previous_us = reading_us;
            }
        }

        let mut clock = Slewed::default();
        clock.step(5_000, 7);
        assert_eq!((clock.read(5_000), clock.added_and_left(6_000)), (5_007, (7, 0)));
    }

    #[test]
    fn ptp_has_the_same_asymmetry_error_as_ntp() {
        // The master is 4 ms ahead. Messages take 60 ms to the master and 10 ms back, so NTP and PTP are both off by
        // 25 ms.
        let outbound_us = 60_000;
        let inbound_us = 10_000;
        let ahead_us = 4_000;
        let sync_us = 1_000_000;
        let delay_request_us = 2_000_000;

        let asymmetric =
            ptp(sync_us + ahead_us, sync_us + inbound_us, delay_request_us, delay_request_us + outbound_us + ahead_us);
        assert_eq!(asymmetric, measured(29_000, 70_000));
        assert_eq!(exchange(outbound_us, inbound_us, 4_000).offset_us, 29_000);

        // With symmetric delays, the offset is exact.
        let symmetric =
            ptp(sync_us + ahead_us, sync_us + 10_000, delay_request_us, delay_request_us + 10_000 + ahead_us);
        assert_eq!(symmetric, measured(4_000, 20_000));
    }

    #[test]
    fn extreme_readings_do_not_overflow() {
        for reading in [0, 1, u64::MAX] {
            let _ = ntp(reading, u64::MAX, 0, reading);
            let _ = ntp(0, reading, u64::MAX, 0);
            let _ = cristian(u64::MAX, reading, 0, reading);
            let _ = ptp(reading, 0, u64::MAX, reading);
        }

        let _ = berkeley(&[i64::MIN, i64::MAX], u64::MAX);
        let _ = berkeley(&[i64::MIN, i64::MAX], 0);
    }
}
