//! Reads the path data that this crate writes.

use view::geometry::Point;

/// The number of straight pieces that stand for a curve or an arc.
const PIECES: u32 = 24;

/// One command of a path, such as `L10 20`.
#[derive(Clone, Debug, PartialEq)]
pub struct Command {
    pub letter: char,
    pub arguments: Vec<f64>,
}

/// Splits path data into commands. A minus sign needs no space before it.
pub fn parse(d: &str) -> Vec<Command> {
    let mut commands = Vec::new();
    for (at, letter) in d.char_indices().filter(|(_, character)| character.is_ascii_alphabetic()) {
        let text = d[at + 1..].split(char::is_alphabetic).next().unwrap_or_default();
        let arguments = text.replace('-', " -").split(' ').filter_map(|number| number.parse().ok()).collect();
        commands.push(Command { letter, arguments });
    }
    commands
}

/// A piece of a path, in absolute coordinates.
#[derive(Clone, Copy)]
pub enum Segment {
    Move(Point),
    Line(Point),
    /// A cubic Bézier curve: its start, its two control points and its end.
    Curve([Point; 4]),
    Arc(Arc),
}

impl Segment {
    pub const fn end(&self) -> Point {
        let (Self::Move(end) | Self::Line(end) | Self::Curve([.., end]) | Self::Arc(Arc { to: end, .. })) = self;
        *end
    }
}

/// An arc of a circle.
#[derive(Clone, Copy)]
pub struct Arc {
    from: Point,
    to: Point,
    center: Point,
    radius: f64,
    is_clockwise: bool,
}

impl Arc {
    /// `arguments` are those of the command `A`.
    fn new(from: Point, to: Point, arguments: &[f64]) -> Self {
        let chord = from.distance(to);
        let radius = arguments[0].max(chord / 2.0);
        let is_large = arguments[3] > 0.0;
        let arc = Self { from, to, center: from.midpoint(to), radius, is_clockwise: arguments[4] > 0.0 };
        let offset = (radius * radius - chord * chord / 4.0).sqrt() * if is_large { 1.0 } else { -1.0 };
        Self { center: arc.center + arc.bulge() * offset, ..arc }
    }

    /// The direction in which it bulges from the middle of its chord.
    fn bulge(&self) -> Point {
        let chord = self.to - self.from;
        Point::new(chord.y, -chord.x) * (if self.is_clockwise { 1.0 } else { -1.0 } / chord.length())
    }

    /// The leftmost, rightmost, highest and lowest points of its circle, as far as they are on it.
    pub fn extremes(self) -> impl Iterator<Item = Point> {
        let Self { center, radius, .. } = self;
        let (middle, bulge) = (self.from.midpoint(self.to), self.bulge());
        [center.moved(-radius, 0.0), center.moved(radius, 0.0), center.moved(0.0, -radius), center.moved(0.0, radius)]
            .into_iter()
            .filter(move |point| (point.x - middle.x) * bulge.x + (point.y - middle.y) * bulge.y > 0.0)
    }

    /// The point at a share of its length.
    fn point(&self, share: f64) -> Point {
        let angle = |point: Point| (point.y - self.center.y).atan2(point.x - self.center.x);
        let direction = if self.is_clockwise { 1.0 } else { -1.0 };
        let sweep = ((angle(self.to) - angle(self.from)) * direction).rem_euclid(std::f64::consts::TAU);
        let (sin, cos) = (angle(self.from) + direction * sweep * share).sin_cos();
        self.center + Point::new(cos, sin) * self.radius
    }
}

/// Reads path data into segments.
pub fn segments(d: &str) -> Vec<Segment> {
    let mut segments = Vec::new();
    let mut pen = Point::new(0.0, 0.0);
    let mut start = pen;

    for command in parse(d) {
        let letter = command.letter.to_ascii_uppercase();
        let is_relative = command.letter != letter;
        let arity = match letter {
            'Z' => {
                pen = start;
                segments.push(Segment::Line(start));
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
            segments.push(match letter {
                'M' => Segment::Move(end),
                'C' => Segment::Curve([pen, place(arguments), place(&arguments[2..]), end]),
                'A' if end != pen => Segment::Arc(Arc::new(pen, end, arguments)),
                _ => Segment::Line(end),
            });
            if letter == 'M' {
                start = end;
            }
            pen = end;
        }
    }
    segments
}

/// Approximates path data with a polyline for each of its subpaths.
pub fn flatten(d: &str) -> Vec<Vec<Point>> {
    let mut lines: Vec<Vec<Point>> = Vec::new();
    let shares = || (1..=PIECES).map(|piece| f64::from(piece) / f64::from(PIECES));
    for segment in segments(d) {
        match (segment, lines.last_mut()) {
            (Segment::Move(_), _) | (_, None) => lines.push(vec![segment.end()]),
            (Segment::Line(end), Some(line)) => line.push(end),
            (Segment::Curve(points), Some(line)) => line.extend(shares().map(|share| on_curve(points, share))),
            (Segment::Arc(arc), Some(line)) => line.extend(shares().map(|share| arc.point(share))),
        }
    }
    lines
}

/// De Casteljau's algorithm.
pub(crate) fn on_curve([a, b, c, d]: [Point; 4], share: f64) -> Point {
    let [first, second, third] = [a.lerp(b, share), b.lerp(c, share), c.lerp(d, share)];
    first.lerp(second, share).lerp(second.lerp(third, share), share)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_arc_is_flattened_in_its_direction() {
        let middle_of = |d: &str| flatten(d)[0][PIECES as usize / 2].to_array().map(f64::round);
        assert_eq!(middle_of("M0 -10A10 10 0 0 1 10 0"), [7.0, -7.0]);
        assert_eq!(middle_of("M0 -10A10 10 0 1 0 10 0"), [-7.0, 7.0]);
        assert_eq!(middle_of("M0 0C0 8 8 8 8 0"), [4.0, 6.0]);
        assert_eq!(flatten("M0 0h4zM9 9v1").len(), 2);
    }
}
