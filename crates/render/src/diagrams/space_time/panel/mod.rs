//! The panel below a diagram: the latest events sorted by each clock, the verdict on two selected events, or a cut's sum.

mod sortings;
pub(super) mod sum;
mod verdict;

use view::geometry::Size;
use view::lens::comparison::{Clock, Comparison};
use view::lens::sorting::{CLOCKS, Sorting};
use view::lens::space_time::SpaceTime;

use super::{CutSum, Viewport};
use crate::shapes::figure::{Drawing, Figure};
use crate::shapes::rect::Rect;

/// The height with a card for each clock.
const CARDS_HEIGHT: f64 = 190.0;
/// The height of a clock's row, and of one with the timestamps below the events.
const ROW_HEIGHT: f64 = 27.5;
const STACKED_ROW_HEIGHT: f64 = 38.0;
const WIDTH_MIN: f64 = 300.0;
/// The least width for four cards, or for verdicts beside the rows.
const WIDE: f64 = 780.0;
/// The height that each line of the diagram keeps before the panel gets cards or stacked rows.
const LINE_HEIGHT: f64 = 56.0;
pub(super) const SUM_HEIGHT: f64 = 74.0;
const MARGIN: f64 = 9.0;

/// The content of a panel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// The latest events, sorted by each clock.
    Sortings(Vec<Sorting>),
    /// Two events.
    Comparison(Comparison),
    /// The money at a cut.
    Sum(CutSum),
}

impl Content {
    /// The content in words, for screen readers.
    #[must_use]
    pub fn spoken(&self, diagram: &SpaceTime) -> String {
        match self {
            Self::Sortings(all) => all.iter().map(|it| sortings::spoken(diagram, it)).collect::<Vec<_>>().join(" "),
            Self::Comparison(comparison) => verdict::spoken(comparison),
            Self::Sum(cut) => sum::spoken(diagram, cut),
        }
    }
}

/// A clock's name as a heading.
#[must_use]
pub const fn clock_name(clock: Clock) -> &'static str {
    match clock {
        Clock::Wall => "Wall clock",
        Clock::Lamport => "Lamport",
        Clock::Hybrid => "Hybrid",
        Clock::Vector => "Vector",
    }
}

/// The layout of a panel.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Panel {
    /// The area, in pixels.
    pub bounds: Rect,
    /// The number of clocks that it lists.
    pub(super) clocks: usize,
}

impl Panel {
    /// Lays out the panel in a room that it shares with the diagram, or returns `None` if the diagram needs all of it.
    /// A comparison needs the room of all clocks. A panel without clocks holds a cut's sum.
    #[must_use]
    pub fn within(Size { width, height }: Size, processes: usize, clocks: usize) -> Option<Self> {
        let rows = |row_height: f64| row_height * clocks as f64 + 2.0;
        let has_room_for_cards = width >= WIDE && height - CARDS_HEIGHT >= LINE_HEIGHT * processes.max(4) as f64;
        let panel_height = if clocks == 0 {
            SUM_HEIGHT
        } else if has_room_for_cards && clocks == CLOCKS.len() {
            CARDS_HEIGHT
        } else if width < WIDE && height - rows(STACKED_ROW_HEIGHT) >= LINE_HEIGHT * processes.max(3) as f64 {
            rows(STACKED_ROW_HEIGHT)
        } else {
            rows(ROW_HEIGHT)
        };
        let bounds = Rect::new(0.0, 0.0, width, panel_height);
        (width >= WIDTH_MIN && height - panel_height >= Viewport::across_min(false, 3))
            .then_some(Self { bounds, clocks })
    }

    /// The number of events that a sorting has room for.
    #[must_use]
    pub fn capacity(&self) -> usize {
        if self.is_wide() { 4 } else { 3 }
    }

    /// The card or row of one of the listed clocks.
    #[must_use]
    pub fn slot(&self, index: usize) -> Rect {
        let inner = self.inner();
        if self.has_cards() {
            let pitch = (inner.width + 10.0) / 4.0;
            Rect::new(inner.x + index as f64 * pitch, inner.y + 22.0, pitch - 10.0, inner.height - 22.0)
        } else {
            let pitch = (inner.height + 2.0) / self.clocks as f64;
            Rect { y: inner.y + index as f64 * pitch, height: pitch - 2.0, ..inner }
        }
    }

    /// Draws the content. `shown` is the clock whose timestamps are in the diagram.
    #[must_use]
    pub fn draw(&self, diagram: &SpaceTime, content: &Content, shown: Clock) -> Vec<Figure> {
        let mut out = Drawing::default();
        match content {
            Content::Sortings(all) => sortings::draw(&mut out, self, diagram, all, shown),
            Content::Comparison(comparison) => verdict::draw(&mut out, self, diagram, comparison),
            Content::Sum(cut) => sum::draw(&mut out, self.inner(), diagram, cut),
        }
        out.figures
    }

    fn inner(&self) -> Rect {
        Rect::around(self.bounds.center(), self.bounds.width - 2.0 * MARGIN, self.bounds.height - 4.0)
    }

    fn is_wide(&self) -> bool {
        self.bounds.width >= WIDE
    }

    /// Whether it is narrow, and has room to put details on a line of their own.
    fn is_stacked(&self) -> bool {
        !self.is_wide() && self.bounds.height >= STACKED_ROW_HEIGHT * self.clocks as f64
    }

    fn has_cards(&self) -> bool {
        self.bounds.height >= CARDS_HEIGHT
    }
}
