//! The positions of the logs that are in view. All logs show the same ones, so that they line up.

use view::scene::{Scene, Shelf, ShelfKind};

use super::plan::ShelfSeat;
use crate::shapes::rect::Rect;

/// The visible part of a log.
pub struct ShelfWindow {
    /// The first position in view.
    pub start: u64,
    /// The end of the longest log.
    pub end: u64,
    /// The width of a cell.
    pub pitch: f64,
    cells: Rect,
    count: u64,
}

impl ShelfWindow {
    pub fn new(scene: &Scene, seat: &ShelfSeat) -> Self {
        let logs = || scene.shelves.iter().filter(|shelf| shelf.kind == ShelfKind::Log);
        let (end, count) = (logs().map(Shelf::end).max().unwrap_or(0), seat.count as u64);
        let start = end.saturating_sub(count).max(logs().map(|shelf| shelf.first).min().unwrap_or(0));
        Self { start, end, pitch: seat.cells.width / count as f64, cells: seat.cells, count }
    }

    /// The left edge of the cell at a position, clamped to the window.
    pub fn x(&self, position: u64) -> f64 {
        self.cells.x + position.saturating_sub(self.start).min(self.count) as f64 * self.pitch
    }

    /// The cells from one position up to another.
    pub fn span(&self, from: u64, until: u64) -> Rect {
        Rect { x: self.x(from), width: self.x(until) - self.x(from), ..self.cells }
    }

    /// The cell at a position, or the nearest one in view.
    pub fn cell(&self, position: u64) -> Rect {
        let position = position.clamp(self.start, self.start + self.count - 1);
        self.span(position, position + 1)
    }
}
