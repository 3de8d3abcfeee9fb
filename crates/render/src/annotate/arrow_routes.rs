//! Finds the paths of a still's arrows. A link's route has to suit any traffic, whereas these only have to avoid each other.

use view::geometry::{Point, crossings, evenly_spaced, stroke_length};

use crate::shapes::direction::Direction;
use crate::shapes::obstacles::{between_cards, path_around};
use crate::shapes::path::on_curve;
use crate::shapes::rect::Rect;

/// The distance between the points at which a path is rated.
const PITCH: f64 = 8.0;
/// The part of a card's side at each corner that has no port.
const CORNER: f64 = 18.0;
/// The lengths of a curve's handles. Without handles, it is straight.
const HANDLES: [f64; 4] = [0.0, 40.0, 80.0, 130.0];
/// The cosine of the flattest angle at which a straight path may leave a card.
const STEEPNESS_MIN: f64 = 0.45;
/// The distance that a path keeps from an obstacle, and from another path.
const CLEARANCE: f64 = 9.0;
const SPACING: f64 = 22.0;

// Costs are in units of length.
const OBSTACLE_COST: f64 = 400.0;
const CROSSING_COST: f64 = 200.0;
/// The cost of each point that is too near another path.
const CROWDING_COST: f64 = 14.0;
/// The share of those two costs for a link without arrows, which is thin.
const PLAIN_LINK_WEIGHT: f64 = 0.25;
/// The cost of leaving the link's route, which the animation and the other panels use.
const REROUTING_COST: f64 = 50.0;
const SHORTNESS_FACTOR: f64 = 14.0;
/// The cost of a turn by one radian between two points. It grows with the square, so a hook costs more than a wide bow.
const TURN_COST: f64 = 240.0;

/// The arrows between two nodes, in one direction or both.
pub struct Bundle {
    /// The route of their link, and later their own path.
    pub path: Vec<Point>,
    /// The cards at its start and end, unless it has to stay on its link.
    pub cards: Option<[Rect; 2]>,
    /// The boxes that it must not cross.
    pub obstacles: Vec<Rect>,
    /// The area that it must stay in.
    pub bounds: Rect,
    /// A shorter path has no room for its heads and labels.
    pub length_min: f64,
}

/// Gives each bundle its cheapest path. A second pass lets the early ones react to the later ones.
pub fn untangle(bundles: &mut [Bundle], plain_links: &[Vec<Point>]) {
    let plain_links: Vec<Vec<Point>> = plain_links.iter().map(|link| resampled(link)).collect();
    let options: Vec<Vec<Candidate>> = bundles.iter().map(candidates).collect();
    let mut chosen: Vec<&Candidate> = options.iter().map(|options| &options[0]).collect();
    for index in (0..bundles.len()).chain(0..bundles.len()) {
        let mut least = f64::INFINITY;
        for candidate in &options[index] {
            if candidate.cost >= least {
                break;
            }
            let others = chosen.iter().enumerate().filter(|&(other, _)| other != index);
            let with_arrows: f64 = others.map(|(_, other)| conflict(&candidate.points, &other.points)).sum();
            let with_links: f64 = plain_links.iter().map(|link| conflict(&candidate.points, link)).sum();
            let cost = candidate.cost + with_arrows + PLAIN_LINK_WEIGHT * with_links;
            if cost < least {
                least = cost;
                chosen[index] = candidate;
            }
        }
    }

    for (bundle, candidate) in bundles.iter_mut().zip(chosen) {
        if candidate.is_rerouted {
            bundle.path.clone_from(&candidate.points);
        }
    }
}

struct Candidate {
    points: Vec<Point>,
    is_rerouted: bool,
    /// Its cost without the other paths.
    cost: f64,
}

/// The paths that a bundle may take, the cheapest first.
fn candidates(bundle: &Bundle) -> Vec<Candidate> {
    let rate = |points: &[Point], is_rerouted: bool| {
        let points = resampled(points);
        let cost = own_cost(bundle, &points) + if is_rerouted { REROUTING_COST } else { 0.0 };
        Candidate { points, is_rerouted, cost }
    };
    let mut candidates = vec![rate(&bundle.path, false)];
    let Some([from, to]) = bundle.cards else { return candidates };

    for pull in [0.5, 0.0, 1.0] {
        for start in ports(from, to, pull) {
            for end in ports(to, from, pull) {
                let curves = HANDLES.into_iter().filter_map(|handle| curve(start, end, handle));
                let is_outside = |points: &Vec<Point>| {
                    !points.iter().any(|&point| from.grown(-1.0).contains(point) || to.grown(-1.0).contains(point))
                };
                candidates.extend(curves.filter(is_outside).map(|points| rate(&points, true)));
            }
        }
    }
    if candidates.iter().all(|candidate| blocked_count(bundle, &candidate.points) > 0) {
        candidates.extend(way_around(bundle, [from, to]).map(|points| rate(&points, true)));
    }
    candidates.sort_by(|a, b| a.cost.total_cmp(&b.cost));
    candidates
}

/// A path with several bends, for cards that no curve can join.
fn way_around(bundle: &Bundle, cards: [Rect; 2]) -> Option<Vec<Point>> {
    let obstacles: Vec<Rect> = bundle.obstacles.iter().map(|rect| rect.grown(CLEARANCE)).collect();
    let path = path_around(cards.map(|card| card.center()), &obstacles, CLEARANCE / 2.0, bundle.bounds)?;
    Some(between_cards(&path, cards)).filter(|points| points.len() >= 2)
}

/// A point on a side of a card.
#[derive(Clone, Copy)]
struct Port {
    point: Point,
    /// The unit vector that points out of the card.
    normal: Point,
}

/// A port on each side, moved from the middle by the share `pull` of the way to the other card.
fn ports(card: Rect, other: Rect, pull: f64) -> [Port; 4] {
    let inner = card.grown(-CORNER.min(card.width.min(card.height) / 2.0));
    let Point { x, y } = inner.nearest(card.center().lerp(other.center(), pull));
    [(card.x, y, -1.0, 0.0), (card.right(), y, 1.0, 0.0), (x, card.y, 0.0, -1.0), (x, card.bottom(), 0.0, 1.0)]
        .map(|(x, y, dx, dy)| Port { point: Point::new(x, y), normal: Point::new(dx, dy) })
}

/// A curve that leaves each port at a right angle, or a straight line. It is `None` if it would graze a card or form a loop.
fn curve(start: Port, end: Port, handle: f64) -> Option<Vec<Point>> {
    const SEGMENTS: u32 = 40;
    let Direction(ahead) = Direction::between(start.point, end.point);
    let steepness = |port: Port| port.normal.x * ahead.x + port.normal.y * ahead.y;
    if handle == 0.0 {
        return (steepness(start).min(-steepness(end)) >= STEEPNESS_MIN).then(|| vec![start.point, end.point]);
    }

    let controls = [start.point, start.point + start.normal * handle, end.point + end.normal * handle, end.point];
    let points = (0..=SEGMENTS).map(|step| on_curve(controls, f64::from(step) / f64::from(SEGMENTS)));
    (1.5 * handle <= start.point.distance(end.point)).then(|| points.collect())
}

fn resampled(points: &[Point]) -> Vec<Point> {
    evenly_spaced(points, (stroke_length(points) / PITCH) as usize + 2)
}

fn own_cost(bundle: &Bundle, points: &[Point]) -> f64 {
    let length = stroke_length(points);
    let turn = |&[a, b, c]: &[Point; 3]| Direction::between(a, b).0.distance(Direction::between(b, c).0);
    let turns: f64 = points.array_windows().map(|corner| turn(corner).powi(2)).sum();
    let shortness = (bundle.length_min - length).max(0.0);
    length + TURN_COST * turns + SHORTNESS_FACTOR * shortness + OBSTACLE_COST * blocked_count(bundle, points) as f64
}

/// The number of a path's points, between its ends, that are out of bounds or too near an obstacle.
fn blocked_count(bundle: &Bundle, points: &[Point]) -> usize {
    let is_blocked = |point: &&Point| {
        !bundle.bounds.contains(**point) || bundle.obstacles.iter().any(|it| it.grown(CLEARANCE).contains(**point))
    };
    points[1..points.len() - 1].iter().filter(is_blocked).count()
}

/// The cost of one path's crossings with another, and of its stretches beside it.
fn conflict(own: &[Point], other: &[Point]) -> f64 {
    let is_near = |point: Point| other.iter().any(|it| (it.x - point.x).abs().max((it.y - point.y).abs()) < SPACING);
    let mut cost = 0.0;
    for &segment in own.array_windows().filter(|[start, _]| is_near(*start)) {
        cost += CROWDING_COST + CROSSING_COST * crossings(other, segment) as f64;
    }
    cost
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Three cards in a column.
    const CARDS: [Rect; 3] = [
        Rect::new(200.0, 20.0, 160.0, 80.0),
        Rect::new(200.0, 180.0, 160.0, 80.0),
        Rect::new(200.0, 340.0, 160.0, 80.0),
    ];

    /// Its link bows to the left.
    fn bundle(from: usize, to: usize) -> Bundle {
        let [start, end] = [from, to].map(|card| ports(CARDS[card], CARDS[card], 0.0)[0]);
        Bundle {
            path: curve(start, end, 80.0).unwrap(),
            cards: Some([CARDS[from], CARDS[to]]),
            obstacles: (0..3).filter(|&card| card != from && card != to).map(|card| CARDS[card]).collect(),
            bounds: Rect::new(0.0, 0.0, 560.0, 440.0),
            length_min: 56.0,
        }
    }

    #[test]
    fn neighbors_get_a_straight_path_and_the_others_go_around() {
        let mut bundles = [bundle(0, 1), bundle(0, 2)];
        untangle(&mut bundles, &[]);
        assert!(bundles[0].path.iter().all(|point| point.x == 280.0));
        assert!(bundles[1].path.iter().all(|&point| !CARDS[1].grown(CLEARANCE).contains(point)));
        assert_eq!(conflict(&bundles[0].path, &bundles[1].path), 0.0);
    }

    #[test]
    fn a_bundle_without_cards_stays_on_its_link() {
        let mut bundles = [Bundle { cards: None, ..bundle(0, 1) }];
        untangle(&mut bundles, &[]);
        assert_eq!(bundles[0].path, bundle(0, 1).path);
    }
}
