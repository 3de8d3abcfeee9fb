//! Draws charts: axes, lines, bands, and a label at the end of each series.

use view::geometry::Point;
use view::pane::{Chart, Pattern, Pieces, Scale, axis_fraction, format_value, ticks, time};
use view::shapes::Anchor;

use super::drawing::{BlockDrawing, Draw, FLAG_HEIGHT};
use super::item::{draw_item, item_key, item_width};
use super::lines::{dashes, diamond, series_line};
use super::text::{LINE_HEIGHT, TextStyle, label, text, text_width, wrap_text};
use crate::shapes::figure::{Drawing, StyleClass, fill, stroke};
use crate::{Color, Rect};

/// The least height of the plot, in pixels.
const HEIGHT: f64 = 160.0;
/// Room for the labels of the time axis, in pixels.
const AXIS_HEIGHT: f64 = 26.0;
/// The minimum distance between series labels, in pixels.
const LABEL_PITCH: f64 = 22.0;
/// Room between the end of a line and its name, in pixels.
const LEADER: f64 = 12.0;

/// Maps times and values to pixels.
struct Plot {
    low: f64,
    high: f64,
    from: u64,
    until: u64,
    scale: Scale,
    /// Left, top, right and bottom, in pixels.
    area: [f64; 4],
}

impl Plot {
    fn x(&self, at: u64) -> f64 {
        let [left, _, right, _] = self.area;
        let since = at.clamp(self.from, self.until) - self.from;
        left + since as f64 / (self.until - self.from).max(1) as f64 * (right - left)
    }

    fn y(&self, value: f64) -> f64 {
        let [_, top, _, bottom] = self.area;
        bottom - axis_fraction(value, self.low, self.high, self.scale) * (bottom - top)
    }
}

impl Draw for Chart {
    fn draw(&self, width: f64) -> BlockDrawing {
        let mut drawing = BlockDrawing::default();
        let visible = self.visible_pieces();
        let (low, high) = self.range(&visible);
        let marks = if self.scale == Scale::Log { log_ticks(low, high) } else { ticks(low, high, 6) };
        let marks: Vec<(i64, String)> =
            marks.into_iter().map(|value| (value, format_value(value, self.decimals, low < 0))).collect();
        let comma = if self.caption.is_empty() || self.unit.is_empty() { "" } else { ", " };
        let caption = wrap_text(&format!("{}{comma}{}", self.caption, self.unit), width);
        // The highest value, and the name of a limit there, reach above the plot.
        let named = self.limits.iter().any(|limit| !limit.item.text.is_empty());
        let top = FLAG_HEIGHT * caption.len() as f64 + if named { 28.0 } else { 14.0 };
        let out = drawing.decoration("caption");
        for (index, line) in caption.iter().enumerate() {
            label(out, Point::new(0.0, LINE_HEIGHT / 2.0 + FLAG_HEIGHT * index as f64), line, Anchor::Start);
        }
        let names = self.series.iter().zip(&visible).filter(|(_, (line, band))| !line.is_empty() || !band.is_empty());
        let room = names.map(|(series, _)| LEADER + item_width(&series.item) + 5.0).fold(10.0, f64::max);
        let left = marks.iter().map(|(_, tick_label)| text_width(tick_label, false)).fold(0.0, f64::max) + 10.0;
        let right = width.max(left + room + 120.0) - room;
        let bottom = top + HEIGHT.max(LABEL_PITCH * self.series.len() as f64);
        let (from, until) = (self.from, self.until.max(self.from));
        let (low, high, scale) = (low as f64, high as f64, self.scale);
        let plot = Plot { low, high, from, until, scale, area: [left, top, right, bottom] };
        for (value, tick_label) in &marks {
            let y = plot.y(*value as f64);
            let out = drawing.decoration(&format!("value {tick_label}"));
            out.line(&[Point::new(left, y), Point::new(right, y)], stroke(Color::Mute, 0.3));
            label(out, Point::new(left - 6.0, y), tick_label, Anchor::End);
        }
        let most = ((right - left) / 52.0).clamp(2.0, 12.0) as u32;
        let signed = |at: u64| i64::try_from(at).unwrap_or(i64::MAX);
        for at in ticks(signed(from), signed(until), most).into_iter().map(i64::unsigned_abs) {
            let out = drawing.decoration(&format!("time {at}"));
            out.line(&[Point::new(plot.x(at), bottom), Point::new(plot.x(at), bottom + 4.0)], stroke(Color::Mute, 1.0));
            label(out, Point::new(plot.x(at), bottom + 14.0), &time(at), Anchor::Middle);
        }
        for limit in &self.limits {
            let y = plot.y(limit.value as f64);
            let out = drawing.decoration(&format!("limit {}", limit.value));
            out.line(&[Point::new(left, y), Point::new(right, y)], stroke(Color::Mute, 1.2));
        }
        let ends = ends(&plot, &visible);
        for (index, ((series, (line, band)), end)) in self.series.iter().zip(&visible).zip(ends).enumerate() {
            // A line is too thin to tap, so its actions are listed below the chart.
            let out = drawing.part(item_key(&series.item), Some(series.item.clone()), Rect::default());
            let color = series.item.style.hue.map_or(Color::Ink, Color::Hue);
            for piece in band {
                draw_band(out, &plot, piece, color);
            }
            let width = match series.item.style.pattern {
                Pattern::Faint => 1.2,
                Pattern::Strong => 2.8,
                _ => 2.0,
            };
            for piece in line {
                draw_line(out, &plot, piece, color, index, width);
            }
            if let Some((end, y)) = end {
                // The leader is thin and dashed so that it does not look like data.
                out.segments(&dashes(end, Point::new(right + LEADER - 2.0, y)), stroke(Color::Mute, 0.6));
                draw_item(out, &series.item, Point::new(right + LEADER, y));
            }
        }
        for limit in self.limits.iter().filter(|limit| !limit.item.text.is_empty()) {
            let y = plot.y(limit.value as f64) - 8.0;
            let out = drawing.decoration(&format!("limit {} name", limit.value));
            text(out, Point::new(left + 4.0, y), &limit.item.text, TextStyle::Halo, Anchor::Start, Color::Ink);
        }
        drawing.playhead(self.now, (from, until), plot.area);
        for point in &self.points {
            let x = plot.x(point.at);
            let key = format!("{}@{}", item_key(&point.item), point.at);
            let out = drawing.part(key, Some(point.item.clone()), Rect::around(Point::new(x, bottom), 24.0, 24.0));
            out.line(&[Point::new(x, top), Point::new(x, bottom)], stroke(Color::Mute, 1.0));
            diamond(out, Point::new(x, bottom), point.item.style.hue.map_or(Color::Panel, Color::Hue));
        }
        drawing.grow_to(right + room, bottom + AXIS_HEIGHT);
        drawing
    }
}

/// Returns each visible series' end point and the y of its label, spread so that labels do not overlap.
fn ends(plot: &Plot, visible: &[(Pieces, Pieces)]) -> Vec<Option<(Point, f64)>> {
    let end = |(line, band): &(Pieces, Pieces)| {
        let (at, (low, high)) = line.last().or(band.last())?.last()?;
        let y = plot.y(low / 2.0 + high / 2.0);
        Some((Point::new(plot.x(*at), y), y))
    };
    let mut ends: Vec<_> = visible.iter().map(end).collect();
    let [_, top, _, bottom] = plot.area;
    let names = ends.iter().enumerate().filter_map(|(place, end)| Some((place, (*end)?.1)));
    let mut names: Vec<(usize, f64)> = names.collect();
    names.sort_by(|a, b| a.1.total_cmp(&b.1));
    let mut least = top + LABEL_PITCH / 2.0;
    for (_, y) in &mut names {
        *y = y.max(least);
        least = *y + LABEL_PITCH;
    }
    // Those that were pushed out at the bottom push back.
    let mut most = bottom - LABEL_PITCH / 2.0;
    for (_, y) in names.iter_mut().rev() {
        *y = y.min(most);
        most = *y - LABEL_PITCH;
    }
    for (place, y) in names {
        if let Some((_, name)) = &mut ends[place] {
            *name = y;
        }
    }
    ends
}

/// Draws one piece of a band. It is translucent, so that lines and other bands show through.
fn draw_band(out: &mut Drawing, plot: &Plot, piece: &[(u64, (f64, f64))], color: Color) {
    let upper = piece.iter().map(|(at, (_, high))| Point::new(plot.x(*at), plot.y(*high)));
    let lower = piece.iter().rev().map(|(at, (low, _))| Point::new(plot.x(*at), plot.y(*low)));
    out.polygons(&[upper.chain(lower).collect()], fill(color).class(StyleClass::Area));
}

/// Draws one piece of a series, or a dot for a single sample.
fn draw_line(out: &mut Drawing, plot: &Plot, piece: &[(u64, (f64, f64))], color: Color, index: usize, width: f64) {
    let points: Vec<Point> = piece.iter().map(|(at, (value, _))| Point::new(plot.x(*at), plot.y(*value))).collect();
    match points[..] {
        [point] => out.circle(point, 3.0, fill(color).stroke(Color::Ink, 1.0)),
        _ => series_line(out, &points, color, index, width),
    }
}

/// Ticks for a log axis: powers of ten, plus their multiples by 2 and 5 if the range is narrow.
pub(super) fn log_ticks(low: i64, high: i64) -> Vec<i64> {
    let powers = std::iter::successors(Some(1i64), |power| power.checked_mul(10));
    let fine = high / low.max(1) < 1_000;
    let factors = if fine { &[1, 2, 5][..] } else { &[1] };
    let values = powers.flat_map(|power| factors.iter().filter_map(move |factor| power.checked_mul(*factor)));
    values.filter(|value| (low..=high).contains(value)).collect()
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn log_ticks_thin_out_over_a_wide_range() {
        assert_eq!(log_ticks(3, 400), [5, 10, 20, 50, 100, 200]);
        assert_eq!(log_ticks(1, 100_000), [1, 10, 100, 1_000, 10_000, 100_000]);
        assert_eq!(log_ticks(1, i64::MAX).len(), 19);
    }
}
