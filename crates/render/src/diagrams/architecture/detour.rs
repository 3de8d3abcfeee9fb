//! Routes an edge that cannot use the layers, usually because a card has been moved.

use view::geometry::{Point, evenly_spaced, segments_cross, stroke_length};
use view::scene::Flow;

use crate::layout::diagram::obstacle;
use crate::layout::plan::Plan;
use crate::layout::regions::flip;
use crate::shapes::rect::Rect;

const CURVE_STEPS: u32 = 16;
/// The least gap between two cards that a curve fits into.
const CURVE_GAP_MIN: f64 = 20.0;
const CORNER_RADIUS: f64 = 18.0;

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

/// Whether a line touches any of the rectangles.
pub fn is_blocked(points: &[Point], obstacles: &[Rect]) -> bool {
    points.windows(2).any(|pair| {
        let line = [pair[0], pair[1]];
        let bounds = Rect::around(pair[0], 0.1, 0.1).union(&Rect::around(pair[1], 0.1, 0.1));
        obstacles.iter().filter(|rect| rect.intersects(&bounds)).any(|rect| {
            let [a, b, c, d] = rect.corners();
            line.iter().any(|&end| rect.contains(end)) || segments_cross(line, [a, c]) || segments_cross(line, [b, d])
        })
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
    let path = distances.into_iter().find_map(|distance| shortest_path(ends, &obstacles, distance, plan.bounds));
    let path = rounded(path.as_deref().unwrap_or(&ends), &obstacles);
    let mut points = evenly_spaced(&path, stroke_length(&path) as usize / 2 + 1);
    points.retain(|&point| !start.contains(point) && !end.contains(point));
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

/// A* over the points at a distance from the obstacles' corners.
fn shortest_path([start, end]: [Point; 2], obstacles: &[Rect], distance: f64, bounds: Rect) -> Option<Vec<Point>> {
    const START: usize = 0;
    const END: usize = 1;
    let corners = obstacles.iter().flat_map(|rect| rect.grown(distance).corners()).filter(|&it| bounds.contains(it));
    // It searches from the end, so that following `next` gives the path in order.
    let points: Vec<Point> = [start, end].into_iter().chain(corners).collect();
    let length = |a: usize, b: usize| points[a].distance(points[b]);

    let mut cost = vec![f64::INFINITY; points.len()];
    let mut next = vec![None; points.len()];
    let mut open: Vec<usize> = (0..points.len()).collect();
    cost[END] = 0.0;
    loop {
        let reached = open.iter().copied().filter(|&point| cost[point].is_finite());
        let current = reached.min_by_key(|&point| (cost[point] + length(point, START)) as u32)?;
        if current == START {
            return Some(std::iter::successors(Some(START), |&point| next[point]).map(|point| points[point]).collect());
        }
        open.retain(|&point| point != current);
        for &point in &open {
            let total = cost[current] + length(current, point);
            if total < cost[point] && !is_blocked(&[points[current], points[point]], obstacles) {
                (cost[point], next[point]) = (total, Some(current));
            }
        }
    }
}

/// Rounds a path's corners where there is room.
fn rounded(path: &[Point], obstacles: &[Rect]) -> Vec<Point> {
    let mut points = vec![path[0]];
    for corner in path.windows(3) {
        let toward = |end: Point| corner[1].lerp(end, (CORNER_RADIUS / end.distance(corner[1])).min(0.5));
        let (entry, exit) = (toward(corner[0]), toward(corner[2]));
        let arc: Vec<Point> =
            curve_parameters().map(|t| entry.lerp(corner[1], t).lerp(corner[1].lerp(exit, t), t)).collect();
        points.extend(if is_blocked(&arc, obstacles) { vec![corner[1]] } else { arc });
    }
    points.extend(path.last());
    points
}
