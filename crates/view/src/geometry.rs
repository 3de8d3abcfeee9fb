//! Plane geometry: points, sizes, segment intersection, lasso detection and point-in-polygon tests.

use std::ops::{Add, Mul, Sub};

/// The largest gap between the ends of a stroke that still closes a lasso, in stage units.
const LASSO_GAP_MAX: f64 = 48.0;
/// The length below which a stroke counts as accidental, in stage units.
const STROKE_LENGTH_MIN: f64 = 12.0;

/// A point, or the offset between two points.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    /// The horizontal coordinate, which grows to the right.
    pub x: f64,
    /// The vertical coordinate, which grows downward.
    pub y: f64,
}

impl Point {
    /// Creates a point.
    #[must_use]
    pub const fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }

    /// Moves the point right by `dx` and down by `dy`.
    #[must_use]
    pub const fn moved(self, dx: f64, dy: f64) -> Self {
        Self::new(self.x + dx, self.y + dy)
    }

    /// The distance from the origin.
    #[must_use]
    pub fn length(self) -> f64 {
        // `hypot` guards against overflow, which makes it several times slower.
        (self.x * self.x + self.y * self.y).sqrt()
    }

    /// The distance to another point.
    #[must_use]
    pub fn distance(self, other: Self) -> f64 {
        (self - other).length()
    }

    /// Interpolates linearly: a `share` of 0 gives this point, and 1 gives `to`.
    #[must_use]
    pub fn lerp(self, to: Self, share: f64) -> Self {
        self + (to - self) * share
    }

    /// The point halfway to another.
    #[must_use]
    pub fn midpoint(self, other: Self) -> Self {
        (self + other) * 0.5
    }

    /// Returns `[x, y]`.
    #[must_use]
    pub const fn to_array(self) -> [f64; 2] {
        [self.x, self.y]
    }
}

impl Add for Point {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self::new(self.x + other.x, self.y + other.y)
    }
}

impl Sub for Point {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self::new(self.x - other.x, self.y - other.y)
    }
}

impl Mul<f64> for Point {
    type Output = Self;

    fn mul(self, factor: f64) -> Self {
        Self::new(self.x * factor, self.y * factor)
    }
}

/// A width and a height.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Size {
    /// The horizontal extent.
    pub width: f64,
    /// The vertical extent.
    pub height: f64,
}

impl Size {
    /// Creates a size.
    #[must_use]
    pub const fn new(width: f64, height: f64) -> Self {
        Self { width, height }
    }
}

/// Returns the distance from a point to a segment.
#[must_use]
pub fn distance_to_segment(point: Point, [from, to]: [Point; 2]) -> f64 {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let length_squared = dx * dx + dy * dy;
    let along =
        if length_squared == 0.0 { 0.0 } else { ((point.x - from.x) * dx + (point.y - from.y) * dy) / length_squared };
    from.lerp(to, along.clamp(0.0, 1.0)).distance(point)
}

/// Whether two segments have a point in common.
#[must_use]
pub fn segments_cross([a, b]: [Point; 2], [c, d]: [Point; 2]) -> bool {
    let side = |p: Point, q: Point, r: Point| (q.x - p.x) * (r.y - p.y) - (q.y - p.y) * (r.x - p.x);
    let (d1, d2, d3, d4) = (side(c, d, a), side(c, d, b), side(a, b, c), side(a, b, d));
    let within = |p: Point, q: Point, r: Point| {
        (p.x.min(q.x)..=p.x.max(q.x)).contains(&r.x) && (p.y.min(q.y)..=p.y.max(q.y)).contains(&r.y)
    };

    ((d1 > 0.0) != (d2 > 0.0) && (d3 > 0.0) != (d4 > 0.0) && d1 != 0.0 && d2 != 0.0 && d3 != 0.0 && d4 != 0.0)
        || (d1 == 0.0 && within(c, d, a))
        || (d2 == 0.0 && within(c, d, b))
        || (d3 == 0.0 && within(a, b, c))
        || (d4 == 0.0 && within(a, b, d))
}

/// Whether a stroke crosses a segment.
#[must_use]
pub fn stroke_crosses(stroke: &[Point], segment: [Point; 2]) -> bool {
    stroke.windows(2).any(|piece| segments_cross([piece[0], piece[1]], segment))
}

/// Counts how often a stroke passes from one side of a segment to the other.
#[must_use]
pub fn crossings(stroke: &[Point], segment @ [a, b]: [Point; 2]) -> usize {
    let is_left = |point: Point| (b.x - a.x) * (point.y - a.y) > (b.y - a.y) * (point.x - a.x);
    stroke
        .windows(2)
        .filter(|ends| is_left(ends[0]) != is_left(ends[1]) && segments_cross([ends[0], ends[1]], segment))
        .count()
}

/// Returns the length of a stroke.
#[must_use]
pub fn stroke_length(stroke: &[Point]) -> f64 {
    stroke.windows(2).map(|piece| piece[1].distance(piece[0])).sum()
}

/// Resamples a line into segments of equal length.
#[must_use]
pub fn evenly_spaced(points: &[Point], segments: usize) -> Vec<Point> {
    let length = |index: usize| stroke_length(&points[index..index + 2]);
    let total = stroke_length(points);

    let mut index = 0;
    let mut passed = 0.0;
    let at = |step: usize| {
        let distance = total * step as f64 / segments as f64;
        while index + 2 < points.len() && passed + length(index) < distance {
            passed += length(index);
            index += 1;
        }

        let (from, to) = (points[index], points[index + 1]);
        let share = ((distance - passed) / length(index).max(1e-6)).min(1.0);
        from.lerp(to, share)
    };
    (0..=segments).map(at).collect()
}

/// Whether a stroke is too short to be intentional.
#[must_use]
pub fn is_too_short(stroke: &[Point]) -> bool {
    stroke_length(stroke) < STROKE_LENGTH_MIN
}

/// Returns the loop that a stroke closes, either by ending near its start or by crossing itself.
#[must_use]
pub fn lasso(stroke: &[Point]) -> Option<&[Point]> {
    let (&first, &last) = (stroke.first()?, stroke.last()?);
    let gap = last.distance(first);
    if gap <= LASSO_GAP_MAX && stroke_length(stroke) > 4.0 * LASSO_GAP_MAX {
        return Some(stroke);
    }

    // The newest segment that crosses an older one closes the loop between them.
    (2..stroke.len()).rev().find_map(|end| {
        let newest = [stroke[end - 1], stroke[end]];
        let start = (1..end - 1).find(|&start| segments_cross([stroke[start - 1], stroke[start]], newest))?;
        (stroke_length(&stroke[start..end]) > 3.0 * LASSO_GAP_MAX).then_some(&stroke[start..end])
    })
}

/// Whether a point lies inside a polygon, by counting the edges to its right.
#[must_use]
pub fn encloses(polygon: &[Point], Point { x, y }: Point) -> bool {
    let edges = polygon.iter().zip(polygon.iter().cycle().skip(1));
    let crossed = edges.filter(|(a, b)| (a.y > y) != (b.y > y) && x < (b.x - a.x) * (y - a.y) / (b.y - a.y) + a.x);
    crossed.count() % 2 == 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_distance_to_a_segment_is_measured_to_its_nearest_point() {
        let segment = [Point::new(0.0, 0.0), Point::new(10.0, 0.0)];
        assert_eq!(distance_to_segment(Point::new(5.0, 3.0), segment), 3.0);
        assert_eq!(distance_to_segment(Point::new(14.0, 3.0), segment), 5.0);
        assert_eq!(distance_to_segment(Point::new(3.0, 4.0), [Point::new(0.0, 0.0), Point::new(0.0, 0.0)]), 5.0);
    }

    #[test]
    fn segments_cross_only_if_they_share_a_point() {
        let diagonal = [Point::new(0.0, 0.0), Point::new(10.0, 10.0)];
        assert!(segments_cross(diagonal, [Point::new(0.0, 10.0), Point::new(10.0, 0.0)]));
        assert!(
            segments_cross(diagonal, [Point::new(5.0, 5.0), Point::new(9.0, 0.0)]),
            "touching at an endpoint counts"
        );
        assert!(!segments_cross(diagonal, [Point::new(0.0, 1.0), Point::new(4.0, 5.0)]), "parallel");
        assert!(!segments_cross(diagonal, [Point::new(20.0, 20.0), Point::new(30.0, 30.0)]), "collinear, but disjoint");
        assert!(!segments_cross(diagonal, [Point::new(6.0, 0.0), Point::new(6.0, 5.0)]), "too short to reach");
    }

    #[test]
    fn only_a_closed_or_self_crossing_stroke_is_a_lasso() {
        let circle: Vec<Point> = (0..20)
            .map(|step| f64::from(step) / 20.0 * 6.2)
            .map(|angle| Point::new(100.0 * angle.cos(), 100.0 * angle.sin()))
            .collect();
        assert_eq!(lasso(&circle).map(<[Point]>::len), Some(20));
        assert!(encloses(&circle, Point::new(10.0, -20.0)));
        assert!(!encloses(&circle, Point::new(120.0, 0.0)));

        assert_eq!(lasso(&[Point::new(0.0, 0.0), Point::new(100.0, 0.0), Point::new(200.0, 10.0)]), None);
        assert_eq!(lasso(&[]), None);

        // A stroke shaped like the letter alpha: only the loop counts, not the ends that stick out.
        let alpha = [
            Point::new(0.0, 0.0),
            Point::new(100.0, 100.0),
            Point::new(200.0, 50.0),
            Point::new(100.0, 0.0),
            Point::new(0.0, 100.0),
        ];
        let inside = lasso(&alpha).expect("the stroke crosses itself");
        assert!(encloses(inside, Point::new(140.0, 50.0)));
        assert!(!encloses(inside, Point::new(10.0, 50.0)));
    }

    #[test]
    fn only_a_tiny_stroke_is_too_short() {
        assert!(is_too_short(&[Point::new(0.0, 0.0), Point::new(3.0, 4.0)]));
        assert!(!is_too_short(&[Point::new(0.0, 0.0), Point::new(30.0, 4.0)]));
        assert!(stroke_crosses(
            &[Point::new(0.0, 0.0), Point::new(30.0, 4.0)],
            [Point::new(15.0, -5.0), Point::new(15.0, 9.0)]
        ));
    }
}
