//! Routes a graph's edges and places their labels.

use view::geometry::{Point, Size};
use view::pane::Edge;

use crate::diagrams::pane::text::{text_width, wrap_text};

/// The line height of an edge label, in pixels.
pub(super) const LABEL_LINE_HEIGHT: f64 = 14.0;
/// The wrap widths to try for an edge label, in pixels.
const LABEL_WIDTHS: [f64; 3] = [150.0, 92.0, 69.0];
/// With more edges than this, labels are only tried at the midpoint.
const LINES_MAX: usize = 60;
/// The preferred clearance around a label, in pixels.
const LABEL_CLEARANCE: f64 = 8.0;
/// How far a loop rises above its node, in pixels.
const LOOP_HEIGHT: f64 = 13.0;

/// Places edge labels clear of nodes, edges and each other. An area is a center, a half width and a half height.
pub(super) struct LabelPlacer<'a> {
    pub wide: f64,
    pub taken: Vec<[f64; 4]>,
    pub lines: &'a [Vec<Point>],
}

impl LabelPlacer<'_> {
    /// Wraps a label and reserves the area with the least overlap, preferring the edge's midpoint.
    pub fn place(&mut self, label: &str, points: &[Point]) -> (Vec<String>, [f64; 4]) {
        let (Point { x, y }, _) = along(points, 0.5);
        let mut best = (f64::MAX, Vec::new(), [x, y, 0.0, 0.0]);
        if label.is_empty() {
            return (best.1, best.2);
        }
        // Among very many lines there is no good place to be found.
        let tries = if self.lines.len() > LINES_MAX { 1 } else { 5 };
        for room in LABEL_WIDTHS {
            let lines = wrap_text(label, room);
            let wide = lines.iter().map(|line| text_width(line, false)).fold(0.0, f64::max) / 2.0;
            let high = lines.len() as f64 * LABEL_LINE_HEIGHT / 2.0;
            let shares = [0.5, 0.4, 0.6, 0.3, 0.7].into_iter().take(tries);
            for (turn, share) in shares.flat_map(|share| [(1.0, share), (-1.0, share)]) {
                let (Point { x, y }, heading) = along(points, share);
                for far in [4.0, 17.0] {
                    let (x, y) = (x - turn * heading.y * (wide + far), y + turn * heading.x * (high + far));
                    // Words stay in the picture.
                    let area = [x.clamp(wide, (self.wide - wide).max(wide)), y, wide, high];
                    let cost = self.overlap_cost(area) + far + (share - 0.5).abs() * 100.0 + high;
                    if cost < best.0 {
                        best = (cost, lines.clone(), area);
                    }
                }
            }
        }
        self.taken.push(best.2);
        (best.1, best.2)
    }

    /// The penalty for an area's overlap with reserved areas and edges.
    fn overlap_cost(&self, [x, y, wide, high]: [f64; 4]) -> f64 {
        let over = |other: &[f64; 4]| {
            let across = wide + other[2] + LABEL_CLEARANCE - (x - other[0]).abs();
            let upright = high + other[3] + LABEL_CLEARANCE - (y - other[1]).abs();
            across.max(0.0) * upright.max(0.0)
        };
        // Separating axis test between a segment and the area.
        let crossed = |pair: &[Point]| {
            let middle = ((pair[0].x + pair[1].x) / 2.0 - x, (pair[0].y + pair[1].y) / 2.0 - y);
            let (dx, dy) = ((pair[1].x - pair[0].x) / 2.0, (pair[1].y - pair[0].y) / 2.0);
            middle.0.abs() < wide + dx.abs()
                && middle.1.abs() < high + dy.abs()
                && (middle.0 * dy - middle.1 * dx).abs() < wide * dy.abs() + high * dx.abs()
        };
        let crossed = self.lines.iter().flat_map(|line| line.windows(2)).filter(|pair| crossed(pair)).count();
        self.taken.iter().map(over).sum::<f64>() + 1_000.0 * crossed as f64
    }
}

/// The points of an edge, from the rim of one node to that of the other. `back` says that there is one the other way.
pub(super) fn route(edge: &Edge, bends: &[Point], spots: &[Point], sizes: &[Size], back: bool) -> Vec<Point> {
    let (mut from, mut to) = (spots[edge.from], spots[edge.to]);
    if edge.from == edge.to {
        // A loop above its node.
        let (x, top) = (from.x, from.y - sizes[edge.from].height / 2.0);
        return vec![
            Point::new(x - 16.0, top),
            Point::new(x - 16.0, top - LOOP_HEIGHT),
            Point::new(x + 16.0, top - LOOP_HEIGHT),
            Point::new(x + 16.0, top - 1.0),
        ];
    }
    if back {
        // Each keeps to its own right.
        let (dx, dy) = (to.x - from.x, to.y - from.y);
        let length = dx.hypot(dy).max(1.0);
        let aside = Point::new(-dy / length * 7.0, dx / length * 7.0);
        (from, to) = (from + aside, to + aside);
    }
    let first = bends.first().copied().unwrap_or(to);
    let last = bends.last().copied().unwrap_or(from);
    let mut points = vec![rim(from, first, sizes[edge.from])];
    points.extend_from_slice(bends);
    points.push(rim(to, last, sizes[edge.to]));
    points
}

/// Returns the point and direction at `share` of a polyline's length.
pub(super) fn along(points: &[Point], share: f64) -> (Point, Point) {
    let length = |pair: &[Point]| pair[1].distance(pair[0]).max(1e-6);
    let mut left = points.windows(2).map(length).sum::<f64>() * share;
    let mut at = (points[0], Point::new(1.0, 0.0));
    for pair in points.windows(2) {
        let (long, Point { x, y }) = (length(pair), pair[0]);
        let (dx, dy) = ((pair[1].x - x) / long, (pair[1].y - y) / long);
        at = (Point::new(x + dx * left.min(long), y + dy * left.min(long)), Point::new(dx, dy));
        if left <= long {
            break;
        }
        left -= long;
    }
    at
}

/// Where the line from the middle of a node towards a spot leaves the node.
fn rim(node: Point, towards: Point, size: Size) -> Point {
    let (dx, dy) = (towards.x - node.x, towards.y - node.y);
    let share = |half: f64, along: f64| if along.abs() < 1e-6 { f64::MAX } else { (half + 3.0) / along.abs() };
    let share = share(size.width / 2.0, dx).min(share(size.height / 2.0, dy)).min(0.5);
    Point::new(node.x + dx * share, node.y + dy * share)
}
