//! Draws name-value lists and wrapped text.

use view::geometry::Point;
use view::pane::{Facts, Item, Text};
use view::shapes::Anchor;

use super::drawing::{BlockDrawing, Draw};
use super::item::{cell_width, draw_item, item_key, item_width, text_style};
use super::text::{LINE_HEIGHT, TextStyle, label, text, text_width, wrap_text};
use crate::shapes::figure::Drawing;
use crate::{Color, Rect};

impl Draw for Facts {
    /// Values form a second column, or go below their names if that does not fit.
    fn draw(&self, width: f64) -> BlockDrawing {
        let mut drawing = BlockDrawing::default();
        let facts = || self.groups.iter().flat_map(|group| &group.facts);
        let names_width = facts().map(|fact| text_width(&fact.name)).fold(0.0, f64::max) + 16.0;
        let values_width = facts().map(|fact| cell_width(&fact.value)).fold(0.0, f64::max);
        let fits_beside = names_width + values_width <= width;

        let mut y = 0.0;
        for group in &self.groups {
            if !group.title.is_empty() {
                let out = drawing.decoration(&group.title);
                let at = Point::new(0.0, y + LINE_HEIGHT / 2.0);
                text(out, at, &group.title, TextStyle::Bold, Anchor::Start, Color::Mute);
                y += LINE_HEIGHT;
            }
            for fact in &group.facts {
                let key = format!("{}/{}", group.title, fact.name);
                label(drawing.decoration(&key), Point::new(0.0, y + LINE_HEIGHT / 2.0), &fact.name, Anchor::Start);
                if !fits_beside {
                    y += LINE_HEIGHT;
                }
                drawing.cell(&key, &fact.value, if fits_beside { names_width } else { 0.0 }, y + LINE_HEIGHT / 2.0);
                y += LINE_HEIGHT;
            }
            y += 6.0;
        }
        drawing.grow_to(if fits_beside { names_width + values_width } else { names_width.max(values_width) }, y);
        drawing
    }
}

impl Draw for Text {
    fn draw(&self, width: f64) -> BlockDrawing {
        let mut drawing = BlockDrawing::default();
        let mut y = 0.0;
        for line in &self.lines {
            // Only the first row of a sentence can have a sign or a bar.
            let indent = item_width(&Item { text: String::new(), ..line.clone() });
            let rows = wrap_text(&line.text, width - indent);
            let (_, style) = text_style(line);

            let top = y;
            let first = Item { text: rows.first().cloned().unwrap_or_default(), ..line.clone() };
            let mut right = item_width(&first);
            let mut out = Drawing::default();
            draw_item(&mut out, &first, Point::new(0.0, y + LINE_HEIGHT / 2.0));
            for row in rows.iter().skip(1) {
                y += 18.0;
                text(&mut out, Point::new(indent, y + LINE_HEIGHT / 2.0), row, style, Anchor::Start, Color::Ink);
                right = right.max(indent + text_width(row));
            }
            y += LINE_HEIGHT;
            *drawing.part(item_key(line), Some(line.clone()), Rect::new(0.0, top, right, y - top)) = out;
            drawing.grow_to(right, y);
        }
        drawing
    }
}
