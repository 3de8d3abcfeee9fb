//! Places round nodes at the run's own positions.

use view::geometry::Point;
use view::layout::{HEIGHT, WIDTH};
use view::scene::Flow;
use view::shapes::NODE_RADIUS;

use super::detail::Detail;
use super::plan::{BADGE_HEIGHT, Plan, Seat};
use super::spec::Spec;
use crate::shapes::rect::Rect;

/// The radius of the circle on which labs put their peers, in run positions.
pub const RING_RADIUS: f64 = 215.0;
/// With less width than this, a node gets no token or status.
const BADGE_WIDTH_MIN: f64 = 44.0;
/// The least width in a still, which has room for a row.
pub const STILL_BADGE_WIDTH_MIN: f64 = 90.0;
/// The width of a token or status with its full text.
const BADGE_WIDTH_MAX: f64 = 150.0;
const BADGED_DIAMETER_MIN: f64 = 28.0;
/// The size of a small node in a still, relative to the others. It has room for a name.
const STILL_SMALL_SHARE: f64 = 0.8;
/// The fewest stage units per unit of run position.
const MAP_SCALE_MIN: f64 = 0.2;

/// Sizes the nodes for `area`. They get their places from the run's positions later.
pub fn plan(spec: &Spec, area: Rect) -> Option<Plan> {
    let scale = (area.width / f64::from(WIDTH)).min(area.height / f64::from(HEIGHT));
    if scale < MAP_SCALE_MIN {
        return None;
    }

    let peers = spec.nodes.iter().filter(|node| !node.small).count().max(4);
    let spacing = 2.0 * RING_RADIUS * scale * (std::f64::consts::PI / peers as f64).sin();
    // A still needs no room between its nodes for traffic.
    let is_still = spec.still_arrows.is_some();
    let wanted = NODE_RADIUS * if is_still { scale.sqrt().sqrt() } else { scale.sqrt() };
    let radius = wanted.min(NODE_RADIUS).min(0.3 * spacing).max(4.0).round();
    let mut seats = vec![Seat::new(0, Detail::Round, Rect::default()); spec.nodes.len()];
    for node in &spec.nodes {
        let node_radius = match node.crowd {
            _ if node.small && is_still => small_radius(radius).max((STILL_SMALL_SHARE * radius).round()),
            _ if node.small => small_radius(radius),
            // A crowd need not stand on one circle, so only its lab knows how much room each node has.
            Some(crowd) => (f64::from(crowd) * scale.min(1.0)).floor().max(radius),
            None => radius,
        };
        let diameter = 2.0 * node_radius;
        seats[node.node].body = Rect::new(0.0, 0.0, diameter, diameter);
    }

    let map = Rect::around(area.center(), f64::from(WIDTH) * scale, f64::from(HEIGHT) * scale);
    Some(Plan { flow: Flow::Mesh, seats, map, score: 260.0 * scale.min(0.7), group_padding: 4.0, ..Plan::default() })
}

/// The radius of a small node among nodes of this radius.
pub fn small_radius(radius: f64) -> f64 {
    (radius * 0.6).max(radius.min(14.0)).round()
}

/// Gives each node's token and status as much width as its neighbors and the edges of the stage leave.
pub fn size_badges(seats: &mut [Seat], bounds: Rect) {
    let bodies: Vec<Rect> = seats.iter().map(|seat| seat.body).collect();
    let tables: Vec<Rect> = seats.iter().filter_map(|seat| Some(seat.shelf?.room)).collect();
    for (index, seat) in seats.iter_mut().enumerate() {
        let Point { x, y } = seat.body.center();
        let bounds = seat.area.unwrap_or(bounds);
        let mut width = BADGE_WIDTH_MAX.min(2.0 * (x - bounds.x).min(bounds.right() - x) - 4.0);
        for (_, other) in bodies.iter().enumerate().filter(|(other, _)| *other != index) {
            if seat.body.gaps(other).height < 2.0 * BADGE_HEIGHT {
                width = width.min((other.center().x - x).abs() - 4.0);
            }
            if seat.body.gaps(other).height < BADGE_HEIGHT {
                width = width.min(2.0 * (other.center().x - x).abs() - other.width);
            }
        }

        let with_badges = |width: f64| Rect::around(Point::new(x, y), width, seat.body.height + 2.0 * BADGE_HEIGHT);
        for table in tables.iter().filter(|table| table.gaps(&with_badges(0.0)).height < 0.0) {
            width = width.min(2.0 * table.gaps(&with_badges(0.0)).width - 4.0);
        }
        let fits =
            width >= BADGE_WIDTH_MIN && seat.body.width >= BADGED_DIAMETER_MIN && bounds.encloses(&with_badges(width));
        seat.badge_width = if fits { width } else { 0.0 };
    }
}

#[cfg(test)]
mod tests {
    use super::super::spec::NodeSpec;
    use super::*;

    #[test]
    fn a_crowd_gets_the_radius_that_its_lab_asks_for() {
        let diameter = |crowd| {
            let nodes = (0..100).map(|node| NodeSpec { node, crowd, ..NodeSpec::default() }).collect();
            let spec = Spec { flow: Flow::Mesh, nodes, ..Spec::default() };
            let half_size = Rect::new(0.0, 0.0, f64::from(WIDTH) / 2.0, f64::from(HEIGHT) / 2.0);
            plan(&spec, half_size).unwrap().seats[0].body.width as u32
        };
        assert_eq!([None, Some(20)].map(diameter), [8, 20]);
    }
}
