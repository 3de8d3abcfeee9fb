//! Finds what the arrows of a still have to avoid on a stage, and keeps their paths.

use view::geometry::{Point, evenly_spaced, stroke_length};
use view::scene::Flow;
use view::{Stage, shapes};

use super::arrow_routes::{self, Bundle};
use crate::draw;
use crate::layout::plan::Seat;
use crate::layout::{Layout, groups};
use crate::shapes::bounds::bounding_box;
use crate::shapes::direction::Direction;
use crate::shapes::figure::Figure;
use crate::shapes::rect::Rect;

/// The distance between the points of an arrow.
pub const PITCH: f64 = 4.0;
/// The distance that a path keeps from the edge of the picture or of its side.
const MARGIN: f64 = 8.0;

/// The paths between the nodes that exchange messages.
#[derive(PartialEq)]
pub struct Paths {
    /// The sender and the receiver of each arrow.
    arrows: Vec<(usize, usize)>,
    /// The ends of the links whose fault gets a label. They have paths too.
    faulty_links: Vec<(usize, usize)>,
    /// Each pair of nodes, the lower index first, with the path from that node.
    pairs: Vec<((usize, usize), Vec<Point>)>,
}

impl Paths {
    /// The arrows follow their links.
    pub fn new(arrows: Vec<(usize, usize)>, faulty_links: &[(usize, usize)], stage: &Stage) -> Self {
        let mut pairs = Vec::new();
        for (a, b) in arrows.iter().chain(faulty_links).map(|&(from, to)| (from.min(to), from.max(to))) {
            if pairs.iter().all(|(ends, _)| *ends != (a, b)) {
                pairs.push(((a, b), shapes::route(stage, a, b)));
            }
        }
        Self { arrows, faulty_links: faulty_links.to_vec(), pairs }
    }

    pub fn has_arrow(&self, from: usize, to: usize) -> bool {
        self.arrows.contains(&(from, to))
    }

    /// The points of the path between two nodes that have an arrow or a fault.
    pub fn between(&self, from: usize, to: usize) -> Vec<Point> {
        let pair = self.pairs.iter().find(|(ends, _)| *ends == (from.min(to), from.max(to)));
        let mut points = pair.map(|(_, path)| spaced(path)).unwrap_or_default();
        if from > to {
            points.reverse();
        }
        points
    }

    /// Moves the paths between cards out of the way of each other, and of everything else.
    pub fn untangle(&mut self, length_min: f64, covers: &[Cover<'_>], stage: &Stage, layout: &Layout, bounds: Rect) {
        for (ends, path) in &mut self.pairs {
            if layout.plan.flow == Flow::Mesh && layout.custom.is_none() && !stage.sides.separate(ends.0, ends.1) {
                bend_around_others(
                    path,
                    *ends,
                    covers,
                    stage,
                    layout.plan.shared_box(ends.0, ends.1).unwrap_or(bounds),
                );
            }
        }
        if !self.pairs.iter().any(|&(ends, _)| self.may_leave_link(ends, stage, layout)) {
            return;
        }
        let fixed = fixed_obstacles(stage, layout);
        let mut bundles = Vec::new();
        for (ends @ (a, b), path) in &self.pairs {
            let others = stage.shown_nodes().filter(|node| node != a && node != b);
            let own = [*a, *b].map(|node| covers[node].hull());
            let is_foreign = |rect: &&Rect| !own.iter().any(|hull| hull.encloses(rect));
            bundles.push(Bundle {
                path: path.clone(),
                cards: self.may_leave_link(*ends, stage, layout).then_some(own),
                obstacles: others
                    .map(|node| covers[node].hull())
                    .chain(fixed.iter().filter(is_foreign).copied())
                    .collect(),
                bounds: layout.plan.shared_box(*a, *b).unwrap_or(bounds).grown(-MARGIN),
                length_min,
            });
        }

        let is_plain = |link: &&view::Link| self.pairs.iter().all(|(ends, _)| *ends != (link.a, link.b));
        let plain_links = stage.links.iter().filter(|link| stage.shows_link(link)).filter(is_plain);
        let plain_links: Vec<_> = plain_links.map(|link| shapes::route(stage, link.a, link.b)).collect();
        arrow_routes::untangle(&mut bundles, &plain_links);

        for (((a, b), path), bundle) in self.pairs.iter_mut().zip(bundles) {
            if *path != bundle.path {
                // A hull has room for a token, so its side may be a little away from the card.
                let first = covers[*a].nearest(bundle.path[0]);
                let last = covers[*b].nearest(bundle.path[bundle.path.len() - 1]);
                *path = [&[first], &bundle.path[..], &[last]].concat();
            }
        }
    }

    /// A path stays on a link between round nodes, and on one with a gate, a queue, a border or the mark of a cut.
    fn may_leave_link(&self, (a, b): (usize, usize), stage: &Stage, layout: &Layout) -> bool {
        let (from, to) = (&layout.plan.seats[a], &layout.plan.seats[b]);
        [from, to].iter().all(|seat| seat.detail.has_corners() || seat.annex.is_some())
            && from.entrance_from(to).or(to.entrance_from(from)).is_none()
            && !layout.gates.iter().any(|gate| gate.joins(a, b))
            && !stage.sides.separate(a, b)
            && (self.faulty_links.contains(&(a, b))
                || stage.links.iter().all(|link| (link.a, link.b) != (a, b) || link.up()))
            && stage.sites.is_empty()
    }
}

/// Bends a path in a mesh as little as possible, if it passes over another node's value, token or status.
fn bend_around_others(
    path: &mut Vec<Point>,
    (a, b): (usize, usize),
    covers: &[Cover<'_>],
    stage: &Stage,
    bounds: Rect,
) {
    const BENDS: [f64; 5] = [0.0, 20.0, 35.0, 50.0, 70.0];
    /// It leaves room for two opposite arrows.
    const CLEARANCE: f64 = 10.0;
    let others = stage.shown_nodes().filter(|&node| node != a && node != b).map(|node| &covers[node]);
    let others: Vec<&Cover<'_>> = others.collect();
    let is_clear = |&point: &Point| bounds.contains(point) && others.iter().all(|it| it.distance(point) >= CLEARANCE);

    let points = spaced(path);
    let direction = Direction::between(points[0], points[points.len() - 1]);
    for bend in BENDS.into_iter().flat_map(|bend| [bend, -bend]) {
        let bent = points.iter().enumerate().map(|(index, &point)| {
            let share = index as f64 / (points.len() - 1) as f64;
            direction.bend(point, share, bend)
        });
        if bent.clone().all(|point| is_clear(&point)) {
            *path = bent.collect();
            return;
        }
    }
}

/// The board, the logs, the gates and all labels outside the cards.
fn fixed_obstacles(stage: &Stage, layout: &Layout) -> Vec<Rect> {
    let mut rects: Vec<Rect> = layout.plan.board.iter().flatten().copied().collect();
    rects.extend(layout.plan.seats.iter().filter_map(|seat| Some(seat.shelf?.room)));
    rects.extend(layout.gates.iter().map(|gate| gate.switch));
    rects.extend(layout.headings.iter().map(|heading| heading.rect));
    rects.extend(draw::gates(stage, layout).iter().filter_map(Figure::text_box));
    if let Some(scene) = &stage.scene {
        rects.extend(groups::place(&layout.plan, scene).iter().flat_map(groups::GroupSeat::labels));
    }
    rects
}

/// The points of the link between two nodes.
pub fn points_of(stage: &Stage, from: usize, to: usize) -> Vec<Point> {
    spaced(&shapes::route(stage, from, to))
}

fn spaced(path: &[Point]) -> Vec<Point> {
    evenly_spaced(path, (stroke_length(path) / PITCH) as usize + 2)
}

/// Rounds the corners of a line, and halves the number of its points.
pub fn smoothed(points: &[Point]) -> Vec<Point> {
    const PASSES: usize = 6;
    let mut points = points.to_vec();
    for _ in 0..PASSES {
        for index in 2..points.len() {
            points[index - 1] = points[index - 1].midpoint(points[index - 2].midpoint(points[index]));
        }
    }
    evenly_spaced(&points, (points.len() / 2).max(1))
}

/// The index of the node with this id, if it is drawn.
pub fn index_of(stage: &Stage, id: &str) -> Option<usize> {
    stage.nodes.iter().position(|node| node.id == id && node.is_drawn())
}

/// The area that a node covers, with its token, its status and its queue.
pub struct Cover<'a> {
    seat: &'a Seat,
    parts: Vec<Rect>,
}

impl<'a> Cover<'a> {
    pub fn of(stage: &Stage, layout: &'a Layout, node: usize) -> Self {
        let seat = &layout.plan.seats[node];
        let mut parts: Vec<Rect> = draw::node(stage, layout, node).chunks(1).filter_map(bounding_box).collect();
        // The box of a circle is larger than the circle.
        parts.retain(|part| seat.detail.has_corners() || !part.contains(seat.body.center()));
        parts.extend(seat.frame());
        let queue = stage.scene.iter().flat_map(|scene| &scene.shelves).find(|shelf| shelf.owner == node);
        parts.extend(queue.and_then(|queue| seat.lane()?.filled_by(queue)));
        Self { seat, parts }
    }

    pub fn contains(&self, point: Point) -> bool {
        self.seat.distance(point) < 2.0 || self.parts.iter().any(|part| part.grown(2.0).contains(point))
    }

    fn distance(&self, point: Point) -> f64 {
        self.parts.iter().map(|part| part.distance(point)).fold(self.seat.distance(point), f64::min)
    }

    fn hull(&self) -> Rect {
        self.parts.iter().fold(self.seat.body, |hull, part| hull.union(part))
    }

    fn nearest(&self, point: Point) -> Point {
        let points = self.parts.iter().map(|part| part.nearest(point));
        points.min_by(|a, b| a.distance(point).total_cmp(&b.distance(point))).unwrap_or(point)
    }
}
