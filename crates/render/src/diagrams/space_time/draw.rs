//! Draws the visible arrows and events.

use std::collections::BTreeMap;

use super::ink::Class;
use super::labels::{LabelRequest, Labeler};
use super::strokes::{arrow, capsule, cross, dot, fine_arrow, ring};
use super::viewport::Viewport;
use super::{Highlight, Layers, Message, Plot, ProcessChange, Route};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill};
use crate::shapes::marks;
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;
use view::geometry::Point;
use view::lens::annotation::Dot;
use view::narration::Weight;
use view::scene::CallOutcome;
use view::shapes::Anchor;

/// With more arrows than this in sight, those that nearly coincide are drawn as one.
const ARROWS_MANY: usize = 1_200;
/// With more than this they are drawn finely.
const ARROWS_SOME: usize = 160;

impl Plot<'_> {
    /// Draws what can be seen.
    #[must_use]
    pub fn draw(&self, viewport: &Viewport, highlight: &Highlight<'_>) -> Layers {
        let mut paths = vec![String::new(); Class::ALL.len()];
        let routes = self.draw_arrows(viewport, highlight, &mut paths);
        let mut dots = Drawing::default();
        let requests = self.draw_events(viewport, highlight, &mut paths, &mut dots);
        self.draw_chain(viewport, highlight, &mut paths);
        let mut labeler = Labeler::new(self, viewport, &routes);
        let cuts =
            [self.draw_cuts(viewport, &mut labeler), self.draw_spans(&mut dots, viewport, &mut labeler, &|_| true)]
                .concat();
        self.draw_cut(&mut dots, viewport, &routes, &mut labeler);
        // Arrows and dots scroll out of sight behind the headers.
        let Point { x: width, y: height } = viewport.spot(viewport.line_start(), viewport.across);
        dots.rect(Rect::new(0.0, 0.0, width, height), 0.0, fill(Color::Ground));

        let [labels, dim_labels] = labeler.finish(highlight, requests);
        let (axis, now, lines) = (self.draw_axis(viewport), self.draw_now(viewport), self.draw_lines(viewport));
        Layers { axis, now, cuts, lines, paths, dots: dots.figures, dim_labels, labels }
    }

    pub(super) fn folded_mark(&self, event: u32) -> Option<u32> {
        let folded = self.folded?;
        let mark = *folded.mark_of.get(event as usize)?;
        (folded.marks[mark as usize].events.len() > 1).then_some(mark)
    }

    /// Draws the visible messages, and returns their indices and routes.
    fn draw_arrows(&self, viewport: &Viewport, highlight: &Highlight<'_>, paths: &mut [String]) -> Vec<(u32, Route)> {
        let mut routes: Vec<(u32, Route)> = Vec::new();
        for (number, message) in (0u32..).zip(&self.diagram.messages) {
            if let Some(route) = self.route(viewport, message) {
                routes.push((number, route));
            }
        }
        let apart = if routes.len() > ARROWS_MANY { 4.0 } else { 0.8 };
        // By pair of processes: where the last arrow was.
        let mut last: BTreeMap<(u32, u32), (f64, f64)> = BTreeMap::new();
        let crowded = routes.len() > ARROWS_MANY / 3;
        for (number, route) in &routes {
            let message = &self.diagram.messages[*number as usize];
            let class = self.arrow_class(message, highlight);
            if class < Class::PastArrow {
                let (from, until) = (viewport.along_across(route.from).0, viewport.along_across(route.until).0);
                let known = last.entry((message.sender, message.receiver)).or_insert((f64::MIN, f64::MIN));
                if (from - known.0).abs() < apart && (until - known.1).abs() < apart {
                    continue;
                }
                *known = (from, until);
            }
            if class == Class::Arrow && routes.len() > ARROWS_SOME {
                fine_arrow(&mut paths[Class::Quiet as usize], route.from, route.until, routes.len() < ARROWS_MANY);
                continue;
            }
            let path = &mut paths[class as usize];
            if class == Class::Quiet && self.is_conversation && routes.len() <= ARROWS_SOME {
                fine_arrow(path, route.from, route.until, message.to.is_some());
                continue;
            }
            let head = class != Class::Quiet && class != Class::Lost && !(class == Class::Dim && crowded);
            arrow(path, route.from, route.until, head && message.to.is_some());
            if class == Class::Lost {
                cross(path, route.until, 4.0);
            }
            if let Some(goal) = route.expected
                && !self.diagram.faint_kinds.contains(&message.kind.as_str())
            {
                arrow(&mut paths[Class::Expected as usize], route.until, goal, true);
            }
        }
        routes
    }

    fn arrow_class(&self, message: &Message, highlight: &Highlight<'_>) -> Class {
        let ends = (message.from, message.to);
        if let (Some(from), Some(to)) = ends
            && highlight.chain.windows(2).any(|pair| pair == [from, to])
        {
            return Class::Chain;
        }
        if message.lost {
            return Class::Lost;
        }
        if let Some((focus, past, future)) = highlight.focus {
            let (from, to) = match ends {
                (Some(from), Some(to)) => (from, to),
                (Some(from), None) if from == focus || future[from as usize] => return Class::FutureArrow,
                _ => return Class::Dim,
            };
            return if to == focus || past[to as usize] {
                Class::PastArrow
            } else if from == focus || future[from as usize] {
                Class::FutureArrow
            } else {
                Class::Dim
            };
        }
        let routine = |event: Option<u32>| {
            event.is_none_or(|event| self.folded_mark(event).is_some() || self.event(event).weight == Weight::Routine)
        };
        let to_come = message.to.or(message.from).is_some_and(|event| self.event(event).step > self.now.1);
        if to_come {
            Class::Dim
        } else if self.diagram.faint_kinds.contains(&message.kind.as_str())
            || routine(message.from) && routine(message.to) && self.folded.is_some()
        {
            Class::Quiet
        } else {
            Class::Arrow
        }
    }

    /// The class of an event.
    fn event_class(&self, number: u32, highlight: &Highlight<'_>) -> Class {
        let event = self.event(number);
        if highlight.picked.contains(&Some(number)) {
            return Class::Picked;
        }
        if event.step > self.now.1 {
            return Class::ToCome;
        }
        if let Some((focus, past, future)) = highlight.focus {
            return if number == focus {
                Class::Focus
            } else if past[number as usize] {
                Class::Past
            } else if future[number as usize] {
                Class::Future
            } else {
                Class::Beside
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

    fn draw_events(
        &self,
        viewport: &Viewport,
        highlight: &Highlight<'_>,
        paths: &mut [String],
        dots: &mut Drawing,
    ) -> Vec<LabelRequest> {
        let margin = 12.0;
        let (low, high) = (viewport.moment(viewport.head() - margin), viewport.moment(viewport.along + margin));
        let mut requests = Vec::new();
        for process in 0..self.index.lines.len() {
            let lane = self.lane(process as u32);
            let aside = self.aside.get(process).copied().unwrap_or(false);
            let shown = self.within(process, low, high);
            let spacing = viewport.room() / shown.len().max(1) as f64;
            let size: f64 = if aside || spacing < 7.0 {
                0.5
            } else if spacing < 15.0 {
                0.75
            } else {
                1.0
            };
            let mut last: Option<(f64, f64, Class)> = None;
            let mut skip_to = 0;
            for (place, &event) in shown.iter().enumerate() {
                if place < skip_to {
                    continue;
                }
                let at = viewport.place(self.moment(event));
                if let Some(mark) = self.folded_mark(event).filter(|_| highlight.focus.is_none()) {
                    let events = &self.folded.expect("a mark is of a fold").marks[mark as usize].events;
                    let after = *events.last().expect("a mark has events");
                    skip_to = place + shown[place..].partition_point(|&event| event <= after);
                    let end = viewport.place(self.moment(after)).min(viewport.along + margin);
                    capsule(&mut paths[Class::Fold as usize], viewport, at, end, lane, 5.0 * size.max(0.6));
                    // What they are, where there is room for it; elsewhere how many.
                    let (from, until) = (at.max(viewport.head()), end.min(viewport.along));
                    let words = self.diagram.label(&self.folded.expect("a mark is of a fold").marks[mark as usize]);
                    let fits = !viewport.upright && Font::SMALL.width(&words) < until - from;
                    let words = if fits { words } else { format!("×{}", events.len()) };
                    if until - from > 30.0 {
                        requests.push(LabelRequest { rank: 3, event, at: (from + until) / 2.0, summary: Some(words) });
                    }
                    last = None;
                    continue;
                }
                let class = self.event_class(event, highlight);
                if !matches!(class, Class::Picked | Class::Focus) && self.is_covered(event, shown.get(place + 1)) {
                    continue;
                }
                let across = self.across(viewport, event);
                // Of dots that would coincide, one is enough.
                if class < Class::Found
                    && last.is_some_and(|(x, y, same)| same == class && (at - x).hypot(across - y) < 1.6)
                {
                    continue;
                }
                last = Some((at, across, class));
                let spot = viewport.spot(at, across);
                let has_bubble = self.is_conversation && self.index.is_authored(self.diagram, event);
                // The cards already show that people are there from the start, and how their clocks are set.
                let is_setup = self.is_conversation && !has_bubble && self.event(event).time_us == 0;
                if is_setup && matches!(class, Class::Up | Class::Dot | Class::Major | Class::Routine) {
                    continue;
                }
                let look = if has_bubble { Dot::From(process as u32) } else { self.event(event).dot() };
                let is_plain =
                    self.is_conversation && size == 1.0 && matches!(class, Class::Dot | Class::Major | Class::Receipt);
                if !(is_plain && draw_marked_dot(dots, look, spot)) {
                    dot(&mut paths[class as usize], class, spot, size);
                }
                let rank = match class {
                    // A conversation's labels stay in place while the pointer moves over it.
                    _ if has_bubble => 0,
                    _ if matches!(look, Dot::From(_) | Dot::Done | Dot::Wrong) => 1,
                    _ if self.is_conversation => match self.event(event).weight {
                        Weight::Milestone => 1,
                        Weight::Event => 2,
                        Weight::Routine => 4,
                    },
                    Class::Picked | Class::Focus => 0,
                    Class::Major | Class::Down | Class::Up | Class::Past | Class::Future => 1,
                    Class::Routine => 4,
                    _ => 2,
                };
                if !aside && !is_setup && (rank < 4 || spacing > 90.0 || highlight.all_timestamps) {
                    requests.push(LabelRequest { rank, event, at, summary: None });
                }
                if class == Class::Picked {
                    let which = if highlight.picked[0] == Some(event) { "1" } else { "2" };
                    dots.text(spot, which, Font::SMALL_BOLD, Anchor::Middle, Color::Panel);
                }
            }
        }
        for &event in highlight.found {
            let at = viewport.place(self.moment(event));
            if (0.0..=viewport.along).contains(&at) {
                ring(&mut paths[Class::Found as usize], self.spot(viewport, event), 10.0);
            }
        }
        requests
    }

    /// Draws the parts of the causal chain that follow a line.
    fn draw_chain(&self, viewport: &Viewport, highlight: &Highlight<'_>, paths: &mut [String]) {
        for pair in highlight.chain.windows(2) {
            if self.event(pair[0]).process == self.event(pair[1]).process {
                let (from, until) = (self.spot(viewport, pair[0]), self.spot(viewport, pair[1]));
                arrow(&mut paths[Class::Chain as usize], from, until, false);
            }
        }
    }
}

/// Draws a dot that has a color or an icon, and returns whether it is one.
pub(super) fn draw_marked_dot(out: &mut Drawing, look: Dot, spot: Point) -> bool {
    match look {
        Dot::From(process) => out.circle(spot, 8.0, fill(Color::Hue(process)).stroke(Color::Ink, 1.6)),
        Dot::Done => marks::outcome(out, CallOutcome::Ok, spot),
        Dot::Wrong => marks::outcome(out, CallOutcome::Failed, spot),
        Dot::Auto | Dot::Minor | Dot::Bubble => return false,
    }
    true
}
