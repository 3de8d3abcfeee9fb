//! The ground truth about one request: the services that it visited, and the fate of each span.

use crate::tracing::collector::{Collector, Decision};
use crate::tracing::{Span, Status, TraceParent};

/// The place where a span is, or where it ended up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::tracing) enum Fate {
    Open,
    InTransit,
    Buffered,
    Kept,
    /// Its service did not export it.
    NotSampled,
    /// Tail sampling discarded it.
    Dropped,
    /// The network or a crash destroyed it.
    Lost,
}

/// A request's stay in one service, in true time.
#[derive(Clone, Copy, Debug)]
pub(in crate::tracing) struct Visit {
    pub context: TraceParent,
    /// The step that started the span.
    pub step: u64,
    pub start_us: u64,
    pub end_us: Option<u64>,
    pub status: Status,
    pub fate: Fate,
}

impl Visit {
    /// Returns the collector's copy of the span, unless it has none.
    pub fn span_at<'a>(&self, collector: &'a Collector) -> Option<&'a Span> {
        let spans = &collector.traces.get(&self.context.trace_id)?.spans;
        spans.iter().map(|(_, span)| span).find(|span| span.context == self.context)
    }

    /// Reads the fate of a span that has reached the collector from the collector's memory.
    pub(super) fn fate_at(&self, collector: &Collector) -> Fate {
        let decision = collector.traces.get(&self.context.trace_id).map(|trace| trace.decision);
        match (decision, self.span_at(collector)) {
            (None, _) => Fate::Lost,
            (Some(Decision::Pending), Some(_)) => Fate::Buffered,
            (Some(Decision::Keep), Some(_)) => Fate::Kept,
            _ => Fate::Dropped,
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(in crate::tracing) struct Truth {
    pub number: u64,
    /// The first visit to each service, in the order of the chain.
    pub visits: Vec<Visit>,
    /// The answer that the client got.
    pub answer: Option<Status>,
    /// Tail sampling has kept it because of an error.
    pub is_kept_for_error: bool,
    /// The collector has kept every span that it has produced, under one trace id.
    pub is_complete: bool,
    /// It has failed, and its trace is complete.
    pub(super) is_traced_error: bool,
    /// It has been at rest at some time.
    pub is_settled: bool,
    /// A duplicated call made a service handle it twice, so it has no single chain of spans to judge.
    pub is_repeated: bool,
    /// The collector has crashed since it was sent.
    pub(super) saw_collector_crash: bool,
    /// The number of spans that the collector had received when it was sent.
    pub(super) spans_before: u64,
}

impl Truth {
    pub fn has_failed(&self) -> bool {
        self.answer.is_some_and(|status| status != Status::Ok)
    }

    /// The services that a request never reached owe no span.
    pub(super) fn has_complete_trace(&self) -> bool {
        !self.visits.is_empty() && self.visits.iter().all(|visit| visit.fate == Fate::Kept) && self.split().is_none()
    }

    /// Returns whether it has its answer, and none of its spans is still under way.
    pub(super) fn is_at_rest(&self) -> bool {
        let is_under_way = |visit: &Visit| matches!(visit.fate, Fate::Open | Fate::InTransit | Fate::Buffered);
        self.answer.is_some() && !self.visits.iter().any(is_under_way)
    }

    /// Returns the position of the first span with this fate.
    pub fn find(&self, fate: Fate) -> Option<usize> {
        self.visits.iter().position(|visit| visit.fate == fate)
    }

    /// Returns the position of the first span that is not in the root's trace.
    pub fn split(&self) -> Option<usize> {
        let trace_id = self.visits.first()?.context.trace_id;
        self.visits.iter().position(|visit| visit.context.trace_id != trace_id)
    }

    /// Returns the positions of a kept span, and of a span of the same trace that has one of these fates.
    pub fn hole(&self, fates: &[Fate]) -> Option<(usize, usize)> {
        let visits = || self.visits.iter().enumerate();
        visits().filter(|(_, visit)| fates.contains(&visit.fate)).find_map(|(missing, visit)| {
            let is_kept = |other: &Visit| other.fate == Fate::Kept && other.context.trace_id == visit.context.trace_id;
            Some((self.visits.iter().position(is_kept)?, missing))
        })
    }
}
