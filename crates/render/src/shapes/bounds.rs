//! Measures the area that figures cover.

use view::geometry::Point;

use crate::shapes::color::Color;
use crate::shapes::figure::Figure;
use crate::shapes::path;
use crate::shapes::rect::Rect;

/// The smallest rectangle around all figures, not counting the width of lines. Curves count with their control points.
pub fn bounding_box(figures: &[Figure]) -> Option<Rect> {
    let mut points = Vec::new();
    for figure in figures {
        match figure {
            // A mask has the color of the background.
            Figure::Path { fill: Color::Ground, stroke: Color::None, .. } => {}
            Figure::Path { d, .. } => trace(d, &mut points),
            Figure::Icon { x, y, size, .. } => points.extend([Point::new(*x, *y), Point::new(x + size, y + size)]),
            Figure::Text { .. } => points.extend(figure.text_box().iter().flat_map(Rect::corners)),
        }
    }
    points.into_iter().map(|point| Rect::around(point, 0.0, 0.0)).reduce(|all, point| all.union(&point))
}

/// Adds the outermost points of a path. It reads only the commands that this crate writes.
fn trace(d: &str, points: &mut Vec<Point>) {
    let mut pen = Point::new(0.0, 0.0);
    let mut start = pen;

    for command in path::parse(d) {
        let letter = command.letter.to_ascii_uppercase();
        let is_relative = command.letter != letter;
        let arity = match letter {
            'Z' => {
                pen = start;
                continue;
            }
            'H' | 'V' => 1,
            'C' => 6,
            'A' => 7,
            _ => 2,
        };

        for arguments in command.arguments.chunks_exact(arity) {
            let origin = if is_relative { pen } else { Point::new(0.0, 0.0) };
            let place = |pair: &[f64]| origin.moved(pair[0], pair[1]);
            let end = match letter {
                'H' => Point::new(origin.x + arguments[0], pen.y),
                'V' => Point::new(pen.x, origin.y + arguments[0]),
                _ => place(&arguments[arity - 2..]),
            };
            match letter {
                'M' => start = end,
                'C' => points.extend(arguments.chunks(2).map(place)),
                'A' => points.extend(arc_extremes(pen, end, arguments)),
                _ => {}
            }
            points.push(end);
            pen = end;
        }
    }
}

/// The leftmost, rightmost, highest and lowest points of a circle, as far as they are on an arc of it.
fn arc_extremes(from: Point, to: Point, arguments: &[f64]) -> impl Iterator<Item = Point> + use<> {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let chord = (dx * dx + dy * dy).sqrt();
    let radius = arguments[0].max(chord / 2.0);
    let is_large = arguments[3] > 0.0;
    let clockwise = if arguments[4] > 0.0 { 1.0 } else { -1.0 };

    // The arc bulges from the middle of its chord in this direction.
    let bulge = Point::new(clockwise * dy / chord, -clockwise * dx / chord);
    let middle = from.lerp(to, 0.5);
    let offset = (radius * radius - chord * chord / 4.0).sqrt() * if is_large { 1.0 } else { -1.0 };
    let center = middle + bulge * offset;

    [center.moved(-radius, 0.0), center.moved(radius, 0.0), center.moved(0.0, -radius), center.moved(0.0, radius)]
        .into_iter()
        .filter(move |point| (point.x - middle.x) * bulge.x + (point.y - middle.y) * bulge.y > 0.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shapes::figure::{Drawing, fill};

    #[test]
    fn paths_are_measured_with_their_arcs() {
        for (d, [x, y, width, height]) in [
            ("M10 20H30v5h-25z", [5.0, 20.0, 25.0, 5.0]),
            ("M0 0l4-4 4 4-4 4zm0 9l1 1", [0.0, -4.0, 8.0, 14.0]),
            ("M-5 0a5 5 0 1 0 10 0a5 5 0 1 0-10 0z", [-5.0, -5.0, 10.0, 10.0]),
            ("M0 -10A10 10 0 0 1 10 0", [0.0, -10.0, 10.0, 10.0]),
            ("M0 -10A10 10 0 1 1 -10 0", [-10.0, -10.0, 20.0, 20.0]),
            ("M0 0C0 8 6 8 6 2", [0.0, 0.0, 6.0, 8.0]),
        ] {
            let mut out = Drawing::default();
            out.push(d.to_owned(), fill(Color::Ink));
            let rect = bounding_box(&out.figures).unwrap();
            assert_eq!([rect.x, rect.y, rect.width, rect.height].map(f64::round), [x, y, width, height], "{d}");
        }
    }
}
