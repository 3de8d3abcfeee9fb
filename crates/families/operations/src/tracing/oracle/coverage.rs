//! Tracks whether the reports at the collector cover all calls.

use algorithms::bounded::LastN;
use sim::{Map, NodeId};

use crate::tracing::COLLECTOR;

/// The longest time from the end of a call until a report of it reaches the collector.
const REPORT_DUE_US: u64 = 3_000_000;

/// The calls between two reports of a service.
#[derive(Clone, Copy, Debug)]
struct Batch {
    calls_before: u64,
    since_us: u64,
}

#[derive(Clone, Debug, Default)]
struct Calls {
    count: u64,
    /// The count in the last report that was sent.
    sent: u64,
    undelivered: LastN<Batch, 16>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Coverage {
    services: Map<NodeId, Calls>,
    has_lost_histogram: bool,
    now_us: u64,
}

impl Coverage {
    pub const fn advance(&mut self, now_us: u64) {
        self.now_us = now_us;
    }

    pub fn on_call(&mut self, service: NodeId) {
        let calls = self.services.entry(service).or_default();
        if calls.count == calls.sent {
            calls.undelivered.push(Batch { calls_before: calls.count, since_us: self.now_us });
        }
        calls.count += 1;
    }

    pub fn on_report_sent(&mut self, service: NodeId) {
        let calls = self.services.entry(service).or_default();
        calls.sent = calls.count;
    }

    pub fn on_report_delivered(&mut self, service: NodeId, count: u64) {
        self.services.entry(service).or_default().undelivered.retain(|batch| batch.calls_before >= count);
    }

    pub fn on_crash(&mut self, node: NodeId) {
        self.has_lost_histogram |= self.services.contains_key(&node);
        if node == COLLECTOR {
            for calls in self.services.values_mut() {
                calls.undelivered.push(Batch { calls_before: 0, since_us: self.now_us });
            }
        }
    }

    /// Returns the reason why the collector cannot know the p99 of all calls, if there is one.
    pub fn gap(&self) -> Option<&'static str> {
        if self.has_lost_histogram {
            return Some("a service has lost its histogram in a crash");
        }
        let mut oldest = self.services.values().filter_map(|calls| calls.undelivered.front());
        oldest.any(|batch| batch.since_us + REPORT_DUE_US < self.now_us).then_some("latency reports are missing")
    }
}
