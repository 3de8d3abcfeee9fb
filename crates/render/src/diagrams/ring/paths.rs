//! Path helpers for the ring.

use view::geometry::Point;
use view::lens::ring::Piece;

use super::frame::Frame;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, Style, fill};

/// A piece of fewer positions than this is drawn with straight edges.
const STRAIGHT_MAX: u64 = 1 << 25;

/// Joins all paths of the same style into the first of them. A browser draws one long path much faster than many short ones.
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
    figures
}

/// The arguments of an SVG arc of at most half a turn that ends at a position.
pub fn arc_to(frame: &Frame, position: u32, offset: f64, clockwise: bool) -> [f64; 7] {
    let (Point { x, y }, radius) = (frame.point(position, offset), frame.radius + offset);
    [radius, radius, 0.0, 0.0, f64::from(u8::from(clockwise)), x, y]
}

/// The ends of the thirds of an arc. Drawn in thirds, even a full circle is well defined.
pub fn thirds(from: u32, length: u64) -> [u32; 3] {
    [1, 2, 3].map(|third| from.wrapping_add((length * third / 3) as u32))
}

/// Adds a piece of the band.
pub fn sector(out: &mut Drawing, frame: &Frame, piece: Piece, style: Style) {
    let (Piece { from, to, .. }, half) = (piece, frame.band / 2.0);
    let (start, turn) = (frame.point(from, half), frame.point(to, -half));
    if piece.length() < STRAIGHT_MAX {
        return out.line(&[start, frame.point(to, half), turn, frame.point(from, -half)], style);
    }
    let [first, second, _] = thirds(from, piece.length());
    let [a, b, c] = [first, second, to].map(|end| arc_to(frame, end, half, true));
    let [d, e, f] = [second, first, from].map(|end| arc_to(frame, end, -half, false));
    let (start, turn) = ([start.x, start.y], [turn.x, turn.y]);
    out.path(&[('M', &start), ('A', &a), ('A', &b), ('A', &c), ('L', &turn), ('A', &d), ('A', &e), ('A', &f)], style);
}

/// Adds an arrowhead at `tip` that points away from `tail`.
pub fn arrowhead(out: &mut Drawing, tail: Point, tip: Point, color: Color) {
    let length = tip.distance(tail).max(0.01);
    let (dx, dy) = ((tip.x - tail.x) / length, (tip.y - tail.y) / length);
    let point = |back: f64, aside: f64| Point::new(tip.x - dx * back - dy * aside, tip.y - dy * back + dx * aside);
    out.line(&[point(-3.0, 0.0), point(9.0, 5.5), point(6.0, 0.0), point(9.0, -5.5)], fill(color));
}
