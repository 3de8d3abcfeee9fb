//! Places each server at its first virtual node and all other nodes in the corners, and routes the links between them.

use std::f64::consts::TAU;

use view::geometry::{Point, Size};
use view::lens::ring::Circle;
use view::shapes::along;

use super::Model;
use super::frame::Frame;
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// With more nodes than this, links are straight.
const ROUTED_MAX: usize = 16;
/// The number of segments in a route.
const SEGMENTS: u32 = 16;

/// The distances from the band at which a tile may sit, in tile sizes, the best first.
const LANES: [f64; 8] = [0.0, 0.3, -0.3, 1.15, -1.15, 1.5, -1.5, -2.3];
const LANES_OFF_BAND: [f64; 2] = [-1.15, -1.5];

/// The place of a node.
#[derive(Clone, Copy)]
pub struct Seat {
    pub body: Rect,
    /// Its position, if it is on the ring or has just left.
    pub position: Option<u32>,
}

/// The side of a server's tile.
pub fn tile_size(Model { frame, circle, reveal, .. }: &Model<'_>) -> f64 {
    let crowded = (0.45 * TAU * frame.radius / circle.membership.servers.len().max(1) as f64).max(frame.radius / 10.0);
    let share = if reveal.is_partial() { 0.24 } else { 0.2 };
    (share * frame.radius).clamp(24.0, 46.0).min(crowded).round()
}

/// Places all nodes, in the order of the stage.
pub fn place(model: &Model<'_>) -> Vec<Seat> {
    let Model { frame, stage, ring, circle, input, .. } = model;
    let mut positions = first_positions(circle);
    // A server that leaves steps off the band, and stays beside it until the next change.
    positions.extend(ring.change.iter().flat_map(|change| first_positions(&change.before)));
    let seat =
        |id: &str| Seat { body: Rect::default(), position: positions.iter().find(|it| it.0 == id).map(|it| it.1) };
    let mut seats: Vec<Seat> = stage.nodes.iter().map(|node| seat(&node.id)).collect();

    let (mut on_ring, mut beside): (Vec<usize>, Vec<usize>) =
        (0..seats.len()).partition(|&it| seats[it].position.is_some());
    // Clients keep their corners when a server leaves. An explainer rarely shows them, so its spare servers come first.
    beside.sort_by_key(|&index| stage.nodes[index].small == model.reveal.is_partial());
    let mut taken: Vec<Rect> = frame.field.into_iter().collect();
    for (&index, body) in beside.iter().zip(corners(frame, beside.len()).into_iter().cycle()) {
        seats[index].body = body;
        taken.push(body);
    }
    // A server that the user has placed stays there, and its neighbors make way.
    let is_placed = |id: &str| {
        input.held.as_ref().is_some_and(|held| held.server == id && held.index == 0)
            || circle.membership.moved.iter().any(|&(member, index, _)| index == 0 && circle.name(member) == id)
    };
    let has_left = |index: usize| circle.member(&stage.nodes[index].id).is_none();
    on_ring.sort_by_key(|&index| (has_left(index), !is_placed(&stage.nodes[index].id)));
    for index in on_ring {
        let seat = &mut seats[index];
        let lanes = if has_left(index) { &LANES_OFF_BAND[..] } else { &LANES };
        let (node, side) = (&stage.nodes[index], tile_size(model));
        let name_width = if node.is_renamed { (Font::SMALL_BOLD.width(node.short_name()) + 10.0).round() } else { 0.0 };
        seat.body = tile(
            frame,
            seat.position.unwrap_or_default(),
            Size::new(name_width.clamp(side, 3.0 * side), side),
            lanes,
            &taken,
        );
        taken.push(seat.body.grown(1.0));
    }
    seats
}

/// The position of each member's first virtual node. Without virtual nodes, members are spaced evenly.
fn first_positions(circle: &Circle) -> Vec<(&str, u32)> {
    if circle.tokens.is_empty() {
        let count = circle.membership.servers.len() as u64;
        return (0..count).map(|it| (circle.name(it as usize), (((2 * it + 1) << 31) / count) as u32)).collect();
    }
    circle.tokens.iter().filter(|token| token.index == 0).map(|it| (circle.name(it.member), it.position)).collect()
}

/// The free tile nearest to a position. It leaves the band before it changes its angle.
fn tile(frame: &Frame, position: u32, Size { width, height: size }: Size, lanes: &[f64], taken: &[Rect]) -> Rect {
    let at = |slide: f64, lane: f64| {
        let Point { x, y } = frame.point(frame.advance(position, slide * size), lane * size);
        Rect::around(Point::new(x.round(), y.round()), width, size)
    };
    let slides = (0..60).flat_map(|step| [0.5, -0.5].map(|pitch| pitch * f64::from(step))).skip(1);
    let mut tiles = slides.flat_map(|slide| lanes.iter().map(move |lane| at(slide, *lane)));
    tiles.find(|tile| frame.is_free(*tile, taken)).unwrap_or(at(0.0, 0.0))
}

/// Places for `count` nodes beside the ring, the farthest from it first.
fn corners(frame: &Frame, count: usize) -> Vec<Rect> {
    let (width, height) = if count <= 8 && frame.radius >= 70.0 && frame.area.width >= 340.0 {
        (50.0, 40.0)
    } else {
        (if count <= 8 { 42.0 } else { 26.0 }, 24.0)
    };
    let room =
        Rect::around(frame.center, frame.area.width.min(2.0 * frame.radius + 220.0), frame.area.height).grown(-6.0);
    let steps = |room: f64, size: f64| {
        (0..((room / 2.0 / (size + 6.0)) as u32).max(1))
            .map(move |it| (room - size) / 2.0 - f64::from(it) * (size + 6.0))
    };
    let mut offsets: Vec<(f64, f64)> =
        steps(room.width, width).flat_map(|dx| steps(room.height, height).map(move |dy| (dx, dy))).collect();
    offsets.sort_by_key(|(dx, dy)| -(dx * dx + dy * dy) as i64);
    let mirrored = offsets.into_iter().flat_map(|(dx, dy)| [(-dx, -dy), (-dx, dy), (dx, dy), (dx, -dy)]);
    let body = |(dx, dy): (f64, f64)| {
        Rect::around(Point::new((frame.center.x + dx).round(), (frame.center.y + dy).round()), width, height)
    };
    mirrored.take(count).map(body).collect()
}

/// Routes every pair of nodes, in the order of [`view::placement::Placement::routes`].
pub fn routes(frame: &Frame, bodies: &[Rect]) -> Vec<((usize, usize), Vec<Point>)> {
    if bodies.len() > ROUTED_MAX {
        return Vec::new();
    }
    let pairs = (0..bodies.len()).flat_map(|a| (a + 1..bodies.len()).map(move |b| (a, b)));
    pairs.map(|(a, b)| ((a, b), route(frame, bodies[a], bodies[b]))).collect()
}

/// A curve between two nodes that passes around the lookup field. Between neighbors it bows inward, off the band.
pub fn route(frame: &Frame, from: Rect, to: Rect) -> Vec<Point> {
    let (a, b) = (from.center(), to.center());
    let length = b.distance(a).max(1.0);
    let (middle, normal) = (along(&[a, b], 0.5), ((a.y - b.y) / length, (b.x - a.x) / length));
    let distance = (middle.x - frame.center.x) * normal.0 + (middle.y - frame.center.y) * normal.1;
    let is_chord = [a, b].iter().all(|end| frame.locate(*end).1 < frame.band);
    let is_bent = is_chord || view::geometry::distance_to_segment(frame.center, [a, b]) < 0.5 * frame.radius;
    let wanted = distance.abs().clamp(0.52 * frame.radius, 0.72 * frame.radius).copysign(distance);
    let bend = if is_bent { 2.0 * (wanted - distance).clamp(-0.8 * length, 0.8 * length) } else { 0.0 };
    let control = Point::new(middle.x + bend * normal.0, middle.y + bend * normal.1);
    let rim = |body: Rect| {
        let Point { x, y } = body.center();
        let reach =
            ((control.x - x).abs() / (body.width / 2.0 + 5.0)).max((control.y - y).abs() / (body.height / 2.0 + 5.0));
        along(&[Point::new(x, y), control], 1.0 / reach.max(1.0))
    };
    let (start, end) = (rim(from), rim(to));
    let point = |share: f64| along(&[along(&[start, control], share), along(&[control, end], share)], share);
    (0..=SEGMENTS).map(|step| point(f64::from(step) / f64::from(SEGMENTS))).collect()
}
