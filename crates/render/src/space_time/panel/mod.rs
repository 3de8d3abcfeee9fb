//! The panel below a diagram: the latest events sorted by each clock, or the verdict on two selected events.

mod sortings;
mod verdict;

use view::lens::comparison::{Clock, Comparison};
use view::lens::sorting::Sorting;
use view::lens::space_time::SpaceTime;

use super::Viewport;
use crate::figure::{Drawing, Figure};
use crate::rect::Rect;

/// The height with a card for each clock, and with a row for each.
const CARDS_HEIGHT: f64 = 190.0;
const ROWS_HEIGHT: f64 = 112.0;
/// The least width for four cards, or for verdicts beside the rows.
const WIDE: f64 = 780.0;
/// The height that each line of the diagram keeps before the panel gets cards.
const LINE_HEIGHT: f64 = 56.0;
const MARGIN: f64 = 9.0;

/// The content of a panel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// The latest events, sorted by each clock.
    Sortings(Vec<Sorting>),
    /// Two events.
    Comparison(Comparison),
}

impl Content {
    /// The content in words, for screen readers.
    #[must_use]
    pub fn spoken(&self, diagram: &SpaceTime) -> String {
        match self {
            Self::Sortings(all) => all.iter().map(|it| sortings::spoken(diagram, it)).collect::<Vec<_>>().join(" "),
            Self::Comparison(comparison) => verdict::spoken(comparison),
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
}

impl Panel {
    /// Lays out the panel in a room that it shares with the diagram, or returns `None` if the diagram needs all of it.
    #[must_use]
    pub fn within((width, height): (f64, f64), processes: usize) -> Option<Self> {
        let has_cards = width >= WIDE && height - CARDS_HEIGHT >= LINE_HEIGHT * processes.max(4) as f64;
        let bounds = Rect::new(0.0, 0.0, width, if has_cards { CARDS_HEIGHT } else { ROWS_HEIGHT });
        (width >= 300.0 && height - ROWS_HEIGHT >= Viewport::across_min(false, 3)).then_some(Self { bounds })
    }

    /// The number of events that a sorting has room for.
    #[must_use]
    pub fn capacity(&self) -> usize {
        if self.is_wide() { 4 } else { 3 }
    }

    /// The card or row of one of the four clocks.
    #[must_use]
    pub fn slot(&self, index: usize) -> Rect {
        let inner = self.inner();
        if self.has_cards() {
            let pitch = (inner.width + 10.0) / 4.0;
            Rect::new(inner.x + index as f64 * pitch, inner.y + 22.0, pitch - 10.0, inner.height - 22.0)
        } else {
            let pitch = (inner.height + 2.0) / 4.0;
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
        }
        out.0
    }

    fn inner(&self) -> Rect {
        Rect::around(self.bounds.center(), self.bounds.width - 2.0 * MARGIN, self.bounds.height - 4.0)
    }

    fn is_wide(&self) -> bool {
        self.bounds.width >= WIDE
    }

    fn has_cards(&self) -> bool {
        self.bounds.height >= CARDS_HEIGHT
    }
}
