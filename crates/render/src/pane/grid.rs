//! Draws grids of equal cells, with their legend.

use view::pane::{Cell, Grid, Pattern, Sign};
use view::shapes::Anchor;

use super::drawing::{
    Draw, Drawing, LINE_HEIGHT, cell_width, dashes, ellipsize, item_key, text, text_style, text_width,
};
use super::shapes::{Paint, Shape, TextStyle};

/// The height of a cell, and room between two, in pixels.
const CELL_HEIGHT: f64 = 26.0;
const GAP: f64 = 3.0;
/// The least width of a cell, in pixels.
const MIN_CELL_WIDTH: f64 = 28.0;
/// The width of a sample in the legend, in pixels.
const SAMPLE: f64 = 16.0;

impl Draw for Grid {
    fn draw(&self, width: f64) -> Drawing {
        let mut drawing = Drawing::default();
        let heads = self.rows.iter().map(|row| cell_width(std::slice::from_ref(&row.head)));
        let left = heads.fold(text_width(&self.corner, true), f64::max) + 10.0;
        let count = self.columns.len().max(1) as f64;
        let wide = ((width - left) / count).max(MIN_CELL_WIDTH);
        let mut y = 0.0;
        if !self.caption.is_empty() {
            let caption = text(0.0, LINE_HEIGHT / 2.0, &self.caption, TextStyle::Label, Anchor::Start, Paint::Mute);
            drawing.decorate("caption", vec![caption]);
            y += LINE_HEIGHT;
        }
        let column = |(place, title): (usize, &String)| {
            let x = left + wide * (place as f64 + 0.5) - GAP / 2.0;
            text(x, y + LINE_HEIGHT / 2.0, title, TextStyle::Label, Anchor::Middle, Paint::Mute)
        };
        let corner = text(0.0, y + LINE_HEIGHT / 2.0, &self.corner, TextStyle::Label, Anchor::Start, Paint::Mute);
        drawing
            .decorate("columns", std::iter::once(corner).chain(self.columns.iter().enumerate().map(column)).collect());
        y += LINE_HEIGHT;
        for row in &self.rows {
            let key = item_key(&row.head);
            drawing.cell(&format!("{key}/head"), std::slice::from_ref(&row.head), 0.0, y + CELL_HEIGHT / 2.0);
            let mut place = 0;
            for cell in &row.cells {
                let span = (cell.span.max(1) as usize).min(self.columns.len().saturating_sub(place));
                if span == 0 {
                    break;
                }
                let area = [left + wide * place as f64, y, wide * span as f64 - GAP, CELL_HEIGHT];
                let item = (!cell.item.text.is_empty()).then(|| cell.item.clone());
                drawing.push(format!("{key}/{place}"), item, cell_shapes(cell, area, &cell.item.text), area);
                place += span;
            }
            y += CELL_HEIGHT + GAP;
        }
        let right = left + wide * count;
        let (mut x, mut legend) = (0.0, Vec::new());
        for sample in &self.legend {
            let room = SAMPLE + 6.0 + text_width(&sample.item.text, false) + 12.0;
            if x > 0.0 && x + room > right {
                (x, y) = (0.0, y + LINE_HEIGHT);
            }
            legend.extend(cell_shapes(sample, [x, y + 5.0, SAMPLE, LINE_HEIGHT - 10.0], ""));
            let at = (x + SAMPLE + 6.0, y + LINE_HEIGHT / 2.0);
            legend.push(text(at.0, at.1, &sample.item.text, TextStyle::Label, Anchor::Start, Paint::Mute));
            x += room;
        }
        if !legend.is_empty() {
            drawing.decorate("legend", legend);
            y += LINE_HEIGHT;
        }
        drawing.grow_to(right.max(x), y);
        drawing
    }
}

fn cell_shapes(cell: &Cell, [x, y, wide, high]: [f64; 4], label: &str) -> Vec<Shape> {
    let corners = [(x, y), (x + wide, y), (x + wide, y + high), (x, y + high)];
    let stroke = |lines, width| Shape::Strokes { lines, stroke: Paint::Ink, width };
    let square = |fill, stroke| Shape::Polygon { points: corners.to_vec(), fill, stroke, width: 1.5 };
    let hue = cell.item.ink.hue.map_or(Paint::Panel, |hue| Paint::hue(Some(hue)));
    let mut shapes = Vec::new();
    match cell.item.ink.pattern {
        _ if cell.item.text.is_empty() => shapes.push(square(Paint::Ground, Paint::None)),
        Pattern::Down | Pattern::Off => shapes.push(square(Paint::Hatch, Paint::Mute)),
        Pattern::Faint => shapes.push(square(hue, Paint::Mute)),
        Pattern::Tentative => {
            shapes.push(square(hue, Paint::None));
            let lines = (0..4).flat_map(|side| dashes(corners[side], corners[(side + 1) % 4])).collect();
            shapes.push(stroke(lines, 1.5));
        }
        Pattern::Plain | Pattern::Strong | Pattern::Fault => shapes.push(square(hue, Paint::Ink)),
    }
    let (fill, style) = text_style(&cell.item);
    for sign in &cell.signs {
        let (middle, right) = (x + wide / 2.0, x + wide - 2.0);
        shapes.push(match sign {
            Sign::Before => text(x - 1.0, y + high / 2.0, "›", TextStyle::Label, Anchor::Start, Paint::Ink),
            Sign::Below => stroke(vec![[(middle - 5.0, y + high - 2.5), (middle + 5.0, y + high - 2.5)]], 1.5),
            Sign::After => stroke(vec![[(right, y), (right, y + high)]], 4.0),
        });
    }
    let label = ellipsize(label, wide);
    if !label.is_empty() {
        shapes.push(text(x + wide / 2.0, y + high / 2.0, &label, style, Anchor::Middle, fill));
    }
    shapes
}
