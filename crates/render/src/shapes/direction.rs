//! Directions, for marks that turn with a line, such as arrowheads.

use view::geometry::Point;

/// A unit vector. It is zero between two equal points.
#[derive(Clone, Copy)]
pub struct Direction(pub Point);

impl Direction {
    pub fn between(from: Point, to: Point) -> Self {
        let length = to.distance(from).max(0.01);
        Self(Point::new((to.x - from.x) / length, (to.y - from.y) / length))
    }

    /// The point that lies `ahead` of another in this direction, and `right` of it.
    pub fn step(self, from: Point, ahead: f64, right: f64) -> Point {
        let Self(unit) = self;
        from + unit * ahead + Point::new(-unit.y, unit.x) * right
    }

    /// Moves the point at `share` of a line in this direction onto a parabola, whose middle lies `bend` to the right.
    pub fn bend(self, point: Point, share: f64, bend: f64) -> Point {
        self.step(point, 0.0, 4.0 * share * (1.0 - share) * bend)
    }
}
