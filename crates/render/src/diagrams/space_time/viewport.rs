//! The visible part of a diagram: from moments and processes to pixels, and back.

use view::geometry::{Point, Size};

use super::badge::Badge;
use crate::shapes::rect::Rect;

/// The margin before the first moment, not counting the badges, in pixels.
const HEAD: f64 = 26.0;
const UPRIGHT_HEAD: f64 = 16.0;
/// The margin after the last moment, in pixels.
const TAIL: f64 = 26.0;
/// The room for the axis labels, in pixels. It is below the lines, or on their left in an upright diagram.
const GUTTER: f64 = 24.0;
pub(super) const UPRIGHT_GUTTER: f64 = 46.0;
/// The minimum distance between two lines, in pixels.
pub(super) const LANE_MIN: f64 = 30.0;
/// The shortest window, in µs or steps.
pub const SPAN_MIN: f64 = 4.0;

/// The unit of the long axis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Axis {
    /// Simulated time, in µs.
    #[default]
    Time,
    /// Logical steps, in which every message is received after it is sent.
    Steps,
}

/// The visible part of a diagram, and the box that it is seen in.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Viewport {
    /// The size along the axis, in pixels.
    pub along: f64,
    /// The size across the axis, in pixels.
    pub across: f64,
    /// Whether time goes down instead of right.
    pub upright: bool,
    /// The badges with the names of processes.
    pub badge: Badge,
    /// The first moment, in units of the axis.
    pub from: f64,
    /// The last one.
    pub until: f64,
}

impl Viewport {
    /// Creates a viewport of a size in pixels, with an empty window. It grows across if the processes need more room.
    #[must_use]
    pub fn new(Size { width, height }: Size, upright: bool, processes: &[String], is_conversation: bool) -> Self {
        let (along, across) = if upright { (height, width) } else { (width, height) };
        let across = across.max(Self::across_min(upright, processes.len()));
        let badge = if is_conversation && !upright {
            Badge::card(along, (across - GUTTER - 6.0) / processes.len().max(1) as f64)
        } else {
            Badge::of(processes, upright, across)
        };
        Self { along, across, upright, badge, from: 0.0, until: 0.0 }
    }

    /// Room before the first moment, in pixels.
    pub(super) const fn head(&self) -> f64 {
        if self.upright { UPRIGHT_HEAD + self.badge.height } else { HEAD + self.badge.width }
    }

    /// The place at which the lines leave their headers, in pixels.
    pub(super) const fn line_start(&self) -> f64 {
        self.head() - 17.0
    }

    pub(super) const fn line_end(&self) -> f64 {
        self.along - 12.0
    }

    pub(super) fn room(&self) -> f64 {
        (self.along - self.head() - TAIL).max(1.0)
    }

    /// Where a moment is along the axis, in pixels.
    #[must_use]
    pub fn place(&self, moment: f64) -> f64 {
        self.head() + (moment - self.from) / (self.until - self.from).max(f64::MIN_POSITIVE) * self.room()
    }

    /// The moment at a place.
    #[must_use]
    pub fn moment(&self, place: f64) -> f64 {
        self.from + (place - self.head()) / self.room() * (self.until - self.from)
    }

    /// Scales the window's length by `factor`. The moment at `place` stays there.
    #[must_use]
    pub fn zoomed(&self, factor: f64, place: f64) -> Self {
        let pivot = self.moment(place);
        let span = ((self.until - self.from) * factor).max(SPAN_MIN);
        let factor = span / (self.until - self.from).max(f64::MIN_POSITIVE);
        let from = pivot - (pivot - self.from) * factor;
        Self { from, until: from + span, ..*self }
    }

    /// Pans the window along the axis.
    #[must_use]
    pub fn moved(&self, pixels: f64) -> Self {
        let by = pixels / self.room() * (self.until - self.from);
        Self { from: self.from + by, until: self.until + by, ..*self }
    }

    /// Moves the window as little as possible to show a part of the run, which covers `first..=last`.
    #[must_use]
    pub fn clamped(&self, (first, last): (f64, f64)) -> Self {
        let span = self.until - self.from;
        let from = self.from.min(last - span / 2.0).max(first - span * 0.05);
        Self { from, until: self.until + (from - self.from), ..*self }
    }

    /// Converts positions along and across the axis to x and y.
    #[must_use]
    pub const fn spot(&self, along: f64, across: f64) -> Point {
        if self.upright { Point::new(across, along) } else { Point::new(along, across) }
    }

    /// A rectangle at the origin with these extents along the axis and across it.
    pub(super) const fn rect(&self, along: f64, across: f64) -> Rect {
        let corner = self.spot(along, across);
        Rect::new(0.0, 0.0, corner.x, corner.y)
    }

    /// Converts x and y to positions along and across the axis.
    #[must_use]
    pub const fn along_across(&self, Point { x, y }: Point) -> (f64, f64) {
        if self.upright { (y, x) } else { (x, y) }
    }

    /// The center of the badges along the axis.
    #[must_use]
    pub fn badge_center(&self) -> f64 {
        self.head() / 2.0 - 4.0
    }

    /// The minimum size across the axis for a number of processes.
    #[must_use]
    pub fn across_min(upright: bool, processes: usize) -> f64 {
        LANE_MIN * processes as f64 + if upright { UPRIGHT_GUTTER } else { GUTTER }
    }

    /// Each process's position across the axis. Those that are put aside come last, close together.
    #[must_use]
    pub fn lanes(&self, aside: &[bool]) -> Vec<f64> {
        let aside_count = aside.iter().filter(|aside| **aside).count();
        let shown = aside.len() - aside_count;
        let begin = if self.upright { UPRIGHT_GUTTER } else { 6.0 };
        let end = if self.upright { self.across - 6.0 } else { self.across - GUTTER };
        let aside_gap = LANE_MIN * 0.7;
        let gap = (end - begin - aside_gap * aside_count as f64) / shown.max(1) as f64;

        let (mut next, mut next_aside) = (begin, begin + gap * shown as f64);
        let place = |aside: &bool| {
            let (at, step) = if *aside { (&mut next_aside, aside_gap) } else { (&mut next, gap) };
            let middle = *at + step / 2.0;
            *at += step;
            middle
        };
        aside.iter().map(place).collect()
    }
}
