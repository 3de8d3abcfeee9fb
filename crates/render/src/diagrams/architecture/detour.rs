//! Routes an edge that cannot use the layers, usually because a card has been moved.

use view::geometry::Point;
use view::scene::Flow;

use crate::layout::diagram::obstacle;
use crate::layout::plan::Plan;
use crate::layout::regions::flip;
use crate::shapes::obstacles::{between_cards, is_blocked, path_around};
use crate::shapes::rect::Rect;

const CURVE_STEPS: u32 = 16;
/// The least gap between two cards that a curve fits into.
const CURVE_GAP_MIN: f64 = 20.0;

fn curve_parameters() -> impl Iterator<Item = f64> {
    (0..=CURVE_STEPS).map(|step| f64::from(step) / f64::from(CURVE_STEPS))
}

/// A cubic curve that starts and ends parallel to the first axis.
pub fn s_curve(from: Point, to: Point) -> impl Iterator<Item = Point> {
    curve_parameters().map(move |t| {
        let (ahead, aside) = (1.5 * t * (1.0 - t) + t * t * t, t * t * (3.0 - 2.0 * t));
        Point::new(from.x + (to.x - from.x) * ahead, from.y + (to.y - from.y) * aside)
    })
}

/// A curve between the facing sides of two cards, or else the shortest way around the others.
pub fn route(plan: &Plan, (from, to): (usize, usize), edge: usize) -> Vec<Point> {
    let (start, end) = (plan.seats[from].body, plan.seats[to].body);
    let others = (0..plan.seats.len()).filter(|&card| card != from && card != to);
    let obstacles: Vec<Rect> = others.map(|card| obstacle(&plan.seats[card]).grown(2.0)).collect();
    let vertical = horizontal_curve(flip(start), flip(end))
        .map(|points| points.into_iter().map(|point| Point::new(point.y, point.x)).collect());
    let curves = if plan.flow == Flow::Down {
        [vertical, horizontal_curve(start, end)]
    } else {
        [horizontal_curve(start, end), vertical]
    };
    if let Some(curve) = curves.into_iter().flatten().find(|curve| !is_blocked(curve, &obstacles)) {
        return curve;
    }

    // Edges that go around the same card keep different distances from it.
    let ends = [start.center(), end.center()];
    let distances = [8.0 + 5.0 * (edge % 3) as f64, 1.0];
    let path = distances.into_iter().find_map(|distance| path_around(ends, &obstacles, distance, plan.bounds));
    let points = between_cards(path.as_deref().unwrap_or(&ends), [start, end]);
    if points.len() < 2 { ends.to_vec() } else { points }
}

/// A curve between two cards that stand side by side. Each end leans toward the other, which keeps a card's edges apart.
fn horizontal_curve(start: Rect, end: Rect) -> Option<Vec<Point>> {
    let port = |card: Rect, other: Rect| {
        let rise = other.center().y - card.center().y;
        Point::new(
            if card.x < other.x { card.right() } else { card.x },
            card.center().y + 0.45 * card.height * rise / (rise.abs() + 100.0),
        )
    };
    let (from, to) = (port(start, end), port(end, start));
    let before_tip = Point::new(to.x - 8.0_f64.copysign(to.x - from.x), to.y);
    (start.gaps(&end).width >= CURVE_GAP_MIN).then(|| s_curve(from, before_tip).chain([to]).collect())
}
