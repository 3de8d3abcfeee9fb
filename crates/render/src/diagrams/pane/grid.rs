//! Draws grids of equal cells, with their legend.

use view::geometry::Point;
use view::pane::{Cell, Grid, Pattern, Sign};
use view::shapes::Anchor;

use super::drawing::{BlockDrawing, Draw};
use super::item::{background_style, item_key, item_width, text_style};
use super::lines::dashed_box;
use super::text::{LINE_HEIGHT, TextStyle, bold_width, ellipsize, label, text, text_width};
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::{Color, Rect};

/// The height of a cell, and room between two, in pixels.
const CELL_HEIGHT: f64 = 26.0;
const GAP: f64 = 3.0;
/// The least width of a cell, in pixels.
const MIN_CELL_WIDTH: f64 = 28.0;
/// The width of a sample in the legend, in pixels.
const SAMPLE: f64 = 16.0;

impl Draw for Grid {
    fn draw(&self, width: f64) -> BlockDrawing {
        let mut drawing = BlockDrawing::default();
        let heads = self.rows.iter().map(|row| item_width(&row.head));
        let left = heads.fold(bold_width(&self.corner), f64::max) + 10.0;
        let count = self.columns.len().max(1) as f64;
        let pitch = ((width - left) / count).max(MIN_CELL_WIDTH);

        let mut y = drawing.caption(&self.caption);
        let out = drawing.decoration("columns");
        label(out, Point::new(0.0, y + LINE_HEIGHT / 2.0), &self.corner, Anchor::Start);
        for (index, title) in self.columns.iter().enumerate() {
            let x = left + pitch * (index as f64 + 0.5) - GAP / 2.0;
            label(out, Point::new(x, y + LINE_HEIGHT / 2.0), title, Anchor::Middle);
        }
        y += LINE_HEIGHT;

        for row in &self.rows {
            let key = item_key(&row.head);
            drawing.cell(&format!("{key}/head"), std::slice::from_ref(&row.head), 0.0, y + CELL_HEIGHT / 2.0);
            let mut column = 0;
            for cell in &row.cells {
                let span = (cell.span.max(1) as usize).min(self.columns.len().saturating_sub(column));
                if span == 0 {
                    break;
                }
                let area = Rect::new(left + pitch * column as f64, y, pitch * span as f64 - GAP, CELL_HEIGHT);
                let item = (!cell.item.text.is_empty()).then(|| cell.item.clone());
                draw_cell(drawing.part(format!("{key}/{column}"), item, area), cell, area, &cell.item.text);
                column += span;
            }
            y += CELL_HEIGHT + GAP;
        }

        drawing.grow_to(left + pitch * count, y);
        if !self.legend.is_empty() {
            add_legend(&mut drawing, &self.legend);
        }
        drawing
    }
}

/// Adds the samples below the drawing, wrapped to its width.
fn add_legend(drawing: &mut BlockDrawing, samples: &[Cell]) {
    let right = drawing.width;
    let (mut x, mut y) = (0.0, drawing.height);
    let out = drawing.decoration("legend");
    for sample in samples {
        let room = SAMPLE + 6.0 + text_width(&sample.item.text) + 12.0;
        if x > 0.0 && x + room > right {
            (x, y) = (0.0, y + LINE_HEIGHT);
        }
        draw_cell(out, sample, Rect::new(x, y + 5.0, SAMPLE, LINE_HEIGHT - 10.0), "");
        label(out, Point::new(x + SAMPLE + 6.0, y + LINE_HEIGHT / 2.0), &sample.item.text, Anchor::Start);
        x += room;
    }
    drawing.grow_to(x, y + LINE_HEIGHT);
}

fn draw_cell(out: &mut Drawing, cell: &Cell, area: Rect, content: &str) {
    let outline = [area.corners().into()];
    let hue = cell.item.style.hue.map_or(Color::Panel, Color::Hue);
    match cell.item.style.pattern {
        _ if cell.item.text.is_empty() => out.polygons(&outline, fill(Color::Ground)),
        Pattern::Tentative => dashed_box(out, area, hue),
        Pattern::Fault => out.polygons(&outline, fill(hue).stroke(Color::Ink, 1.5)),
        _ => out.polygons(&outline, background_style(&cell.item)),
    }

    let Point { x, y } = area.center();
    let (right, below) = (area.right() - 2.0, area.bottom() - 2.5);
    for sign in &cell.signs {
        match sign {
            Sign::Before => text(out, Point::new(area.x - 1.0, y), "›", TextStyle::Plain, Anchor::Start, Color::Ink),
            Sign::Below => out.line(&[Point::new(x - 5.0, below), Point::new(x + 5.0, below)], stroke(Color::Ink, 1.5)),
            Sign::After => {
                out.line(&[Point::new(right, area.y), Point::new(right, area.bottom())], stroke(Color::Ink, 4.0))
            }
        }
    }
    let (color, style) = text_style(&cell.item);
    text(out, Point::new(x, y), &ellipsize(content, area.width), style, Anchor::Middle, color);
}
