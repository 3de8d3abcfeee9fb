//! Draws the messages of a step as arrows from sender to receiver, and marks the slow and lossy links, for a still.

use view::geometry::{Point, distance_to_segment, stroke_length};
use view::lens::sequence::Fate;
use view::{Condition, Link, Stage, shapes};

use super::arrow_paths::{Cover, Paths, index_of, points_of, smoothed};
use super::line_labels::{LINE_COST, LabelSpace, LabeledLine, MISLEADING_COST};
use super::link_faults::{self, FaultLine, ShownFault};
use super::{arrow_ends, idle_links};
use crate::draw;
use crate::layout::Layout;
use crate::layout::annotations::{Overlay, StepArrow, StillMarks};
use crate::shapes::color::Color;
use crate::shapes::direction::Direction;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::rect::Rect;

/// The least lengths of an arrow that are tried, until all labels have room.
const LENGTHS_MIN: [f64; 3] = [56.0, 110.0, 160.0];
const HEAD_LENGTH: f64 = 9.0;
/// The distance of two opposite arrows from their link.
const LANE_OFFSET: f64 = 7.0;
/// The number of points by which an arrow ends before its receiver, if it is in flight or lost on an intact link.
const SHORTFALL: usize = 5;
/// The distance between a partition's border and the cross of a message that it stops.
const BORDER_GAP: f64 = 13.0;
/// The minimum length of such an arrow, and the minimum distance between two of their crosses.
const STUB_LENGTH_MIN: f64 = 44.0;
const CROSS_DISTANCE_MIN: f64 = 44.0;
/// A label that a neighbor has too must cost less than this, so it never covers a link.
const REPEAT_COST_MAX: f64 = LINE_COST;

/// An arrow with its line, from its tail to its tip.
struct Routed<'a> {
    arrow: &'a StepArrow,
    ends: (usize, usize),
    line: LabeledLine,
    /// The point at which it will reach its receiver, if it is in flight.
    goal: Option<Point>,
}

/// Draws the arrows between the nodes that are shown, and then their labels. If one would mislead, it draws only the
/// requester's, or none.
pub fn draw(still: &StillMarks, stage: &Stage, layout: &Layout, bounds: Rect) -> Overlay {
    // An overlay network and an architecture have arrows of their own, and a picture that is scaled down has no text.
    if stage.overlay().is_some() || layout.diagram.is_some() || layout.scale < 1.0 {
        return Overlay::default();
    }
    let covers: Vec<Cover<'_>> = (0..stage.nodes.len()).map(|node| Cover::of(stage, layout, node)).collect();
    let faults = link_faults::shown(&still.link_faults, stage);
    let all: Vec<&StepArrow> = still.arrows.iter().collect();
    let direct: Vec<&StepArrow> = still.arrows.iter().filter(|arrow| arrow.touches_requester).collect();
    let mut choices = vec![all, direct, Vec::new()];
    choices.dedup_by_key(|arrows| arrows.len());
    let overlay = choices.iter().find_map(|arrows| draw_clearly(arrows, &faults, &covers, stage, layout, bounds));
    let mut overlay = overlay.unwrap_or_default();
    idle_links::fade_tangled(&mut overlay, &covers, stage, layout);
    overlay
}

/// Draws the arrows, unless one of them would mislead.
fn draw_clearly(
    arrows: &[&StepArrow],
    faults: &[ShownFault<'_>],
    covers: &[Cover<'_>],
    stage: &Stage,
    layout: &Layout,
    bounds: Rect,
) -> Option<Overlay> {
    let ends_of = |arrow: &StepArrow| Some((index_of(stage, &arrow.from)?, index_of(stage, &arrow.to)?));
    let faulty_links: Vec<_> = faults.iter().map(|fault| fault.ends).collect();
    let mut previous = None;
    let mut with_unclear_fault = None;
    // The last resort is that all arrows stay on their links.
    for length_min in LENGTHS_MIN.map(Some).into_iter().chain([None]) {
        let mut paths = Paths::new(arrows.iter().filter_map(|arrow| ends_of(arrow)).collect(), &faulty_links, stage);
        if let Some(length_min) = length_min {
            paths.untangle(length_min, covers, stage, layout, bounds);
        }
        if previous.as_ref() == Some(&paths) {
            continue;
        }

        let route_of = |arrow| route(arrow, ends_of(arrow)?, &paths, covers, stage, layout);
        let mut routed: Vec<Routed<'_>> = arrows.iter().copied().filter_map(route_of).collect();
        thin_out_at_borders(&mut routed, stage);
        spread_ends(&mut routed, stage, layout);
        let faults: Vec<FaultLine> = faults.iter().filter_map(|fault| fault.line(&paths, covers, stage)).collect();
        for _ in 0..2 {
            let (overlay, are_faults_clear) = draw_routed(&routed, &faults, stage, layout, bounds);
            if overlay.clear_count == routed.len() && are_faults_clear {
                return Some(overlay);
            } else if overlay.clear_count == routed.len() {
                with_unclear_fault.get_or_insert(overlay);
            }
            // An earlier label may have taken the only good place of a later one.
            routed.reverse();
        }
        previous = Some(paths);
    }
    with_unclear_fault
}

/// Of the arrows that a partition's border stops, keeps those that are long enough to follow, and end apart from the others.
fn thin_out_at_borders(routed: &mut Vec<Routed<'_>>, stage: &Stage) {
    let mut crosses: Vec<Point> = Vec::new();
    routed.retain(|Routed { arrow, ends, line, .. }| {
        let tip = line.points[line.points.len() - 1];
        if arrow.fate != Fate::Lost || !stage.sides.separate(ends.0, ends.1) {
            return true;
        }
        let is_clear = tip.distance(line.points[0]) >= STUB_LENGTH_MIN
            && crosses.iter().all(|cross| cross.distance(tip) >= CROSS_DISTANCE_MIN);
        crosses.extend(is_clear.then_some(tip));
        is_clear
    });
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

/// Also returns whether the labels of all faults are clear.
fn draw_routed(
    routed: &[Routed<'_>],
    faults: &[FaultLine],
    stage: &Stage,
    layout: &Layout,
    bounds: Rect,
) -> (Overlay, bool) {
    let mut overlay = Overlay::default();
    if routed.is_empty() && faults.is_empty() {
        return (overlay, true);
    }
    overlay.replaced_links = routed.iter().map(|it| it.ends).collect();
    overlay.arrow_lines = routed.iter().map(|it| it.line.points.clone()).collect();

    let mut out = Drawing::default();
    let bare_faults: Vec<&FaultLine> =
        faults.iter().filter(|fault| !routed.iter().any(|arrow| fault.joins(arrow.ends))).collect();
    link_faults::draw_lines(&mut out, &bare_faults, stage, layout);
    for link in stage.links.iter().filter(|link| !link.up() && overlay.replaces(link) && stage.shows_link(link)) {
        // A cut keeps its mark, unless an arrow ends in a cross there. The arrows show which direction works.
        let is_lost_here =
            |it: &Routed<'_>| it.arrow.fate == Fate::Lost && [(link.a, link.b), (link.b, link.a)].contains(&it.ends);
        if !routed.iter().any(is_lost_here) && !faults.iter().any(|fault| fault.joins((link.a, link.b))) {
            draw::cut_mark(&mut out, stage, &Link { forward: false, backward: false, ..*link });
        }
    }
    for fault in &bare_faults {
        overlay.replaced_links.push(fault.ends);
        overlay.arrow_lines.push(fault.line.points.clone());
    }
    for arrow in routed {
        draw_arrow(&mut out.scope((&arrow.arrow.from, &arrow.arrow.to)), arrow);
    }
    // An arrow passes through the gates and queues on its link.
    out.figures.extend(draw::gates(stage, layout));

    let mut unlabeled = stage.links.clone();
    unlabeled.retain(|link| !faults.iter().any(|fault| fault.joins((link.a, link.b))));
    let mut space = LabelSpace::new(stage, layout, bounds, &unlabeled);
    space.taken.extend(routed.iter().filter_map(|it| Some(Rect::around(*it.line.points.last()?, 12.0, 12.0))));
    let plain_links = stage.links.iter().filter(|link| stage.shows_link(link) && !overlay.replaces(link));
    space.avoided.extend(plain_links.flat_map(|link| points_of(stage, link.a, link.b)));
    space.avoided.extend(bare_faults.iter().flat_map(|fault| &fault.line.points));
    overlay.clear_count = draw_labels(&mut out, routed, &mut space, stage, layout);
    let mut are_faults_clear = true;
    for fault in faults {
        // On a link that is cut in one direction, the label keeps off the arrow that gets through.
        let is_stopped = |it: &Routed<'_>| fault.joins(it.ends) && it.arrow.fate == Fate::Lost;
        let has_loss = routed.iter().any(is_stopped);
        let unaffected = routed.iter().filter(|it| if has_loss { !is_stopped(it) } else { !fault.joins(it.ends) });
        let others: Vec<&LabeledLine> = unaffected.map(|it| &it.line).collect();
        are_faults_clear &= fault.draw_label(&mut out.scope(("fault", fault.ends)), &mut space, &others);
    }
    (Overlay { notes: out.figures, ..overlay }, are_faults_clear)
}

/// Returns the number of arrows that are not stubs, cross no card, and have a clear label or need none.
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
        let is_stub = arrow.fate == Fate::Lost && stroke_length(&line.points) < STUB_LENGTH_MIN / 3.0;
        if has_clear_label && !is_stub && !crosses_card(own, stage, layout) {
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

fn route<'a>(
    arrow: &'a StepArrow,
    ends @ (from, to): (usize, usize),
    paths: &Paths,
    covers: &[Cover<'_>],
    stage: &Stage,
    layout: &Layout,
) -> Option<Routed<'a>> {
    let link = paths.between(from, to);
    let has_opposite = paths.has_arrow(to, from);
    let offset = if has_opposite { LANE_OFFSET } else { 0.0 };
    let mut points = Vec::new();
    for (index, &point) in link.iter().enumerate() {
        let (before, after) = (link[index.saturating_sub(1)], link[(index + 1).min(link.len() - 1)]);
        points.push(Direction::between(before, after).step(point, 0.0, offset));
    }
    let (sender, receiver) = (&covers[from], &covers[to]);
    points.drain(..points.iter().rposition(|&point| sender.contains(point)).map_or(0, |last| last + 1));
    points.truncate(points.iter().position(|&point| receiver.contains(point)).unwrap_or(points.len()));

    let border = layout.plan.regions.as_ref().and_then(|regions| regions.crossing(stage, ends));
    let length = match (arrow.fate, border) {
        (Fate::Delivered, _) => points.len(),
        (Fate::Lost, Some(share)) => {
            let border = shapes::point_on_link(stage, ends, share);
            // On the border, the cross would blend into its teeth.
            let crossing = points.iter().position(|point| point.distance(border) < BORDER_GAP);
            // An arrow at a flat angle comes that near long before it crosses.
            let borders = layout.plan.regions.iter().flat_map(|regions| &regions.borders);
            let is_near = |&point: &Point| borders.clone().any(|&it| distance_to_segment(point, it) < BORDER_GAP);
            points.iter().position(is_near).into_iter().chain(crossing).min().unwrap_or(points.len() / 2)
        }
        (Fate::Lost, None) if stage.nodes[to].condition == Condition::Crashed => points.len().saturating_sub(2),
        (Fate::Lost, None) | (Fate::InFlight, _) => points.len() - SHORTFALL.min(points.len() / 5),
    };
    // A message that waits behind a border would seem to pass it.
    if border.is_some() && arrow.fate == Fate::InFlight {
        return None;
    }
    let goal = points.last().copied().filter(|_| arrow.fate == Fate::InFlight);
    points.truncate(length.max(3));
    let rows = arrow.labels.iter().map(|(text, fate)| (text.clone(), ink(*fate))).collect();
    (points.len() >= 3).then_some(Routed { arrow, ends, line: LabeledLine { points, rows }, goal })
}

fn ink(fate: Fate) -> Color {
    if fate == Fate::Lost { Color::Fault } else { Color::Ink }
}

fn draw_arrow(out: &mut Drawing, Routed { arrow, line, goal, .. }: &Routed<'_>) {
    let points = &line.points;
    let last = points.len() - 1;
    let tip = points[last];
    let color = ink(arrow.fate);
    out.line(&smoothed(&points[..last]), stroke(color, 1.6).dashed_if(arrow.is_reply));
    if let Some(goal) = *goal {
        out.line(&[tip, goal], stroke(color, 1.6).dotted());
    }

    if arrow.fate == Fate::Lost {
        let diagonal = |slope: f64| [tip.moved(-4.5, -4.5 * slope), tip.moved(4.5, 4.5 * slope)];
        out.segments(&[diagonal(1.0), diagonal(-1.0)], stroke(Color::Fault, 2.4));
    } else {
        let corner = |side: f64| Direction::between(points[last - 2], tip).step(tip, -HEAD_LENGTH, side);
        out.polygons(&[vec![tip, corner(4.5), corner(-4.5)]], fill(color));
    }
}
