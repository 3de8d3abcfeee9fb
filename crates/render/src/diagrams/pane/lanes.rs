//! Draws lanes: spans, points and arrows along one axis.

use view::geometry::Point;
use view::pane::{Axis, Lane, Lanes, Pattern, Span, ticks};
use view::shapes::Anchor;

use super::drawing::{BlockDrawing, Draw, FLAG_HEIGHT};
use super::item::{MARK_SIZE, background, background_style, cell_width, draw_mark, item_key, text_style};
use super::lines::arrow;
use super::text::{LINE_HEIGHT, TextStyle, ellipsize, label, text, text_width};
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::{Color, Rect};

/// Room for an axis' labels below the lanes, in pixels.
const AXIS_HEIGHT: f64 = 26.0;
/// The vertical margin of a span in its row, in pixels.
const INSET: f64 = 2.0;
/// How far a lane's head is indented for each of its levels, in pixels.
const INDENT: f64 = 12.0;

impl Draw for Lanes {
    fn draw(&self, width: f64) -> BlockDrawing {
        let mut drawing = BlockDrawing::default();
        let indent = |lane: &Lane| INDENT * f64::from(lane.depth.min(8));
        let heads = self.lanes.iter().map(|lane| indent(lane) + cell_width(std::slice::from_ref(&lane.head)));
        let left = heads.fold(0.0, f64::max) + 14.0;
        let right = width.max(left + 120.0) - 12.0;
        let span = self.until.saturating_sub(self.from).max(1) as f64;
        // Positions outside the window are clamped to its edge.
        let x = |at: u64| {
            left + (at.clamp(self.from, self.until.max(self.from)) - self.from) as f64 / span * (right - left)
        };
        let mut top = 0.0;
        if !self.caption.is_empty() {
            top = drawing.caption(&self.caption) + 4.0;
            drawing.grow_to(text_width(&self.caption, false), LINE_HEIGHT);
        }
        top += FLAG_HEIGHT * self.marks.len() as f64;
        let rows: Vec<(Vec<usize>, usize)> = self.lanes.iter().map(|lane| stack_spans(&lane.spans)).collect();
        let mut tops = Vec::with_capacity(rows.len());
        let mut bottom = top;
        for (_, count) in &rows {
            tops.push(bottom);
            bottom += LINE_HEIGHT * *count as f64 + 6.0;
        }
        let most = ((right - left) / 70.0).clamp(2.0, 12.0) as u32;
        let (low, high) = (i64::try_from(self.from), i64::try_from(self.until.max(self.from)));
        for tick in ticks(low.unwrap_or(i64::MAX), high.unwrap_or(i64::MAX), most) {
            let at = tick.unsigned_abs();
            // At the right edge a label ends where the axis does.
            let anchor = if x(at) > right - 20.0 { Anchor::End } else { Anchor::Middle };
            let out = drawing.decoration(&format!("tick {at}"));
            out.line(&[Point::new(x(at), top), Point::new(x(at), bottom)], stroke(Color::Mute, 0.5));
            label(out, Point::new(x(at), bottom + 14.0), &self.axis_label(at), anchor);
        }
        // Lane headings come first, so that the arrow keys move from span to span.
        let middle = |count: usize, top: f64| top + LINE_HEIGHT * count as f64 / 2.0;
        for ((lane, (_, count)), &top) in self.lanes.iter().zip(&rows).zip(&tops) {
            let key = item_key(&lane.head);
            let y = middle(*count, top);
            drawing.cell(&format!("{key}/head"), std::slice::from_ref(&lane.head), indent(lane), y);
            drawing
                .decoration(&format!("{key}/line"))
                .line(&[Point::new(left, y), Point::new(right, y)], stroke(Color::Mute, 1.0));
        }
        let marks: Vec<_> = self.marks.iter().map(|mark| (x(mark.at), mark.item.text.clone())).collect();
        drawing.flags(&marks, right + 12.0, top, bottom);
        for ((lane, (places, count)), &top) in self.lanes.iter().zip(&rows).zip(&tops) {
            let key = item_key(&lane.head);
            let middle = middle(*count, top);
            for (span, place) in lane.spans.iter().zip(places) {
                let from = x(span.from);
                let until = x(span.until.or(self.now).unwrap_or(self.until).max(span.from));
                let y = top + LINE_HEIGHT * *place as f64 + INSET;
                let area = Rect::new(from, y, (until - from).max(6.0), LINE_HEIGHT - 2.0 * INSET);
                let key = format!("{key}/{}@{}", item_key(&span.item), span.from);
                // A label that does not fit may use the gap before the next span in its row.
                let next = lane.spans.iter().zip(places).filter(|(it, row)| *row == place && it.from > span.from);
                let next = next.map(|(it, _)| x(it.from)).fold(right + 12.0, f64::min);
                draw_span(drawing.part(key, Some(span.item.clone()), area), span, area, next - area.right());
            }
            for point in &lane.points {
                let (x, radius) = (x(point.at), 6.0);
                let key = format!("{key}/{}@{}", item_key(&point.item), point.at);
                let out = drawing.part(key, Some(point.item.clone()), Rect::around(Point::new(x, middle), 24.0, 24.0));
                let color = point.item.style.hue.map_or(Color::Panel, Color::Hue);
                out.circle(Point::new(x, middle), radius, fill(color).stroke(Color::Ink, 1.5));
                if let Some(mark) = point.item.style.mark {
                    draw_mark(
                        out,
                        mark,
                        Point::new(x - MARK_SIZE / 2.0, middle - radius - MARK_SIZE / 2.0),
                        Color::Ink,
                    );
                }
            }
        }
        for link in &self.arrows {
            let end = |(lane, at): (usize, u64)| {
                Some(Point::new(x(at), tops.get(lane)? + LINE_HEIGHT * rows.get(lane)?.1 as f64 / 2.0))
            };
            let (Some(from), Some(to)) = (end(link.from), end(link.to)) else { continue };
            let (x, y) = (f64::midpoint(from.x, to.x), f64::midpoint(from.y, to.y));
            let area = Rect::around(Point::new(x, y), (from.x - to.x).abs() + 8.0, (from.y - to.y).abs());
            let key = format!("{}@{}-{}", item_key(&link.item), link.from.1, link.to.1);
            let out = drawing.part(key, Some(link.item.clone()), area);
            let dashed = link.item.style.pattern == Pattern::Tentative;
            if link.item.style.hue.is_some() {
                // An ink outline gives the hue enough contrast.
                arrow(out, &[from, to], Color::Ink, 3.5, dashed);
            }
            arrow(out, &[from, to], link.item.style.hue.map_or(Color::Ink, Color::Hue), 2.0, dashed);
            text(out, Point::new(x + 6.0, y), &link.item.text, TextStyle::Halo, Anchor::Start, Color::Ink);
        }
        drawing.playhead(self.now, (self.from, self.until.max(self.from)), [left, top, right, bottom]);
        drawing.times = drawing.times.filter(|_| self.axis == Axis::Time);
        drawing.grow_to(right + 12.0, bottom + AXIS_HEIGHT);
        drawing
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
        let outline = vec![
            Point::new(left, area.y),
            Point::new(end, area.y),
            Point::new(right, y),
            Point::new(end, area.bottom()),
            Point::new(left, area.bottom()),
        ];
        out.polygons(&[outline], background_style(&span.item));
    }
    let (mut color, mut style) = text_style(&span.item);
    let mark = span.item.style.mark.map_or(0.0, |_| MARK_SIZE + 4.0);
    let (mut x, mut room) = (left + 8.0, area.width - 16.0);
    if text_width(&span.item.text, false) + mark > room && gap - 8.0 > room {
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
    let fits = ellipsize(&span.item.text, room.max(0.0));
    // A stub such as "re…" says nothing.
    let is_stub = fits != span.item.text && fits.chars().count() < 6;
    if !is_stub {
        text(out, Point::new(x, y), &fits, style, Anchor::Start, color);
    }
}

/// The row of each span, so that none covers another, and how many rows there are: at least one.
fn stack_spans(spans: &[Span]) -> (Vec<usize>, usize) {
    let mut order: Vec<usize> = (0..spans.len()).collect();
    order.sort_by_key(|&place| spans[place].from);
    let (mut rows, mut ends) = (vec![0; spans.len()], Vec::<u64>::new());
    for place in order {
        let span = &spans[place];
        let until = span.until.unwrap_or(u64::MAX);
        let row = ends.iter().position(|&end| end <= span.from).unwrap_or(ends.len());
        rows[place] = row;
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
    fn spans_that_overlap_stand_below_each_other() {
        let span = |from, until| Span { item: Item::default(), from, until };
        assert_eq!(stack_spans(&[]), (vec![], 1));
        assert_eq!(stack_spans(&[span(0, Some(5)), span(5, Some(9)), span(3, Some(4))]), (vec![0, 0, 1], 2));
        assert_eq!(stack_spans(&[span(7, Some(9)), span(0, None), span(1, None)]), (vec![2, 0, 1], 3));
    }
}
