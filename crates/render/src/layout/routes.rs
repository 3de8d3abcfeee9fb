//! Routes links between cards, around other cards and through gates.

use view::geometry::{Point, Size, evenly_spaced};
use view::scene::Flow;

use super::mesh_routes;
use super::plan::{Plan, Seat};
use crate::shapes::rect::Rect;

/// The number of segments in a route.
const SEGMENTS: usize = 24;
/// With more nodes than this, links are straight lines.
const ROUTED_MAX: usize = 32;
/// The same limit for a mesh.
const MESH_ROUTED_MAX: usize = 14;
/// An edge that is longer than this belongs to a frame, not to a card.
const FRAME_LENGTH_MIN: f64 = 300.0;
/// The size of a gate's switch.
const SWITCH: Size = Size::new(52.0, 36.0);
/// The size of a gate's two lines of text.
pub const GATE_TEXT: Size = Size::new(120.0, 34.0);
/// The size of the one word that replaces them where there is little room.
const GATE_WORD: Size = Size::new(60.0, 16.0);

/// The place of a gate.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct GateSeat {
    pub ends: (usize, usize),
    pub switch: Rect,
    /// The room for its text, if there is any.
    pub text: Option<Rect>,
}

/// Places each gate in front of the node that it protects.
pub fn gates(plan: &Plan, ends: &[(usize, usize)]) -> Vec<GateSeat> {
    let switch = |&(from, to): &(usize, usize)| {
        let (source, target) = (plan.seats[from].hull(), plan.seats[to].hull());
        let gaps = source.gaps(&target);
        let center = match plan.flow {
            Flow::Right if target.x > source.x && gaps.width >= 120.0 => Point::new(target.x - 62.0, target.center().y),
            Flow::Down if target.y > source.y && gaps.height >= 60.0 => Point::new(target.center().x, target.y - 42.0),
            _ => view::shapes::along(&[source.center(), target.center()], 0.55),
        };
        GateSeat { ends: (from, to), switch: Rect::around(center, SWITCH.width, SWITCH.height), text: None }
    };
    let mut gates: Vec<GateSeat> = ends.iter().map(switch).collect();
    let mut taken: Vec<Rect> = plan.seats.iter().flat_map(Seat::rooms).collect();
    for gate in &mut gates {
        // No room is reserved for a gate between two sides.
        if plan.seats[gate.ends.0].area != plan.seats[gate.ends.1].area {
            let wanted = gate.switch.center();
            let places = gate.switch.positions_in(plan.nodes_area, 8.0);
            let free = places.filter(|rect| !taken.iter().any(|room| room.intersects(rect)));
            let distance = |rect: &Rect| (rect.center().x - wanted.x).hypot(rect.center().y - wanted.y) as u32;
            gate.switch = free.min_by_key(distance).unwrap_or(gate.switch);
        }
        taken.push(gate.switch);
    }
    for gate in &mut gates {
        let Point { x, y } = gate.switch.center();
        let mut places = [GATE_TEXT, GATE_WORD].into_iter().flat_map(|Size { width, height }| {
            let (aside, below) = ((SWITCH.width + width) / 2.0 + 2.0, (SWITCH.height + height) / 2.0 + 2.0);
            let (dx, dy) = if plan.flow == Flow::Down { (aside, 0.0) } else { (0.0, below) };
            [1.0, -1.0].map(|side| Rect::around(Point::new(x + side * dx, y + side * dy), width, height))
        });
        let is_free = |rect: &Rect| plan.bounds.encloses(rect) && !taken.iter().any(|room| room.intersects(rect));
        gate.text = places.find(is_free);
        taken.extend(gate.text);
    }
    gates
}

/// Routes every pair of nodes, in the order of [`view::placement::Placement::routes`].
pub fn all(plan: &Plan, gates: &[GateSeat]) -> Vec<((usize, usize), Vec<Point>)> {
    reusing(plan, gates, &|_, _| None)
}

/// Like [`all`], but takes the routes that are `known`. An empty one stands for a straight line.
pub fn reusing<'a>(
    plan: &Plan,
    gates: &[GateSeat],
    known: &dyn Fn(usize, usize) -> Option<&'a [Point]>,
) -> Vec<((usize, usize), Vec<Point>)> {
    let count = plan.seats.len();
    let mut routes = Vec::new();
    if plan.sites.is_empty() && count > if plan.flow == Flow::Mesh { MESH_ROUTED_MAX } else { ROUTED_MAX } {
        return routes;
    }
    for a in 0..count {
        for b in a + 1..count {
            if let Some(route) = super::sites::route(plan, a, b) {
                routes.push(((a, b), route));
                continue;
            }
            // A bend around the other nodes would leave the site's box.
            if plan.sites.iter().any(|site| [a, b].iter().any(|&end| site.is_client_seat(&plan.seats[end]))) {
                continue;
            }
            if let Some(route) = known(a, b) {
                if !route.is_empty() {
                    routes.push(((a, b), route.to_vec()));
                }
                continue;
            }
            if plan.flow == Flow::Mesh {
                let is_gated = gates.iter().any(|gate| gate.ends == (a, b) || gate.ends == (b, a));
                if !is_gated && let Some(points) = mesh_routes::between(plan, a, b) {
                    routes.push(((a, b), evenly_spaced(&points, SEGMENTS)));
                }
                continue;
            }
            let mut points = match gates.iter().find(|gate| gate.ends == (a, b) || gate.ends == (b, a)) {
                Some(gate) => through_gate(plan, gate),
                None => between(plan, a, b),
            };
            if gates.iter().any(|gate| gate.ends == (b, a)) {
                points.reverse();
            }
            routes.push(((a, b), evenly_spaced(&points, SEGMENTS)));
        }
    }
    routes
}

fn through_gate(plan: &Plan, gate: &GateSeat) -> Vec<Point> {
    let (source, target) = (plan.seats[gate.ends.0].hull(), plan.seats[gate.ends.1].hull());
    let point = Rect::around(gate.switch.center(), if plan.flow == Flow::Right { SWITCH.width } else { 0.0 }, 0.0);
    let mut points = sample(direct(source, point, plan.flow));
    points.extend([gate.switch.center(), target.nearest(gate.switch.center())]);
    points
}

/// Returns the first candidate curve with the fewest points behind other cards, on the board or outside the stage.
fn between(plan: &Plan, a: usize, b: usize) -> Vec<Point> {
    let (from, to) = (&plan.seats[a], &plan.seats[b]);
    let straight = direct(from.hull(), to.hull(), plan.flow);
    let mut candidates = Vec::new();
    let gaps = from.body.gaps(&to.body);
    let in_line = if plan.flow == Flow::Right { gaps.width < 0.0 } else { gaps.height < 0.0 };
    if from.tier == to.tier && in_line {
        // Neighbors are too close for a labeled message, so the link bends out into the gap between the tiers.
        let side = if from.tier == 0 { 1.0 } else { -1.0 };
        candidates.extend([side, -side].map(|side| bow(from.hull(), to.hull(), plan.flow, side)));
    }
    candidates.push(straight);
    if from.tier == to.tier && in_line {
        // A narrow stage has room only for a flatter bow.
        candidates.extend([-1.0, 1.0].map(|side| {
            let [start, first, second, end] = bow(from.hull(), to.hull(), plan.flow, side);
            [start, start.lerp(first, 0.5), end.lerp(second, 0.5), end]
        }));
    }
    // Below a column there is only a narrow lane above the board.
    let above_board = (plan.flow == Flow::Right).then_some(200.0);
    // The last shifts find the narrow lanes between the cards of a column.
    for shift in
        [90.0, -90.0, 170.0, -170.0, 260.0, -260.0].into_iter().chain(above_board).chain([45.0, -45.0, 130.0, -130.0])
    {
        let (dx, dy) = if plan.flow == Flow::Right { (0.0, shift) } else { (shift, 0.0) };
        let [start, first, second, end] = straight;
        let (first, second) = (start.lerp(first, 0.3), end.lerp(second, 0.3));
        candidates.push([start, Point::new(first.x + dx, first.y + dy), Point::new(second.x + dx, second.y + dy), end]);
    }
    if in_line {
        // A dragged node can stand in line with another tier, behind one of its cards. Wide frames leave only a slim margin.
        let depths: &[f64] = if from.tier == to.tier { &[0.25] } else { &[1.0, 2.0, 3.0] };
        for &depth in depths {
            candidates.extend([1.0, -1.0].map(|side| {
                let [start, first, second, end] = bow(from.hull(), to.hull(), plan.flow, side);
                [start, start.lerp(first, depth), end.lerp(second, depth), end]
            }));
        }
    }
    let others = plan.seats.iter().enumerate().filter(|(index, _)| *index != a && *index != b);
    let mut obstacles: Vec<Rect> =
        others.flat_map(|(_, seat)| seat.frame().into_iter().chain([seat.slot().grown(2.0)])).collect();
    obstacles.extend(plan.board.iter().flatten());
    let bounds = plan.shared_box(a, b).unwrap_or(plan.bounds);
    let is_hidden = |point: &&Point| !bounds.contains(**point) || obstacles.iter().any(|it| it.contains(**point));
    let mut best = (usize::MAX, Vec::new());
    for points in candidates.into_iter().map(sample) {
        let hidden = points.iter().filter(is_hidden).count();
        if hidden < best.0 {
            best = (hidden, points);
        }
        if hidden == 0 {
            break;
        }
    }
    best.1
}

/// A curve between the facing edges of two rectangles. Its ends are spread along the edges, toward the other rectangle.
fn direct(from: Rect, to: Rect, flow: Flow) -> [Point; 4] {
    let gaps = from.gaps(&to);
    let horizontal = if flow == Flow::Right {
        gaps.width > 24.0 || gaps.width > gaps.height
    } else {
        gaps.height <= 12.0 && gaps.width > gaps.height
    };
    let port = |rect: Rect, other: Rect| {
        let (Point { x, y }, other_center) = (rect.center(), other.center());
        let spread = |offset: f64, length: f64| {
            let most = (length / 2.0 - 14.0).max(0.0);
            // A link leaves a wide frame opposite the other node, so that it runs beside that node's tie.
            (offset * if length > FRAME_LENGTH_MIN { 1.0 } else { 0.22 }).clamp(-most, most)
        };
        if horizontal {
            Point::new(
                if other_center.x > x { rect.right() } else { rect.x },
                y + spread(other_center.y - y, rect.height),
            )
        } else {
            Point::new(
                x + spread(other_center.x - x, rect.width),
                if other_center.y > y { rect.bottom() } else { rect.y },
            )
        }
    };
    let (start, end) = (port(from, to), port(to, from));
    if horizontal {
        let middle = (start.x + end.x) / 2.0;
        [start, Point::new(middle, start.y), Point::new(middle, end.y), end]
    } else {
        [start, start.lerp(end, 0.33), start.lerp(end, 0.67), end]
    }
}

/// A curve that leaves and enters two rectangles on the same side: downstream for `side` 1, upstream for -1.
fn bow(from: Rect, to: Rect, flow: Flow, side: f64) -> [Point; 4] {
    let port = |rect: Rect, other: Rect| {
        let (Point { x, y }, other_center) = (rect.center(), other.center());
        if flow == Flow::Right {
            Point::new(x + side * rect.width / 2.0, y + (other_center.y - y).signum() * rect.height / 5.0)
        } else {
            Point::new(x + (other_center.x - x).signum() * rect.width / 8.0, y + side * rect.height / 2.0)
        }
    };
    let (start, end) = (port(from, to), port(to, from));
    let length = end.distance(start);
    let (dx, dy) = if flow == Flow::Right {
        (side * (62.0 + 0.12 * length).min(110.0), 0.0)
    } else {
        (0.0, side * (44.0 + 0.08 * length).min(90.0))
    };
    [start, Point::new(start.x + dx, start.y + dy), Point::new(end.x + dx, end.y + dy), end]
}

/// Points along a cubic Bézier curve.
fn sample([a, b, c, d]: [Point; 4]) -> Vec<Point> {
    let at = |t: f64| a.lerp(b, t).lerp(b.lerp(c, t), t).lerp(b.lerp(c, t).lerp(c.lerp(d, t), t), t);
    (0..=SEGMENTS).map(|step| at(step as f64 / SEGMENTS as f64)).collect()
}
