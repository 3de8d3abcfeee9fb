//! Arranges the frames of several steps as panels with numbered captions.

use std::fmt::Write as _;

use view::Theme;
use view::geometry::{Point, Size};

use super::frame::{Frame, Transform};
use crate::output::export_footer::Footer;
use crate::output::svg::{open_document, portable_markup};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, stroke};
use crate::shapes::rect::Rect;

/// The space on each side of a panel's outline, and between that and its stage, in pixels.
const MARGIN: f64 = 4.0;
const PADDING: f64 = 3.0;
/// The space above and below the content of a panel, in pixels.
const INSET: f64 = 10.0;
const CAPTION_SIZE: f64 = 16.0;

/// One step of a still.
pub struct Panel {
    pub frame: Frame,
    pub caption: String,
    /// The latest violation, or nothing.
    pub alert: String,
}

/// Panels of equal size, in rows.
pub struct Panels {
    /// Each panel with its outline and caption. Its top left corner is the origin.
    pub(super) cells: Vec<Frame>,
    /// The size of each, in pixels.
    pub cell: Size,
    columns: usize,
    width: f64,
}

impl Panels {
    /// The width of each panel's stage in a picture of this width, in pixels.
    #[must_use]
    pub fn stage_width(width: f64, columns: usize) -> f64 {
        (width / columns as f64).floor() - 2.0 * (MARGIN + PADDING)
    }

    /// Arranges frames that were drawn for [`Self::stage_width`]. A single one gets no outline and no number.
    #[must_use]
    pub fn new(panels: Vec<Panel>, width: f64, columns: usize) -> Self {
        let cell_width = (width / columns as f64).floor();
        let ink = panels.iter().filter_map(|panel| panel.frame.bounds()).reduce(|all, rect| all.union(&rect));
        let ink = ink.unwrap_or_default();
        let outline = Rect::new(MARGIN, MARGIN, cell_width - 2.0 * MARGIN, (ink.height + 2.0 * INSET).ceil());
        let is_numbered = panels.len() > 1;

        let mut cells = Vec::new();
        let mut height: f64 = 0.0;
        for (number, Panel { mut frame, caption, alert }) in (1..).zip(panels) {
            frame.shift(Point::new(MARGIN + PADDING, (MARGIN + INSET - ink.y).round()));
            frame.fit_veil(outline);
            let mut footer = Footer::new(cell_width, outline.bottom() + MARGIN);
            if is_numbered {
                let mut border = Drawing::default();
                border.rect(outline, 10.0, stroke(Color::Line, 1.0));
                frame.overlay(border.figures);
                footer.caption(&format!("{number}. {caption}"), CAPTION_SIZE);
            } else {
                footer.caption(&caption, CAPTION_SIZE);
            }
            footer.alert(&alert);

            height = height.max(footer.bottom());
            frame.overlay(footer.figures);
            cells.push(frame);
        }
        Self { cells, cell: Size::new(cell_width, height), columns, width }
    }

    /// The size of the whole picture, in pixels.
    #[must_use]
    pub fn size(&self) -> Size {
        Size::new(self.width, self.cell.height * self.cells.len().div_ceil(self.columns) as f64)
    }

    /// The top left corner of a panel. A row that is not full is centered.
    fn origin(&self, index: usize) -> Point {
        let (row, column) = (index / self.columns, index % self.columns);
        let in_row = self.columns.min(self.cells.len() - row * self.columns);
        let left = ((self.width - in_row as f64 * self.cell.width) / 2.0).floor();
        Point::new(left + column as f64 * self.cell.width, row as f64 * self.cell.height)
    }

    /// Writes a standalone picture.
    #[must_use]
    pub fn svg(&self, theme: Theme, title: &str, description: &str) -> String {
        let mut out = open_document(self.size(), theme, title, description, &[]);
        for (index, cell) in self.cells.iter().enumerate() {
            for layer in cell.layers().filter(|layer| !layer.figures.is_empty()) {
                let Transform { origin, scale } = layer.transform;
                let Point { x, y } = origin + self.origin(index);
                let _ = writeln!(
                    out,
                    "<g transform=\"translate({x} {y}) scale({scale:.3})\" stroke-linecap=\"round\" stroke-linejoin=\"round\">{}</g>",
                    portable_markup(&layer.figures)
                );
            }
        }
        out + "</svg>\n"
    }
}
