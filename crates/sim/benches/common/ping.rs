//! The parameters of the ping workload, for the engine and for the simulators in `tools/peers`.

/// Cluster sizes.
pub const NODES: [u32; 3] = [5, 50, 500];
/// Messages that each node keeps in flight.
pub const WINDOW: u64 = 4;
/// Messages that each run delivers.
pub const MESSAGES: u64 = 200_000;
/// The range of one-way latencies, in µs.
pub const LATENCY_US: (u64, u64) = (5_000, 15_000);

/// Prints the throughput of a simulator that delivered all messages in `ms`.
pub fn report(nodes: u32, name: &str, ms: f64, baseline: &str) {
    crate::measure::row(&format!("ping, {nodes} nodes"), name, MESSAGES as f64 / ms / 1e3, "M msgs/s", baseline);
}
