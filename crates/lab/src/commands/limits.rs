//! Limits that commands are checked against, and that composed commands must respect.

/// The latest accepted time, in µs: one simulated day.
pub const TIME_US_MAX: u64 = 24 * 3_600 * 1_000_000;

/// The maximum number of commands in a run.
pub const COMMANDS_MAX: usize = 10_000;

/// The maximum number of machines that can be added to a cluster.
pub const ADDED_MAX: u32 = 200;

/// The largest absolute value of a stage coordinate.
pub const FAR: i64 = 100_000;

pub(super) const PPM_MAX: u64 = 1_000_000;
pub(super) const OFFSET_US_MAX: i64 = TIME_US_MAX as i64;
pub(super) const BANDWIDTH_BPS_MAX: u64 = 1_000_000_000_000;

/// The longest latency or disk sync time, in µs.
pub(super) const SPAN_US_MAX: u64 = 3_600 * 1_000_000;
