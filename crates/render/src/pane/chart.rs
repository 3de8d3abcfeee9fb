//! Draws charts: axes, lines, bands, and a label at the end of each series.

use view::pane::{Chart, Pattern, Pieces, Scale, axis_fraction, format_value, ticks, time};
use view::shapes::Anchor;

use super::drawing::{
    Draw, Drawing, FLAG_HEIGHT, LINE_HEIGHT, dashes, item_key, item_shapes, item_width, text, text_width, wrap_text,
};
use super::shapes::{Paint, Shape, TextStyle};

/// The least height of the plane, in pixels.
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
    fn draw(&self, width: f64) -> Drawing {
        let mut drawing = Drawing::default();
        let visible = self.visible_pieces();
        let (low, high) = self.range(&visible);
        let marks = if self.scale == Scale::Log { log_ticks(low, high) } else { ticks(low, high, 6) };
        let marks: Vec<(i64, String)> =
            marks.into_iter().map(|value| (value, format_value(value, self.decimals, low < 0))).collect();
        let label =
            |x: f64, y: f64, what: &str, anchor: Anchor| text(x, y, what, TextStyle::Label, anchor, Paint::Mute);
        let comma = if self.caption.is_empty() || self.unit.is_empty() { "" } else { ", " };
        let caption = wrap_text(&format!("{}{comma}{}", self.caption, self.unit), width);
        // The highest value, and the name of a limit there, reach above the plane.
        let named = self.limits.iter().any(|limit| !limit.item.text.is_empty());
        let top = FLAG_HEIGHT * caption.len() as f64 + if named { 28.0 } else { 14.0 };
        let head = caption
            .iter()
            .enumerate()
            .map(|(place, line)| label(0.0, LINE_HEIGHT / 2.0 + FLAG_HEIGHT * place as f64, line, Anchor::Start));
        drawing.decorate("caption", head.collect());
        let names = self.series.iter().zip(&visible).filter(|(_, (line, band))| !line.is_empty() || !band.is_empty());
        let room = names.map(|(series, _)| LEADER + item_width(&series.item) + 5.0).fold(10.0, f64::max);
        let left = marks.iter().map(|(_, tick_label)| text_width(tick_label, false)).fold(0.0, f64::max) + 10.0;
        let right = width.max(left + room + 120.0) - room;
        let bottom = top + HEIGHT.max(LABEL_PITCH * self.series.len() as f64);
        let (from, until) = (self.from, self.until.max(self.from));
        let (low, high, scale) = (low as f64, high as f64, self.scale);
        let plot = Plot { low, high, from, until, scale, area: [left, top, right, bottom] };
        let across = |y: f64, stroke, width| Shape::Strokes { lines: vec![[(left, y), (right, y)]], stroke, width };
        let upright = |x: f64, from: f64, to: f64, stroke, width| Shape::Strokes {
            lines: vec![[(x, from), (x, to)]],
            stroke,
            width,
        };
        for (value, tick_label) in &marks {
            let y = plot.y(*value as f64);
            let shapes = vec![across(y, Paint::Mute, 0.3), label(left - 6.0, y, tick_label, Anchor::End)];
            drawing.decorate(&format!("value {tick_label}"), shapes);
        }
        let most = ((right - left) / 52.0).clamp(2.0, 12.0) as u32;
        let signed = |at: u64| i64::try_from(at).unwrap_or(i64::MAX);
        for at in ticks(signed(from), signed(until), most).into_iter().map(i64::unsigned_abs) {
            let shapes = vec![
                upright(plot.x(at), bottom, bottom + 4.0, Paint::Mute, 1.0),
                label(plot.x(at), bottom + 14.0, &time(at), Anchor::Middle),
            ];
            drawing.decorate(&format!("time {at}"), shapes);
        }
        for limit in &self.limits {
            drawing.decorate(
                &format!("limit {}", limit.value),
                vec![across(plot.y(limit.value as f64), Paint::Mute, 1.2)],
            );
        }
        let ends = ends(&plot, &visible);
        for (dash, ((series, (line, band)), end)) in self.series.iter().zip(&visible).zip(ends).enumerate() {
            let fill = series.item.ink.hue.map_or(Paint::Ink, |hue| Paint::hue(Some(hue)));
            let mut shapes: Vec<Shape> = band.iter().map(|piece| area(&plot, piece, fill)).collect();
            let width = match series.item.ink.pattern {
                Pattern::Faint => 1.2,
                Pattern::Strong => 2.8,
                _ => 2.0,
            };
            shapes.extend(line.iter().flat_map(|piece| stroke(&plot, piece, fill, dash, width)));
            if let Some((end, y)) = end {
                // The leader is thin and dashed so that it does not look like data.
                let lines = dashes(end, (right + LEADER - 2.0, y));
                shapes.push(Shape::Strokes { lines, stroke: Paint::Mute, width: 0.6 });
                shapes.extend(item_shapes(&series.item, right + LEADER, y));
            }
            // A line is too thin to tap, so its actions are listed below the chart.
            drawing.push(item_key(&series.item), Some(series.item.clone()), shapes, [0.0; 4]);
        }
        for limit in self.limits.iter().filter(|limit| !limit.item.text.is_empty()) {
            let y = plot.y(limit.value as f64) - 8.0;
            let name = text(left + 4.0, y, &limit.item.text, TextStyle::Remark, Anchor::Start, Paint::Ink);
            drawing.decorate(&format!("limit {} name", limit.value), vec![name]);
        }
        drawing.playhead(self.now, (from, until), plot.area);
        for point in &self.points {
            let (x, r) = (plot.x(point.at), 6.0);
            let fill = point.item.ink.hue.map_or(Paint::Panel, |hue| Paint::hue(Some(hue)));
            let points = vec![(x, bottom - r), (x + r, bottom), (x, bottom + r), (x - r, bottom)];
            let shapes = vec![
                upright(x, top, bottom, Paint::Mute, 1.0),
                Shape::Polygon { points, fill, stroke: Paint::Ink, width: 1.5 },
            ];
            let key = format!("{}@{}", item_key(&point.item), point.at);
            drawing.push(key, Some(point.item.clone()), shapes, [x - 12.0, bottom - 12.0, 24.0, 24.0]);
        }
        drawing.grow_to(right + room, bottom + AXIS_HEIGHT);
        drawing
    }
}

/// Returns each visible series' end point and the y of its label, spread so that labels do not overlap.
fn ends(plot: &Plot, visible: &[(Pieces, Pieces)]) -> Vec<Option<((f64, f64), f64)>> {
    let end = |(line, band): &(Pieces, Pieces)| {
        let (at, (low, high)) = line.last().or(band.last())?.last()?;
        let y = plot.y(low / 2.0 + high / 2.0);
        Some(((plot.x(*at), y), y))
    };
    let mut ends: Vec<_> = visible.iter().map(end).collect();
    let [_, top, _, bottom] = plot.area;
    let names = ends.iter().enumerate().filter_map(|(place, end)| Some((place, (*end)?.1)));
    let mut names: Vec<(usize, f64)> = names.collect();
    view::order::by(&mut names, |a, b| a.1.total_cmp(&b.1));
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

/// A band: translucent, so that lines and other bands are seen through it.
fn area(plot: &Plot, piece: &[(u64, (f64, f64))], fill: Paint) -> Shape {
    let upper = piece.iter().map(|(at, (_, high))| (plot.x(*at), plot.y(*high)));
    let lower = piece.iter().rev().map(|(at, (low, _))| (plot.x(*at), plot.y(*low)));
    Shape::Area { points: upper.chain(lower).collect(), fill }
}

/// Draws one segment of a series, or a dot for a single sample. Dashes tell series apart without color.
fn stroke(plot: &Plot, piece: &[(u64, (f64, f64))], stroke: Paint, dash: usize, width: f64) -> Vec<Shape> {
    let points: Vec<(f64, f64)> = piece.iter().map(|(at, (value, _))| (plot.x(*at), plot.y(*value))).collect();
    if let [(x, y)] = points[..] {
        return vec![Shape::Circle { x, y, r: 3.0, fill: stroke, stroke: Paint::Ink, width: 1.0, dashed: false }];
    }
    cased_line(points, stroke, dash, width)
}

/// Draws a polyline with an ink outline for contrast.
pub(super) fn cased_line(points: Vec<(f64, f64)>, stroke: Paint, dash: usize, width: f64) -> Vec<Shape> {
    let casing = Shape::Line { points: points.clone(), stroke: Paint::Ink, width: width * 1.6 + 0.4, dash: 0 };
    let line = Shape::Line { points, stroke, width, dash };
    if stroke == Paint::Ink { vec![line] } else { vec![casing, line] }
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
