//! A bounded history of spans per lane, for a scene's [`Lanes`].

mod pauses;

use std::collections::VecDeque;

use view::scene::{Lane, Lanes, Span, SpanState};

pub use pauses::Pauses;

/// The number of spans that a lane keeps. Older ones are forgotten.
const MAX_SPANS: usize = 128;

/// The finished spans of each lane, followed by its running span, if any. Times are simulated µs and never decrease.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Gantt {
    lanes: Vec<VecDeque<Span>>,
}

impl Gantt {
    /// Ends a lane's running span and starts another, unless the running one has the same state, text and hue.
    /// Lanes are created as needed.
    pub fn set(&mut self, lane: usize, at_us: u64, state: SpanState, text: &str, hue: Option<u32>) {
        if self.lanes.len() <= lane {
            self.lanes.resize_with(lane + 1, VecDeque::new);
        }
        if self.running(lane).is_some_and(|span| span.state == state && span.text == text && span.hue == hue) {
            return;
        }
        self.end(lane, at_us);
        let spans = &mut self.lanes[lane];
        if spans.len() == MAX_SPANS {
            spans.pop_front();
        }
        spans.push_back(Span { from: at_us, until: u64::MAX, text: text.to_owned(), hue, state, running: true });
    }

    /// Ends a lane's running span, if any. A span that took no time is dropped.
    pub fn end(&mut self, lane: usize, at_us: u64) {
        let Some(spans) = self.lanes.get_mut(lane) else { return };
        if let Some(span) = spans.pop_back_if(|span| span.running)
            && span.from < at_us
        {
            spans.push_back(Span { until: at_us, running: false, ..span });
        }
    }

    /// Ends all running spans.
    pub fn end_all(&mut self, at_us: u64) {
        for lane in 0..self.lanes.len() {
            self.end(lane, at_us);
        }
    }

    /// Returns a lane's spans, oldest first. A running span lasts until `u64::MAX`.
    pub fn spans(&self, lane: usize) -> impl DoubleEndedIterator<Item = &Span> {
        self.lanes.get(lane).into_iter().flatten()
    }

    /// Returns a lane's running span.
    pub fn running(&self, lane: usize) -> Option<&Span> {
        self.spans(lane).next_back().filter(|span| span.running)
    }

    /// Returns a chart of a fixed window, with one row for each pair of a lane and its label. The axis shows the
    /// window's ends as times since `origin_us`, the start of the job.
    pub fn fixed(&self, rows: impl IntoIterator<Item = (usize, String)>, window: (u64, u64), origin_us: u64) -> Lanes {
        let is_visible = |span: &&Span| span.until > window.0 && span.from < window.1;
        let row = |(lane, label)| Lane { label, spans: self.spans(lane).filter(is_visible).cloned().collect() };
        let label = |at_us: u64| format!("{} ms", at_us.saturating_sub(origin_us) / 1_000);
        let axis = (label(window.0), label(window.1));
        Lanes { window, axis, lanes: rows.into_iter().map(row).collect(), marker: None }
    }

    /// Returns a chart of a window of `width_us` that starts at `origin_us` and slides along once `now_us` nears its
    /// end. It slides in tenths of its width, which leaves the running spans room to grow between steps.
    pub fn sliding(
        &self,
        rows: impl IntoIterator<Item = (usize, String)>,
        now_us: u64,
        width_us: u64,
        origin_us: u64,
    ) -> Lanes {
        let step_us = (width_us / 10).max(1);
        let start_us = origin_us + (now_us.saturating_sub(origin_us) / step_us).saturating_sub(8) * step_us;
        self.fixed(rows, (start_us, start_us + width_us), origin_us)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_and_empty_spans_are_not_recorded() {
        let mut gantt = Gantt::default();
        for (at_us, state) in [(0, SpanState::Idle), (0, SpanState::Working), (5, SpanState::Working)] {
            gantt.set(1, at_us, state, "a", None);
        }
        gantt.set(1, 10, SpanState::Blocked, "a", None);
        assert_eq!(gantt.running(1).map(|span| span.from), Some(10));
        gantt.end_all(30);
        let spans: Vec<_> = gantt.spans(1).map(|span| (span.from, span.until, span.state)).collect();
        assert_eq!(spans, [(0, 10, SpanState::Working), (10, 30, SpanState::Blocked)]);
        assert_eq!((gantt.running(1), gantt.running(7)), (None, None));
    }

    #[test]
    fn history_is_bounded_and_the_window_follows_the_present() {
        let mut gantt = Gantt::default();
        for item in 0..1_000 {
            gantt.set(0, item * 1_000, SpanState::Working, &item.to_string(), None);
        }
        assert_eq!(gantt.spans(0).count(), MAX_SPANS);
        let chart = gantt.sliding([(0, "worker".to_owned())], 999_000, 10_000, 0);
        assert_eq!((chart.window, chart.lanes[0].spans.len()), ((991_000, 1_001_000), 9));
        assert_eq!(gantt.sliding([], 3_000, 10_000, 2_000).window, (2_000, 12_000));
    }
}
