//! Plans a partition in which each side's nodes move into a box of their own.
//!
//! It tries several ways to divide the area, lays out each box like a small scene, and keeps the division that shows the most.

use view::geometry::Point;
use view::scene::Flow;
use view::sides::Sides;

use super::{GAP, Regions, flip, headings, huddle};
use crate::layout::detail::Detail;
use crate::layout::plan::{Plan, Seat};
use crate::layout::spec::Spec;
use crate::layout::tiers::{LogPlace, Tiers};
use crate::shapes::rect::Rect;

/// The space between a box's edge and its nodes.
const PADDING: f64 = 4.0;
/// The depths that are tried for the strip of clients that reach several sides.
const BRIDGE_DEPTHS: [f64; 3] = [68.0, 136.0, 240.0];
/// The score for dividing the area along its longer edge, in a single line of boxes.
const SHAPE_SCORE: f64 = 14.0;

/// The facts about a partition that decide its layout.
#[derive(Clone, Debug, PartialEq)]
pub struct SplitSpec {
    sides: Vec<SideSpec>,
    /// The clients that reach several sides.
    bridges: Spec,
    has_headings: bool,
    /// Whether a table of logs stands beside the nodes without the partition.
    pub is_table_beside: bool,
}

#[derive(Clone, Debug, PartialEq)]
struct SideSpec {
    spec: Spec,
    /// The middle of its nodes before they move, which decides the order of the boxes.
    center: Point,
}

impl SideSpec {
    fn new(whole: &Spec, sides: &Sides, side: usize, seats: &[Seat]) -> Self {
        let mut spec = whole.subset(&|node| sides.of(node) == Some(side));
        if spec.flow == Flow::Mesh && spec.nodes.len() == 2 {
            // The two would otherwise glide through each other.
            spec.nodes.sort_by_key(|it| seats[it.node].body.x as i32);
        }

        let count = spec.nodes.len() as f64;
        let centers = sides.members(side).map(|node| seats[node].body.center());
        Self { spec, center: centers.fold(Point::default(), |sum, it| sum.moved(it.x / count, it.y / count)) }
    }
}

impl SplitSpec {
    /// `whole` is the plan without the partition.
    pub fn new(spec: &Spec, sides: &Sides, whole: &Plan, has_headings: bool) -> Self {
        let seats = &whole.seats;
        let is_table_beside =
            seats.iter().filter_map(|seat| seat.shelf).any(|it| it.room.x >= whole.nodes_area.right());
        let side = |side| SideSpec::new(spec, sides, side, seats);
        let bridges = spec.subset(&|node| sides.of(node).is_none());
        Self { sides: (0..sides.count()).map(side).collect(), bridges, has_headings, is_table_beside }
    }

    /// Returns the best plan for an area, with all boxes in the same flow.
    pub fn plan(&self, area: Rect, flow: Flow, logs: LogPlace) -> Option<Plan> {
        // The padding comes out of the stage's margins, so a box of full width has room for anything that the stage has.
        let outer = Rect::around(area.center(), area.width + 2.0 * PADDING, area.height + 4.0);
        let plans = self.divisions(outer).into_iter().filter_map(|(regions, bonus)| {
            let plan = self.fill(regions, area, flow, logs)?;
            Some(Plan { score: plan.score + bonus, ..plan })
        });
        plans.reduce(|best, plan| if plan.score > best.score { plan } else { best })
    }

    /// The ways to divide an area, each with a score for its shape.
    fn divisions(&self, area: Rect) -> Vec<(Regions, f64)> {
        let count = self.sides.len();
        let depths: &[f64] = if self.bridges.nodes.is_empty() { &[0.0] } else { &BRIDGE_DEPTHS };
        let column_counts = if count > 2 { vec![count, (count - 1).isqrt() + 1] } else { vec![count] };
        // A box's size is proportional to its side's weight. With the first rule, sides of 4 and 1 nodes divide the area 6 to 3.
        let weights: [fn(&Spec) -> usize; 6] = [
            |spec| spec.nodes.len() + 2,
            |_| 1,
            |spec| spec.nodes.len(),
            |spec| spec.tier_sizes().count(),
            |spec| spec.tier_sizes().max().unwrap_or(1),
            stacked_height,
        ];

        let mut divisions = Vec::new();
        for is_flipped in [false, true] {
            let area = if is_flipped { flip(area) } else { area };
            let mut order: Vec<usize> = (0..count).collect();
            order
                .sort_by_key(|&it| (if is_flipped { self.sides[it].center.y } else { self.sides[it].center.x }) as i32);
            for (&depth, &columns) in depths.iter().flat_map(|depth| column_counts.iter().map(move |it| (depth, it))) {
                let bonus = if columns == count && area.width >= area.height { SHAPE_SCORE } else { 0.0 };
                for weight in weights {
                    let regions = grid(area, depth, &order, columns, &|side| weight(&self.sides[side].spec) as f64);
                    let division = (if is_flipped { regions.flipped() } else { regions }, bonus);
                    if !divisions.contains(&division) {
                        divisions.push(division);
                    }
                }
            }
        }
        divisions
    }

    /// Lays out the nodes of each box.
    fn fill(&self, regions: Regions, area: Rect, flow: Flow, logs: LogPlace) -> Option<Plan> {
        let top = if self.has_headings { headings::ROOM_HEIGHT } else { 1.0 };
        let inner = |it: Rect| Rect::new(it.x + PADDING, it.y + top, it.width - 2.0 * PADDING, it.height - top - 2.0);
        let inset = self.bridges.spacing.inset;
        let mut rooms: Vec<_> =
            regions.boxes.iter().map(|&(side, rect)| (&self.sides[side].spec, inner(rect).grown(-inset))).collect();
        rooms.extend(regions.bridges.iter().map(|rect| (&self.bridges, rect.grown(-2.0))));
        let parts = if flow == Flow::Mesh {
            huddle::plans(&rooms, area.center())?
        } else {
            rooms.iter().map(|&(spec, area)| Tiers { spec, area, flow, logs }.plan()).collect::<Option<_>>()?
        };

        let count = rooms.iter().map(|(spec, _)| spec.nodes.len()).sum();
        let seats = vec![Seat::new(0, Detail::Dot, Rect::default()); count];
        let mut plan =
            Plan { flow, seats, map: area, regions: Some(regions), group_padding: PADDING, ..Plan::default() };
        for ((spec, room), part) in rooms.into_iter().zip(parts) {
            for node in &spec.nodes {
                plan.seats[node.node] = Seat { area: Some(room), ..part.seats[node.node].clone() };
                plan.has_roles |= node.has_role && flow == Flow::Mesh;
            }
            plan.score += part.score;
        }
        Some(plan)
    }
}

/// A rough height of a side's tiers, one below the other, with their queues and parts of the board.
fn stacked_height(spec: &Spec) -> usize {
    let annexes: f64 = spec.nodes.iter().filter_map(|node| Some(node.annex?.height_min + 20.0)).sum();
    90 * spec.tier_sizes().count() + annexes as usize + 60 * usize::from(spec.nodes.iter().any(|node| node.queue))
}

/// Divides an area into rows of `columns` boxes, below a strip for the clients that reach several sides.
fn grid(area: Rect, bridge_depth: f64, order: &[usize], columns: usize, weight: &dyn Fn(usize) -> f64) -> Regions {
    let mut regions = Regions::default();
    if bridge_depth > 0.0 {
        regions.bridges.push(Rect { height: bridge_depth, ..area });
    }

    let pitch = (area.height - bridge_depth + GAP) / order.len().div_ceil(columns) as f64;
    for (index, row) in order.chunks(columns).enumerate() {
        let mut rest = Rect { y: area.y + bridge_depth + index as f64 * pitch, height: pitch - GAP, ..area };
        if index > 0 {
            regions.borders.push([area.x, area.right()].map(|x| Point::new(x, rest.y - GAP / 2.0)));
        }
        let last = row.len() - 1;
        let unit = (area.width - GAP * last as f64) / row.iter().map(|&side| weight(side)).sum::<f64>();
        for &side in &row[..last] {
            regions.cut_column(&mut rest, side, (unit * weight(side)).round());
        }
        regions.boxes.push((row[last], rest));
    }
    regions
}
