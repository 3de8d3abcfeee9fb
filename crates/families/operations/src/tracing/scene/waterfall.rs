//! Two waterfall charts of the same few requests: the spans that happened, and the spans that the collector has.
//!
//! Each request has a slot of the same width, and its spans are scaled to fill it.

use lab::prelude::*;

use super::request_hue;
use crate::tracing::oracle::{Fate, TracingOracle, Truth, Visit, collector};
use crate::tracing::words::{service_name, status_text};
use crate::tracing::{CLIENT, Collector, Node, Status, service_at};

/// The id of the button.
pub(super) const FAIL: u32 = 0;

/// The index of the collector's chart on the board.
const COLLECTED: usize = 1;
const SLOTS: usize = 4;
/// The distance between slots on the axis, and the part of it that a request fills.
const PITCH: u64 = 1_000;
const FILLED: u64 = 950;
/// The least width of a span.
const WIDTH_MIN: u64 = 25;

/// Returns the latest answered requests and the next one, oldest first. The request in focus stays when it gets too old.
pub(super) fn choose<'a>(oracle: &'a TracingOracle, last_answered: u64, focus: Option<&'a Truth>) -> Vec<&'a Truth> {
    let newest_first = oracle.requests.range(..=last_answered + 1).rev();
    let mut shown: Vec<&Truth> = newest_first.map(|(_, truth)| truth).take(SLOTS).collect();
    if let Some(focus) = focus
        && shown.iter().all(|truth| truth.number != focus.number)
    {
        shown.truncate(SLOTS - 1);
        shown.push(focus);
    }
    shown.reverse();
    shown
}

/// Returns the place of a service's span in the collector's chart.
pub(super) fn place(slot: usize, service: usize) -> Place {
    Place::new(COLLECTED, service, slot as u64 * PITCH + FILLED / 2)
}

/// Returns the hue of a service's span: that of the request, unless the span is in a trace of its own.
pub(super) fn trace_hue(truth: &Truth, service: usize) -> Option<u32> {
    let is_split_off = truth.split().is_some_and(|split| service >= split);
    if is_split_off { hue(4) } else { request_hue(truth.number) }
}

pub(super) fn board(shown: &[&Truth], world: &World<Node>, names: &Names) -> Vec<BoardPart> {
    let lane = |index| Lane { label: service_name(service_at(index), names), spans: Vec::new() };
    let mut happened = Lanes {
        window: (0, (SLOTS as u64 - 1) * PITCH + FILLED),
        axis: ("older".into(), "newer".into()),
        lanes: (0..world.config().services as usize).map(lane).collect(),
        marker: None,
    };
    let mut collected = happened.clone();
    let mut usual_us = 1;
    for (index, truth) in shown.iter().enumerate() {
        let Some(slot) = Slot::new(index, truth, world.time_us(), usual_us) else { continue };
        usual_us = slot.length_us;
        for (service, visit) in truth.visits.iter().enumerate() {
            happened.lanes[service].spans.push(slot.real_span(service, visit));
            collected.lanes[service].spans.extend(slot.collected_span(service, visit, collector(world)));
        }
    }
    let press = Press::new(FAIL, "Send a request that fails").enabled_if(world.is_up(CLIENT));
    vec![
        BoardPart::new("What really happened", Content::Lanes(happened)).button(Button::new("Fail one", press)),
        BoardPart::new("What the collector has", Content::Lanes(collected)),
    ]
}

/// Maps one request's time to its part of the axis.
struct Slot<'a> {
    truth: &'a Truth,
    left: u64,
    start_us: u64,
    length_us: u64,
    now_us: u64,
}

impl<'a> Slot<'a> {
    /// A request in progress is drawn to the scale of `usual_us` until it takes longer than that.
    fn new(index: usize, truth: &'a Truth, now_us: u64, usual_us: u64) -> Option<Self> {
        let root = truth.visits.first()?;
        let end_us = truth.visits.iter().map(|visit| visit.end_us.unwrap_or(now_us)).max()?;
        let length_us = (end_us - root.start_us).max(if root.end_us.is_some() { 1 } else { usual_us });
        Some(Self { truth, left: index as u64 * PITCH, start_us: root.start_us, length_us, now_us })
    }

    fn span(&self, from_us: u64, until_us: u64, state: SpanState, text: impl Into<String>) -> Span {
        let x = |us: u64| us.saturating_sub(self.start_us).min(self.length_us) * FILLED / self.length_us;
        let from = x(from_us).min(FILLED - WIDTH_MIN);
        let until = x(until_us).max(from + WIDTH_MIN);
        Span { from: self.left + from, until: self.left + until, text: text.into(), state, ..Span::default() }
    }

    fn real_span(&self, service: usize, visit: &Visit) -> Span {
        let length_us = visit.end_us.unwrap_or(self.now_us) - visit.start_us;
        self.bar(service, visit, visit.start_us.cast_signed(), length_us)
    }

    /// By a slow clock, a span may start before the run does.
    fn bar(&self, service: usize, visit: &Visit, start_us: i64, length_us: u64) -> Span {
        let from_us = start_us.max(0).cast_unsigned();
        let until_us = length_us.saturating_add_signed(start_us);
        let number = self.truth.number;
        let text = match visit.status {
            Status::Ok if service == 0 => format!("#{number}"),
            Status::Ok if visit.end_us.is_none() => String::new(),
            Status::Ok => duration(length_us),
            _ if service == 0 => format!("#{number} failed"),
            status => status_text(status).into(),
        };
        let state = if visit.status == Status::Ok { SpanState::Working } else { SpanState::Failed };
        Span { hue: request_hue(number), ..self.span(from_us, until_us, state, text) }
    }

    /// Returns a span as the collector has it, by its service's clock, or else a placeholder that says why it has none.
    fn collected_span(&self, service: usize, visit: &Visit, collector: Option<&Collector>) -> Option<Span> {
        let truth = self.truth;
        if let Some(stored) = collector.and_then(|collector| visit.span_at(collector)) {
            let from_us = sim::clock::since_start_us(stored.start_us);
            let mut bar = self.bar(service, visit, from_us, stored.duration_us);
            bar.hue = trace_hue(truth, service);
            if visit.fate == Fate::Buffered {
                (bar.state, bar.text) = (SpanState::Blocked, "buffered".into());
            }
            return Some(bar);
        }
        let has_others = collector.is_some_and(|it| truth.visits.iter().any(|visit| visit.span_at(it).is_some()));
        let (state, text) = match visit.fate {
            Fate::Open | Fate::InTransit => return None,
            _ if has_others => (SpanState::Wasted, "missing"),
            // A trace that is absent as a whole gets one placeholder.
            _ if service > 0 => return None,
            _ if visit.status != Status::Ok => (SpanState::Wasted, "no trace"),
            Fate::NotSampled => (SpanState::Next, "unsampled"),
            Fate::Dropped => (SpanState::Next, "dropped"),
            _ => (SpanState::Wasted, "lost"),
        };
        Some(self.span(visit.start_us, visit.end_us.unwrap_or(self.now_us), state, text))
    }
}
