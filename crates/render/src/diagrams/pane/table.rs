//! Draws tables.

use view::geometry::Point;
use view::pane::{Align, Row, Table};
use view::shapes::Anchor;

use super::drawing::{BlockDrawing, Draw};
use super::item::{cell_width, item_key, item_width};
use super::text::{LINE_HEIGHT, TextStyle, bold_width, text, text_width};
use crate::Color;
use crate::shapes::figure::stroke;

/// Room between two columns, in pixels.
const COLUMN_GAP: f64 = 20.0;
/// How far a row within another is moved to the right, in pixels.
const INDENT: f64 = 16.0;

impl Draw for Table {
    /// A table is as wide as it has to be.
    fn draw(&self, _width: f64) -> BlockDrawing {
        let mut drawing = BlockDrawing::default();
        let head = |(row, is_nested): (&Row, bool)| item_width(&row.head) + if is_nested { INDENT } else { 0.0 };
        let mut widths = vec![self.lines().map(head).fold(bold_width(&self.corner), f64::max)];
        for (index, column) in self.columns.iter().enumerate() {
            let cells = self.lines().filter_map(|(row, _)| row.cells.get(index));
            widths.push(cells.map(|items| cell_width(items)).fold(bold_width(&column.title), f64::max));
        }

        let mut lefts = Vec::with_capacity(widths.len());
        let mut right = 0.0;
        for width in &widths {
            lefts.push(right);
            right += width + COLUMN_GAP;
        }
        let right = (right - COLUMN_GAP).max(text_width(&self.caption));

        let mut y = drawing.caption(&self.caption);
        let titles = std::iter::once((&self.corner, Align::Start));
        let titles = titles.chain(self.columns.iter().map(|column| (&column.title, column.align)));
        let heads = drawing.decoration("heads");
        for ((title, align), (left, width)) in titles.zip(lefts.iter().zip(&widths)) {
            let (x, anchor) = match align {
                Align::Start => (*left, Anchor::Start),
                Align::End => (left + width, Anchor::End),
            };
            text(heads, Point::new(x, y + LINE_HEIGHT / 2.0), title, TextStyle::Bold, anchor, Color::Mute);
        }
        y += LINE_HEIGHT;
        heads.line(&[Point::new(0.0, y), Point::new(right, y)], stroke(Color::Mute, 1.0));

        for (row, is_nested) in self.lines() {
            let middle = y + 2.0 + LINE_HEIGHT / 2.0;
            let indent = if is_nested { INDENT } else { 0.0 };
            let key = item_key(&row.head);
            drawing.cell(&format!("{key}/head"), std::slice::from_ref(&row.head), indent, middle);
            for (index, (column, items)) in self.columns.iter().zip(&row.cells).enumerate() {
                let (left, width) = (lefts[index + 1], widths[index + 1]);
                let x = match column.align {
                    Align::Start => left,
                    Align::End => left + width - cell_width(items),
                };
                drawing.cell(&format!("{key}/{index}"), items, x, middle);
            }
            y += LINE_HEIGHT + 4.0;
            drawing.decoration("rule").line(&[Point::new(0.0, y), Point::new(right, y)], stroke(Color::Mute, 0.5));
        }
        drawing.grow_to(right, y + 1.0);
        drawing
    }
}
