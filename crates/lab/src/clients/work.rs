//! Units of work, their results, and the totals of a run.

use sim::NodeId;

/// The result of a unit of work, as its client sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Service {
    /// The work was done.
    Served,
    /// A refusal that is the right answer: sold out, over the rate limit. It is neither trouble nor a success.
    Declined,
    /// The work was rolled back, and the client was told so. That is progress for `clients-served`, but trouble for the status.
    Aborted,
    /// A useful but inferior result: a fallback, a partial page.
    Degraded,
    /// An error, a refusal, an empty result or a timeout.
    Failed,
}

impl Service {
    /// [`Served`](Self::Served) or [`Failed`](Self::Failed).
    #[must_use]
    pub const fn served_if(is_useful: bool) -> Self {
        if is_useful { Self::Served } else { Self::Failed }
    }
}

/// One client's work of one kind. Each flow is judged by itself, so that reads do not hide an outage of writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientFlow {
    pub client: NodeId,
    /// A singular noun with a regular plural: "request", "write", "job".
    pub kind: &'static str,
}

/// A unit of work that has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Completion {
    pub flow: ClientFlow,
    pub id: u64,
    pub service: Service,
    /// The time since the client first wanted it, in µs.
    pub latency_us: u64,
}

/// The figures of a whole run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// Includes declined and aborted work.
    pub served: u64,
    pub declined: u64,
    pub aborted: u64,
    pub degraded: u64,
    pub failed: u64,
    pub waiting: u64,
    /// The sum of the latencies of useful results, in µs.
    pub latency_sum_us: u64,
    /// The longest of them, in µs.
    pub latency_max_us: u64,
}

impl Totals {
    /// The number of units that have ended.
    #[must_use]
    pub const fn ended(&self) -> u64 {
        self.served + self.degraded + self.failed
    }

    /// The values in the order of [`METRICS`](super::METRICS).
    pub(crate) fn values(&self) -> [u64; 6] {
        let mean_us = self.latency_sum_us.checked_div(self.served + self.degraded).unwrap_or(0);
        [self.served, self.degraded, self.failed, self.waiting, mean_us / 1_000, self.latency_max_us / 1_000]
    }
}
