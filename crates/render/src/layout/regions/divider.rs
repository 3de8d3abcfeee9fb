//! Assigns every point of the stage to a side of a partition.

use view::geometry::Spot;
use view::sides::Sides;

use super::super::plan::{Seat, ShelfStyle};
use crate::rect::Rect;

/// The number of directions that are tried for a straight border.
const DIRECTIONS: u32 = 48;
/// The least space between the sides' nodes for a straight border.
const GAP_MIN: f64 = 4.0;
/// A horizontal or vertical border with this much space beats any slanted one.
const GAP_AMPLE: f64 = 16.0;
/// The distance from a node to the border of its island.
pub const ISLAND_MARGIN: f64 = 17.0;

/// A part of a node: the points within `radius` of `core`.
#[derive(Clone, Debug, PartialEq)]
pub struct Part {
    side: usize,
    core: Rect,
    radius: f64,
}

impl Part {
    fn distance(&self, point: Spot) -> f64 {
        self.core.distance(point) - self.radius
    }
}

/// The rule that divides the stage.
#[derive(Clone, Debug, PartialEq)]
pub enum Divider {
    /// A straight line. Side 1 has the points whose dot product with `normal` exceeds `offset`.
    Line { normal: Spot, offset: f64 },
    /// Each point belongs to the side of the nearest node.
    Nearest(Vec<Part>),
    /// The same within [`ISLAND_MARGIN`] of a node. All other points belong to the surrounding side.
    Islands { parts: Vec<Part>, surrounding: usize },
}

impl Divider {
    pub fn new(seats: &[Seat], sides: &Sides) -> Self {
        let (mut parts, mut notes) = (Vec::new(), Vec::new());
        for (node, seat) in seats.iter().enumerate() {
            let Some(side) = sides.of(node) else { continue };
            let boxed = |core| Part { side, core, radius: 0.0 };
            parts.push(if seat.detail.has_corners() {
                boxed(Rect { height: seat.slot().height + seat.group_height, ..seat.slot() })
            } else {
                Part { side, core: Rect::around(seat.body.center(), 0.0, 0.0), radius: seat.body.width / 2.0 }
            });
            let shelf = seat.shelf.filter(|shelf| !matches!(shelf.style, ShelfStyle::Table { .. }));
            parts.extend([shelf.map(|shelf| shelf.room), seat.frame()].into_iter().flatten().map(boxed));
            notes.extend(seat.note.map(boxed));
        }
        // A straight border is worth passing behind a note.
        let essential = parts.len();
        parts.extend(notes);
        let line = if sides.count() == 2 {
            separating_line(&parts).or_else(|| separating_line(&parts[..essential]))
        } else {
            None
        };
        line.unwrap_or(Self::Nearest(parts))
    }

    pub fn islands(seats: &[Seat], sides: &Sides, surrounding: usize) -> Self {
        let part = |(node, seat): (usize, &Seat)| {
            let radius = seat.body.height / 4.0;
            Some(Part { side: sides.of(node)?, core: seat.body.grown(-radius), radius })
        };
        Self::Islands { parts: seats.iter().enumerate().filter_map(part).collect(), surrounding }
    }

    /// The side that a point belongs to, and roughly its distance from the border.
    pub fn locate(&self, point: Spot) -> (usize, f64) {
        match self {
            Self::Line { normal, offset } => {
                let distance = point.0 * normal.0 + point.1 * normal.1 - offset;
                (usize::from(distance > 0.0), distance.abs())
            }
            Self::Nearest(parts) => nearest_side(parts, point),
            Self::Islands { parts, surrounding } => {
                let islands = parts.iter().filter(|part| part.side != *surrounding);
                let beyond = islands.map(|part| part.distance(point)).fold(f64::MAX, f64::min) - ISLAND_MARGIN;
                match nearest_side(parts, point) {
                    (side, depth) if side == *surrounding => (side, depth.max(beyond)),
                    _ if beyond > 0.0 => (*surrounding, beyond),
                    (side, depth) => (side, depth.min(-beyond)),
                }
            }
        }
    }
}

fn nearest_side(parts: &[Part], point: Spot) -> (usize, f64) {
    let (mut side, mut nearest, mut nearest_other) = (0, f64::MAX, f64::MAX);
    for part in parts {
        let distance = part.distance(point);
        if part.side != side {
            nearest_other = nearest_other.min(nearest.max(distance));
        }
        if distance < nearest {
            (side, nearest) = (part.side, distance);
        }
    }
    (side, (nearest_other - nearest) / 2.0)
}

/// The line between two sides that leaves the most space, if there is one.
fn separating_line(parts: &[Part]) -> Option<Divider> {
    let (mut best, mut best_score) = (None, GAP_MIN);
    for step in 0..DIRECTIONS {
        let (sin, cos) = (std::f64::consts::TAU * f64::from(step) / f64::from(DIRECTIONS)).sin_cos();
        let (mut first_ends, mut second_starts) = (f64::MIN, f64::MAX);
        for Part { side, core, radius } in parts {
            let middle = core.center().0 * cos + core.center().1 * sin;
            let reach = f64::midpoint(core.width * cos.abs(), core.height * sin.abs()) + radius;
            if *side == 0 {
                first_ends = first_ends.max(middle + reach);
            } else {
                second_starts = second_starts.min(middle - reach);
            }
        }
        let gap = second_starts - first_ends;
        let score = if step % (DIRECTIONS / 4) == 0 && gap >= GAP_AMPLE { 100.0 * gap } else { gap };
        if score > best_score {
            best = Some(Divider::Line { normal: (cos, sin), offset: f64::midpoint(first_ends, second_starts) });
            best_score = score;
        }
    }
    best
}
