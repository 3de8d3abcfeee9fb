//! Seats the nodes that an author has placed.
//!
//! It starts from an ordinary plan, which gives the nodes their sizes, and the others their seats. If the places leave too
//! little room, it starts again from the plan for a smaller area, whose nodes are smaller.
//!
//! A node at the edge moves in until it fits. During a partition the places stay if straight borders can divide the sides, or if all
//! sides but one have a single node. Otherwise each side moves into a box of its own until the network heals.

use view::geometry::Point;
use view::layout::Place;
use view::scene::Flow;
use view::sides::Sides;

use super::essentials::PENALTY;
use super::nudge::{footprint, move_to, nearest_free};
use super::plan::{Plan, Regions, Seat};
use super::regions::largest_side;
use super::spec::Spec;
use crate::shapes::rect::Rect;

/// The sizes of the areas whose plans are tried, as shares of the real one.
const SHRINKAGES: [f64; 6] = [1.0, 0.85, 0.7, 0.6, 0.5, 0.4];
/// The greatest height of the places' area, as a multiple of its width.
const ASPECT_MAX: f64 = 1.3;
/// The least space between two round nodes, which has room for their link or a partition's border.
const GAP_MIN: f64 = 20.0;
/// The room above and below the places for the note of a peer with a role.
const NOTE_ROOM: f64 = 22.0;

/// The plan with the largest nodes that keep clear of each other. If there is none, it is the first, with its overlap.
pub fn plan(spec: &Spec, area: Rect, ordinary: &dyn Fn(Rect) -> Option<Plan>) -> Option<Plan> {
    let mut first = None;
    for shrinkage in SHRINKAGES {
        let smaller = Rect::around(area.center(), area.width * shrinkage, area.height * shrinkage);
        let Some(mut plan) = ordinary(smaller) else { break };
        spread(&mut plan, area, 1.0 / shrinkage);
        seat(spec, &mut plan, area);
        if plan.overlap.is_none() {
            return Some(plan);
        }
        first.get_or_insert(plan);
    }
    first.map(|plan| Plan { score: plan.score - PENALTY, ..plan })
}

/// The place of a point on the stage.
pub fn place_at(plan: &Plan, Point { x, y }: Point) -> Place {
    let area = plan.places.unwrap_or_else(|| places_area(plan, plan.nodes_area));
    let percent = |share: f64| (100.0 * share).round().clamp(0.0, 100.0) as u8;
    Place { across: percent((x - area.x) / area.width), down: percent((y - area.y) / area.height) }
}

/// Moves a plan's seats away from the middle of the area by a factor.
fn spread(plan: &mut Plan, area: Rect, factor: f64) {
    let middle = area.center();
    for seat in &mut plan.seats {
        move_to(seat, middle + (seat.body.center() - middle) * factor, area);
    }
    let center = middle + (plan.map.center() - middle) * factor;
    plan.map = Rect::around(center, plan.map.width * factor, plan.map.height * factor);
}

fn places_area(plan: &Plan, area: Rect) -> Rect {
    let note_room = if plan.has_roles { NOTE_ROOM } else { 0.0 };
    Rect::around(area.center(), area.width, (area.height - 2.0 * note_room).min(ASPECT_MAX * area.width))
}

fn seat(spec: &Spec, plan: &mut Plan, area: Rect) {
    let places = places_area(plan, area);
    plan.places = Some(places);

    let mut seated: Vec<usize> = Vec::new();
    for node in &spec.nodes {
        let Some(Place { across, down }) = node.place else { continue };
        let x = places.x + places.width * f64::from(across) / 100.0;
        let y = places.y + places.height * f64::from(down) / 100.0;
        move_to(&mut plan.seats[node.node], Point::new(x, y), places);

        let touched = seated.iter().find(|&&other| is_too_near(&plan.seats[other], &plan.seats[node.node]));
        plan.overlap = plan.overlap.or(touched.map(|&other| (other, node.node)));
        seated.push(node.node);
    }

    // The others make way. In a mesh they do so later, when they get their positions.
    if plan.flow == Flow::Mesh {
        return;
    }
    for node in spec.nodes.iter().filter(|node| node.place.is_none() && !node.is_hidden) {
        let taken: Vec<Rect> = seated.iter().map(|&other| footprint(&plan.seats[other])).collect();
        match nearest_free(&plan.seats[node.node], area, &taken, &|_| true) {
            Some(point) => move_to(&mut plan.seats[node.node], point, area),
            None => {
                let covered = taken.iter().position(|rect| rect.intersects(&footprint(&plan.seats[node.node])));
                plan.overlap = plan.overlap.or(covered.map(|index| (seated[index], node.node)));
            }
        }
        seated.push(node.node);
    }
}

fn is_too_near(one: &Seat, other: &Seat) -> bool {
    let (here, there) = (footprint(one), footprint(other));
    if one.detail.has_corners() || other.detail.has_corners() {
        return here.intersects(&there);
    }
    here.center().distance(there.center()) < f64::midpoint(here.width, there.width) + GAP_MIN
}

/// The regions of a partition that leave every node in its place: columns or rows, or else a box around each lone node.
pub fn regions(spec: &Spec, plan: &Plan, sides: &Sides) -> Option<Regions> {
    let is_shown = |index: usize| spec.nodes.iter().any(|node| node.node == index && !node.is_hidden);
    if let Some(regions) = Regions::around(plan, sides, &is_shown) {
        return Some(regions);
    }

    let largest = largest_side(sides)?;
    let is_lone = |side: usize| sides.members(side).filter(|&node| is_shown(node)).count() <= 1;
    if !(0..sides.count()).all(|side| side == largest || is_lone(side)) {
        return None;
    }
    let mut islands = Regions::islands(plan, sides)?;
    let shown: Vec<Point> =
        (0..plan.seats.len()).filter(|&it| is_shown(it)).map(|it| plan.seats[it].body.center()).collect();
    islands.boxes.retain(|(_, rect)| shown.iter().any(|&center| rect.contains(center)));
    Some(islands)
}
