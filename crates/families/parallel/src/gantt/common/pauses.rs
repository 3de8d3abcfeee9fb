//! The periods in which machines were paused, so that a chart does not draw them as work.

use algorithms::bounded::LastN;
use sim::{NodeId, Protocol, World};
use view::scene::{Lane, Span, SpanState};

/// The number of pauses that are kept. Older ones are forgotten.
const MAX_PAUSES: usize = 64;
/// The end of a pause or a span that is still going on.
const OPEN: u64 = u64::MAX;

#[derive(Clone, Copy, Debug)]
struct Pause {
    node: NodeId,
    from_us: u64,
    until_us: u64,
}

/// The latest pauses, oldest first.
#[derive(Clone, Debug, Default)]
pub struct Pauses(LastN<Pause, MAX_PAUSES>);

impl Pauses {
    /// Call this after every step.
    pub fn observe<P: Protocol>(&mut self, world: &World<P>, now_us: u64) {
        for node in world.node_ids() {
            let open = self.0.iter_mut().find(|pause| pause.node == node && pause.until_us == OPEN);
            match (open, world.is_paused(node)) {
                (Some(pause), false) => pause.until_us = now_us,
                (None, true) => _ = self.0.push(Pause { node, from_us: now_us, until_us: OPEN }),
                _ => {}
            }
        }
    }

    /// Replaces whatever a lane shows during its machine's pauses with a span that says so.
    pub fn mark(&self, node: NodeId, lane: &mut Lane) {
        for pause in self.0.iter().filter(|pause| pause.node == node && pause.from_us < pause.until_us) {
            pause.mark(lane);
        }
    }
}

impl Pause {
    fn mark(&self, lane: &mut Lane) {
        let actual = || lane.spans.iter().filter(|span| span.state != SpanState::Next);
        let first_us = actual().map(|span| span.from).min().unwrap_or(OPEN);
        let last_us = actual().map(|span| if span.running { OPEN } else { span.until }).max().unwrap_or(0);
        let from = self.from_us.max(first_us);
        let until = self.until_us.min(last_us);
        if from >= until {
            return;
        }

        // Planned work goes first, so that it lies under all other spans.
        let mut before: Vec<Span> = lane.spans.extract_if(.., |span| span.state == SpanState::Next).collect();
        let mut after = Vec::new();
        for span in std::mem::take(&mut lane.spans) {
            let rest = Span { from: span.from.max(until), ..span.clone() };
            let has_rest = rest.from < rest.until;
            if span.from < from {
                // The text may be an outcome, so it goes on the last part.
                let text = if has_rest { String::new() } else { span.text };
                before.push(Span { until: span.until.min(from), text, running: false, ..span });
            }
            if has_rest {
                after.push(rest);
            }
        }

        let text = "paused".to_owned();
        let paused = Span { from, until, text, hue: None, state: SpanState::Idle, running: until == OPEN };
        lane.spans = before.into_iter().chain([paused]).chain(after).collect();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Marks a pause in a lane with these tasks, and returns its spans.
    fn marked(tasks: &[(u64, u64)], (from_us, until_us): (u64, u64)) -> Vec<(u64, u64, String, bool)> {
        let task = |&(from, until)| Span { from, until, text: "a".into(), running: until == OPEN, ..Span::default() };
        let mut lane = Lane { label: String::new(), spans: tasks.iter().map(task).collect() };
        Pause { node: NodeId(0), from_us, until_us }.mark(&mut lane);
        lane.spans.into_iter().map(|span| (span.from, span.until, span.text, span.running)).collect()
    }

    fn span(from: u64, until: u64, text: &str) -> (u64, u64, String, bool) {
        (from, until, text.to_owned(), until == OPEN)
    }

    #[test]
    fn a_pause_splits_a_task() {
        assert_eq!(marked(&[(0, 30)], (10, 20)), [span(0, 10, ""), span(10, 20, "paused"), span(20, 30, "a")]);
        assert_eq!(marked(&[(0, OPEN)], (10, 20)), [span(0, 10, ""), span(10, 20, "paused"), span(20, OPEN, "a")]);
    }

    #[test]
    fn an_open_pause_grows_in_place_of_the_running_task() {
        assert_eq!(marked(&[(0, OPEN)], (10, OPEN)), [span(0, 10, "a"), span(10, OPEN, "paused")]);
    }

    #[test]
    fn a_pause_fills_the_gap_between_two_tasks() {
        let expected = [span(0, 10, "a"), span(10, 20, "paused"), span(20, 30, "a")];
        assert_eq!(marked(&[(0, 15), (20, 30)], (10, 20)), expected);
    }

    #[test]
    fn planned_work_does_not_cover_the_work_before_a_pause() {
        let work = Span { until: 30, running: true, ..Span::default() };
        let plan = Span { until: 30, state: SpanState::Next, ..Span::default() };
        let mut lane = Lane { label: String::new(), spans: vec![work, plan] };
        Pause { node: NodeId(0), from_us: 10, until_us: OPEN }.mark(&mut lane);

        let states: Vec<SpanState> = lane.spans.iter().map(|span| span.state).collect();
        assert_eq!(states, [SpanState::Next, SpanState::Working, SpanState::Idle]);
    }

    #[test]
    fn a_lane_that_has_ended_or_not_begun_shows_no_pause() {
        assert_eq!(marked(&[(0, 10)], (10, 20)), [span(0, 10, "a")]);
        assert_eq!(marked(&[(20, 30)], (10, 20)), [span(20, 30, "a")]);
        assert_eq!(marked(&[], (10, OPEN)), []);
    }
}
