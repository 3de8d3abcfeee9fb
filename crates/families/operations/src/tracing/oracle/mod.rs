//! Follows every request through the services, and compares that with the traces in the collector.

mod coverage;
mod percentile;
mod truth;
mod unanswered;

use check::{At, Board, Names, Oracle, Property, Reason, Verdict};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Outcome, Record, World};

use super::collector::TRACES_MAX;
use super::{CLIENT, COLLECTOR, Collector, FIRST_SERVICE, Msg, Node, Note, Span, Status, position, service_at};
use coverage::Coverage;
use percentile::Percentiles;
pub(super) use truth::{Fate, Truth, Visit};
use unanswered::Unanswered;

pub(super) const CONNECTED: Property =
    Property::always("connected-trace", "Connected Trace", "Each span is a child of its caller’s span");
pub(super) const ALL_OR_NONE: Property =
    Property::always("all-or-none-sampled", "All or None Sampled", "Sampling keeps all spans of a trace, or none");
pub(super) const TRUE_PERCENTILE: Property =
    Property::always("true-percentile", "True Percentile", "The reported p99 is that of all calls, within one bucket");
pub(super) const ERROR_TRACED: Property =
    Property::sometimes("error-traced", "Traced Error", "A failed request has a complete trace");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [CONNECTED, ALL_OR_NONE, TRUE_PERCENTILE, ERROR_TRACED];

/// The number of requests that stay after they have finished.
const FINISHED_KEPT: u64 = 32;
/// The most requests that are followed at once.
const FOLLOWED_MAX: usize = 4_096;

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct TracingMetrics {
    pub requests: u64,
    /// Requests that are still in progress, or whose answer will never come.
    pub unanswered: u64,
    /// Requests for which the client got an error.
    pub errors: u64,
    /// Requests for which the collector has kept every span that they produced, under one trace id.
    pub complete_traces: u64,
    /// Failed requests with a complete trace.
    pub errors_traced: u64,
    pub spans_exported: u64,
    pub spans_kept: u64,
    /// The collector's figure.
    pub reported_p99_us: u64,
    /// The p99 of all calls, reported or not. [`TracingOracle::all_metrics`] computes it.
    pub true_p99_us: u64,
}

#[derive(Clone, Debug)]
pub(super) struct TracingOracle {
    board: Board,
    services: usize,
    spans_received: u64,
    unanswered: Unanswered,
    coverage: Coverage,
    pub requests: Map<u64, Truth>,
    /// The requests that settled in the last step.
    pub just_settled: Vec<u64>,
    pub percentiles: Percentiles,
    pub metrics: TracingMetrics,
}

impl Observer<Node> for TracingOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.just_settled.clear();
        self.coverage.advance(at.time_us);
        for (node, note) in record.noted() {
            self.on_note(at, node, note, world);
        }
        // A service exports in the step that ends a span or fires its timer.
        let acts = matches!(record.event, Event::Deliver { .. } | Event::Timer { .. });
        if acts && let Some(service) = record.event.node().filter(|&node| node >= FIRST_SERVICE) {
            self.on_exports(at, service, record, world);
        }
        for outcome in &record.outcomes {
            if let Outcome::Lost { id, msg: Msg::Span(span), .. } = outcome {
                self.on_span_lost(at, id.from, span);
            }
        }
        match &record.event {
            Event::Deliver { id, msg } => self.on_deliver(at, (id.from, id.to), msg, record.cause, world),
            Event::Vanish { id, msg: Msg::Span(span) } => self.on_span_lost(at, id.from, span),
            Event::Command(Command::Crash(node) | Command::RemoveNode(node)) => self.on_crash(at, *node),
            _ => {}
        }
        self.metrics.reported_p99_us = collector(world).map_or(0, |collector| collector.p99_us);
    }
}

impl Oracle<Node> for TracingOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        let mut verdicts = self.board.verdicts(now_us, |property| match *property {
            CONNECTED => format!("{} spans received", self.spans_received),
            ALL_OR_NONE => format!("{} complete traces", self.metrics.complete_traces),
            _ => String::new(),
        });
        if let Some(why) = self.suspension(&TRUE_PERCENTILE)
            && let Some(verdict) = verdicts.iter_mut().find(|verdict| verdict.property == TRUE_PERCENTILE)
        {
            (verdict.status, verdict.basis) = (check::Status::Pending, why.to_owned());
        }
        verdicts
    }

    /// A concession on the board is final, but a gap in the reports ends when they arrive.
    fn suspension(&self, property: &Property) -> Option<&'static str> {
        if *property == TRUE_PERCENTILE && self.board.evidence(property).is_none() {
            return self.coverage.gap();
        }
        self.board.suspension(property)
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

impl TracingOracle {
    pub fn new(names: Names, services: u32) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            services: services as usize,
            spans_received: 0,
            unanswered: Unanswered::default(),
            coverage: Coverage::default(),
            requests: Map::new(),
            just_settled: Vec::new(),
            percentiles: Percentiles::default(),
            metrics: TracingMetrics::default(),
        }
    }

    pub fn all_metrics(&self) -> TracingMetrics {
        TracingMetrics { true_p99_us: self.percentiles.true_us(), ..self.metrics }
    }

    /// The work has no other effect in this model, so the notes on spans are the ground truth.
    fn on_note(&mut self, at: At, node: NodeId, note: &Note, world: &World<Node>) {
        match *note {
            Note::Sent(request) => self.on_sent(request.number),
            Note::SpanStarted { request, context } => {
                let Some(truth) = self.requests.get_mut(&request) else { return };
                if truth.visits.len() == position(node) {
                    let (step, start_us, status) = (at.step, at.time_us, Status::Ok);
                    truth.visits.push(Visit { context, step, start_us, end_us: None, status, fate: Fate::Open });
                    self.count_trace(at, request);
                } else {
                    truth.is_repeated = true;
                }
            }
            Note::SpanEnded { span } => {
                self.percentiles.record(node, span.duration_us);
                self.coverage.on_call(node);
                if let Some(visit) = self.visit(node, &span) {
                    (visit.end_us, visit.status, visit.fate) = (Some(at.time_us), span.status, Fate::NotSampled);
                }
            }
            Note::Decided { request, has_error, .. } => {
                let (Some(truth), Some(collector)) = (self.requests.get_mut(&request), collector(world)) else {
                    return;
                };
                truth.is_kept_for_error |= has_error;
                for visit in truth.visits.iter_mut().filter(|visit| visit.fate == Fate::Buffered) {
                    visit.fate = visit.fate_at(collector);
                    self.metrics.spans_kept += u64::from(visit.fate == Fate::Kept);
                }
                self.judge(at, request);
            }
        }
    }

    fn on_sent(&mut self, number: u64) {
        self.metrics.requests += 1;
        self.metrics.unanswered += 1;
        self.unanswered.insert(number);
        self.requests.insert(number, Truth { number, spans_before: self.spans_received, ..Truth::default() });
        if number.is_multiple_of(FINISHED_KEPT) {
            // After a timeout, a call can still reach the later services.
            let is_finished = |truth: &Truth| truth.visits.len() == self.services && truth.is_at_rest();
            self.requests.retain(|&older, truth| !is_finished(truth) || older + FINISHED_KEPT > number);
        }
        if self.requests.len() > FOLLOWED_MAX {
            self.requests.pop_first();
        }
    }

    fn on_exports(&mut self, at: At, service: NodeId, record: &Record<Node>, world: &World<Node>) {
        for (_, msg) in record.sent(world).filter(|(id, _)| id.copy == 0) {
            match msg {
                Msg::Span(span) => {
                    self.metrics.spans_exported += 1;
                    if let Some(visit) = self.visit(service, span) {
                        visit.fate = Fate::InTransit;
                    }
                }
                Msg::Report(report) => {
                    self.coverage.on_report_sent(service);
                    self.percentiles.check_sent(&mut self.board, at, service, report);
                }
                _ => {}
            }
        }
        for note in record.notes() {
            if let Note::SpanEnded { span } = note {
                self.judge(at, span.request);
            }
        }
    }

    fn on_deliver(&mut self, at: At, (from, to): (NodeId, NodeId), msg: &Msg, cause: Option<u64>, world: &World<Node>) {
        match (msg, collector(world)) {
            (&Msg::Reply { request, status }, _) if to == CLIENT => self.on_answer(at, request, status),
            (Msg::Span(span), Some(collector)) => {
                self.spans_received += 1;
                self.check_connected(at, from, span);
                if let Some(visit) = self.visit(from, span).filter(|it| matches!(it.fate, Fate::InTransit | Fate::Lost))
                {
                    let fate = visit.fate_at(collector);
                    visit.fate = fate;
                    self.metrics.spans_kept += u64::from(fate == Fate::Kept);
                    self.judge(at, span.request);
                }
            }
            (Msg::Report(report), Some(collector)) => {
                self.percentiles.deliver(from, report);
                self.coverage.on_report_delivered(from, report.latencies.count());
                self.percentiles.check_reported(&mut self.board, at, collector.p99_us, cause);
            }
            _ => {}
        }
    }

    fn on_answer(&mut self, at: At, request: u64, status: Status) {
        if !self.unanswered.remove(request) {
            return;
        }
        self.metrics.unanswered -= 1;
        self.metrics.errors += u64::from(status != Status::Ok);
        if let Some(truth) = self.requests.get_mut(&request) {
            truth.answer = Some(status);
            self.judge(at, request);
        }
    }

    fn on_span_lost(&mut self, at: At, service: NodeId, span: &Span) {
        if let Some(visit) = self.visit(service, span).filter(|visit| visit.fate == Fate::InTransit) {
            visit.fate = Fate::Lost;
            self.judge(at, span.request);
        }
    }

    /// A service loses its open spans, and the collector its buffered ones.
    fn on_crash(&mut self, at: At, node: NodeId) {
        self.percentiles.on_crash(node);
        self.coverage.on_crash(node);
        if node == COLLECTOR && self.metrics.spans_kept > 0 {
            let reason = |names: &Names| Reason::new(format!("{} lost its traces", names.of(node))).blames([node]);
            self.board.concede_with(&ALL_OR_NONE, at, "the collector has crashed", reason);
        }
        let mut affected = Vec::new();
        for truth in self.requests.values_mut() {
            truth.saw_collector_crash |= node == COLLECTOR;
            for (index, visit) in truth.visits.iter_mut().enumerate() {
                let holder = if visit.fate == Fate::Open { service_at(index) } else { COLLECTOR };
                if holder == node && matches!(visit.fate, Fate::Open | Fate::Buffered) {
                    if visit.fate == Fate::Open {
                        (visit.end_us, visit.status) = (Some(at.time_us), Status::Error);
                    }
                    visit.fate = Fate::Lost;
                    affected.push(truth.number);
                }
            }
        }
        for request in affected {
            self.judge(at, request);
        }
    }

    /// Finds the visit that a span describes.
    fn visit(&mut self, service: NodeId, span: &Span) -> Option<&mut Visit> {
        let visit = self.requests.get_mut(&span.request)?.visits.get_mut(position(service))?;
        (visit.context.span_id == span.context.span_id).then_some(visit)
    }

    fn check_connected(&mut self, at: At, service: NodeId, span: &Span) {
        let Some(truth) = self.requests.get(&span.request).filter(|truth| !truth.is_repeated) else { return };
        let Some(index) = position(service).checked_sub(1) else { return };
        let Some(callers) = truth.visits.get(index) else { return };
        let parent_id = span.parent.map(|parent| parent.span_id);
        if span.context.trace_id != callers.context.trace_id || parent_id != Some(callers.context.span_id) {
            let caller = service_at(index);
            self.board.violate_with(&CONNECTED, at, |names| {
                let (from, to, request) = (names.of(caller), names.of(service), span.request);
                Reason::new(format!("{from} called {to} for request {request}, but the span of {to} is not its child"))
                    .blames([caller])
                    .involves([service])
                    .cites(truth.visits.iter().skip(index).take(2).map(|visit| visit.step))
            });
        }
    }

    /// Judges and counts a request after one of its spans has moved on.
    fn judge(&mut self, at: At, request: u64) {
        self.check_all_or_none(at, request);
        let Some(truth) = self.requests.get_mut(&request) else { return };
        if !truth.is_settled && truth.is_at_rest() {
            truth.is_settled = true;
            self.just_settled.push(request);
        }
        self.count_trace(at, request);
    }

    /// Updates a request's part in the counts. After a timeout, a late call can make a complete trace incomplete again.
    fn count_trace(&mut self, at: At, request: u64) {
        let Some(truth) = self.requests.get_mut(&request) else { return };
        self.metrics.complete_traces -= u64::from(truth.is_complete);
        self.metrics.errors_traced -= u64::from(truth.is_traced_error);
        truth.is_complete = truth.has_complete_trace();
        truth.is_traced_error = truth.is_complete && truth.has_failed();
        self.metrics.complete_traces += u64::from(truth.is_complete);
        if truth.is_traced_error {
            self.metrics.errors_traced += 1;
            self.board.see(&ERROR_TRACED, at, |_| format!("request {request} failed, and its trace is complete"));
        }
    }

    fn check_all_or_none(&mut self, at: At, request: u64) {
        let Some(truth) = self.requests.get(&request).filter(|truth| !truth.is_repeated) else { return };
        let reason = |names: &Names, (kept, missing): (usize, usize)| {
            let culprit = if truth.visits[missing].fate == Fate::Dropped { COLLECTOR } else { service_at(missing) };
            let (has, lacks) = (names.of(service_at(kept)), names.of(service_at(missing)));
            Reason::new(format!("the trace of request {request} has the span of {has}, but not that of {lacks}"))
                .blames([culprit])
                .involves([service_at(kept)])
                .cites([kept.min(missing), kept.max(missing)].map(|index| truth.visits[index].step))
        };
        // Each span opens at most one trace, so fewer spans than this cannot push a decision out of memory.
        let may_have_forgotten =
            truth.saw_collector_crash || self.spans_received - truth.spans_before > TRACES_MAX as u64;
        let sampled_out: &[Fate] =
            if may_have_forgotten { &[Fate::NotSampled] } else { &[Fate::NotSampled, Fate::Dropped] };
        if let Some(hole) = truth.hole(sampled_out) {
            self.board.violate_with(&ALL_OR_NONE, at, |names| reason(names, hole));
        } else if let Some(hole) = truth.hole(&[Fate::Lost, Fate::Dropped]) {
            self.board.concede_with(&ALL_OR_NONE, at, "a span was lost or came too late", |names| reason(names, hole));
        }
    }
}

/// Returns the collector, unless it is down.
pub(super) fn collector(world: &World<Node>) -> Option<&Collector> {
    world.node(COLLECTOR).and_then(Node::collector)
}
