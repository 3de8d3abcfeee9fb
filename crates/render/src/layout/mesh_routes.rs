//! Bends the links of a mesh around the nodes that stand in their way.

use view::geometry::Point;

use super::plan::{Plan, Seat};
use crate::shapes::direction::Direction;

/// The number of points at which a curve is tested.
const SAMPLES: u32 = 64;
/// The distances by which the middle of a link may leave the straight line, to either side.
const BENDS: [f64; 12] = [0.0, 18.0, 27.0, 36.0, 45.0, 54.0, 64.0, 74.0, 96.0, 120.0, 150.0, 190.0];
/// The space between a link and a node that it passes, which clears the node's timer.
const CLEARANCE: f64 = 12.0;

/// The least bent curve between two nodes that passes behind no other, or `None` for a straight line between two circles.
pub fn route(plan: &Plan, a: usize, b: usize) -> Option<Vec<Point>> {
    let (from, to) = (&plan.seats[a], &plan.seats[b]);
    let area = plan.shared_box(a, b).unwrap_or(plan.nodes_area);
    let cost_at = |point: &Point| {
        let others = plan.seats.iter().enumerate().filter(|(node, _)| *node != a && *node != b);
        let nearest = others.map(|(_, seat)| seat.distance(*point)).fold(f64::MAX, f64::min);
        let is_hidden = nearest <= 2.0 || !area.contains(*point);
        // One hidden point costs as much as a whole curve that passes too near.
        if is_hidden { SAMPLES } else { u32::from(nearest < CLEARANCE) }
    };

    // Bending inward first keeps links away from the notes, which face outward.
    let inward = inward_sign(from.body.center(), to.body.center(), area.center());
    let (mut best, mut least_cost) = (None, u32::MAX);
    for bend in BENDS.into_iter().flat_map(|bend| [inward * bend, -inward * bend]).skip(1) {
        let points = curve(from, to, bend);
        let cost = points.iter().map(cost_at).sum();
        if cost < least_cost {
            let is_plain = bend == 0.0 && !from.detail.has_corners() && !to.detail.has_corners();
            (best, least_cost) = ((points.len() >= 2 && !is_plain).then_some(points), cost);
        }
        if cost == 0 {
            break;
        }
    }
    best
}

/// The sign of a bend toward `middle`.
fn inward_sign(start: Point, end: Point, middle: Point) -> f64 {
    ((end.x - start.x) * (middle.y - start.y) - (end.y - start.y) * (middle.x - start.x)).signum()
}

/// The points of a parabola between two nodes that lie outside both.
fn curve(from: &Seat, to: &Seat, bend: f64) -> Vec<Point> {
    let (start, end) = (from.body.center(), to.body.center());
    let direction = Direction::between(start, end);
    let point = |step: u32| {
        let share = f64::from(step) / f64::from(SAMPLES);
        direction.bend(start.lerp(end, share), share, bend)
    };
    (0..=SAMPLES).map(point).filter(|&point| from.distance(point) > 0.0 && to.distance(point) > 0.0).collect()
}
