//! Places labels on or beside the arrows and links of a still.

use view::geometry::{Point, Size};
use view::shapes::{self, Anchor};
use view::{Link, Stage};

use super::free_space::points_on;
use crate::draw;
use crate::layout::annotations::StepArrow;
use crate::layout::{Layout, groups};
use crate::shapes::bounds::bounding_box;
use crate::shapes::color::Color;
use crate::shapes::direction::Direction;
use crate::shapes::figure::{Drawing, Figure, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

const FONT: Font = Font::SMALL_BOLD;
const LINE_HEIGHT: f64 = StepArrow::LINE_HEIGHT;
const PADDING: Size = Size::new(5.0, 1.5);
/// The places along a line that a label may take, best first, and its distances from the line.
const SHARES: [f64; 9] = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.1, 0.9];
const GAPS: [f64; 7] = [3.0, 12.0, 22.0, 34.0, 50.0, 70.0, 92.0];
/// The number of points at each end of a line that its label leaves free.
const END_POINTS: usize = 4;
/// From this distance on, a leader joins a label to its line.
const LEADER_GAP_MIN: f64 = 7.0;
/// A label is ambiguous unless the next arrow is this much farther away than its own.
const AMBIGUITY_MARGIN: f64 = 5.0;
/// The cost of an ambiguous label, or of one on a partition's border, in units of distance.
pub const MISLEADING_COST: f64 = 60.0;
/// The distance that a label keeps from the middle of a partition's border, which takes it inside its side's box.
const BORDER_CLEARANCE: f64 = 9.0;
/// The cost of a label that would cover all of its own line.
const COVER_COST: f64 = 48.0;
/// The cost of a label that covers a link without an arrow.
pub const LINE_COST: f64 = 25.0;

/// The cost of a label across the outline of a group or a side. It is untidy, but misleads nobody.
const OUTLINE_COST: f64 = 35.0;

/// A line and the rows of its label.
pub struct LabeledLine {
    pub points: Vec<Point>,
    pub rows: Vec<(String, Color)>,
}

impl LabeledLine {
    /// The same line with a narrower label. Each item of a list starts a row, which keeps a number with its unit.
    pub fn wrapped(&self) -> Self {
        const WIDTH: f64 = 80.0;
        let mut rows = Vec::new();
        for (text, ink) in &self.rows {
            for item in text.split(", ") {
                rows.extend(FONT.wrap(item, WIDTH).into_iter().map(|row| (row, *ink)));
            }
        }
        Self { points: self.points.clone(), rows }
    }
}

/// The room that is left for labels.
pub struct LabelSpace {
    bounds: Rect,
    /// The boxes that a label must not cover.
    pub taken: Vec<Rect>,
    /// Points on the lines that a label should not cover.
    pub avoided: Vec<Point>,
    borders: Vec<Point>,
    /// The boxes of groups and sides.
    outlines: Vec<Rect>,
}

impl LabelSpace {
    /// `marked_cuts` are the links that may have the mark of a cut.
    pub fn new(stage: &Stage, layout: &Layout, bounds: Rect, marked_cuts: &[Link]) -> Self {
        let mut taken: Vec<Rect> = draw::resting(stage, layout).iter().filter_map(Figure::text_box).collect();
        for node in stage.shown_nodes() {
            let seat = &layout.plan.seats[node];
            taken.extend(draw::node(stage, layout, node).chunks(1).filter_map(bounding_box));
            taken.extend(seat.shelf.map(|shelf| shelf.cells));
            taken.extend(seat.frame());
        }
        taken.extend(layout.gates.iter().map(|gate| gate.switch));
        taken.extend(layout.plan.board.iter().flatten());
        taken.extend(layout.custom.iter().flat_map(|custom| &custom.taken));
        taken.extend(layout.headings.iter().map(|heading| heading.rect));
        taken.extend(marked_cuts.iter().filter_map(|link| draw::cut_box(stage, link)));
        let mut outlines: Vec<Rect> = layout.plan.regions.iter().flat_map(|it| &it.boxes).map(|it| it.1).collect();
        if let Some(scene) = &stage.scene {
            for group in groups::place(&layout.plan, scene) {
                taken.extend(group.labels());
                outlines.extend(group.outlines);
            }
            taken.extend(draw::label_boxes(stage, scene, layout, stage.time_us as f64));
        }

        let borders = layout.plan.regions.iter().flat_map(|regions| &regions.borders);
        let borders = borders.flat_map(|border| points_on(border)).collect();
        Self { bounds, taken, avoided: Vec::new(), borders, outlines }
    }

    /// The best free place for a line's label, and its cost. `arrows` are the lines that it could be taken for.
    pub fn place(&self, own: &LabeledLine, arrows: &[&LabeledLine]) -> Option<(Rect, f64)> {
        let width = own.rows.iter().map(|(text, _)| FONT.width(text)).reduce(f64::max)? + 2.0 * PADDING.width;
        let height = own.rows.len() as f64 * LINE_HEIGHT + 2.0 * PADDING.height;

        let mut best = None;
        let mut least_total = f64::INFINITY;
        for (rank, share) in SHARES.into_iter().enumerate() {
            let point = shapes::along(&own.points, share);
            let direction =
                Direction::between(shapes::along(&own.points, share - 0.1), shapes::along(&own.points, share + 0.1));
            let reach = (width * direction.0.y.abs() + height * direction.0.x.abs()) / 2.0;
            let beside = GAPS.into_iter().flat_map(|gap| [reach + gap, -reach - gap]);
            for offset in std::iter::once(0.0).chain(beside) {
                let rect = Rect::around(direction.step(point, 0.0, offset), width, height).within(&self.bounds);
                let Some(cost) = self.cost(rect, own, arrows).map(|cost| cost + 2.0 * rank as f64) else { continue };
                let is_across = self.outlines.iter().any(|outline| rect.grown(2.0).straddles(outline));
                let total = cost + if is_across { OUTLINE_COST } else { 0.0 };
                if total < least_total {
                    best = Some((rect, cost));
                    least_total = total;
                }
            }
        }
        best
    }

    /// The cost of a place, or `None` if it is not free.
    fn cost(&self, rect: Rect, own: &LabeledLine, arrows: &[&LabeledLine]) -> Option<f64> {
        let covered = own.points.iter().filter(|&&point| rect.contains(point)).count();
        // Beyond a label, the end of a line would be a stray speck.
        let mut ends = own.points.iter().take(END_POINTS).chain(own.points.iter().rev().take(END_POINTS));
        let covers_end = ends.any(|&point| rect.contains(point));
        if !rect.grown(2.5).is_clear_of(&self.taken) || covers_end || 2 * covered > own.points.len() {
            return None;
        }
        let [start, end] = leader(rect, &own.points);
        let gap = start.distance(end);
        if gap >= LEADER_GAP_MIN && self.taken.iter().any(|other| other.grown(-2.0).is_crossed_by([start, end])) {
            return None;
        }

        let mut cost = 1.5 * gap + COVER_COST * covered as f64 / own.points.len() as f64;
        for other in arrows.iter().filter(|other| !std::ptr::eq(**other, own)) {
            // An arrow with the same label only must not be nearer.
            let distance_min = if other.rows == own.rows { gap.max(1.0) } else { gap + AMBIGUITY_MARGIN };
            if other.points.iter().any(|&point| rect.distance(point) < distance_min) {
                cost += MISLEADING_COST;
            }
        }
        if self.avoided.iter().any(|&point| rect.contains(point)) {
            cost += LINE_COST;
        }
        if self.borders.iter().any(|&point| rect.distance(point) < BORDER_CLEARANCE) {
            cost += MISLEADING_COST;
        }
        Some(cost)
    }

    /// Draws a line's label, and marks its place as taken.
    pub fn draw(&mut self, out: &mut Drawing, own: &LabeledLine, rect: Rect, ground: Color) {
        let line @ [start, end] = leader(rect, &own.points);
        if start.distance(end) >= LEADER_GAP_MIN {
            out.line(&line, stroke(Color::Mute, 0.8));
        }
        out.rect(rect, 5.0, fill(ground).stroke(Color::Line, 1.0));
        for (row, (text, ink)) in own.rows.iter().enumerate() {
            let center = Point::new(rect.center().x, rect.y + PADDING.height + (row as f64 + 0.5) * LINE_HEIGHT);
            out.scope(row).text(center, text, FONT, Anchor::Middle, *ink);
        }
        self.taken.push(rect);
    }
}

/// The shortest line from a line to its label.
fn leader(label: Rect, points: &[Point]) -> [Point; 2] {
    let nearest = points.iter().copied().min_by(|a, b| label.distance(*a).total_cmp(&label.distance(*b)));
    let start = nearest.unwrap_or(label.center());
    [start, label.nearest(start)]
}
