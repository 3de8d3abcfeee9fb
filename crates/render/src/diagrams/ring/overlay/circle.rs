//! The geometry of an overlay: the places of its nodes and its table, and the lines between nodes.

use std::f64::consts::TAU;

use view::geometry::{Point, Size};
use view::scene::overlay::Overlay;

use super::super::frame::{Frame, POSITIONS, RADIUS_MIN};
use super::super::paths::bezier;
use super::table;
use crate::layout::Viewport;
use crate::shapes::rect::Rect;

/// A larger viewport than this enlarges the picture.
const FULL_SIZE: Size = Size::new(760.0, 400.0);
/// The number of segments in a line.
const SEGMENTS: u32 = 16;
/// The room for an arrow between two neighbors.
const ARROW_ROOM: f64 = 18.0;

pub struct Circle {
    pub frame: Frame,
    pub table: Rect,
    pub node_radius: f64,
    pub bodies: Vec<Rect>,
    size: u32,
    /// The nodes, clockwise. Those without a position come last.
    seats: Vec<Seat>,
    /// Each node's index in `seats`.
    ranks: Vec<usize>,
}

#[derive(Clone, Copy)]
struct Seat {
    position: u32,
    /// The share of a full turn at which it is drawn.
    turn: f64,
}

impl Circle {
    pub fn new(overlay: &Overlay, count: usize, viewport: Viewport) -> Self {
        let (frame, table) = divide(viewport);
        let mut positions = vec![overlay.size; count];
        for peer in &overlay.peers {
            positions[peer.node] = peer.position;
        }
        let rank =
            |node: usize| (0..count).filter(|&other| (positions[other], other) < (positions[node], node)).count();
        let ranks: Vec<usize> = (0..count).map(rank).collect();
        let mut seats = vec![Seat { position: 0, turn: 0.0 }; count];
        for (&rank, &position) in ranks.iter().zip(&positions) {
            seats[rank] = Seat { position, turn: f64::from(position) / f64::from(overlay.size) };
        }

        let length = TAU * frame.radius;
        let pitch = length / count.max(1) as f64;
        let node_radius = (0.1 * frame.radius).clamp(14.0, 18.0).min(0.4 * pitch);
        spread(&mut seats, (2.0 * node_radius + ARROW_ROOM).min(pitch) / length);
        let body = |&rank: &usize| Rect::around(point(&frame, seats[rank].turn, 0.0), 0.0, 0.0).grown(node_radius);
        Self { frame, table, node_radius, bodies: ranks.iter().map(body).collect(), size: overlay.size, seats, ranks }
    }

    /// The place of a key, `offset` outside the circle. It stays between its two nodes, even if those were spread apart.
    pub fn key_point(&self, key: u32, offset: f64) -> Point {
        let count = self.seats.len();
        if count < 2 {
            return point(&self.frame, f64::from(key) / f64::from(self.size), offset);
        }
        let next = self.seats.partition_point(|seat| seat.position < key);
        let (before, after) = (self.seats[(next + count - 1) % count], self.seats[next % count]);
        let distance = |to: u32| f64::from((to + self.size - before.position) % self.size).max(1.0);
        let gap = (after.turn - before.turn).rem_euclid(1.0);
        point(&self.frame, before.turn + gap * distance(key) / distance(after.position), offset)
    }

    /// The line from one node's rim to another's: along the circle between neighbors, and otherwise bent toward the center.
    pub fn line(&self, from: usize, to: usize) -> Vec<Point> {
        let (start, end) = (self.ranks[from], self.ranks[to]);
        let clockwise = (self.seats[end].turn - self.seats[start].turn).rem_euclid(1.0);
        let arc = match (end + self.seats.len() - start) % self.seats.len() {
            1 => Some(clockwise),
            steps if steps + 1 == self.seats.len() => Some(clockwise - 1.0),
            _ => None,
        };

        let ends = [from, to].map(|node| self.bodies[node].center());
        let control = ends[0].lerp(ends[1], 0.5).lerp(self.frame.center, 0.45);
        let speed = match arc {
            Some(turn) => turn.abs() * TAU * self.frame.radius,
            None => 2.0 * control.distance(ends[0]),
        };
        let inset = ((self.node_radius + 4.0) / speed).min(0.49);

        let at = |step: u32| {
            let share = inset + (1.0 - 2.0 * inset) * f64::from(step) / f64::from(SEGMENTS);
            match arc {
                Some(turn) => point(&self.frame, self.seats[start].turn + share * turn, 0.0),
                None => bezier([ends[0], control, ends[1]], share),
            }
        };
        (0..=SEGMENTS).map(at).collect()
    }

    /// The lines between all nodes that have a position, for their messages and links.
    pub fn routes(&self) -> Vec<((usize, usize), Vec<Point>)> {
        let placed = |from| (from..self.ranks.len()).filter(|&node| self.seats[self.ranks[node]].position < self.size);
        placed(0).flat_map(|a| placed(a + 1).map(move |b| ((a, b), self.line(a, b)))).collect()
    }
}

fn point(frame: &Frame, turn: f64, offset: f64) -> Point {
    frame.point((turn * POSITIONS) as i64 as u32, offset)
}

/// Divides a viewport between the ring and the table, which is beside it or else below it.
pub fn divide(viewport: Viewport) -> (Frame, Rect) {
    let fit = (viewport.width / FULL_SIZE.width).min(viewport.height / FULL_SIZE.height);
    let scale = fit.clamp(viewport.scale_min, viewport.scale_max);
    let bounds @ Rect { width, height, .. } =
        Rect::new(0.0, 0.0, (viewport.width / scale).round(), (viewport.height / scale).round());

    let (area, table) = if width >= height + table::WIDTH {
        let room = width - table::WIDTH - 12.0;
        let ring_width = room.min(height + 130.0);
        let area = Rect::new(((width - ring_width) / 2.0).min(room - ring_width), 0.0, ring_width, height);
        (area, Rect::new(area.right(), 4.0, table::WIDTH, height - 8.0))
    } else {
        let area = Rect { height: height - table::STRIP_HEIGHT - 2.0, ..bounds };
        let center = Point::new(width / 2.0, area.height + table::STRIP_HEIGHT / 2.0);
        (area, Rect::around(center, (width - 16.0).min(480.0), table::STRIP_HEIGHT))
    };
    // A large ring can spare the room for names above and below it.
    let half = area.width.min(area.height) / 2.0;
    let radius = (half - if half >= 190.0 { 44.0 } else { 30.0 }).max(RADIUS_MIN).floor();
    (Frame { bounds, scale, area, center: area.center(), radius, band: 2.0, ..Frame::default() }, table)
}

/// Moves seats apart until neighbors are at least `gap` turns from each other. A cluster spreads to both sides.
fn spread(seats: &mut [Seat], gap: f64) {
    let wanted: Vec<f64> = seats.iter().map(|seat| seat.turn).collect();
    let count = wanted.len();
    // The turn of a seat on the unrolled circle, where `count` is the first seat.
    let unrolled = |index: usize| wanted[index % count] + (index / count) as f64 - 1.0;
    for (index, seat) in (count..).zip(seats) {
        let pushed_on = (0..count).map(|steps| unrolled(index - steps) + steps as f64 * gap).fold(f64::MIN, f64::max);
        let pushed_back = (0..count).map(|steps| unrolled(index + steps) - steps as f64 * gap).fold(f64::MAX, f64::min);
        seat.turn = pushed_on.midpoint(pushed_back);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn close_seats_spread_across_zero_and_distant_ones_stay() {
        let mut seats = [0.01, 0.5, 0.99].map(|turn| Seat { position: 0, turn });
        spread(&mut seats, 0.1);
        assert_eq!(seats.map(|seat| (100.0 * seat.turn).round() as i32), [5, 50, 95]);
    }
}
