//! Lays out and draws a sequence diagram. Time runs downward in rows, and every message is labeled.
//!
//! A sequence has no ids, so the shapes of an arrow or a note are identified by its processes and its text.

mod labels;

use view::geometry::{Point, Size};
use view::lens::sequence::{Arrow, Sequence};
use view::lens::space_time::ProcessChange;
use view::shapes::Anchor;

use crate::diagrams::space_time::Sheet;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, fill, stroke};
use crate::shapes::text::Font;
use labels::Labels;

const HEAD_HEIGHT: f64 = 40.0;
const FOOT_HEIGHT: f64 = 20.0;
/// The least and the most height of a row, in pixels.
const ROW_MIN: f64 = 24.0;
const ROW_MAX: f64 = 44.0;
/// The distance between lines in a picture of no given size.
const LINE_PITCH: f64 = 150.0;
/// An undelivered message stops this far across the last gap before its receiver's line.
const STUB_SHARE: f64 = 0.6;
const HEAD_LENGTH: f64 = 9.0;

/// Draws a diagram of this width. It gets taller than the given height if its rows need that. Without a size, it takes the room that it needs.
#[must_use]
pub fn draw(sequence: &Sequence, size: Option<Size>) -> Sheet {
    let grid = Grid::new(sequence, size);
    let mut out = Drawing::default();
    grid.draw_lines(&mut out);

    let routes: Vec<_> = sequence.arrows.iter().map(|arrow| grid.route(arrow)).collect();
    for (arrow, &route) in sequence.arrows.iter().zip(&routes) {
        draw_arrow(&mut out.scope((arrow.sender, arrow.receiver, &arrow.look.text)), arrow, route);
    }

    let mut labels = Labels::new(&routes, Size::new(grid.width, grid.height));
    for (index, point) in sequence.points.iter().enumerate().filter(|(_, point)| !point.note.is_empty()) {
        let color = if point.process_change == ProcessChange::Down { Color::Fault } else { Color::Mute };
        let key = (point.process, &point.note);
        out.scope(key).circle(grid.spot(index), 3.5, fill(color));
        labels.place_note(key, &point.note, grid.spot(index), color);
    }
    labels.place_arrow_labels(&sequence.arrows);

    let figures: Vec<Figure> = [out.figures, labels.into_figures()].concat();
    Sheet::of_figures(figures, Size::new(grid.width, grid.height), sequence.description())
}

/// The positions of lines and points.
struct Grid<'a> {
    sequence: &'a Sequence,
    /// The row of each point. Row 0 is for messages that were sent before the diagram begins.
    rows: Vec<u32>,
    row_height: f64,
    width: f64,
    height: f64,
}

impl<'a> Grid<'a> {
    fn new(sequence: &'a Sequence, size: Option<Size>) -> Self {
        let rows = rows(sequence);
        let count = f64::from(rows.last().map_or(0, |last| last + 1));
        let Size { width, height } =
            size.unwrap_or(Size::new(LINE_PITCH * sequence.processes.len().max(3) as f64, 0.0));
        let room = size.map_or(ROW_MAX, |_| (height - HEAD_HEIGHT - FOOT_HEIGHT) / count.max(1.0));
        let row_height = room.clamp(ROW_MIN, ROW_MAX);
        let height = height.max(HEAD_HEIGHT + row_height * count + FOOT_HEIGHT).round();
        Self { sequence, rows, row_height, width, height }
    }

    fn pitch(&self) -> f64 {
        self.width / self.sequence.processes.len().max(1) as f64
    }

    fn x(&self, process: u32) -> f64 {
        let column = match self.sequence.leftmost {
            Some(leftmost) if process == leftmost => 0,
            Some(leftmost) if process < leftmost => process + 1,
            _ => process,
        };
        (self.pitch() * (f64::from(column) + 0.5)).round()
    }

    fn y(&self, row: u32) -> f64 {
        HEAD_HEIGHT + self.row_height * f64::from(row)
    }

    fn spot(&self, point: usize) -> Point {
        Point::new(self.x(self.sequence.points[point].process), self.y(self.rows[point]))
    }

    fn route(&self, arrow: &Arrow) -> [Point; 2] {
        let from = arrow.from.map_or_else(|| Point::new(self.x(arrow.sender), self.y(0)), |point| self.spot(point));
        let distance = self.x(arrow.receiver) - from.x;
        let gap = ((1.0 - STUB_SHARE) * distance.abs().min(self.pitch())).copysign(distance);
        let lost_at = Point::new(from.x + distance - gap, from.y + self.row_height * STUB_SHARE);
        [from, arrow.to.map_or(lost_at, |point| self.spot(point))]
    }

    /// Draws each name and line. A line is dotted while its process is down.
    fn draw_lines(&self, out: &mut Drawing) {
        for (process, name) in (0..).zip(&self.sequence.processes) {
            let out = &mut out.scope(name);
            let x = self.x(process);
            let name = Font::BODY_BOLD.shorten(name, self.pitch() - 4.0);
            out.text(Point::new(x, 20.0), &name, Font::BODY_BOLD, Anchor::Middle, Color::Ink);

            let mut segment = |from: f64, until: f64, is_down: bool| {
                let style = if is_down { stroke(Color::Fault, 1.8).dotted() } else { stroke(Color::Cut, 1.2) };
                out.line(&[Point::new(x, from), Point::new(x, until)], style);
            };
            let mut from = HEAD_HEIGHT - 6.0;
            let mut is_down = false;
            for (point, &row) in self.sequence.points.iter().zip(&self.rows) {
                if point.process == process && point.process_change != ProcessChange::Same {
                    segment(from, self.y(row), is_down);
                    from = self.y(row);
                    is_down = point.process_change == ProcessChange::Down;
                }
            }
            segment(from, self.height - 10.0, is_down);
        }
        if self.sequence.is_shortened {
            let spot = Point::new(self.width / 2.0, self.height - 10.0);
            labels::draw_on_plate(out, spot, "Earlier messages are left out", Font::SMALL, Color::Mute);
        }
    }
}

/// Gives each point a row: never above the point before it, and below both its send and the last point of its process. Equal
/// messages that arrive with nothing in between share a row.
fn rows(sequence: &Sequence) -> Vec<u32> {
    let mut received: Vec<Option<&Arrow>> = vec![None; sequence.points.len()];
    let mut only_receives: Vec<_> = sequence.points.iter().map(|point| point.note.is_empty()).collect();
    for arrow in &sequence.arrows {
        if let Some(to) = arrow.to {
            received[to] = Some(arrow);
        }
        if let Some(from) = arrow.from {
            only_receives[from] = false;
        }
    }

    let mut rows: Vec<u32> = Vec::new();
    let mut last_points = vec![None; sequence.processes.len()];
    for (index, point) in sequence.points.iter().enumerate() {
        let label = |point: usize| received[point].map(|arrow| &arrow.look.text);
        let shares_row = |last: usize| only_receives[last] && label(last).is_some() && label(last) == label(index);
        let last = last_points[point.process as usize].replace(index);
        let after_last = last.map_or(1, |last| rows[last] + u32::from(!shares_row(last)));
        let after_send = received[index].and_then(|arrow| arrow.from).map_or(1, |send| rows[send] + 1);
        rows.push(after_last.max(after_send).max(rows.last().copied().unwrap_or(0)));
    }
    rows
}

fn draw_arrow(out: &mut Drawing, arrow: &Arrow, [from, to]: [Point; 2]) {
    let color = arrow.look.hue.map_or(Color::Frame, Color::Hue);
    if arrow.to.is_none() {
        out.line(&[from, to], stroke(color, 1.6).dashed_if(true));
        let diagonal = |slope: f64| [to.moved(-4.0, -4.0 * slope), to.moved(4.0, 4.0 * slope)];
        if !arrow.is_in_flight {
            out.segments(&[diagonal(1.0), diagonal(-1.0)], stroke(Color::Fault, 2.0));
        }
        return;
    }

    // A message to oneself makes a detour, or the line would hide it.
    let bend =
        if arrow.sender == arrow.receiver { Point::new(from.x + 18.0, f64::midpoint(from.y, to.y)) } else { from };
    let length = to.distance(bend);
    let heading = Point::new((to.x - bend.x) / length, (to.y - bend.y) / length);
    let base = to - heading * HEAD_LENGTH;
    let corner = |side: f64| base.moved(-heading.y * side, heading.x * side);
    out.line(&[from, bend, base], stroke(color, 1.8));
    out.polygons(&[vec![to, corner(4.0), corner(-4.0)]], fill(color));
}
