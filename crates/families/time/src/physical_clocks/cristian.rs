//! Cristian's algorithm (Cristian 1989): a client asks the server for the time, and adds half the round trip.
//!
//! The client corrects its clock after every reply. It uses only one timestamp from the server, so the server's
//! processing time counts as network delay, and the result is off by half the processing time.

use algorithms::physical_clocks::{Measured, cristian};

use super::Config;
use super::exchange::Timestamps;

/// Estimates the server's offset as T3 + (T4 − T1) / 2 − T4.
///
/// The error is at most half the round trip, minus the minimum one-way latency.
pub fn measure_cristian(times: Timestamps, config: &Config) -> Measured {
    cristian(times.t1_us, times.t3_us, times.t4_us, config.latency_min_us)
}
