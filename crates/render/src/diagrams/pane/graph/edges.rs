//! Routes a graph's edges and places their labels.

use view::geometry::{Point, Size};
use view::pane::Edge;

use crate::Rect;
use crate::diagrams::pane::text::{text_width, wrap_text};

/// The line height of an edge label, in pixels.
pub(super) const LABEL_LINE_HEIGHT: f64 = 14.0;
/// The wrap widths to try for an edge label, in pixels.
const LABEL_WIDTHS: [f64; 3] = [150.0, 92.0, 69.0];
/// With more edges than this, labels are only tried at the midpoint.
const SEARCHED_EDGES_MAX: usize = 60;
/// The preferred clearance around a label, in pixels.
const LABEL_CLEARANCE: f64 = 8.0;
/// How far a loop rises above its node, in pixels.
const LOOP_HEIGHT: f64 = 13.0;

/// A box by its center and half extents, which suit overlap tests.
#[derive(Clone, Copy)]
pub(super) struct Area {
    pub center: Point,
    pub half: Size,
}

impl Area {
    pub fn new(center: Point, Size { width, height }: Size) -> Self {
        Self { center, half: Size::new(width / 2.0, height / 2.0) }
    }

    /// Its rectangle after a move downward.
    pub fn lowered(self, by: f64) -> Rect {
        Rect::around(self.center.moved(0.0, by), 2.0 * self.half.width, 2.0 * self.half.height)
    }

    /// The area that two boxes share, counting the clearance.
    fn overlap(self, other: Self) -> f64 {
        let offset = self.center - other.center;
        let width = self.half.width + other.half.width + LABEL_CLEARANCE - offset.x.abs();
        let height = self.half.height + other.half.height + LABEL_CLEARANCE - offset.y.abs();
        width.max(0.0) * height.max(0.0)
    }

    /// The separating axis test against a segment.
    fn is_crossed(self, from: Point, to: Point) -> bool {
        let Size { width, height } = self.half;
        let middle = from.midpoint(to) - self.center;
        let reach = (to - from) * 0.5;
        middle.x.abs() < width + reach.x.abs()
            && middle.y.abs() < height + reach.y.abs()
            && (middle.x * reach.y - middle.y * reach.x).abs() < width * reach.y.abs() + height * reach.x.abs()
    }
}

pub(super) struct Label {
    pub lines: Vec<String>,
    pub area: Area,
}

/// Places edge labels clear of nodes, edges and each other.
pub(super) struct LabelPlacer<'a> {
    pub width: f64,
    pub taken: Vec<Area>,
    pub routes: &'a [Vec<Point>],
}

impl LabelPlacer<'_> {
    /// Wraps a label and reserves the area with the least overlap, preferring the edge's midpoint.
    pub fn place(&mut self, text: &str, points: &[Point]) -> Label {
        let (middle, _) = along(points, 0.5);
        let mut best = Label { lines: Vec::new(), area: Area::new(middle, Size::default()) };
        if text.is_empty() {
            return best;
        }

        let shares: &[f64] = if self.routes.len() > SEARCHED_EDGES_MAX { &[0.5] } else { &[0.5, 0.4, 0.6, 0.3, 0.7] };
        let mut best_cost = f64::MAX;
        for room in LABEL_WIDTHS {
            let lines = wrap_text(text, room);
            let widest = lines.iter().map(|line| text_width(line)).fold(0.0, f64::max);
            let half = Size::new(widest / 2.0, lines.len() as f64 * LABEL_LINE_HEIGHT / 2.0);
            for (side, share) in shares.iter().flat_map(|&share| [(1.0, share), (-1.0, share)]) {
                let (point, heading) = along(points, share);
                for gap in [4.0, 17.0] {
                    let x = point.x - side * heading.y * (half.width + gap);
                    let y = point.y + side * heading.x * (half.height + gap);
                    // The label stays in the picture.
                    let center = Point::new(x.clamp(half.width, (self.width - half.width).max(half.width)), y);
                    let area = Area { center, half };
                    let cost = self.overlap_cost(area) + gap + (share - 0.5).abs() * 100.0 + half.height;
                    if cost < best_cost {
                        (best, best_cost) = (Label { lines: lines.clone(), area }, cost);
                    }
                }
            }
        }
        self.taken.push(best.area);
        best
    }

    /// The penalty for an area's overlap with reserved areas and edges.
    fn overlap_cost(&self, area: Area) -> f64 {
        let segments = self.routes.iter().flat_map(|route| route.windows(2));
        let crossings = segments.filter(|pair| area.is_crossed(pair[0], pair[1])).count();
        self.taken.iter().map(|&other| area.overlap(other)).sum::<f64>() + 1_000.0 * crossings as f64
    }
}

/// Whether another edge joins the same nodes in the opposite direction.
pub(super) fn has_opposite(edge: &Edge, edges: &[(usize, usize)]) -> bool {
    edge.from != edge.to && edges.contains(&(edge.to, edge.from))
}

/// The points of an edge, from the rim of one node to that of the other.
pub(super) fn route(
    edge: &Edge,
    bends: &[Point],
    centers: &[Point],
    sizes: &[Size],
    edges: &[(usize, usize)],
) -> Vec<Point> {
    let (mut from, mut to) = (centers[edge.from], centers[edge.to]);
    if edge.from == edge.to {
        // A loop above its node.
        let top = from.moved(0.0, -sizes[edge.from].height / 2.0);
        let corners = [(-16.0, 0.0), (-16.0, -LOOP_HEIGHT), (16.0, -LOOP_HEIGHT), (16.0, -1.0)];
        return corners.map(|(dx, dy)| top.moved(dx, dy)).into();
    }

    if bends.is_empty() && has_opposite(edge, edges) {
        // Opposite edges each shift to their right, so that they do not overlap.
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
    let mut remaining = points.windows(2).map(length).sum::<f64>() * share;
    let mut at = (points[0], Point::new(1.0, 0.0));
    for pair in points.windows(2) {
        let step = length(pair);
        let heading = Point::new((pair[1].x - pair[0].x) / step, (pair[1].y - pair[0].y) / step);
        at = (pair[0] + heading * remaining.min(step), heading);
        if remaining <= step {
            break;
        }
        remaining -= step;
    }
    at
}

/// Where the line from the middle of a node toward a spot leaves the node.
fn rim(node: Point, toward: Point, size: Size) -> Point {
    let (dx, dy) = (toward.x - node.x, toward.y - node.y);
    let share = |half: f64, along: f64| if along.abs() < 1e-6 { f64::MAX } else { (half + 3.0) / along.abs() };
    let share = share(size.width / 2.0, dx).min(share(size.height / 2.0, dy)).min(0.5);
    node.lerp(toward, share)
}
