//! Routes a graph's edges and places their labels.

use view::geometry::Spot;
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
    pub lines: &'a [Vec<Spot>],
}

impl LabelPlacer<'_> {
    /// Wraps a label and reserves the area with the least overlap, preferring the edge's midpoint.
    pub fn place(&mut self, label: &str, points: &[Spot]) -> (Vec<String>, [f64; 4]) {
        let ((x, y), _) = along(points, 0.5);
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
                let ((x, y), (dx, dy)) = along(points, share);
                for far in [4.0, 17.0] {
                    let (x, y) = (x - turn * dy * (wide + far), y + turn * dx * (high + far));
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
        let crossed = |pair: &[Spot]| {
            let middle = ((pair[0].0 + pair[1].0) / 2.0 - x, (pair[0].1 + pair[1].1) / 2.0 - y);
            let (dx, dy) = ((pair[1].0 - pair[0].0) / 2.0, (pair[1].1 - pair[0].1) / 2.0);
            middle.0.abs() < wide + dx.abs()
                && middle.1.abs() < high + dy.abs()
                && (middle.0 * dy - middle.1 * dx).abs() < wide * dy.abs() + high * dx.abs()
        };
        let crossed = self.lines.iter().flat_map(|line| line.windows(2)).filter(|pair| crossed(pair)).count();
        self.taken.iter().map(over).sum::<f64>() + 1_000.0 * crossed as f64
    }
}

/// The points of an edge, from the rim of one node to that of the other. `back` says that there is one the other way.
pub(super) fn route(edge: &Edge, bends: &[Spot], spots: &[Spot], sizes: &[(f64, f64)], back: bool) -> Vec<Spot> {
    let (mut from, mut to) = (spots[edge.from], spots[edge.to]);
    if edge.from == edge.to {
        // A loop above its node.
        let (x, top) = (from.0, from.1 - sizes[edge.from].1 / 2.0);
        return vec![
            (x - 16.0, top),
            (x - 16.0, top - LOOP_HEIGHT),
            (x + 16.0, top - LOOP_HEIGHT),
            (x + 16.0, top - 1.0),
        ];
    }
    if back {
        // Each keeps to its own right.
        let (dx, dy) = (to.0 - from.0, to.1 - from.1);
        let length = dx.hypot(dy).max(1.0);
        let aside = (-dy / length * 7.0, dx / length * 7.0);
        (from, to) = ((from.0 + aside.0, from.1 + aside.1), (to.0 + aside.0, to.1 + aside.1));
    }
    let first = bends.first().copied().unwrap_or(to);
    let last = bends.last().copied().unwrap_or(from);
    let mut points = vec![rim(from, first, sizes[edge.from])];
    points.extend_from_slice(bends);
    points.push(rim(to, last, sizes[edge.to]));
    points
}

/// Returns the point and direction at `share` of a polyline's length.
pub(super) fn along(points: &[Spot], share: f64) -> (Spot, Spot) {
    let length = |pair: &[Spot]| (pair[1].0 - pair[0].0).hypot(pair[1].1 - pair[0].1).max(1e-6);
    let mut left = points.windows(2).map(length).sum::<f64>() * share;
    let mut at = (points[0], (1.0, 0.0));
    for pair in points.windows(2) {
        let (long, (x, y)) = (length(pair), pair[0]);
        let (dx, dy) = ((pair[1].0 - x) / long, (pair[1].1 - y) / long);
        at = ((x + dx * left.min(long), y + dy * left.min(long)), (dx, dy));
        if left <= long {
            break;
        }
        left -= long;
    }
    at
}

/// Where the line from the middle of a node towards a spot leaves the node.
fn rim(node: Spot, towards: Spot, (wide, high): (f64, f64)) -> Spot {
    let (dx, dy) = (towards.0 - node.0, towards.1 - node.1);
    let share = |half: f64, along: f64| if along.abs() < 1e-6 { f64::MAX } else { (half + 3.0) / along.abs() };
    let share = share(wide / 2.0, dx).min(share(high / 2.0, dy)).min(0.5);
    (node.0 + dx * share, node.1 + dy * share)
}
