//! An instrumented service: it starts a span for each call, propagates the trace context, and exports sampled spans.

use algorithms::bounded::LastN;
use algorithms::traffic::Histogram;
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, bug};

use super::context::{Span, SpanId, Status, TraceId, TraceParent};
use super::{COLLECTOR, Msg, Node, Note, Op, Report, Request, SAMPLING, Sampling, Timer, chance, workload};

/// The most calls in progress. Any more are refused.
const OPEN_MAX: usize = 4_096;
const LOG_LINES: usize = 8;
const REPORT_INTERVAL_US: u64 = 1_000_000;

/// A call in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct OpenCall {
    caller: NodeId,
    request: Request,
    pub span: Span,
    /// The reading of the monotonic clock, which durations are measured with.
    since_us: u64,
    /// The deadline of the call to the next service, once that is made.
    deadline_us: Option<u64>,
}

/// An error in a service's log. The trace id ties it to the other services' lines, and to the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct LogLine {
    pub time_us: u64,
    pub trace_id: TraceId,
    pub status: Status,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Service {
    /// The calls in progress, by request number.
    pub open: Map<u64, OpenCall>,
    pub latencies: Histogram,
    pub log: LastN<LogLine, LOG_LINES>,
    has_timeout_timer: bool,
}

impl Actor<Node> for Service {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        fx.set_timer(Timer::Report, REPORT_INTERVAL_US);
        Self::default()
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Call { request, traceparent } => self.start_span(from, request, traceparent, fx),
            Msg::Reply { request, status: Status::Ok } => self.end_span(request, Status::Ok, fx),
            Msg::Reply { request, .. } => self.end_span(request, Status::Error, fx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Work(request) => self.call_next(request, fx),
            Timer::Timeout => self.expire_calls(fx),
            _ => self.report(fx),
        }
    }

    fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Node>) {
        fx.reply(id, ());
    }
}

impl Service {
    fn start_span(&mut self, caller: NodeId, request: Request, parent: Option<TraceParent>, fx: &mut Fx<'_, Node>) {
        let number = request.number;
        if self.open.contains_key(&number) {
            return;
        }
        if self.open.len() == OPEN_MAX {
            return fx.send(caller, Msg::Reply { request: number, status: Status::Error });
        }
        let (trace_id, sampled) = match parent {
            // The caller has made its decision, but this service ignores it.
            Some(parent) if bug!(fx, each_decides) => (parent.trace_id, should_sample(fx)),
            Some(parent) => (parent.trace_id, parent.sampled),
            None => (TraceId::random(fx), should_sample(fx)),
        };
        let context = TraceParent { trace_id, span_id: SpanId::random(fx), sampled };
        let span =
            Span { context, parent, request: number, start_us: fx.wall_us(), duration_us: 0, status: Status::Ok };
        self.open.insert(number, OpenCall { caller, request, span, since_us: fx.monotonic_us(), deadline_us: None });
        fx.note(Note::SpanStarted { request: number, context });
        let work_us = workload::work_us(fx);
        fx.set_timer(Timer::Work(number), work_us);
    }

    /// Passes a request on, with this span as the parent. The last service answers instead.
    fn call_next(&mut self, number: u64, fx: &mut Fx<'_, Node>) {
        let Some(call) = self.open.get_mut(&number) else { return };
        let Some(next) = fx.config().next_service(fx.me()) else {
            let status = workload::outcome(call.request, fx);
            return self.end_span(number, status, fx);
        };
        let mut traceparent = Some(call.span.context);
        if bug!(fx, drops_context) && fx.me() == fx.config().middle_service() {
            // Without the header, the next service takes the call for a new request.
            traceparent = None;
        }
        fx.send(next, Msg::Call { request: call.request, traceparent });
        call.deadline_us = Some(fx.monotonic_us() + fx.config().timeout_us);
        if !self.has_timeout_timer {
            self.has_timeout_timer = true;
            fx.set_timer(Timer::Timeout, fx.config().timeout_us);
        }
    }

    /// Answers the caller. Every call is measured and every error is logged, but only a sampled span is exported.
    fn end_span(&mut self, request: u64, status: Status, fx: &mut Fx<'_, Node>) {
        let Some(call) = self.open.remove(&request) else { return };
        let span = Span { duration_us: fx.monotonic_us() - call.since_us, status, ..call.span };
        fx.note(Note::SpanEnded { span });
        fx.send(call.caller, Msg::Reply { request, status });
        self.latencies.record(span.duration_us);
        if span.is_error() {
            self.log.push(LogLine { time_us: fx.wall_us(), trace_id: span.context.trace_id, status });
        }
        if span.context.sampled {
            fx.send(COLLECTOR, Msg::Span(span));
        }
    }

    fn expire_calls(&mut self, fx: &mut Fx<'_, Node>) {
        let now_us = fx.monotonic_us();
        let overdue = self.open.values().filter(|call| call.deadline_us.is_some_and(|due_us| due_us <= now_us));
        for request in overdue.map(|call| call.request.number).collect::<Vec<_>>() {
            self.end_span(request, Status::TimedOut, fx);
        }
        let next_us = self.open.values().filter_map(|call| call.deadline_us).min();
        self.has_timeout_timer = next_us.is_some();
        if let Some(next_us) = next_us {
            fx.set_timer(Timer::Timeout, next_us - now_us);
        }
    }

    /// Reports are cumulative, so the next one makes up for one that is lost.
    fn report(&self, fx: &mut Fx<'_, Node>) {
        if self.latencies.count() > 0 {
            let report = Report { incarnation: fx.incarnation(), latencies: self.latencies.clone() };
            fx.send(COLLECTOR, Msg::Report(report));
        }
        fx.set_timer(Timer::Report, REPORT_INTERVAL_US);
    }
}

/// Decides at the start of a trace, when the outcome is still unknown. Tail sampling needs every span at the collector.
fn should_sample(fx: &mut Fx<'_, Node>) -> bool {
    match fx.config().sampling {
        Sampling::Head => chance(SAMPLING, fx.config().sample_percent, fx),
        Sampling::Tail => true,
    }
}
