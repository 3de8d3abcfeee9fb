//! Plane geometry for gestures: segment intersection, lasso detection and point-in-polygon tests.

/// A point, in stage units.
pub type Spot = (f64, f64);

/// The largest gap between the ends of a stroke that still closes a lasso, in stage units.
const LASSO_GAP_MAX: f64 = 48.0;
/// The length below which a stroke counts as accidental, in stage units.
const STROKE_LENGTH_MIN: f64 = 12.0;

/// Returns the distance from a point to a segment.
#[must_use]
pub fn distance_to_segment((x, y): Spot, [(x1, y1), (x2, y2)]: [Spot; 2]) -> f64 {
    let (dx, dy) = (x2 - x1, y2 - y1);
    let length_squared = dx * dx + dy * dy;
    let along = if length_squared == 0.0 { 0.0 } else { ((x - x1) * dx + (y - y1) * dy) / length_squared };
    let along = along.clamp(0.0, 1.0);
    (x1 + along * dx - x).hypot(y1 + along * dy - y)
}

/// Whether two segments have a point in common.
#[must_use]
pub fn segments_cross([a, b]: [Spot; 2], [c, d]: [Spot; 2]) -> bool {
    let side = |p: Spot, q: Spot, r: Spot| (q.0 - p.0) * (r.1 - p.1) - (q.1 - p.1) * (r.0 - p.0);
    let (d1, d2, d3, d4) = (side(c, d, a), side(c, d, b), side(a, b, c), side(a, b, d));
    let within = |p: Spot, q: Spot, r: Spot| {
        (p.0.min(q.0)..=p.0.max(q.0)).contains(&r.0) && (p.1.min(q.1)..=p.1.max(q.1)).contains(&r.1)
    };

    ((d1 > 0.0) != (d2 > 0.0) && (d3 > 0.0) != (d4 > 0.0) && d1 != 0.0 && d2 != 0.0 && d3 != 0.0 && d4 != 0.0)
        || (d1 == 0.0 && within(c, d, a))
        || (d2 == 0.0 && within(c, d, b))
        || (d3 == 0.0 && within(a, b, c))
        || (d4 == 0.0 && within(a, b, d))
}

/// Whether a stroke crosses a segment.
#[must_use]
pub fn stroke_crosses(stroke: &[Spot], segment: [Spot; 2]) -> bool {
    stroke.windows(2).any(|piece| segments_cross([piece[0], piece[1]], segment))
}

/// Counts how often a stroke passes from one side of a segment to the other.
#[must_use]
pub fn crossings(stroke: &[Spot], segment @ [a, b]: [Spot; 2]) -> usize {
    let is_left = |point: Spot| (b.0 - a.0) * (point.1 - a.1) > (b.1 - a.1) * (point.0 - a.0);
    stroke
        .windows(2)
        .filter(|ends| is_left(ends[0]) != is_left(ends[1]) && segments_cross([ends[0], ends[1]], segment))
        .count()
}

/// Returns the length of a stroke.
#[must_use]
pub fn stroke_length(stroke: &[Spot]) -> f64 {
    stroke.windows(2).map(|piece| (piece[1].0 - piece[0].0).hypot(piece[1].1 - piece[0].1)).sum()
}

/// Resamples a line into segments of equal length.
#[must_use]
pub fn evenly_spaced(points: &[Spot], segments: usize) -> Vec<Spot> {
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
        (from.0 + (to.0 - from.0) * share, from.1 + (to.1 - from.1) * share)
    };
    (0..=segments).map(at).collect()
}

/// Whether a stroke is too short to be intentional.
#[must_use]
pub fn is_too_short(stroke: &[Spot]) -> bool {
    stroke_length(stroke) < STROKE_LENGTH_MIN
}

/// Returns the loop that a stroke closes, either by ending near its start or by crossing itself.
#[must_use]
pub fn lasso(stroke: &[Spot]) -> Option<&[Spot]> {
    let (&first, &last) = (stroke.first()?, stroke.last()?);
    let gap = (last.0 - first.0).hypot(last.1 - first.1);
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
pub fn encloses(polygon: &[Spot], (x, y): Spot) -> bool {
    let edges = polygon.iter().zip(polygon.iter().cycle().skip(1));
    let crossed =
        edges.filter(|&(&(x1, y1), &(x2, y2))| (y1 > y) != (y2 > y) && x < (x2 - x1) * (y - y1) / (y2 - y1) + x1);
    crossed.count() % 2 == 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_distance_to_a_segment_is_measured_to_its_nearest_point() {
        let segment = [(0.0, 0.0), (10.0, 0.0)];
        assert_eq!(distance_to_segment((5.0, 3.0), segment), 3.0);
        assert_eq!(distance_to_segment((14.0, 3.0), segment), 5.0);
        assert_eq!(distance_to_segment((3.0, 4.0), [(0.0, 0.0), (0.0, 0.0)]), 5.0);
    }

    #[test]
    fn segments_cross_only_if_they_share_a_point() {
        let diagonal = [(0.0, 0.0), (10.0, 10.0)];
        assert!(segments_cross(diagonal, [(0.0, 10.0), (10.0, 0.0)]));
        assert!(segments_cross(diagonal, [(5.0, 5.0), (9.0, 0.0)]), "touching at an endpoint counts");
        assert!(!segments_cross(diagonal, [(0.0, 1.0), (4.0, 5.0)]), "parallel");
        assert!(!segments_cross(diagonal, [(20.0, 20.0), (30.0, 30.0)]), "collinear, but disjoint");
        assert!(!segments_cross(diagonal, [(6.0, 0.0), (6.0, 5.0)]), "too short to reach");
    }

    #[test]
    fn only_a_closed_or_self_crossing_stroke_is_a_lasso() {
        let circle: Vec<Spot> = (0..20)
            .map(|step| f64::from(step) / 20.0 * 6.2)
            .map(|angle| (100.0 * angle.cos(), 100.0 * angle.sin()))
            .collect();
        assert_eq!(lasso(&circle).map(<[Spot]>::len), Some(20));
        assert!(encloses(&circle, (10.0, -20.0)));
        assert!(!encloses(&circle, (120.0, 0.0)));

        assert_eq!(lasso(&[(0.0, 0.0), (100.0, 0.0), (200.0, 10.0)]), None);
        assert_eq!(lasso(&[]), None);

        // A stroke shaped like the letter alpha: only the loop counts, not the ends that stick out.
        let alpha = [(0.0, 0.0), (100.0, 100.0), (200.0, 50.0), (100.0, 0.0), (0.0, 100.0)];
        let inside = lasso(&alpha).expect("the stroke crosses itself");
        assert!(encloses(inside, (140.0, 50.0)));
        assert!(!encloses(inside, (10.0, 50.0)));
    }

    #[test]
    fn only_a_tiny_stroke_is_too_short() {
        assert!(is_too_short(&[(0.0, 0.0), (3.0, 4.0)]));
        assert!(!is_too_short(&[(0.0, 0.0), (30.0, 4.0)]));
        assert!(stroke_crosses(&[(0.0, 0.0), (30.0, 4.0)], [(15.0, -5.0), (15.0, 9.0)]));
    }
}
