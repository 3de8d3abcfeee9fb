//! Draws the messages of a step as arrows from sender to receiver, and marks the slow and lossy links, for a still.

use view::geometry::{Point, evenly_spaced, stroke_length};
use view::lens::sequence::Fate;
use view::{Condition, Link, Stage, shapes};

use super::arrow_ends;
use super::line_labels::{LabelSpace, LabeledLine, MISLEADING_COST};
use crate::draw;
use crate::layout::Layout;
use crate::layout::annotations::{LinkFault, Overlay, StepArrow, StillMarks};
use crate::layout::plan::Seat;
use crate::shapes::bounds::bounding_box;
use crate::shapes::color::Color;
use crate::shapes::direction::Direction;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::rect::Rect;

const AMBER_HUE: u32 = 1;
const HEAD_LENGTH: f64 = 9.0;
/// The distance of two opposite arrows from their link.
const LANE_OFFSET: f64 = 7.0;
/// The distance between the points of an arrow.
const PITCH: f64 = 4.0;
/// The number of points by which an arrow ends before its receiver, if it is in flight or lost on an intact link.
const SHORTFALL: usize = 5;
/// The distance between a partition's border and the cross of a message that it stops.
const BORDER_GAP: f64 = 13.0;
/// The most that a label may cost if a neighbor has the same one.
const REPEAT_COST_MAX: f64 = 25.0;

/// An arrow with its line, from its tail to its tip.
struct Routed<'a> {
    arrow: &'a StepArrow,
    ends: (usize, usize),
    line: LabeledLine,
}

/// Draws the arrows between the nodes that are shown, and then their labels. If one would mislead, it draws none.
pub fn draw(still: &StillMarks, stage: &Stage, layout: &Layout) -> Overlay {
    // A ring and an architecture have arrows of their own, and a picture that is scaled down has no text.
    if layout.custom.is_some() || layout.diagram.is_some() || layout.scale < 1.0 {
        return Overlay::default();
    }
    let mut routed: Vec<Routed<'_>> =
        still.arrows.iter().filter_map(|arrow| route(arrow, &still.arrows, stage, layout)).collect();
    spread_ends(&mut routed, stage, layout);
    let mut overlay = draw_routed(&routed, &still.link_faults, stage, layout);
    if overlay.clear_count < routed.len() {
        // An earlier label may have taken the only good place of a later one.
        routed.reverse();
        let reversed = draw_routed(&routed, &still.link_faults, stage, layout);
        if reversed.clear_count > overlay.clear_count {
            overlay = reversed;
        }
    }
    if overlay.clear_count < routed.len() {
        return draw_routed(&[], &still.link_faults, stage, layout);
    }
    overlay
}

fn spread_ends(routed: &mut [Routed<'_>], stage: &Stage, layout: &Layout) {
    let mut lines: Vec<Vec<Point>> = routed.iter_mut().map(|it| std::mem::take(&mut it.line.points)).collect();
    for seat in stage.shown_nodes().map(|node| &layout.plan.seats[node]).filter(|seat| seat.detail.has_corners()) {
        for card in seat.frame().into_iter().chain([seat.body]) {
            arrow_ends::spread(&mut lines, card);
        }
    }
    for (arrow, line) in routed.iter_mut().zip(lines) {
        arrow.line.points = line;
    }
}

fn draw_routed(routed: &[Routed<'_>], faults: &[LinkFault], stage: &Stage, layout: &Layout) -> Overlay {
    let mut overlay = Overlay::default();
    if routed.is_empty() && faults.is_empty() {
        return overlay;
    }
    overlay.replaced_links = routed.iter().map(|it| it.ends).collect();
    overlay.arrow_lines = routed.iter().map(|it| it.line.points.clone()).collect();

    let mut out = Drawing::default();
    let faulty: Vec<_> =
        faults.iter().filter_map(|fault| draw_link_fault(&mut out, fault, &overlay, stage, layout)).collect();
    for link in stage.links.iter().filter(|link| !link.up() && overlay.replaces(link) && stage.shows_link(link)) {
        // A cut keeps its mark, unless an arrow ends in a cross there. The arrows show which direction works.
        let is_lost_here =
            |it: &Routed<'_>| it.arrow.fate == Fate::Lost && [(link.a, link.b), (link.b, link.a)].contains(&it.ends);
        if !routed.iter().any(is_lost_here) {
            draw::cut_mark(&mut out, stage, &Link { forward: false, backward: false, ..*link });
        }
    }
    for arrow in routed {
        draw_arrow(&mut out.scope((&arrow.arrow.from, &arrow.arrow.to)), arrow);
    }
    // An arrow passes through the gates and queues on its link.
    out.figures.extend(draw::gates(stage, layout));

    let mut space = LabelSpace::new(stage, layout);
    space.taken.extend(routed.iter().filter_map(|it| Some(Rect::around(*it.line.points.last()?, 12.0, 12.0))));
    let plain_links = stage.links.iter().filter(|link| stage.shows_link(link) && !overlay.replaces(link));
    space.avoided.extend(plain_links.flat_map(|link| points_of(stage, link.a, link.b)));
    overlay.clear_count = draw_labels(&mut out, routed, &mut space, stage, layout);
    for (index, (line, ground)) in faulty.iter().enumerate() {
        if let Some((rect, _)) = space.place(line, &[]) {
            space.draw(&mut out.scope(("fault", index)), line, rect, *ground);
        }
    }
    Overlay { notes: out.figures, ..overlay }
}

/// Draws a faulty link, unless a partition or an arrow hides it. Returns its line, and the background of its label.
fn draw_link_fault(
    out: &mut Drawing,
    fault: &LinkFault,
    overlay: &Overlay,
    stage: &Stage,
    layout: &Layout,
) -> Option<(LabeledLine, Color)> {
    let (a, b) = (index_of(stage, &fault.ends[0])?, index_of(stage, &fault.ends[1])?);
    let mut points = points_of(stage, a, b);
    let covers: Vec<Cover<'_>> = stage.shown_nodes().map(|node| Cover::of(stage, layout, node)).collect();
    points.retain(|&point| !covers.iter().any(|cover| cover.contains(point)));
    if stage.sides.separate(a, b) || points.len() < 2 {
        return None;
    }

    let (style, ink, ground) = if fault.is_cut {
        (stroke(Color::Fault, 1.6).dotted(), Color::Fault, Color::FaultGround)
    } else {
        (stroke(Color::Hue(AMBER_HUE), 2.6), Color::Ink, Color::WaitGround)
    };
    if !overlay.replaced_links.iter().any(|&ends| ends == (a, b) || ends == (b, a)) {
        // The line is interrupted where it passes behind a node.
        for stretch in points.chunk_by(|from, to| from.distance(*to) < 2.0 * PITCH) {
            out.scope(&fault.ends).line(stretch, style);
        }
    }
    Some((LabeledLine { points, rows: vec![(fault.text.clone(), ink)] }, ground))
}

/// Returns the number of arrows that cross no card, and have a clear label or need none.
fn draw_labels(
    out: &mut Drawing,
    routed: &[Routed<'_>],
    space: &mut LabelSpace,
    stage: &Stage,
    layout: &Layout,
) -> usize {
    let lines: Vec<&LabeledLine> = routed.iter().map(|it| &it.line).collect();
    let mut labeled: Vec<&StepArrow> = Vec::new();
    let mut clear_count = 0;
    for own @ Routed { arrow, line, .. } in routed {
        // The arrows of a broadcast share a label, and so do its answers, unless there is room for each.
        let is_repeat =
            labeled.iter().any(|it| it.labels == arrow.labels && (it.from == arrow.from || it.to == arrow.to));
        let place = space.place(line, &lines).filter(|&(_, cost)| !is_repeat || cost < REPEAT_COST_MAX);
        let has_clear_label =
            is_repeat || arrow.labels.is_empty() || place.is_some_and(|(_, cost)| cost < MISLEADING_COST);
        if has_clear_label && !crosses_card(own, stage, layout) {
            clear_count += 1;
        }
        if let Some((rect, _)) = place {
            space.draw(&mut out.scope((&arrow.from, &arrow.to, "label")), line, rect, Color::Panel);
            labeled.push(arrow);
        }
    }
    clear_count
}

/// Whether an arrow runs over the card of a third node, or over that node's data.
fn crosses_card(arrow: &Routed<'_>, stage: &Stage, layout: &Layout) -> bool {
    let others = stage.shown_nodes().filter(|&node| node != arrow.ends.0 && node != arrow.ends.1);
    let cards = others.map(|node| &layout.plan.seats[node]).filter(|seat| seat.detail.has_corners());
    let mut areas = cards.flat_map(|seat| seat.annex.into_iter().chain([seat.body.grown(-4.0)]));
    areas.any(|area| arrow.line.points.iter().any(|&point| area.contains(point)))
}

fn index_of(stage: &Stage, id: &str) -> Option<usize> {
    stage.nodes.iter().position(|node| node.id == id && node.is_drawn())
}

fn points_of(stage: &Stage, from: usize, to: usize) -> Vec<Point> {
    let route = shapes::route(stage, from, to);
    evenly_spaced(&route, (stroke_length(&route) / PITCH) as usize + 2)
}

fn route<'a>(arrow: &'a StepArrow, all: &[StepArrow], stage: &Stage, layout: &Layout) -> Option<Routed<'a>> {
    let ends @ (from, to) = (index_of(stage, &arrow.from)?, index_of(stage, &arrow.to)?);
    let link = points_of(stage, from, to);

    let has_opposite = all.iter().any(|other| other.from == arrow.to && other.to == arrow.from);
    let offset = if has_opposite { LANE_OFFSET } else { 0.0 };
    let mut points = Vec::new();
    for (index, &point) in link.iter().enumerate() {
        let (before, after) = (link[index.saturating_sub(1)], link[(index + 1).min(link.len() - 1)]);
        points.push(Direction::between(before, after).step(point, 0.0, offset));
    }
    let [sender, receiver] = [from, to].map(|node| Cover::of(stage, layout, node));
    points.drain(..points.iter().rposition(|&point| sender.contains(point)).map_or(0, |last| last + 1));
    points.truncate(points.iter().position(|&point| receiver.contains(point)).unwrap_or(points.len()));

    let border = layout.plan.regions.as_ref().and_then(|regions| regions.crossing(stage, ends));
    let length = match (arrow.fate, border) {
        (Fate::Delivered, _) => points.len(),
        (Fate::Lost, Some(share)) => {
            let border = shapes::point_on_link(stage, ends, share);
            // On the border, the cross would blend into its teeth.
            points.iter().position(|point| point.distance(border) < BORDER_GAP).unwrap_or(points.len() / 2)
        }
        (Fate::Lost, None) if stage.nodes[to].condition == Condition::Crashed => points.len().saturating_sub(2),
        (Fate::Lost, None) | (Fate::InFlight, _) => points.len() - SHORTFALL.min(points.len() / 5),
    };
    points.truncate(length.max(3));
    let rows = arrow.labels.iter().map(|(text, fate)| (text.clone(), ink(*fate))).collect();
    (points.len() >= 3).then_some(Routed { arrow, ends, line: LabeledLine { points, rows } })
}

fn ink(fate: Fate) -> Color {
    if fate == Fate::Lost { Color::Fault } else { Color::Ink }
}

/// The area that a node covers, with its token and its status.
struct Cover<'a> {
    seat: &'a Seat,
    parts: Vec<Rect>,
}

impl<'a> Cover<'a> {
    fn of(stage: &Stage, layout: &'a Layout, node: usize) -> Self {
        let seat = &layout.plan.seats[node];
        let mut parts: Vec<Rect> = draw::node(stage, layout, node).chunks(1).filter_map(bounding_box).collect();
        // The box of a circle is larger than the circle.
        parts.retain(|part| seat.detail.has_corners() || !part.contains(seat.body.center()));
        parts.extend(seat.frame());
        Self { seat, parts }
    }

    fn contains(&self, point: Point) -> bool {
        self.seat.distance(point) < 2.0 || self.parts.iter().any(|part| part.grown(2.0).contains(point))
    }
}

fn draw_arrow(out: &mut Drawing, Routed { arrow, line, .. }: &Routed<'_>) {
    let points = &line.points;
    let last = points.len() - 1;
    let tip = points[last];
    let color = ink(arrow.fate);
    // Fewer points draw the same line.
    let line = evenly_spaced(&points[..last], (last / 4).max(1));
    out.line(&line, stroke(color, 1.6).dashed_if(arrow.is_reply));

    if arrow.fate == Fate::Lost {
        let diagonal = |slope: f64| [tip.moved(-4.5, -4.5 * slope), tip.moved(4.5, 4.5 * slope)];
        out.segments(&[diagonal(1.0), diagonal(-1.0)], stroke(Color::Fault, 2.4));
    } else {
        let corner = |side: f64| Direction::between(points[last - 2], tip).step(tip, -HEAD_LENGTH, side);
        out.polygons(&[vec![tip, corner(4.5), corner(-4.5)]], fill(color));
    }
}
