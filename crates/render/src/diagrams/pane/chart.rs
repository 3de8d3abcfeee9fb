//! Draws charts: axes, lines, bands, and a label at the end of each series.

use view::geometry::Point;
use view::pane::{Chart, Pattern, Pieces, axis_fraction, format_value, time};
use view::shapes::Anchor;

use super::drawing::{BlockDrawing, Draw, FLAG_HEIGHT};
use super::item::{TARGET_SIZE, draw_item, item_key, item_width};
use super::lines::{dashes, diamond, series_line};
use super::plot::{Plot, TIME_AXIS_HEIGHT, WIDTH_MIN, caption_lines, grid_line, value_ticks};
use super::text::{LINE_HEIGHT, TextStyle, label, text, text_width};
use crate::shapes::figure::{StyleClass, fill, stroke};
use crate::{Color, Rect};

/// The least height of the plot, in pixels.
const HEIGHT: f64 = 160.0;
/// The minimum distance between series labels, in pixels.
const LABEL_PITCH: f64 = 22.0;
/// Room between the end of a line and its name, in pixels.
const LEADER: f64 = 12.0;

impl Draw for Chart {
    fn draw(&self, width: f64) -> BlockDrawing {
        let mut drawing = BlockDrawing::default();
        let visible = self.visible_pieces();
        let (low, high) = self.range(&visible);
        let ticks = value_ticks(self.scale, low, high, 6);
        let ticks: Vec<(i64, String)> =
            ticks.into_iter().map(|value| (value, format_value(value, self.decimals, low < 0))).collect();

        let caption = caption_lines(&self.caption, &self.unit, width);
        // The highest value, and the name of a limit there, reach above the plot.
        let has_named_limit = self.limits.iter().any(|limit| !limit.item.text.is_empty());
        let top = FLAG_HEIGHT * caption.len() as f64 + if has_named_limit { 28.0 } else { 14.0 };
        let out = drawing.decoration("caption");
        for (index, line) in caption.iter().enumerate() {
            label(out, Point::new(0.0, LINE_HEIGHT / 2.0 + FLAG_HEIGHT * index as f64), line, Anchor::Start);
        }

        let visible_series =
            self.series.iter().zip(&visible).filter(|(_, (line, band))| !line.is_empty() || !band.is_empty());
        let labels_width =
            visible_series.map(|(series, _)| LEADER + item_width(&series.item) + 5.0).fold(10.0, f64::max);
        let left = ticks.iter().map(|(_, tick_label)| text_width(tick_label)).fold(0.0, f64::max) + 10.0;
        let right = width.max(left + labels_width + WIDTH_MIN) - labels_width;
        let bottom = top + HEIGHT.max(LABEL_PITCH * self.series.len() as f64);
        let plot = Plot { left, top, right, bottom, from: self.from, until: self.until.max(self.from) };
        let y = |value: f64| bottom - axis_fraction(value, low as f64, high as f64, self.scale) * (bottom - top);

        for (value, name) in &ticks {
            grid_line(drawing.decoration(&format!("value {name}")), Point::new(left, y(*value as f64)), right, name);
        }
        add_time_axis(&mut drawing, &plot);
        for limit in &self.limits {
            let out = drawing.decoration(&format!("limit {}", limit.value));
            out.line(&plot.horizontal(y(limit.value as f64)), stroke(Color::Mute, 1.2));
        }

        add_series(&mut drawing, self, &visible, &plot, y);
        for limit in self.limits.iter().filter(|limit| !limit.item.text.is_empty()) {
            let at = Point::new(left + 4.0, y(limit.value as f64) - 8.0);
            let out = drawing.decoration(&format!("limit {} name", limit.value));
            text(out, at, &limit.item.text, TextStyle::Halo, Anchor::Start, Color::Ink);
        }
        drawing.playhead(self.now, &plot);
        add_points(&mut drawing, self, &plot);
        drawing.grow_to(right + labels_width, bottom + TIME_AXIS_HEIGHT);
        drawing
    }
}

fn add_time_axis(drawing: &mut BlockDrawing, plot: &Plot) {
    for at in plot.time_ticks(52.0) {
        let foot = Point::new(plot.x(at), plot.bottom);
        let out = drawing.decoration(&format!("time {at}"));
        out.line(&[foot, foot.moved(0.0, 4.0)], stroke(Color::Mute, 1.0));
        label(out, foot.moved(0.0, 14.0), &time(at), Anchor::Middle);
    }
}

/// Adds the band, line and label of each series. `y` gives the position of a value.
fn add_series(
    drawing: &mut BlockDrawing,
    chart: &Chart,
    visible: &[(Pieces, Pieces)],
    plot: &Plot,
    y: impl Fn(f64) -> f64,
) {
    let point = |at: u64, value: f64| Point::new(plot.x(at), y(value));
    let last_samples = visible.iter().map(|(line, band)| line.last().or(band.last())?.last());
    let ends: Vec<_> = last_samples.map(|it| it.map(|&(at, (low, high))| point(at, low / 2.0 + high / 2.0))).collect();
    let label_ys = spread_labels(&ends, plot);

    for (index, (series, (line, band))) in chart.series.iter().zip(visible).enumerate() {
        // A line is too thin to tap, so its actions are listed below the chart.
        let out = drawing.part(item_key(&series.item), Some(series.item.clone()), Rect::default());
        let color = series.item.style.hue.map_or(Color::Ink, Color::Hue);
        for piece in band {
            let upper = piece.iter().map(|&(at, (_, high))| point(at, high));
            let lower = piece.iter().rev().map(|&(at, (low, _))| point(at, low));
            out.polygons(&[upper.chain(lower).collect()], fill(color).class(StyleClass::Area));
        }

        let width = match series.item.style.pattern {
            Pattern::Faint => 1.2,
            Pattern::Strong => 2.8,
            _ => 2.0,
        };
        for piece in line {
            let points: Vec<Point> = piece.iter().map(|&(at, (value, _))| point(at, value)).collect();
            match points[..] {
                [only] => out.circle(only, 3.0, fill(color).stroke(Color::Ink, 1.0)),
                _ => series_line(out, &points, color, index, width),
            }
        }

        if let Some(end) = ends[index] {
            let at = Point::new(plot.right + LEADER, label_ys[index]);
            // The leader is thin and dashed so that it does not look like data.
            out.segments(&dashes(end, at.moved(-2.0, 0.0)), stroke(Color::Mute, 0.6));
            draw_item(out, &series.item, at);
        }
    }
}

/// The y of the label of each series that has an end, spread so that labels do not overlap.
fn spread_labels(ends: &[Option<Point>], plot: &Plot) -> Vec<f64> {
    let mut ys: Vec<f64> = ends.iter().map(|end| end.unwrap_or_default().y).collect();
    let mut order: Vec<usize> = (0..ends.len()).filter(|&series| ends[series].is_some()).collect();
    order.sort_by(|&a, &b| ys[a].total_cmp(&ys[b]));

    let mut y_min = plot.top + LABEL_PITCH / 2.0;
    for &series in &order {
        ys[series] = ys[series].max(y_min);
        y_min = ys[series] + LABEL_PITCH;
    }
    // A second pass moves labels back up if they overflow the bottom.
    let mut y_max = plot.bottom - LABEL_PITCH / 2.0;
    for &series in order.iter().rev() {
        ys[series] = ys[series].min(y_max);
        y_max = ys[series] - LABEL_PITCH;
    }
    ys
}

fn add_points(drawing: &mut BlockDrawing, chart: &Chart, plot: &Plot) {
    for point in &chart.points {
        let foot = Point::new(plot.x(point.at), plot.bottom);
        let key = format!("{}@{}", item_key(&point.item), point.at);
        let out = drawing.part(key, Some(point.item.clone()), Rect::around(foot, TARGET_SIZE, TARGET_SIZE));
        out.line(&plot.vertical(foot.x), stroke(Color::Mute, 1.0));
        diamond(out, foot, point.item.style.hue.map_or(Color::Panel, Color::Hue));
    }
}
