//! Measures every call independently, and compares the collector's p99 with that of the measurements.

use algorithms::traffic::Histogram;
use check::{At, Board, Reason};
use sim::{Map, NodeId};

use super::TRUE_PERCENTILE;
use crate::tracing::{COLLECTOR, P99, Report};

#[derive(Clone, Debug, Default)]
pub(in crate::tracing) struct Percentiles {
    /// The durations of each service's calls since it started.
    measured: Map<NodeId, Histogram>,
    /// The newest report from each service that has reached the collector since it started.
    delivered: Map<NodeId, Report>,
    /// The durations of all calls, reported or not.
    all: Histogram,
    /// The p99 of the delivered reports.
    pub merged_us: u64,
    /// Whether the collector's figure is off at present.
    pub is_wrong: bool,
}

impl Percentiles {
    pub(super) fn record(&mut self, service: NodeId, duration_us: u64) {
        self.measured.entry(service).or_default().record(duration_us);
        self.all.record(duration_us);
    }

    /// Returns the p99 of all calls.
    pub(super) fn true_us(&self) -> u64 {
        self.all.quantile(P99).unwrap_or(0)
    }

    pub(super) fn on_crash(&mut self, node: NodeId) {
        self.measured.remove(&node);
        if node == COLLECTOR {
            (self.delivered, self.merged_us, self.is_wrong) = (Map::new(), 0, false);
        }
    }

    pub(super) fn check_sent(&self, board: &mut Board, at: At, service: NodeId, report: &Report) {
        if self.measured.get(&service) != Some(&report.latencies) {
            board.violate_with(&TRUE_PERCENTILE, at, |names| {
                Reason::new(format!("{} reports a histogram that differs from its calls", names.of(service)))
                    .blames([service])
            });
        }
    }

    /// Takes in a report that has reached the collector.
    pub(super) fn deliver(&mut self, service: NodeId, report: &Report) {
        if self.delivered.get(&service).is_none_or(|latest| latest.version() < report.version()) {
            self.delivered.insert(service, report.clone());
            let mut merged = Histogram::new();
            for report in self.delivered.values() {
                merged.merge(&report.latencies);
            }
            self.merged_us = merged.quantile(P99).unwrap_or(0);
        }
    }

    pub(super) fn check_reported(&mut self, board: &mut Board, at: At, reported_us: u64, cause: Option<u64>) {
        let true_us = self.merged_us;
        self.is_wrong = reported_us.abs_diff(true_us) > bucket_width(true_us);
        if self.is_wrong {
            board.violate_with(&TRUE_PERCENTILE, at, |names| {
                let (collector, reported_ms, true_ms) = (names.of(COLLECTOR), reported_us / 1000, true_us / 1000);
                Reason::new(format!("{collector} reports a p99 of {reported_ms} ms, but the calls have {true_ms} ms"))
                    .blames([COLLECTOR])
                    .cites(cause)
            });
        }
    }
}

fn bucket_width(value: u64) -> u64 {
    let mut histogram = Histogram::new();
    histogram.record(value);
    histogram.buckets().map(|(from, until, _)| until - from).sum()
}
