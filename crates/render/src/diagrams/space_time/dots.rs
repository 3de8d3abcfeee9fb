//! Draws the dots of the visible events, and requests their labels.

use view::geometry::Point;
use view::lens::annotation::Dot;
use view::lens::space_time::{Mark, ProcessChange};
use view::narration::Weight;
use view::scene::CallOutcome;
use view::shapes::Anchor;

use super::labels::{LabelRequest, Rank};
use super::strokes::{capsule, dot, ring};
use super::{Class, Highlight, Plot, Viewport, event_key};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill};
use crate::shapes::marks;
use crate::shapes::text::Font;

/// The distance outside the window within which events are still drawn, in pixels.
pub(super) const OVERSCAN: f64 = 12.0;
/// Of two equal dots that are closer than this, one is enough.
const MERGE_DISTANCE: f64 = 1.6;
/// The average distance that a line's events need for routine ones to get labels.
const ROUTINE_LABEL_SPACING: f64 = 90.0;
/// The length that a fold needs for a label.
const LABELED_FOLD_MIN: f64 = 30.0;

impl Plot<'_> {
    pub(super) fn draw_dots(
        &self,
        viewport: &Viewport,
        highlight: &Highlight<'_>,
        paths: &mut [String],
        out: &mut Drawing,
    ) -> Vec<LabelRequest> {
        for &event in highlight.found {
            if (0.0..=viewport.along).contains(&viewport.place(self.moment(event))) {
                ring(&mut paths[Class::Found as usize], self.spot(viewport, event), 10.0);
            }
        }

        let mut painter = DotPainter { plot: self, viewport, highlight, paths, out, requests: Vec::new() };
        for process in 0..self.index.lines.len() {
            painter.draw_process(process);
        }
        painter.requests
    }

    /// The mark that an event shares with others, if it is folded.
    pub(super) fn folded_mark(&self, event: u32) -> Option<&Mark> {
        let folded = self.folded?;
        let mark = &folded.marks[*folded.mark_of.get(event as usize)? as usize];
        (mark.events.len() > 1).then_some(mark)
    }

    fn event_class(&self, number: u32, highlight: &Highlight<'_>) -> Class {
        let event = self.event(number);
        if highlight.picked.contains(&Some(number)) {
            return Class::Picked;
        }
        if event.step > self.now.step {
            return Class::ToCome;
        }
        if let Some(focus) = highlight.focus {
            return if number == focus.event {
                Class::Focus
            } else if focus.past[number as usize] {
                Class::Past
            } else if focus.future[number as usize] {
                Class::Future
            } else {
                Class::Concurrent
            };
        }

        match (event.process_change, event.weight) {
            (ProcessChange::Down, _) => Class::Down,
            (ProcessChange::Up | ProcessChange::Replaced, _) => Class::Up,
            (ProcessChange::Same, Weight::Event | Weight::Milestone)
                if self.is_conversation && self.index.only_receives[number as usize] =>
            {
                Class::Receipt
            }
            (ProcessChange::Same, Weight::Milestone) => Class::Major,
            (ProcessChange::Same, Weight::Event) => Class::Dot,
            (ProcessChange::Same, Weight::Routine) => Class::Routine,
        }
    }

    fn dot_style(&self, event: u32) -> Dot {
        if self.has_bubble(event) { Dot::From(self.event(event).process) } else { self.event(event).dot() }
    }

    fn label_rank(&self, event: u32, class: Class) -> Rank {
        match class {
            // A conversation's labels stay in place while the pointer moves over it.
            _ if self.has_bubble(event) => Rank::Essential,
            _ if matches!(self.event(event).dot(), Dot::From(_) | Dot::Done | Dot::Wrong) => Rank::Major,
            _ if self.is_conversation => match self.event(event).weight {
                Weight::Milestone => Rank::Major,
                Weight::Event => Rank::Normal,
                Weight::Routine => Rank::Routine,
            },
            Class::Picked | Class::Focus => Rank::Essential,
            Class::Major | Class::Down | Class::Up | Class::Past | Class::Future => Rank::Major,
            Class::Routine => Rank::Routine,
            _ => Rank::Normal,
        }
    }
}

struct DotPainter<'a> {
    plot: &'a Plot<'a>,
    viewport: &'a Viewport,
    highlight: &'a Highlight<'a>,
    paths: &'a mut [String],
    out: &'a mut Drawing,
    requests: Vec<LabelRequest>,
}

impl DotPainter<'_> {
    fn draw_process(&mut self, process: usize) {
        let Self { plot, viewport, highlight, .. } = *self;
        let [from, until] = [viewport.head() - OVERSCAN, viewport.along + OVERSCAN].map(|at| viewport.moment(at));
        let mut events = plot.events_within(process, from, until);
        let spacing = viewport.room() / events.len().max(1) as f64;
        let labels_routine = spacing > ROUTINE_LABEL_SPACING || highlight.all_timestamps;
        let scale = match spacing {
            _ if plot.is_aside(process) => 0.5,
            ..7.0 => 0.5,
            7.0..15.0 => 0.75,
            _ => 1.0,
        };

        let mut last: Option<(Point, Class)> = None;
        while let Some(&event) = events.split_off_first() {
            if highlight.focus.is_none()
                && let Some(mark) = plot.folded_mark(event)
            {
                self.draw_fold(event, mark, scale);
                events = &events[events.partition_point(|next| Some(next) <= mark.events.last())..];
                last = None;
                continue;
            }

            let class = plot.event_class(event, highlight);
            if !matches!(class, Class::Picked | Class::Focus) && plot.is_covered(event, events.first()) {
                continue;
            }
            let spot = plot.spot(viewport, event);
            let is_highlighted = matches!(class, Class::Found | Class::Focus | Class::Picked);
            let repeats_last = last.is_some_and(|(at, other)| other == class && spot.distance(at) < MERGE_DISTANCE);
            if repeats_last && !is_highlighted {
                continue;
            }
            last = Some((spot, class));

            // The cards already show that people are there from the start, and how their clocks are set.
            let is_setup = plot.is_conversation && plot.event(event).time_us == 0 && !plot.has_bubble(event);
            if is_setup && matches!(class, Class::Up | Class::Dot | Class::Major | Class::Routine) {
                continue;
            }
            self.draw_dot(event, class, spot, scale);

            let rank = plot.label_rank(event, class);
            let rank_gets_label = rank < Rank::Routine || labels_routine;
            if rank_gets_label && !is_setup && !plot.is_aside(process) {
                let (at, _) = viewport.along_across(spot);
                self.requests.push(LabelRequest { rank, event, at, summary: None });
            }
        }
    }

    fn draw_dot(&mut self, event: u32, class: Class, spot: Point, scale: f64) {
        let plot = self.plot;
        let is_plain =
            plot.is_conversation && scale == 1.0 && matches!(class, Class::Dot | Class::Major | Class::Receipt);
        if is_plain && draw_marked_dot(&mut self.out.scope(event_key(plot.diagram, event)), plot.dot_style(event), spot)
        {
            return;
        }

        dot(&mut self.paths[class as usize], class, spot, scale);
        if class == Class::Picked {
            let number = if self.highlight.picked[0] == Some(event) { "1" } else { "2" };
            self.out.scope(number).text(spot, number, Font::SMALL_BOLD, Anchor::Middle, Color::Panel);
        }
    }

    /// Draws a capsule from `event` to the end of its mark. Its label names the events if that fits, and else counts them.
    fn draw_fold(&mut self, event: u32, mark: &Mark, scale: f64) {
        let Self { plot, viewport, .. } = *self;
        let last = *mark.events.last().expect("a mark has events");
        let start = viewport.place(plot.moment(event));
        let end = viewport.place(plot.moment(last)).min(viewport.along + OVERSCAN);
        let lane = plot.lane(plot.event(event).process);
        capsule(&mut self.paths[Class::Fold as usize], viewport, start, end, lane, 5.0 * scale.max(0.6));

        let (from, until) = (start.max(viewport.head()), end.min(viewport.along));
        if until - from > LABELED_FOLD_MIN {
            let words = plot.diagram.label(mark);
            let fits = !viewport.upright && Font::SMALL.width(&words) < until - from;
            let summary = Some(if fits { words } else { format!("×{}", mark.events.len()) });
            self.requests.push(LabelRequest { rank: Rank::Fold, event, at: (from + until) / 2.0, summary });
        }
    }
}

/// Draws a dot that has a color or an icon. For any other style, draws nothing and returns `false`.
pub(super) fn draw_marked_dot(out: &mut Drawing, style: Dot, spot: Point) -> bool {
    match style {
        Dot::From(process) => out.circle(spot, 8.0, fill(Color::Hue(process)).stroke(Color::Ink, 1.6)),
        Dot::Done => marks::outcome(out, CallOutcome::Ok, spot),
        Dot::Wrong => marks::outcome(out, CallOutcome::Failed, spot),
        Dot::Auto | Dot::Minor | Dot::Bubble => return false,
    }
    true
}
