//! Lays out and draws a space-time diagram.
//!
//! Only visible events are drawn, and only one of those that would coincide. Arrows and dots of the same [`Class`] share
//! one path, so a log of 100,000 events needs a few elements. A *moment* is a position on the long axis: a time on a
//! [`TimeScale`], or a logical step.
//!
//! Simultaneous events of a process have their own dots: side by side in a conversation, and stacked on a linear time axis.

mod audit;
mod axis;
mod badge;
mod cut;
mod cut_sum;
mod draw;
mod explainer;
mod header;
mod hit;
mod ink;
mod labels;
mod lines;
pub mod panel;
mod picture;
mod preview;
mod scale;
mod spans;
mod stack;
mod strokes;
mod viewport;

use std::fmt::Write as _;

use view::geometry::Point;
use view::global_state::Cut;
use view::lens::comparison::Clock;
use view::lens::space_time::{Event, Folded, Index, Message, ProcessChange, SpaceTime};
use view::narration::Weight;

use crate::shapes::figure::Figure;

pub use badge::Badge;
pub use cut_sum::CutSum;
pub use explainer::{ExplainerDiagram, Lane};
pub use header::{Header, skew_text};
pub use ink::Class;
pub use picture::Sheet;
pub use preview::Preview;
pub use scale::TimeScale;
pub use viewport::{Axis, SPAN_MIN, Viewport};

/// The share of its way that a lost message covers, unless a cut stops it.
const STUB: f64 = 0.4;

/// The number of latest speech bubbles that a conversation keeps in view.
const RECENT_BUBBLES: usize = 2;

/// A diagram with everything that is needed to draw it.
#[derive(Clone, Copy, Debug)]
pub struct Plot<'a> {
    /// The diagram.
    pub diagram: &'a SpaceTime,
    /// Its index.
    pub index: &'a Index,
    /// The logical step of each event, or nothing if the axis shows time.
    pub columns: &'a [u32],
    /// The mapping from times to moments.
    pub scale: &'a TimeScale,
    /// Whether processes have colors, and their own events have speech bubbles.
    pub is_conversation: bool,
    /// The clock whose timestamps stand beside the events.
    pub clock: Clock,
    /// The cut across a conversation's lines.
    pub cut: Option<&'a Cut>,
    /// Its collapsed routine events, unless they are expanded.
    pub folded: Option<&'a Folded>,
    /// Where each process is; see [`Viewport::lanes`].
    pub lanes: &'a [f64],
    /// Which processes are put aside.
    pub aside: &'a [bool],
    /// The present moment, in units of the axis, and the last step that has happened.
    pub now: (f64, u64),
}

/// The emphasized events.
#[derive(Clone, Copy, Debug, Default)]
pub struct Highlight<'a> {
    /// The event whose past and future are shown, with both.
    pub focus: Option<(u32, &'a [bool], &'a [bool])>,
    /// The events that are compared.
    pub picked: [Option<u32>; 2],
    /// The causal chain between them.
    pub chain: &'a [u32],
    /// The search results.
    pub found: &'a [u32],
    /// Whether every event shows its timestamp, even over an arrow. A printed diagram has no other way to show it.
    pub all_timestamps: bool,
}

/// The layers of a drawn diagram, from the bottom up.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Layers {
    /// The ticks and their times.
    pub axis: Vec<Figure>,
    /// The marker of the present moment.
    pub now: Vec<Figure>,
    /// The cut links, and the spans on the lines.
    pub cuts: Vec<Figure>,
    /// The lines of the processes.
    pub lines: Vec<Figure>,
    /// The SVG path of each class, in the order of [`Class::ALL`].
    pub paths: Vec<String>,
    /// The dots that have their process's color, and the numbers of the selected events.
    pub dots: Vec<Figure>,
    /// The labels of events that are unrelated to the one in focus.
    pub dim_labels: Vec<Figure>,
    /// The other labels.
    pub labels: Vec<Figure>,
}

impl Plot<'_> {
    /// Where an event is on the axis.
    #[must_use]
    pub fn moment(&self, event: u32) -> f64 {
        match self.columns.get(event as usize) {
            Some(&column) => f64::from(column),
            None => {
                self.diagram.events.get(event as usize).map_or(0.0, |it| self.scale.event_moment(event, it.time_us))
            }
        }
    }

    fn event(&self, event: u32) -> &Event {
        &self.diagram.events[event as usize]
    }

    fn lane(&self, process: u32) -> f64 {
        self.lanes.get(process as usize).copied().unwrap_or(0.0)
    }

    /// Where an event is in the box.
    #[must_use]
    pub fn spot(&self, viewport: &Viewport, event: u32) -> Point {
        viewport.spot(viewport.place(self.moment(event)), self.across(viewport, event))
    }

    /// The earliest and the latest moment of all.
    #[must_use]
    pub fn extent(&self) -> (f64, f64) {
        let ends = |line: &Vec<u32>| Some((self.moment(*line.first()?), self.moment(*line.last()?)));
        let (from, until) = self
            .index
            .lines
            .iter()
            .filter_map(ends)
            .fold((f64::INFINITY, f64::NEG_INFINITY), |(from, until), (first, last)| {
                (from.min(first), until.max(last))
            });
        let until = until.max(self.now.0);
        if from <= until { (from, until) } else { (0.0, until.max(1.0)) }
    }

    /// The start and length of the window that follows a conversation. It grows until events would get too close, and then
    /// scrolls. During a slow message it grows further, to keep the latest bubbles in view. Other diagrams have none.
    #[must_use]
    pub fn conversation_window(&self, viewport: &Viewport) -> Option<(f64, f64)> {
        if !self.columns.is_empty() {
            return None;
        }
        let pause = self.scale.pause()?;
        let until = (self.now.0 + 0.2 * pause).max(3.0 * pause);
        let usual = pause * (viewport.room() / 112.0).max(4.4);
        let oldest = self.bubbles().take(RECENT_BUBBLES).last().map_or(until, |event| self.moment(event));
        let span = until.min((until - oldest + 0.3 * pause).max(usual).min(2.0 * usual));
        Some((until - span, span))
    }

    /// The events of a conversation that have a speech bubble and have happened, the latest first.
    fn bubbles(&self) -> impl Iterator<Item = u32> {
        let has_bubble =
            |&event: &u32| self.event(event).step <= self.now.1 && self.index.is_authored(self.diagram, event);
        (0..self.diagram.events.len() as u32).rev().filter(has_bubble)
    }

    /// The distance between the lines of processes that are not hidden.
    fn gap(&self, viewport: &Viewport) -> f64 {
        let mut shown = self.lanes.iter().zip(self.aside).filter(|(_, aside)| !**aside).map(|(lane, _)| lane);
        shown.next().zip(shown.next()).map_or(viewport.across, |(first, second)| second - first)
    }

    /// All events in a strip of this size, as one path: a line for each process, and a stroke wherever something happened.
    #[must_use]
    pub fn overview(&self, width: f64, height: f64) -> String {
        let (from, until) = self.extent();
        let room = height / self.index.lines.len().max(1) as f64;
        let stroke = (room * 0.7).clamp(1.0, 8.0);
        let mut path = String::new();
        for (process, line) in self.index.lines.iter().enumerate() {
            let top = room * (process as f64 + 0.5) - stroke / 2.0;
            let mut last = None;
            for &event in line {
                let place = ((self.moment(event) - from) / (until - from).max(f64::MIN_POSITIVE) * width) as u32;
                if last.replace(place) != Some(place) {
                    let _ = write!(path, "M{place}.5 {top:.1}v{stroke:.1}");
                }
            }
        }
        path
    }

    /// The events of a process within a piece of the axis.
    fn within(&self, process: usize, from: f64, until: f64) -> &[u32] {
        let line = &self.index.lines[process];
        let begin = line.partition_point(|&event| self.moment(event) < from);
        let end = line.partition_point(|&event| self.moment(event) <= until);
        &line[begin..end.max(begin)]
    }

    /// Whether the next event takes over this one's dot. In a conversation, events without a timestamp get no column of their own.
    /// Crashes and restarts stay, and so does an event that matters more than the next.
    fn is_covered(&self, event: u32, next: Option<&u32>) -> bool {
        let Some(&next) = next else { return false };
        let (first, second) = (self.event(event), self.event(next));
        let importance = |event: u32| match self.event(event).weight {
            Weight::Routine => 0,
            _ => 1 + u8::from(self.index.is_authored(self.diagram, event)),
        };
        self.is_conversation
            && self.columns.is_empty()
            && self.moment(next) <= self.moment(event)
            && second.step <= self.now.1
            && first.process_change == ProcessChange::Same
            && importance(event) <= importance(next)
    }

    /// The arrow of a message; none where nothing of it can be seen.
    fn route(&self, viewport: &Viewport, message: &Message) -> Option<Route> {
        let sent = self.moment(message.from?);
        let high = self.lane(message.receiver);
        let (until, expected) = match (message.to, message.lost) {
            (Some(to), _) => (self.moment(to), None),
            (None, true) => return self.lost_route(viewport, message),
            (None, false) => match message.due_us.filter(|_| self.columns.is_empty()) {
                Some(due_us) => (self.now.0.max(sent), Some(self.scale.moment(due_us as f64).max(self.now.0))),
                None => (self.now.0.max(sent) + (viewport.until - viewport.from) * 0.02, None),
            },
        };
        let last = expected.unwrap_or(until);
        if sent > viewport.until || last < viewport.from {
            return None;
        }
        let (low, high) =
            (self.across(viewport, message.from?), message.to.map_or(high, |to| self.across(viewport, to)));
        // A held message stops just short of its receiver, and not on a line in between.
        let held = || (1.0 - self.gap(viewport) / 2.0 / (high - low).abs()).max(0.5);
        let share = if message.to.is_some() {
            1.0
        } else {
            expected.map_or_else(held, |due| (until - sent) / (due - sent).max(1.0))
        };
        let end = viewport.spot(viewport.place(until), low + (high - low) * share);
        let goal = expected.map(|due| viewport.spot(viewport.place(due), high));
        Some(Route { from: viewport.spot(viewport.place(sent), low), until: end, expected: goal })
    }

    /// The stub of a lost message. It ends on the cut that blocked it, if any. In a conversation it never ends in the future.
    fn lost_route(&self, viewport: &Viewport, message: &Message) -> Option<Route> {
        let (low, high) = (self.lane(message.sender), self.lane(message.receiver));
        let (begin, now) = (viewport.place(self.moment(message.from?)), viewport.place(self.now.0));
        let length = (high - low).abs() * if self.is_conversation { 1.0 } else { 0.35 };
        if begin + length < 0.0 || begin > viewport.along {
            return None;
        }
        let cut = self.blocking_cut(message);
        let share = cut.map_or(STUB, |(_, across)| (across - low) / (high - low));
        let mut end = begin + length * share;
        if self.is_conversation && self.columns.is_empty() && begin <= now {
            let healed_us = cut.and_then(|(outage, _)| outage.until_us);
            end = end.min(healed_us.map_or(now, |us| viewport.place(self.scale.moment(us as f64))));
        }
        let until = viewport.spot(end, low + (high - low) * share);
        Some(Route { from: self.spot(viewport, message.from?), until, expected: None })
    }
}

/// The ends of an arrow, and the destination of a message in flight.
struct Route {
    from: Point,
    until: Point,
    expected: Option<Point>,
}

#[cfg(test)]
mod tests;
