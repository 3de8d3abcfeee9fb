//! The shape of a partition: a box around each side's nodes, and the borders between the boxes.
//!
//! If the sides already stand in separate columns or rows, the boxes go around them. Otherwise, and always for peers
//! with titles, each side is laid out in its own box like a small scene. On the page the nodes glide there and return
//! on healing; after a seek or with reduced motion they jump. The run's positions do not change. A node that is dragged
//! into another box joins that side. In a lab with a `Quorum`, each box has a heading such as "Majority".
//!
//! On the ring, in an architecture, and when distance is latency, places have a meaning and no node moves. Each node outside the largest
//! side then gets a border of its own, unless the sides of a mesh already stand apart.

pub mod gather;
pub mod headings;
mod huddle;

use view::Stage;
use view::geometry::Point;
use view::shapes;
use view::sides::Sides;

use super::nudge::footprint;
use super::plan::Plan;
pub use super::plan::Regions;
use crate::shapes::rect::Rect;

/// The space between two boxes.
const GAP: f64 = 14.0;
/// The number of steps in the search for the point where a link meets a border.
const BISECTIONS: u32 = 9;
/// The most that an island reaches beyond its node.
pub const ISLAND_MARGIN: f64 = 5.0;

impl Regions {
    /// Divides the stage into columns or rows without moving a node, if the sides already stand apart.
    pub fn in_place(plan: &Plan, sides: &Sides) -> Option<Self> {
        Self::around(plan, sides, &|_| true)
    }

    /// The same for the nodes that count. Each side needs one of them.
    pub fn around(plan: &Plan, sides: &Sides, counts: &dyn Fn(usize) -> bool) -> Option<Self> {
        if sides.bridges().any(counts) {
            return None;
        }
        let extent = |side| {
            let footprints = sides.members(side).filter(|&it| counts(it)).map(|it| footprint(&plan.seats[it]));
            footprints.reduce(|a, b| a.union(&b))
        };
        let extents: Vec<Rect> = (0..sides.count()).map(extent).collect::<Option<_>>()?;
        let flipped: Vec<Rect> = extents.iter().copied().map(flip).collect();
        Self::columns(plan.nodes_area, &extents)
            .or_else(|| Some(Self::columns(flip(plan.nodes_area), &flipped)?.flipped()))
    }

    fn columns(mut rest: Rect, extents: &[Rect]) -> Option<Self> {
        let mut order: Vec<usize> = (0..extents.len()).collect();
        order.sort_by_key(|&side| extents[side].x as i32);
        let mut regions = Self::default();
        for pair in order.windows(2) {
            let (end, start) = (extents[pair[0]].right(), extents[pair[1]].x);
            if start - end < GAP + 4.0 {
                return None;
            }
            let width = f64::midpoint(end, start) - GAP / 2.0 - rest.x;
            regions.cut_column(&mut rest, pair[0], width);
        }
        regions.boxes.push((*order.last()?, rest));
        Some(regions)
    }

    /// Cuts a side's box and a border off the left of `rest`.
    fn cut_column(&mut self, rest: &mut Rect, side: usize, width: f64) {
        let x = rest.x + width + GAP / 2.0;
        self.boxes.push((side, Rect { width, ..*rest }));
        self.borders.push([Point::new(x, rest.y), Point::new(x, rest.bottom())]);
        (rest.x, rest.width) = (rest.x + width + GAP, rest.width - width - GAP);
    }

    /// Turns columns into rows.
    fn flipped(mut self) -> Self {
        for rect in self.boxes.iter_mut().map(|(_, rect)| rect).chain(&mut self.bridges) {
            *rect = flip(*rect);
        }
        for Point { x, y } in self.borders.iter_mut().flatten() {
            std::mem::swap(x, y);
        }
        self
    }

    /// Puts a box around each node outside the largest side. It is for nodes that must not move, because their places have a meaning.
    pub fn islands(plan: &Plan, sides: &Sides) -> Option<Self> {
        let largest = largest_side(sides)?;
        let island = |node: usize| {
            let side = sides.of(node).filter(|&side| side != largest)?;
            let body = plan.seats[node].body;
            Some((side, body.grown(ISLAND_MARGIN.min(body.height / 3.0))))
        };
        let boxes: Vec<(usize, Rect)> = (0..plan.seats.len()).filter_map(island).collect();
        Some(Self {
            borders: Vec::new(),
            boxes,
            surrounding: Some(largest),
            bridges: sides.bridges().map(|node| plan.seats[node].body).collect(),
        })
    }

    /// Whether a rectangle lies on one side.
    pub fn holds(&self, side: usize, rect: Rect) -> bool {
        rect.grown(GAP).corners().into_iter().all(|corner| self.side_at(corner) == Some(side))
    }

    /// The share of a link at which it meets the border, if its ends are on different sides.
    pub fn crossing(&self, stage: &Stage, ends: (usize, usize)) -> Option<f64> {
        if !stage.sides.separate(ends.0, ends.1) {
            return None;
        }
        let (mut before, mut beyond) = (0.0, 1.0);
        for _ in 0..BISECTIONS {
            let share = f64::midpoint(before, beyond);
            let side = self.side_at(shapes::point_on_link(stage, ends, share));
            if side == stage.sides.of(ends.0) {
                before = share;
            } else {
                beyond = share;
            }
        }
        Some(before)
    }
}

/// The first of the sides with the most nodes.
pub fn largest_side(sides: &Sides) -> Option<usize> {
    (0..sides.count()).rev().max_by_key(|&side| sides.members(side).count())
}

/// Swaps the axes.
pub const fn flip(rect: Rect) -> Rect {
    Rect::new(rect.y, rect.x, rect.height, rect.width)
}
