//! Draws lanes: spans, points and arrows along one axis.

use view::geometry::Point;
use view::pane::{Axis, Lane, Lanes, Pattern, Span};
use view::shapes::Anchor;

use super::drawing::{BlockDrawing, Draw, FLAG_HEIGHT};
use super::item::{
    MARK_ADVANCE, MARK_SIZE, TARGET_SIZE, background, background_style, draw_mark, item_key, item_width, text_style,
};
use super::lines::arrow;
use super::plot::{Plot, RIGHT_MARGIN, TIME_AXIS_HEIGHT, WIDTH_MIN};
use super::text::{LINE_HEIGHT, TextStyle, ellipsize, label, text, text_width};
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::{Color, Rect};

/// The vertical margin of a span in its row, in pixels.
const INSET: f64 = 2.0;
/// How far a lane's head is indented for each of its levels, in pixels.
const INDENT: f64 = 12.0;
const POINT_RADIUS: f64 = 6.0;

/// A lane with its vertical position.
struct PlacedLane<'a> {
    lane: &'a Lane,
    top: f64,
    middle: f64,
    /// The row of each span.
    rows: Vec<usize>,
}

impl Draw for Lanes {
    fn draw(&self, width: f64) -> BlockDrawing {
        let mut drawing = BlockDrawing::default();
        let indent = |lane: &Lane| INDENT * f64::from(lane.depth.min(8));
        let heads = self.lanes.iter().map(|lane| indent(lane) + item_width(&lane.head));
        let left = heads.fold(0.0, f64::max) + 14.0;
        let right = width.max(left + WIDTH_MIN) - RIGHT_MARGIN;
        let mut top = 0.0;
        if !self.caption.is_empty() {
            top = drawing.caption(&self.caption) + 4.0;
            drawing.grow_to(text_width(&self.caption), LINE_HEIGHT);
        }
        top += FLAG_HEIGHT * self.marks.len() as f64;

        let mut lanes = Vec::new();
        let mut bottom = top;
        for lane in &self.lanes {
            let (rows, count) = stack_spans(&lane.spans);
            let height = LINE_HEIGHT * count as f64;
            lanes.push(PlacedLane { lane, top: bottom, middle: bottom + height / 2.0, rows });
            bottom += height + 6.0;
        }
        let plot = Plot { left, top, right, bottom, from: self.from, until: self.until.max(self.from) };

        add_axis(&mut drawing, self, &plot);
        // Lane headings come first, so that the arrow keys move from span to span.
        for &PlacedLane { lane, middle, .. } in &lanes {
            let key = item_key(&lane.head);
            drawing.cell(&format!("{key}/head"), std::slice::from_ref(&lane.head), indent(lane), middle);
            drawing.decoration(&format!("{key}/line")).line(&plot.horizontal(middle), stroke(Color::Mute, 1.0));
        }
        let marks: Vec<_> = self.marks.iter().map(|mark| (plot.x(mark.at), mark.item.text.clone())).collect();
        drawing.flags(&marks, right + RIGHT_MARGIN, top, bottom);

        for lane in &lanes {
            add_lane(&mut drawing, lane, &plot, self.now.unwrap_or(self.until));
        }
        add_arrows(&mut drawing, self, &lanes, &plot);
        drawing.playhead(self.now, &plot);
        if self.axis != Axis::Time {
            drawing.times = None;
        }
        drawing.grow_to(right + RIGHT_MARGIN, bottom + TIME_AXIS_HEIGHT);
        drawing
    }
}

fn add_axis(drawing: &mut BlockDrawing, block: &Lanes, plot: &Plot) {
    for at in plot.time_ticks(70.0) {
        let x = plot.x(at);
        // At the right edge a label ends where the axis does.
        let anchor = if x > plot.right - 20.0 { Anchor::End } else { Anchor::Middle };
        let out = drawing.decoration(&format!("tick {at}"));
        out.line(&plot.vertical(x), stroke(Color::Mute, 0.5));
        label(out, Point::new(x, plot.bottom + 14.0), &block.axis_label(at), anchor);
    }
}

/// Adds a lane's spans and points. Open spans end at `now`.
fn add_lane(
    drawing: &mut BlockDrawing,
    PlacedLane { lane, top, middle, rows }: &PlacedLane<'_>,
    plot: &Plot,
    now: u64,
) {
    let key = item_key(&lane.head);
    for (span, row) in lane.spans.iter().zip(rows) {
        let from = plot.x(span.from);
        let until = plot.x(span.until.unwrap_or(now).max(span.from));
        let y = top + LINE_HEIGHT * *row as f64 + INSET;
        let area = Rect::new(from, y, (until - from).max(6.0), LINE_HEIGHT - 2.0 * INSET);
        let key = format!("{key}/{}@{}", item_key(&span.item), span.from);
        // A label that does not fit may use the gap before the next span in its row.
        let later = lane.spans.iter().zip(rows).filter(|(it, its_row)| *its_row == row && it.from > span.from);
        let next = later.map(|(it, _)| plot.x(it.from)).fold(plot.right + RIGHT_MARGIN, f64::min);
        draw_span(drawing.part(key, Some(span.item.clone()), area), span, area, next - area.right());
    }

    for point in &lane.points {
        let center = Point::new(plot.x(point.at), *middle);
        let key = format!("{key}/{}@{}", item_key(&point.item), point.at);
        let out = drawing.part(key, Some(point.item.clone()), Rect::around(center, TARGET_SIZE, TARGET_SIZE));
        let color = point.item.style.hue.map_or(Color::Panel, Color::Hue);
        out.circle(center, POINT_RADIUS, fill(color).stroke(Color::Ink, 1.5));
        if let Some(mark) = point.item.style.mark {
            draw_mark(out, mark, center.moved(-MARK_SIZE / 2.0, -POINT_RADIUS - MARK_SIZE / 2.0), Color::Ink);
        }
    }
}

fn add_arrows(drawing: &mut BlockDrawing, block: &Lanes, lanes: &[PlacedLane<'_>], plot: &Plot) {
    let end = |(lane, at): (usize, u64)| Some(Point::new(plot.x(at), lanes.get(lane)?.middle));
    for link in &block.arrows {
        let (Some(from), Some(to)) = (end(link.from), end(link.to)) else { continue };
        let middle = from.midpoint(to);
        let area = Rect::around(middle, (from.x - to.x).abs() + 8.0, (from.y - to.y).abs());
        let key = format!("{}@{}-{}", item_key(&link.item), link.from.1, link.to.1);
        let out = drawing.part(key, Some(link.item.clone()), area);

        let style = &link.item.style;
        if style.hue.is_some() {
            // An ink outline gives the hue enough contrast.
            arrow(out, &[from, to], Color::Ink, 3.5, style.pattern);
        }
        arrow(out, &[from, to], style.hue.map_or(Color::Ink, Color::Hue), 2.0, style.pattern);
        text(out, middle.moved(6.0, 0.0), &link.item.text, TextStyle::Halo, Anchor::Start, Color::Ink);
    }
}

/// Draws a finished span as a box and an open one with a pointed end. The mark and label go inside, or into the
/// `gap` pixels after it. A mark that fits neither goes before it.
fn draw_span(out: &mut Drawing, span: &Span, area: Rect, gap: f64) {
    let (left, right, y) = (area.x, area.right(), area.center().y);
    if span.until.is_some() && span.item.style.pattern == Pattern::Tentative {
        background(out, &span.item, area);
    } else {
        let end = if span.until.is_some() { right } else { right - (area.width / 2.0).min(8.0) };
        let [top_left, .., bottom_left] = area.corners();
        let [upper, lower] = [area.y, area.bottom()].map(|y| Point::new(end, y));
        let outline = vec![top_left, upper, Point::new(right, y), lower, bottom_left];
        out.polygons(&[outline], background_style(&span.item));
    }

    let (mut color, mut style) = text_style(&span.item);
    let mark_width = if span.item.style.mark.is_some() { MARK_ADVANCE } else { 0.0 };
    let (mut x, mut room) = (left + 8.0, area.width - 16.0);
    if text_width(&span.item.text) + mark_width > room && gap - 8.0 > room {
        (x, room) = (right + 4.0, gap - 8.0);
        // Outside the span, the label lies on the lane's line.
        color = if color == Color::OnHue { Color::Ink } else { color };
        style = TextStyle::Halo;
    }
    if let Some(mark) = span.item.style.mark {
        let fits = room >= MARK_SIZE;
        let at = if fits { x } else { left - MARK_SIZE - 2.0 };
        draw_mark(out, mark, Point::new(at, y), color);
        if fits {
            (x, room) = (x + MARK_SIZE + 4.0, room - MARK_SIZE - 4.0);
        }
    }

    let shortened = ellipsize(&span.item.text, room.max(0.0));
    // A stub such as "re…" says nothing.
    let is_stub = shortened != span.item.text && shortened.chars().count() < 6;
    if !is_stub {
        text(out, Point::new(x, y), &shortened, style, Anchor::Start, color);
    }
}

/// The row of each span, so that none covers another, and how many rows there are: at least one.
fn stack_spans(spans: &[Span]) -> (Vec<usize>, usize) {
    let mut order: Vec<usize> = (0..spans.len()).collect();
    order.sort_by_key(|&index| spans[index].from);
    let mut rows = vec![0; spans.len()];
    let mut ends = Vec::<u64>::new();
    for index in order {
        let span = &spans[index];
        let until = span.until.unwrap_or(u64::MAX);
        let row = ends.iter().position(|&end| end <= span.from).unwrap_or(ends.len());
        rows[index] = row;
        match ends.get_mut(row) {
            Some(end) => *end = until,
            None => ends.push(until),
        }
    }
    (rows, ends.len().max(1))
}

#[cfg(test)]
mod tests {
    use view::pane::Item;

    use super::*;

    #[test]
    fn overlapping_spans_get_separate_rows() {
        let span = |from, until| Span { item: Item::default(), from, until };
        assert_eq!(stack_spans(&[]), (vec![], 1));
        assert_eq!(stack_spans(&[span(0, Some(5)), span(5, Some(9)), span(3, Some(4))]), (vec![0, 0, 1], 2));
        assert_eq!(stack_spans(&[span(7, Some(9)), span(0, None), span(1, None)]), (vec![2, 0, 1], 3));
    }
}
