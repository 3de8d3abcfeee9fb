//! Measures the room that an author's words need on a card and in a log. It may be more than the lab has reserved.

use view::scene::{Card, Shelf};

use crate::shapes::marks::CHIP_PADDING;
use crate::shapes::text::Font;

/// Widths grow in steps of this size, so that a changing value rarely changes the layout.
const STEP: f64 = 8.0;
/// It makes the least widths of cards steps too, so that words which fit them change nothing.
const STEP_OFFSET: f64 = 4.0;
/// The widest that words make a card and a cell of a log. A phone has room for one full card, two compact ones or six cells.
const FULL_WIDTH_MAX: f64 = 320.0;
const COMPACT_WIDTH_MAX: f64 = 172.0;
const CELL_PITCH_MAX: f64 = 52.0;
/// The width of a full card around a row, and around a status with its icon.
const ROW_MARGIN: f64 = 24.0;
const STATUS_MARGIN: f64 = 24.0;
const SHORT_VALUE_SLACK: f64 = 22.0;

/// The least widths for a node's texts. They are 0 in a picture that has only the lab's words.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct WordRoom {
    pub full_width: f64,
    pub compact_width: f64,
    pub cell_pitch: f64,
}

impl WordRoom {
    /// The same within the limits of a phone.
    pub const fn limited(self) -> Self {
        Self {
            full_width: self.full_width.min(FULL_WIDTH_MAX),
            compact_width: self.compact_width.min(COMPACT_WIDTH_MAX),
            cell_pitch: self.cell_pitch.min(CELL_PITCH_MAX),
        }
    }

    /// The same with some space around each text, and wider limits.
    pub const fn padded(self) -> Self {
        const PADDING: f64 = 10.0;
        Self {
            full_width: self.full_width.min(1.5 * FULL_WIDTH_MAX),
            compact_width: self.compact_width.min(2.0 * COMPACT_WIDTH_MAX) + PADDING,
            cell_pitch: self.cell_pitch.min(1.5 * CELL_PITCH_MAX) + PADDING,
        }
    }

    /// All logs of a scene share one pitch, so that their positions line up.
    pub fn of(card: &Card, shelves: &[Shelf]) -> Self {
        let mut full = card.status.as_ref().map_or(0.0, |it| Font::SMALL_BOLD.width(&it.text) + STATUS_MARGIN);
        let mut compact = 0.0_f64;
        for row in &card.rows {
            let value = Font::SMALL_BOLD.width(&row.value) + CHIP_PADDING;
            let label = Font::BODY.width(&row.label);
            // A value that needs less than half of its row takes the larger font and its icon, or is a dash.
            let beside = if label > value { (value + SHORT_VALUE_SLACK).min(label) } else { value };
            full = full.max(label + beside + ROW_MARGIN);
            compact = compact.max(value - 2.0).max(Font::SMALL.width(&row.label) + 2.0);
        }

        let cells = shelves.iter().flat_map(|shelf| &shelf.cells);
        let cell_pitch = cells.map(|cell| Font::SMALL_BOLD.width(&cell.text) + 1.0).fold(0.0, f64::max);
        let rounded = |width: f64| ((width - STEP_OFFSET) / STEP).ceil() * STEP + STEP_OFFSET;
        Self { full_width: rounded(full), compact_width: rounded(compact), cell_pitch: cell_pitch.ceil() }
    }
}
