//! NTP (RFC 5905): four timestamps per sample, and a filter that selects the sample with the shortest round trip.
//!
//! The server timestamps both the request's arrival and the reply's departure, which cancels its processing time. These
//! are software timestamps, so queueing in the sender's operating system still counts as network delay.

use algorithms::physical_clocks::{Measured, ntp};

use super::Node;
use super::exchange::Timestamps;

/// The on-wire protocol (§8): the offset is ((T2 − T1) + (T3 − T4)) / 2, and the delay is (T4 − T1) − (T3 − T2).
///
/// The error is at most half the delay.
pub fn measure_ntp(times: Timestamps) -> Measured {
    ntp(times.t1_us, times.t2_us, times.t3_us, times.t4_us)
}

impl Node {
    /// The clock filter (§10): adds a sample, and returns the best of the last eight with its start time.
    ///
    /// The best sample has the smallest delay, because a short round trip leaves the least room for asymmetry.
    pub(super) fn filter_sample(&mut self, measured: Measured, started_us: u64) -> (Measured, u64) {
        self.filter.add_at(measured, started_us)
    }
}
