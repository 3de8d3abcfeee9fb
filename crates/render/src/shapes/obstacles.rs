//! Finds paths around rectangles.

use view::geometry::{Point, evenly_spaced, segments_cross, stroke_length};

use super::rect::Rect;

const CORNER_RADIUS: f64 = 18.0;
const CORNER_STEPS: u32 = 16;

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

/// The shortest path within `bounds` that passes the obstacles' corners at a distance.
pub fn path_around(ends: [Point; 2], obstacles: &[Rect], distance: f64, bounds: Rect) -> Option<Vec<Point>> {
    Some(rounded(&shortest_path(ends, obstacles, distance, bounds)?, obstacles))
}

/// The part of a path that lies outside the cards at its ends.
pub fn between_cards(path: &[Point], [start, end]: [Rect; 2]) -> Vec<Point> {
    let mut points = evenly_spaced(path, stroke_length(path) as usize / 2 + 1);
    points.retain(|&point| !start.contains(point) && !end.contains(point));
    points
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
        let arc: Vec<Point> = (0..=CORNER_STEPS)
            .map(|step| f64::from(step) / f64::from(CORNER_STEPS))
            .map(|t| entry.lerp(corner[1], t).lerp(corner[1].lerp(exit, t), t))
            .collect();
        points.extend(if is_blocked(&arc, obstacles) { vec![corner[1]] } else { arc });
    }
    points.extend(path.last());
    points
}
