//! A Gantt chart.

use view::geometry::Point;
use view::scene::{Lanes, Marker, Span, SpanState};
use view::shapes::Anchor;

use super::{Hotspot, Picture, SizeRange, cell, controls};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

const LANE_HEIGHT: f64 = 28.0;
const LANE_HEIGHT_MIN: f64 = 19.0;
/// More lanes than this share the height of this many.
const LANES_MAX: usize = 8;
/// The height of the line with the axis labels and the marker's label.
const AXIS_HEIGHT: f64 = 20.0;
/// The thinnest lane that has text.
const TEXT_HEIGHT: f64 = 13.0;
/// A thinner span has a hairline and no stripes. A shorter one has a hairline too. Neither has dashes.
const THIN_HEIGHT: f64 = 8.0;
/// A shorter span is left out, because only its outline would show.
const SPAN_WIDTH_MIN: f64 = 0.25;
/// The shortest span that has room for stripes.
const STRIPED_WIDTH_MIN: f64 = 3.0;

pub fn size(lanes: &Lanes) -> SizeRange {
    let count = lanes.lanes.len().min(LANES_MAX) as f64;
    let (height, height_min) = (count * LANE_HEIGHT + AXIS_HEIGHT, count * LANE_HEIGHT_MIN + AXIS_HEIGHT);
    SizeRange { width: 480.0, width_min: 300.0, height, height_min }
}

pub struct LanesPicture<'a> {
    lanes: &'a Lanes,
    body: Rect,
    /// The room for the spans.
    area: Rect,
    pitch: f64,
}

impl<'a> LanesPicture<'a> {
    pub fn new(lanes: &'a Lanes, body: Rect) -> Self {
        let label_width = lanes.lanes.iter().map(|lane| Font::SMALL_BOLD.width(&lane.label)).fold(0.0, f64::max) + 8.0;
        let area = Rect::new(body.x + label_width, body.y, body.width - label_width, body.height - AXIS_HEIGHT);
        Self { lanes, body, area, pitch: area.height / lanes.lanes.len().max(1) as f64 }
    }

    /// The stage units per unit of time.
    fn scale(&self) -> f64 {
        self.area.width / self.lanes.window.1.saturating_sub(self.lanes.window.0).max(1) as f64
    }

    fn x(&self, time: f64) -> f64 {
        self.area.x + ((time - self.lanes.window.0 as f64) * self.scale()).clamp(0.0, self.area.width)
    }

    fn bar(&self, row: usize, from: f64, until: f64) -> Rect {
        let gap = (0.08 * self.pitch).max(0.4);
        let top = self.area.y + row as f64 * self.pitch + gap;
        Rect::new(self.x(from), top, self.x(until) - self.x(from), self.pitch - 2.0 * gap)
    }

    fn span(&self, out: &mut Drawing, row: usize, span: &Span, until: f64) {
        let out = &mut out.scope((row, span.from));
        let rect = self.bar(row, span.from as f64, until);
        if rect.width < SPAN_WIDTH_MIN {
            return;
        }

        let (ground, edge) = match span.state {
            SpanState::Working => (span.hue.map_or(Color::Chip, Color::Tint), Color::Frame),
            SpanState::Blocked => (Color::WaitGround, Color::Cut),
            SpanState::Idle => (Color::Panel, Color::Line),
            SpanState::Next => (Color::Panel, Color::Frame),
            SpanState::Failed | SpanState::Wasted => (Color::FaultGround, Color::Fault),
        };
        let is_thin = rect.height.min(rect.width) < THIN_HEIGHT;
        let weight = if is_thin { 0.4 } else { 1.0 };
        out.rect(rect, 3.0, fill(ground).stroke(edge, weight).dashed_if(span.state == SpanState::Next && !is_thin));
        let is_hatched = matches!(span.state, SpanState::Blocked | SpanState::Idle | SpanState::Wasted);
        if is_hatched && rect.height >= THIN_HEIGHT && rect.width >= STRIPED_WIDTH_MIN {
            out.stripes(rect.grown(-1.0), if span.state == SpanState::Wasted { Color::Fault } else { Color::Cut });
        }

        let width = Font::SMALL.width(&span.text);
        if width > 0.0 && width + 4.0 <= rect.width && rect.height >= TEXT_HEIGHT {
            let center = self.text_center(rect, width);
            if is_hatched {
                out.rect(Rect::around(center, width + 4.0, TEXT_HEIGHT), 3.0, fill(ground));
            }
            let ink = if edge == Color::Fault { edge } else { Color::Ink };
            out.text(center, &span.text, Font::SMALL, Anchor::Middle, ink);
        }
    }

    /// The middle of a bar, or of its longer side if the marker's line would cross a text of this width.
    fn text_center(&self, bar: Rect, width: f64) -> Point {
        let middle = bar.center();
        let Some(x) = self.lanes.marker.as_ref().map(|marker| self.x(marker.at as f64)) else { return middle };
        let (from, until) = if x < middle.x { (x, bar.right()) } else { (bar.x, x) };
        let is_crossed = (x - middle.x).abs() < width / 2.0 + 2.0;
        if is_crossed && until - from >= width + 4.0 { Point::new(from.midpoint(until), middle.y) } else { middle }
    }

    fn axis_y(&self) -> f64 {
        self.area.bottom() + AXIS_HEIGHT / 2.0 + 1.0
    }

    fn marker_flag(&self, marker: &Marker) -> Rect {
        let center = Point::new(self.x(marker.at as f64), self.axis_y());
        Rect::around(center, Font::SMALL_BOLD.width(&marker.label) + 12.0, AXIS_HEIGHT - 3.0).within(&self.body)
    }

    /// Draws the labels of the axis that the marker's flag leaves room for.
    fn axis(&self, out: &mut Drawing, flag: Option<Rect>) {
        let (start, end) = &self.lanes.axis;
        let y = self.axis_y();
        if flag.is_none_or(|flag| flag.x > self.area.x + Font::SMALL.width(start) + 4.0) {
            out.text(Point::new(self.area.x, y), start, Font::SMALL, Anchor::Start, Color::Mute);
        }
        if flag.is_none_or(|flag| flag.right() < self.area.right() - Font::SMALL.width(end) - 4.0) {
            out.text(Point::new(self.area.right(), y), end, Font::SMALL, Anchor::End, Color::Mute);
        }
    }
}

impl Picture for LanesPicture<'_> {
    fn draw(&self, out: &mut Drawing, hotspots: &mut Vec<Hotspot>) {
        let label_every = (TEXT_HEIGHT / self.pitch).ceil().max(1.0) as usize;
        for (row, lane) in self.lanes.lanes.iter().enumerate() {
            let y = self.bar(row, 0.0, 0.0).center().y;
            if row % label_every == label_every / 2 {
                cell::label(&mut out.scope(row), &lane.label, Point::new(self.body.x, y), self.body.width);
            }
            // The line shows through tints, so it starts after the last span.
            let end = lane.spans.iter().filter(|span| !span.running).map(|span| span.until).max().unwrap_or(0);
            out.line(&[Point::new(self.x(end as f64), y), Point::new(self.area.right(), y)], stroke(Color::Line, 1.0));
            for span in lane.spans.iter().filter(|span| !span.running) {
                self.span(out, row, span, span.until as f64);
            }
        }

        self.axis(out, self.lanes.marker.as_ref().map(|marker| self.marker_flag(marker)));
        if let Some(marker) = &self.lanes.marker {
            let flag = self.marker_flag(marker);
            let color = if marker.drag.is_some() { Color::Accent } else { Color::Ink };
            out.rect(flag, 4.0, fill(Color::Panel).stroke(color, 1.5));
            out.text(flag.center(), &marker.label, Font::SMALL_BOLD, Anchor::Middle, color);
            if let Some(drag) = &marker.drag {
                let line = Rect { x: self.x(marker.at as f64), width: 0.0, ..self.body };
                let origin = self.area.x - self.lanes.window.0 as f64 * self.scale();
                hotspots.push(Hotspot::drag(drag, line, marker.at, origin, self.scale()));
            }
        }
    }

    fn animate(&self, out: &mut Drawing, time_us: f64) {
        for (row, lane) in self.lanes.lanes.iter().enumerate() {
            for span in lane.spans.iter().filter(|span| span.running) {
                let until = time_us.min(span.until as f64);
                let mask = self.bar(row, span.from as f64, until.max(span.from as f64));
                out.scope((row, span.from)).rect(mask, 3.0, fill(Color::Ground));
                self.span(out, row, span, until);
            }
        }
        // The marker's line is drawn here so that it stays above the running spans.
        if let Some(marker) = &self.lanes.marker {
            let x = self.x(marker.at as f64);
            out.line(&[Point::new(x, self.area.y), Point::new(x, self.area.bottom() + 2.0)], stroke(Color::Ink, 2.0));
            if marker.drag.is_some() {
                controls::knob(out, Point::new(x, self.area.y + 6.0));
            }
        }
    }

    fn locate(&self, row: usize, column: u64) -> Rect {
        let row = row.min(self.lanes.lanes.len().saturating_sub(1));
        let spans = self.lanes.lanes.get(row).into_iter().flat_map(|lane| &lane.spans);
        if let Some(span) =
            spans.filter(|span| !span.running).find(|span| (span.from + 1..span.until).contains(&column))
        {
            return self.bar(row, span.from as f64, span.until as f64);
        }
        let bar = self.bar(row, column as f64, column as f64);
        Rect::around(bar.center(), 8.0, bar.height)
    }
}
