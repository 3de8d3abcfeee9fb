//! Limits that commands are checked against, and that composed commands must respect.

/// The longest latency or disk sync time, in µs.
pub(crate) const SPAN_US_MAX: u64 = 3_600 * 1_000_000;
