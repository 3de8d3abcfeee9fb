//! Path helpers for the ring.

use view::geometry::Point;
use view::lens::ring::Piece;

use super::frame::Frame;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, Style, fill};

/// A piece of fewer positions than this is drawn with straight edges.
const STRAIGHT_MAX: u64 = 1 << 25;

/// Joins all paths of the same style into the first of them. A browser draws one long path much faster than many short ones.
/// A joined path is identified by its style, because its members come and go.
#[track_caller]
pub fn merged(drawing: Drawing) -> Vec<Figure> {
    let style = |figure: &Figure| match figure {
        Figure::Path { fill, stroke, width, dash, .. } => Some((*fill, *stroke, *width, *dash)),
        _ => None,
    };
    let mut figures: Vec<Figure> = Vec::new();
    for figure in drawing.figures {
        match (figures.iter_mut().find(|known| style(known) == style(&figure)), &figure) {
            (Some(Figure::Path { d, .. }), Figure::Path { d: more, .. }) => d.push_str(more),
            _ => figures.push(figure),
        }
    }

    for figure in &mut figures {
        if let Figure::Path { key, fill, stroke, width, .. } = figure {
            *key = drawing.owner.child((fill.name(), stroke.name(), width.to_bits())).shape();
        }
    }
    figures
}

/// A point of a quadratic Bézier curve.
pub fn bezier([start, control, end]: [Point; 3], share: f64) -> Point {
    start.lerp(control, share).lerp(control.lerp(end, share), share)
}

/// The direction of an arc. Its value is SVG's sweep flag.
#[derive(Clone, Copy)]
enum Sweep {
    Counterclockwise = 0,
    Clockwise = 1,
}

/// The arguments of an SVG arc of at most half a turn that ends at a position.
fn arc_to(frame: &Frame, position: u32, offset: f64, sweep: Sweep) -> [f64; 7] {
    let Point { x, y } = frame.point(position, offset);
    let radius = frame.radius + offset;
    [radius, radius, 0.0, 0.0, f64::from(sweep as u8), x, y]
}

/// The ends of the thirds of an arc. Drawn in thirds, even a full circle is well defined.
fn thirds(from: u32, length: u64) -> [u32; 3] {
    [1, 2, 3].map(|third| from.wrapping_add((length * third / 3) as u32))
}

/// The arguments of three SVG arcs that together cover `length` positions.
pub fn clockwise_arcs(frame: &Frame, from: u32, length: u64, offset: f64) -> [[f64; 7]; 3] {
    thirds(from, length).map(|end| arc_to(frame, end, offset, Sweep::Clockwise))
}

/// Adds a piece of the band.
#[track_caller]
pub fn sector(out: &mut Drawing, frame: &Frame, piece: Piece, style: Style) {
    let Piece { from, to, .. } = piece;
    let half = frame.band / 2.0;
    let (start, turn) = (frame.point(from, half), frame.point(to, -half));
    if piece.length() < STRAIGHT_MAX {
        return out.line(&[start, frame.point(to, half), turn, frame.point(from, -half)], style);
    }

    let [first, second, _] = thirds(from, piece.length());
    let [a, b, c] = clockwise_arcs(frame, from, piece.length(), half);
    let [d, e, f] = [second, first, from].map(|end| arc_to(frame, end, -half, Sweep::Counterclockwise));
    let [start, turn] = [start, turn].map(Point::to_array);
    out.path(&[('M', &start), ('A', &a), ('A', &b), ('A', &c), ('L', &turn), ('A', &d), ('A', &e), ('A', &f)], style);
}

/// Adds an arrowhead at `tip` that points away from `tail`.
#[track_caller]
pub fn arrowhead(out: &mut Drawing, tail: Point, tip: Point, color: Color) {
    let length = tip.distance(tail).max(0.01);
    let (dx, dy) = ((tip.x - tail.x) / length, (tip.y - tail.y) / length);
    let point = |back: f64, aside: f64| Point::new(tip.x - dx * back - dy * aside, tip.y - dy * back + dx * aside);
    out.line(&[point(-3.0, 0.0), point(9.0, 5.5), point(6.0, 0.0), point(9.0, -5.5)], fill(color));
}
