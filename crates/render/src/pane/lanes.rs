//! Draws lanes: spans, points and arrows along one axis.

use view::pane::{Axis, Lane, Lanes, Pattern, Span, ticks};
use view::shapes::Anchor;

use super::drawing::{
    Draw, Drawing, FLAG_HEIGHT, LINE_HEIGHT, MARK_SIZE, arrow, background, cell_width, ellipsize, item_key,
    mark_shapes, text, text_style, text_width, translate,
};
use super::shapes::{Paint, Shape, TextStyle};

/// Room for an axis' labels below the lanes, in pixels.
const AXIS_HEIGHT: f64 = 26.0;
/// The vertical margin of a span in its row, in pixels.
const INSET: f64 = 2.0;
/// How far a lane's head is indented for each of its levels, in pixels.
const INDENT: f64 = 12.0;

impl Draw for Lanes {
    fn draw(&self, width: f64) -> Drawing {
        let mut drawing = Drawing::default();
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
            let caption = text(0.0, LINE_HEIGHT / 2.0, &self.caption, TextStyle::Label, Anchor::Start, Paint::Mute);
            drawing.decorate("caption", vec![caption]);
            drawing.grow_to(text_width(&self.caption, false), LINE_HEIGHT);
            top = LINE_HEIGHT + 4.0;
        }
        top += FLAG_HEIGHT * self.marks.len() as f64;
        let rows: Vec<(Vec<usize>, usize)> = self.lanes.iter().map(|lane| stack_spans(&lane.spans)).collect();
        let mut tops = Vec::with_capacity(rows.len());
        let mut bottom = top;
        for (_, count) in &rows {
            tops.push(bottom);
            bottom += LINE_HEIGHT * *count as f64 + 6.0;
        }
        let thin = |x: f64| Shape::Strokes { lines: vec![[(x, top), (x, bottom)]], stroke: Paint::Mute, width: 0.5 };
        let most = ((right - left) / 70.0).clamp(2.0, 12.0) as u32;
        let (low, high) = (i64::try_from(self.from), i64::try_from(self.until.max(self.from)));
        for tick in ticks(low.unwrap_or(i64::MAX), high.unwrap_or(i64::MAX), most) {
            let at = tick.unsigned_abs();
            // At the right edge a label ends where the axis does.
            let anchor = if x(at) > right - 20.0 { Anchor::End } else { Anchor::Middle };
            let label = text(x(at), bottom + 14.0, &self.axis_label(at), TextStyle::Label, anchor, Paint::Mute);
            drawing.decorate(&format!("tick {at}"), vec![thin(x(at)), label]);
        }
        // Lane headings come first, so that the arrow keys move from span to span.
        let middle = |count: usize, top: f64| top + LINE_HEIGHT * count as f64 / 2.0;
        for ((lane, (_, count)), &top) in self.lanes.iter().zip(&rows).zip(&tops) {
            let key = item_key(&lane.head);
            let y = middle(*count, top);
            drawing.cell(&format!("{key}/head"), std::slice::from_ref(&lane.head), indent(lane), y);
            let line = Shape::Strokes { lines: vec![[(left, y), (right, y)]], stroke: Paint::Mute, width: 1.0 };
            drawing.decorate(&format!("{key}/line"), vec![line]);
        }
        let marks: Vec<_> = self.marks.iter().map(|mark| (x(mark.at), mark.item.text.clone())).collect();
        drawing.flags(&marks, right + 12.0, top, bottom);
        for ((lane, (places, count)), &top) in self.lanes.iter().zip(&rows).zip(&tops) {
            let key = item_key(&lane.head);
            let middle = middle(*count, top);
            for (span, place) in lane.spans.iter().zip(places) {
                let from = x(span.from);
                let until = x(span.until.or(self.now).unwrap_or(self.until).max(span.from));
                let area = [
                    from,
                    top + LINE_HEIGHT * *place as f64 + INSET,
                    (until - from).max(6.0),
                    LINE_HEIGHT - 2.0 * INSET,
                ];
                let key = format!("{key}/{}@{}", item_key(&span.item), span.from);
                // A label that does not fit may use the gap before the next span in its row.
                let next = lane.spans.iter().zip(places).filter(|(it, row)| *row == place && it.from > span.from);
                let next = next.map(|(it, _)| x(it.from)).fold(right + 12.0, f64::min);
                let shapes = span_shapes(span, area, next - area[0] - area[2]);
                drawing.push(key, Some(span.item.clone()), shapes, area);
            }
            for point in &lane.points {
                let (x, r) = (x(point.at), 6.0);
                let fill = point.item.ink.hue.map_or(Paint::Panel, |hue| Paint::hue(Some(hue)));
                let dot = Shape::Circle { x, y: middle, r, fill, stroke: Paint::Ink, width: 1.5, dashed: false };
                let mut shapes = vec![dot];
                if let Some(mark) = point.item.ink.mark {
                    let at = (x - MARK_SIZE / 2.0, middle - r - MARK_SIZE);
                    shapes.extend(translate(mark_shapes(mark, Paint::Ink), at.0, at.1));
                }
                let key = format!("{key}/{}@{}", item_key(&point.item), point.at);
                drawing.push(key, Some(point.item.clone()), shapes, [x - 12.0, middle - 12.0, 24.0, 24.0]);
            }
        }
        for link in &self.arrows {
            let end = |(lane, at): (usize, u64)| {
                Some((x(at), tops.get(lane)? + LINE_HEIGHT * rows.get(lane)?.1 as f64 / 2.0))
            };
            let (Some(from), Some(to)) = (end(link.from), end(link.to)) else { continue };
            let paint = link.item.ink.hue.map_or(Paint::Ink, |hue| Paint::hue(Some(hue)));
            let dashed = link.item.ink.pattern == Pattern::Tentative;
            let mut shapes = Vec::new();
            if link.item.ink.hue.is_some() {
                // An ink outline gives the hue enough contrast.
                shapes.extend(arrow(&[from, to], Paint::Ink, 3.5, dashed));
            }
            shapes.extend(arrow(&[from, to], paint, 2.0, dashed));
            let (left, top) = (from.0.min(to.0), from.1.min(to.1));
            let area = [left - 4.0, top, (from.0 - to.0).abs() + 8.0, (from.1 - to.1).abs()];
            if !link.item.text.is_empty() {
                let (x, y) = ((from.0 + to.0) / 2.0 + 6.0, (from.1 + to.1) / 2.0);
                shapes.push(text(x, y, &link.item.text, TextStyle::Remark, Anchor::Start, Paint::Ink));
            }
            let key = format!("{}@{}-{}", item_key(&link.item), link.from.1, link.to.1);
            drawing.push(key, Some(link.item.clone()), shapes, area);
        }
        drawing.playhead(self.now, (self.from, self.until.max(self.from)), [left, top, right, bottom]);
        drawing.times = drawing.times.filter(|_| self.axis == Axis::Time);
        drawing.grow_to(right + 12.0, bottom + AXIS_HEIGHT);
        drawing
    }
}

/// Draws a finished span as a box and an open one with a pointed end. The mark and label go inside, or into the
/// `behind` pixels after it. A mark that fits neither goes before it.
fn span_shapes(span: &Span, area: [f64; 4], behind: f64) -> Vec<Shape> {
    let [left, top, wide, high] = area;
    let pattern = span.item.ink.pattern;
    let mut shapes = if span.until.is_some() && pattern == Pattern::Tentative {
        background(&span.item, area, Paint::Panel)
    } else {
        let (right, bottom) = (left + wide, top + high);
        let end = if span.until.is_some() { right } else { right - (wide / 2.0).min(8.0) };
        let points = vec![(left, top), (end, top), (right, top + high / 2.0), (end, bottom), (left, bottom)];
        let hue = span.item.ink.hue.map_or(Paint::Panel, |hue| Paint::hue(Some(hue)));
        let (fill, stroke, width) = match pattern {
            Pattern::Down | Pattern::Off => (Paint::Hatch, Paint::Mute, 1.5),
            Pattern::Faint => (hue, Paint::Mute, 1.5),
            Pattern::Fault => (hue, Paint::Fault, 2.5),
            Pattern::Plain | Pattern::Strong | Pattern::Tentative => (hue, Paint::Ink, 1.5),
        };
        vec![Shape::Polygon { points, fill, stroke, width }]
    };
    let (mut fill, mut style) = text_style(&span.item);
    let mark = span.item.ink.mark.map_or(0.0, |_| MARK_SIZE + 4.0);
    let (mut x, mut room) = (left + 8.0, wide - 16.0);
    if text_width(&span.item.text, false) + mark > room && behind - 8.0 > room {
        (x, room) = (left + wide + 4.0, behind - 8.0);
        // There it is no longer on the span's own ground, but on the line of its lane.
        fill = if fill == Paint::OnHue { Paint::Ink } else { fill };
        style = TextStyle::Remark;
    }
    if let Some(mark) = span.item.ink.mark {
        let fits = room >= MARK_SIZE;
        let at = if fits { x } else { left - MARK_SIZE - 2.0 };
        shapes.extend(translate(mark_shapes(mark, fill), at, top + (high - MARK_SIZE) / 2.0));
        if fits {
            (x, room) = (x + MARK_SIZE + 4.0, room - MARK_SIZE - 4.0);
        }
    }
    let fits = ellipsize(&span.item.text, room.max(0.0));
    // A stub such as "re…" says nothing.
    let is_stub = fits != span.item.text && fits.chars().count() < 6;
    if !fits.is_empty() && !is_stub {
        shapes.push(text(x, top + high / 2.0, &fits, style, Anchor::Start, fill));
    }
    shapes
}

/// The row of each span, so that none covers another, and how many rows there are: at least one.
fn stack_spans(spans: &[Span]) -> (Vec<usize>, usize) {
    let mut order: Vec<usize> = (0..spans.len()).collect();
    view::order::by_key(&mut order, |&place| spans[place].from);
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
