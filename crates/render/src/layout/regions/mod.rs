//! The shape of a partition: a region around each side's nodes, and the border between the regions.

mod contour;
mod divider;
pub mod headings;

use view::Stage;
use view::geometry::Spot;
use view::shapes;
use view::sides::Sides;

use super::plan::Plan;
use crate::rect::Rect;
use contour::Grid;
use divider::Divider;
pub use divider::ISLAND_MARGIN;

/// The space between a region and the border.
const INSET: f64 = 8.0;
const CORNER_RADIUS: f64 = 20.0;
/// The untinted space around a client that is on no side.
const BRIDGE_MARGIN: f64 = 12.0;

/// The regions of a partition.
#[derive(Clone, Debug, PartialEq)]
pub struct Regions {
    /// The closed outlines of each side. A side has several if other nodes stand between its own.
    pub outlines: Vec<Vec<Vec<Spot>>>,
    /// The lines between the regions.
    pub borders: Vec<Vec<Spot>>,
    area: Rect,
    divider: Divider,
    /// The clients that are on no side.
    bridges: Vec<Rect>,
}

impl Regions {
    pub fn new(plan: &Plan, sides: &Sides) -> Self {
        Self::trace(plan, sides, plan.nodes_area, Divider::new(&plan.seats, sides))
    }

    /// Draws the border closely around the nodes of every side but `surrounding`, which has no outline. This suits a picture
    /// in which the space between the nodes has a meaning of its own.
    pub fn islands(plan: &Plan, sides: &Sides, surrounding: usize, area: Rect) -> Self {
        let mut regions = Self::trace(plan, sides, area, Divider::islands(&plan.seats, sides, surrounding));
        regions.outlines[surrounding].clear();
        regions
    }

    fn trace(plan: &Plan, sides: &Sides, area: Rect, divider: Divider) -> Self {
        let bridges = sides.bridges().map(|node| plan.seats[node].slot()).collect();
        let mut regions = Self { outlines: Vec::new(), borders: Vec::new(), area, divider, bridges };
        let grid = Grid::around(area);
        let samples: Vec<(Spot, (usize, f64))> = grid.points().map(|it| (it, regions.divider.locate(it))).collect();
        for side in 0..sides.count() {
            let trace = |value: &dyn Fn(Spot, f64) -> f64| {
                let signed = |&(point, (owner, depth)): &(Spot, (usize, f64))| {
                    value(point, if owner == side { depth } else { -depth })
                };
                grid.outlines(&samples.iter().map(signed).collect::<Vec<_>>())
            };
            let outlines = trace(&|point, depth| regions.tinted_depth(point, depth));
            for outline in trace(&|point, depth| depth.min(depth_in(area.grown(INSET), point))) {
                regions.add_borders(side, outline);
            }
            regions.outlines.push(outlines.iter().map(|outline| contour::simplified(outline)).collect());
        }
        regions
    }

    /// The distance of a point from the edge of its region, negative outside, given its distance from the border.
    fn tinted_depth(&self, point: Spot, from_border: f64) -> f64 {
        let from_bridges = self.bridges.iter().map(|it| it.distance(point) - BRIDGE_MARGIN).fold(f64::MAX, f64::min);
        rounded_min(rounded_min(from_border - INSET, depth_in(self.area, point)), from_bridges)
    }

    /// Adds the stretches of a side's outline that face a later side, so that each border is added once.
    fn add_borders(&mut self, side: usize, mut outline: Vec<Spot>) {
        let is_border = |&(x, y): &Spot| {
            let around = [(x - 4.0, y), (x + 4.0, y), (x, y - 4.0), (x, y + 4.0)];
            self.area.contains((x, y)) && around.iter().any(|&point| self.divider.locate(point).0 > side)
        };
        match outline.iter().position(|point| !is_border(point)) {
            Some(start) => outline.rotate_left(start),
            None => outline.push(outline[0]),
        }
        let stretches = outline.split(|point| !is_border(point)).filter(|stretch| stretch.len() > 2);
        self.borders.extend(stretches.map(<[Spot]>::to_vec));
    }

    /// The side of the border that a point is on, or `None` at a client that is on no side.
    pub fn side_at(&self, point: Spot) -> Option<usize> {
        self.bridges.iter().all(|it| it.distance(point) > 0.0).then(|| self.divider.locate(point).0)
    }

    /// Whether a rectangle lies within a side's region.
    pub fn holds(&self, side: usize, rect: Rect) -> bool {
        let is_inside = |point| {
            let (owner, depth) = self.divider.locate(point);
            owner == side && self.tinted_depth(point, depth) >= 0.0
        };
        let is_column_inside = |x| is_inside((x, rect.y)) && is_inside((x, rect.bottom()));
        (0..=4).all(|step| is_column_inside(rect.x + rect.width * f64::from(step) / 4.0))
    }

    /// The share of a link at which it meets the border, if its ends are on different sides.
    pub fn crossing(&self, stage: &Stage, ends: (usize, usize)) -> Option<f64> {
        if !stage.sides.separate(ends.0, ends.1) {
            return None;
        }
        let (mut before, mut beyond) = (0.0, 1.0);
        for _ in 0..9 {
            let share = f64::midpoint(before, beyond);
            let side = self.divider.locate(shapes::on_way(stage, ends, share)).0;
            *(if Some(side) == stage.sides.of(ends.0) { &mut before } else { &mut beyond }) = share;
        }
        Some(before)
    }
}

/// The distance of a point from the edge of a rectangle with round corners, negative outside.
fn depth_in(area: Rect, (x, y): Spot) -> f64 {
    rounded_min((x - area.x).min(area.right() - x), (y - area.y).min(area.bottom() - y))
}

/// Intersects two shapes, given a point's depth in each, and rounds the corners where their edges meet.
fn rounded_min(a: f64, b: f64) -> f64 {
    if a.max(b) >= CORNER_RADIUS { a.min(b) } else { CORNER_RADIUS - (CORNER_RADIUS - a).hypot(CORNER_RADIUS - b) }
}
