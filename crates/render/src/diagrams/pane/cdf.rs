//! Draws cumulative distributions as step lines.

use view::geometry::Point;
use view::pane::{Cdf, Scale, axis_fraction, format_value};
use view::shapes::Anchor;

use super::drawing::{BlockDrawing, Draw};
use super::lines::{diamond, series_line};
use super::plot::{RIGHT_MARGIN, grid_line, value_ticks};
use super::text::{LINE_HEIGHT, TextStyle, label, text, text_width};
use crate::Color;
use crate::shapes::figure::stroke;

/// The height of the plot, in pixels.
const HEIGHT: f64 = 180.0;
/// Room for the percentages, in pixels.
const LEFT: f64 = 44.0;
/// The length of a line in the legend, in pixels.
const SWATCH: f64 = 26.0;

impl Draw for Cdf {
    fn draw(&self, width: f64) -> BlockDrawing {
        let width = width.max(200.0);
        let (low, high) = range(self);
        let right = width - RIGHT_MARGIN;
        let top = LINE_HEIGHT + 10.0;
        let bottom = top + HEIGHT;
        let x = |value: i64| LEFT + axis_fraction(value as f64, low as f64, high as f64, self.scale) * (right - LEFT);
        let y = |part: f64| bottom - part * HEIGHT;

        let mut drawing = BlockDrawing::default();
        let out = drawing.decoration("plot");
        label(out, Point::new(0.0, LINE_HEIGHT / 2.0), &self.caption, Anchor::Start);
        for percent in [0, 25, 50, 75, 100] {
            grid_line(out, Point::new(LEFT, y(f64::from(percent) / 100.0)), right, &format!("{percent} %"));
        }
        for value in value_ticks(self.scale, low, high, ((right - LEFT) / 52.0) as u32) {
            let name = format_value(value, self.decimals, false);
            let middle = x(value).min(width - text_width(&name) / 2.0);
            out.line(&[Point::new(x(value), top), Point::new(x(value), bottom + 4.0)], stroke(Color::Mute, 0.3));
            label(out, Point::new(middle, bottom + 14.0), &name, Anchor::Middle);
        }
        label(out, Point::new(f64::midpoint(LEFT, right), bottom + 32.0), &self.axis, Anchor::Middle);

        // A curve whose samples all lack a value stays at zero for as far as anything was measured.
        let furthest = self.curves.iter().filter_map(|curve| Some(curve.counts.last()?.0)).max().unwrap_or(low);
        for (index, curve) in self.curves.iter().enumerate().filter(|(_, curve)| curve.total > 0) {
            let mut points = Vec::new();
            let mut below = 0;
            for &(value, count) in &curve.counts {
                let shares = [below, below + count].map(|sum| sum as f64 / curve.total as f64);
                points.extend(shares.map(|share| Point::new(x(value), y(share))));
                below += count;
            }
            if below == 0 {
                points = vec![Point::new(LEFT, bottom), Point::new(x(furthest), bottom)];
            }
            series_line(out, &points, Color::Hue(index as u32), index, 2.0);
        }
        for (index, curve) in (0..).zip(&self.curves) {
            let Some(median) = curve.reference else { continue };
            diamond(out, Point::new(x(median), y(0.5)), Color::Hue(index));
        }

        drawing.grow_to(width, bottom + 44.0);
        if self.curves.len() > 1 {
            add_legend(self, &mut drawing);
        }
        drawing
    }
}

/// The ends of the axis, which always differ.
fn range(cdf: &Cdf) -> (i64, i64) {
    let values = cdf.curves.iter().flat_map(|curve| curve.counts.iter().map(|it| it.0).chain(curve.reference));
    let ends = values.map(|value| (value.saturating_sub(1), value.saturating_add(1))).chain(cdf.reach);
    let (low, high) = ends.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1))).unwrap_or_default();
    let low = low.max(i64::from(cdf.scale == Scale::Log));
    (low, high.max(low.saturating_add(1)))
}

fn add_legend(cdf: &Cdf, drawing: &mut BlockDrawing) {
    let widest = cdf.curves.iter().map(|curve| text_width(&curve.label)).fold(0.0, f64::max);
    let columns = ((drawing.width / (SWATCH + widest + 12.0)) as usize).clamp(1, 3);
    let top = drawing.height;
    let step = drawing.width / columns as f64;
    for (index, curve) in cdf.curves.iter().enumerate() {
        let (x, y) = ((index % columns) as f64 * step, top + ((index / columns) as f64 + 0.5) * LINE_HEIGHT);
        let out = drawing.decoration("legend");
        series_line(out, &[Point::new(x, y), Point::new(x + SWATCH, y)], Color::Hue(index as u32), index, 2.0);
        text(out, Point::new(x + SWATCH + 6.0, y), &curve.label, TextStyle::Plain, Anchor::Start, Color::Ink);
        drawing.grow_to(0.0, y + LINE_HEIGHT / 2.0);
    }
}
