//! Places the nodes of a mesh within the boxes of their sides: circles on a polygon or a grid, and clients' cards at the outer edge.

use std::f64::consts::TAU;

use view::geometry::{Point, Size};
use view::shapes::NODE_RADIUS;

use super::flip;
use crate::layout::detail::Detail;
use crate::layout::essentials::{self, PENALTY};
use crate::layout::mesh::small_radius;
use crate::layout::nudge::{footprint, move_to};
use crate::layout::peers::{CARD_WIDTH_MIN, RADII};
use crate::layout::plan::{Plan, Seat};
use crate::layout::spec::{NodeSpec, Spec};
use crate::shapes::rect::Rect;

/// The radii that are tried for nodes without roles, each with the least space between neighbors.
const PLAIN_RADII: [(f64, f64); 8] =
    [(NODE_RADIUS, 70.0), (30.0, 60.0), (24.0, 40.0), (18.0, 20.0), (14.0, 10.0), (10.0, 6.0), (7.0, 4.0), (4.0, 2.0)];
/// More circles than this stand on a grid.
const POLYGON_MAX: usize = 9;
/// The room that is kept for notes beside and below the circles, as far as there is any.
const NOTE_ROOM: Size = Size::new(40.0, 38.0);

/// Returns a plan for each room, all with the same radius. Cards stand away from `middle`.
pub fn plans(rooms: &[(&Spec, Rect)], middle: Point) -> Option<Vec<Plan>> {
    let nodes = || rooms.iter().flat_map(|(spec, _)| &spec.nodes);
    let has_roles = nodes().any(|node| node.has_role);
    let radius_max = nodes().filter_map(|node| node.crowd).max().map_or(f64::MAX, |it| f64::from(it.max(4)));
    let radii: &[(f64, f64)] = if has_roles { &RADII } else { &PLAIN_RADII };

    let mut fallback = None;
    for &(radius, space) in radii.iter().filter(|(radius, _)| *radius <= radius_max) {
        let huddle = Huddle { radius, space, has_roles, middle };
        let plans: Option<Vec<Plan>> = rooms.iter().map(|&(spec, area)| huddle.plan(spec, area)).collect();
        // Only a plan that lacks something essential has a negative score.
        if plans.as_ref().is_some_and(|plans| plans.iter().all(|plan| plan.score > 0.0)) {
            return plans;
        }
        fallback = fallback.or(plans);
    }
    fallback
}

struct Huddle {
    radius: f64,
    /// The least space between two circles.
    space: f64,
    has_roles: bool,
    middle: Point,
}

impl Huddle {
    fn plan(&self, spec: &Spec, area: Rect) -> Option<Plan> {
        let is_wide = area.width > area.height;
        let details = [Detail::Full(1), Detail::Compact(1), Detail::Line, Detail::Round];
        let mut choices = details.into_iter().flat_map(|detail| [(detail, is_wide), (detail, !is_wide)]);
        choices.find_map(|(detail, is_beside)| self.plan_with(spec, area, detail, is_beside))
    }

    /// Plans with clients at a level of detail, in a column beside the circles or in a row below them.
    fn plan_with(&self, spec: &Spec, area: Rect, detail: Detail, is_beside: bool) -> Option<Plan> {
        let is_client = |node: &NodeSpec| self.has_roles && !node.has_role;
        let (cards, circles): (Vec<_>, Vec<_>) =
            spec.nodes.iter().partition(|it| is_client(it) && detail.has_corners());
        let mut plan = Plan { seats: Seat::blanks(spec), score: 2.0 * self.radius, ..Plan::default() };

        let orient = |rect: Rect| if is_beside { rect } else { flip(rect) };
        let whole = orient(area);
        let mut depth = 0.0_f64;
        let is_on_left = is_beside && area.center().x <= self.middle.x;
        for (index, node) in cards.iter().enumerate() {
            let Size { width, height } = detail.size(node);
            let mut seat = Seat::new(0, detail, Rect::new(0.0, 0.0, width.max(CARD_WIDTH_MIN), height));
            let size = orient(footprint(&seat));
            let pitch = whole.height / cards.len() as f64;
            if size.height > pitch || size.width > whole.width {
                return None;
            }
            let width = if circles.is_empty() { whole.width } else { size.width + self.space / 4.0 };
            let x = if is_on_left { whole.x } else { whole.right() - width };
            let cell = orient(Rect::new(x, whole.y + index as f64 * pitch, width, pitch));
            move_to(&mut seat, cell.center(), cell);
            plan.seats[node.node] = seat;
            depth = depth.max(width);
            plan.score += 0.2 * detail.score(node);
        }

        let rest =
            orient(Rect { x: whole.x + if is_on_left { depth } else { 0.0 }, width: whole.width - depth, ..whole });
        for (node, center) in circles.iter().zip(self.centers(circles.len(), rest)?) {
            let radius = if node.small { small_radius(self.radius) } else { self.radius };
            let seat = Seat::new(0, Detail::Round, Rect::around(center, 2.0 * radius, 2.0 * radius));
            if is_client(node) || essentials::missing_label(node, &seat).is_some() {
                plan.score -= PENALTY;
            }
            plan.seats[node.node] = seat;
        }
        Some(plan)
    }

    /// The centers of some circles, if they fit into an area.
    fn centers(&self, count: usize, area: Rect) -> Option<Vec<Point>> {
        if count == 0 {
            return Some(Vec::new());
        }
        let pitch = 2.0 * self.radius + self.space;
        let inner = area.grown(-self.radius - (self.radius / 4.0).min(8.0) - 1.0);
        if inner.width < 0.0 || inner.height < 0.0 {
            return None;
        }
        if count > POLYGON_MAX {
            return grid(count, inner, pitch);
        }

        let span_max = pitch * (0.5 + 0.35 * count as f64);
        // The notes give up their room beside the circles first, and then that below them.
        for (beside, below) in [(1.0, 1.0), (0.0, 1.0), (0.0, 0.6), (0.0, 0.0)] {
            let width = (inner.width - 2.0 * beside * NOTE_ROOM.width).clamp(0.0, span_max);
            let height = (inner.height - 2.0 * below * NOTE_ROOM.height).clamp(0.0, span_max);
            for start_turns in [0.5, 0.75, 0.625] {
                let points = polygon(count, Rect::around(inner.center(), width, height), start_turns);
                if (0..count).all(|a| (0..a).all(|b| points[a].distance(points[b]) >= pitch)) {
                    return Some(points);
                }
            }
        }
        grid(count, inner, pitch)
    }
}

/// The corners of a regular polygon, stretched to fill an area. `start_turns` is the angle of the first, in turns.
fn polygon(count: usize, area: Rect, start_turns: f64) -> Vec<Point> {
    let angles = (0..count).map(|index| TAU * (start_turns + index as f64 / count as f64));
    let points: Vec<Point> = angles.map(|angle| Point::new(angle.cos(), angle.sin())).collect();
    let extent = points.iter().map(|&it| Rect::around(it, 0.001, 0.001)).reduce(|a, b| a.union(&b)).unwrap_or_default();
    let stretched = |Point { x, y }: Point| {
        Point::new(
            area.x + (x - extent.x) / extent.width * area.width,
            area.y + (y - extent.y) / extent.height * area.height,
        )
    };
    points.into_iter().map(stretched).collect()
}

/// The points of the widest square grid in an area, if they are at least `pitch_min` apart.
fn grid(count: usize, area: Rect, pitch_min: f64) -> Option<Vec<Point>> {
    let gaps = |columns: usize| Size::new((columns - 1) as f64, (count.div_ceil(columns) - 1) as f64);
    let pitch = |columns: usize| (area.width / gaps(columns).width).min(area.height / gaps(columns).height);
    let columns = (1..=count).max_by(|&a, &b| pitch(a).total_cmp(&pitch(b)))?;
    let pitch = pitch(columns).min(1.5 * pitch_min);
    let Rect { x, y, .. } = Rect::around(area.center(), pitch * gaps(columns).width, pitch * gaps(columns).height);
    let point = |index: usize| Point::new(x + (index % columns) as f64 * pitch, y + (index / columns) as f64 * pitch);
    (pitch >= pitch_min).then(|| (0..count).map(point).collect())
}
