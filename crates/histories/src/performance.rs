//! Latency and throughput over time, as plain data for plots.

use std::collections::BTreeMap;
use std::ops::Range;

use serde_json::Value;

use crate::Outcome;

/// A completed operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timing {
    /// The time of its invocation.
    pub invoked_us: u64,
    /// The time of its completion, which for a timeout is when the client gave up.
    pub completed_us: u64,
    /// The way it ended.
    pub outcome: Outcome,
}

/// The times of a history's operations and partitions.
#[derive(Clone, Debug, Default)]
pub struct Timings {
    /// The completed operations, in the order of their completion.
    pub operations: Vec<Timing>,
    /// The time of the latest event.
    pub end_us: u64,
    /// The start of each partition, and its end if it has healed.
    partitions_us: Vec<(u64, Option<u64>)>,
    /// The invocation time of each process's open operation.
    open_us: BTreeMap<String, u64>,
}

/// The operations that completed in one interval.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Bucket {
    /// The start of the interval.
    pub from_us: u64,
    /// The number that succeeded.
    pub ok: u64,
    /// The number that certainly had no effect.
    pub failed: u64,
    /// The number with an unknown outcome.
    pub unknown: u64,
    /// The median, 99th percentile and maximum latency of those that succeeded.
    pub latency_us: Option<[u64; 3]>,
}

/// Latency and throughput in equal intervals, from time zero to the end of a history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Series {
    /// The length of each interval: 1, 2 or 5 times a power of ten. A bucket's count divided by it is a throughput.
    pub bucket_us: u64,
    /// The intervals, in order.
    pub buckets: Vec<Bucket>,
}

/// Returns the median, the 99th percentile and the maximum of some ascending latencies.
#[must_use]
pub fn quantiles_us(latencies_us: &[u64]) -> Option<[u64; 3]> {
    let at = |percent: usize| latencies_us[(latencies_us.len() * percent).div_ceil(100) - 1];
    (!latencies_us.is_empty()).then(|| [50, 99, 100].map(at))
}

/// Rounds up to 1, 2 or 5 times a power of ten.
#[must_use]
pub fn round_up(least: u64) -> u64 {
    let power = 10_u64.pow(least.max(1).ilog10());
    [1, 2, 5]
        .into_iter()
        .map(|factor| power.saturating_mul(factor))
        .find(|&round| round >= least)
        .unwrap_or(power.saturating_mul(10))
}

impl Timings {
    /// Records one line of a test's `history.jsonl`. An event without a `time` in nanoseconds is ignored.
    pub fn add(&mut self, event: &Value) {
        let Some(time_us) = event["time"].as_u64().map(|time_ns| time_ns / 1_000) else { return };
        self.end_us = self.end_us.max(time_us);
        let process = event["process"].to_string();
        let outcome = match (event["f"].as_str(), event["type"].as_str()) {
            (Some("start-partition"), _) => return self.partitions_us.push((time_us, None)),
            (Some("stop-partition"), _) => {
                if let Some((_, healed_us)) = self.partitions_us.last_mut() {
                    healed_us.get_or_insert(time_us);
                }
                return;
            }
            (_, Some("invoke")) => {
                self.open_us.insert(process, time_us);
                return;
            }
            (_, Some("ok")) => Outcome::Ok,
            (_, Some("fail")) => Outcome::Failed,
            _ => Outcome::Unknown,
        };
        if let Some(invoked_us) = self.open_us.remove(&process) {
            self.operations.push(Timing { invoked_us: invoked_us.min(time_us), completed_us: time_us, outcome });
        }
    }

    /// Returns the times of the partitions. One that never healed ends with the history.
    pub fn partitions_us(&self) -> impl Iterator<Item = Range<u64>> {
        self.partitions_us.iter().map(|&(from_us, healed_us)| from_us..healed_us.unwrap_or(self.end_us))
    }

    /// Sorts the operations by their completion into at most `buckets_max` intervals.
    #[must_use]
    pub fn series(&self, buckets_max: u64) -> Series {
        let bucket_us = round_up((self.end_us + 1).div_ceil(buckets_max.max(1)));
        let empty = |index| Bucket { from_us: index * bucket_us, ..Bucket::default() };
        let mut buckets: Vec<Bucket> = (0..=self.end_us / bucket_us).map(empty).collect();
        let mut latencies_us = vec![Vec::new(); buckets.len()];
        for timing in &self.operations {
            let index = (timing.completed_us / bucket_us) as usize;
            match timing.outcome {
                Outcome::Ok => latencies_us[index].push(timing.completed_us - timing.invoked_us),
                Outcome::Failed => buckets[index].failed += 1,
                Outcome::Unknown => buckets[index].unknown += 1,
            }
        }
        for (bucket, mut latencies_us) in buckets.iter_mut().zip(latencies_us) {
            latencies_us.sort_unstable();
            (bucket.ok, bucket.latency_us) = (latencies_us.len() as u64, quantiles_us(&latencies_us));
        }
        Series { bucket_us, buckets }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn operations_count_in_the_interval_of_their_completion() {
        let mut timings = Timings::default();
        for (time_ms, process, kind, f) in [
            (100, "c1", "invoke", "read"),
            (200, "c2", "invoke", "write"),
            (210, "c1", "ok", "read"),
            (300, "c1", "invoke", "read"),
            (330, "c1", "ok", "read"),
            (400, "nemesis", "info", "start-partition"),
            (900, "c1", "invoke", "read"),
            (1_500, "nemesis", "info", "stop-partition"),
            (2_000, "c2", "info", "write"),
            (2_100, "nemesis", "info", "start-partition"),
            (2_900, "c1", "fail", "read"),
        ] {
            timings.add(&json!({"process": process, "type": kind, "f": f, "time": time_ms * 1_000_000_u64}));
        }
        let buckets = vec![
            Bucket { ok: 2, latency_us: Some([30_000, 110_000, 110_000]), ..Bucket::default() },
            Bucket { from_us: 1_000_000, ..Bucket::default() },
            Bucket { from_us: 2_000_000, failed: 1, unknown: 1, ..Bucket::default() },
        ];
        assert_eq!(timings.series(4), Series { bucket_us: 1_000_000, buckets });
        assert_eq!(timings.partitions_us().collect::<Vec<_>>(), [400_000..1_500_000, 2_100_000..2_900_000]);
        assert_eq!(Timings::default().series(0).buckets, [Bucket::default()]);
    }
}
