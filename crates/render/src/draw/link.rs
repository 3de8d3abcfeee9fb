//! Draws links and their gates.

use view::geometry::Point;
use view::scene::{Gate, GateState, Scene, Wire};
use view::shapes::{self, Anchor};
use view::{Condition, Link, Stage};

use crate::layout::Layout;
use crate::layout::routes::{GATE_TEXT, GateSeat};
use crate::shapes::color::Color;
use crate::shapes::direction::Direction;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

pub fn draw(out: &mut Drawing, stage: &Stage, scene: &Scene, layout: &Layout, link: &Link) {
    if !stage.shows_link(link) {
        return;
    }
    let out = &mut out.scope(super::link_key(stage, (link.a, link.b)));
    let route = shapes::route(stage, link.a, link.b);
    if super::arrow::draw_on(out, stage, layout, link) {
        let is_clear =
            |share: &f64| layout.label_boxes(link.a, link.b).all(|it| it.distance(shapes::along(&route, *share)) > 6.0);
        let share =
            cut_share(link).map(|share| [share, 0.3, 0.7, 0.15, 0.85].into_iter().find(is_clear).unwrap_or(0.05));
        return draw_cut(out, link, &route, share, 1.0);
    }

    let is_severed = !link.forward && !link.backward;
    if stage.sides.separate(link.a, link.b) && is_severed {
        // The partition's border marks the cut, so this line only connects a gate to its nodes.
        return out.line(&route, stroke(Color::Cut, 1.0).dotted());
    }

    let wire = scene.wire(link.a, link.b);
    let has_crashed_end = [link.a, link.b].iter().any(|&end| stage.nodes[end].condition == Condition::Crashed);
    let hue = wire.and_then(|wire| wire.hue);
    // A partial partition cuts many links that nobody uses, and they must not hide the ones that matter.
    let weight = if wire.is_some() { 1.0 } else { 0.6 };
    let style = if has_crashed_end || is_severed {
        stroke(Color::Cut, 1.6 * weight).dotted()
    } else if let Some([before, behind]) = wire.and_then(|wire| split_at_open_gate(stage, layout, wire)) {
        out.line(&before, stroke(Color::Cut, 1.3));
        out.line(&behind, stroke(Color::Cut, 1.6).dotted());
        return draw_cut(out, link, &route, cut_share(link), weight);
    } else if wire.is_some_and(|wire| wire.busy) {
        out.line(&route, stroke(Color::Tint(hue.unwrap_or(0)), 7.0));
        stroke(Color::Cut, 1.0)
    } else if let Some(hue) = hue {
        stroke(Color::Hue(hue), 2.0).dashed_if(link.held)
    } else if link.held {
        stroke(Color::Cut, 1.3).dashed_if(true)
    } else {
        let is_among_peers = [link.a, link.b].iter().all(|&end| !layout.plan.seats[end].detail.has_corners());
        stroke(Color::Cut, if is_among_peers && stage.nodes.len() > 3 { 0.35 } else { 0.8 })
    };
    out.line(&route, style);
    draw_cut(out, link, &route, cut_share(link), weight);
}

/// Draws only the mark of a link's cut, for a layer that would hide it.
pub fn draw_cut_mark(out: &mut Drawing, stage: &Stage, link: &Link) {
    let out = &mut out.scope(super::link_key(stage, (link.a, link.b)));
    draw_cut(out, link, &shapes::route(stage, link.a, link.b), cut_share(link), 1.0);
}

/// Marks a cut at a share of its link's route, if there is one.
fn draw_cut(out: &mut Drawing, link: &Link, route: &[Point], share: Option<f64>, weight: f64) {
    let Some(share) = share else { return };
    draw_slashes(out, route, share, weight);
    // A one-way cut has an arrow in the direction that works.
    if link.forward != link.backward {
        let ahead = if link.forward { 1.0 } else { -1.0 };
        let corners = [(-6.0, 6.0), (7.0, 0.0), (-6.0, -6.0)].map(|(x, y)| beside(route, 1.0 - share, x * ahead, y));
        out.line(&corners, fill(Color::Ink));
    }
}

pub fn draw_slashes(out: &mut Drawing, route: &[Point], share: f64, weight: f64) {
    for offset in [-3.5, 3.5] {
        let ends = [-1.0, 1.0].map(|side| beside(route, share, offset + 3.0 * side, 8.0 * side));
        out.line(&ends, stroke(Color::Fault, 2.4 * weight));
    }
}

/// The share of a link's route at which its cut is marked. A one-way cut is marked near the end that receives nothing.
const fn cut_share(link: &Link) -> Option<f64> {
    match (link.forward, link.backward) {
        (true, true) => None,
        (false, false) => Some(0.5),
        (false, true) => Some(0.75),
        (true, false) => Some(0.25),
    }
}

/// The box around a link's cut mark, if it has one.
pub fn cut_box(stage: &Stage, link: &Link) -> Option<Rect> {
    let share = cut_share(link)?;
    if stage.sides.separate(link.a, link.b) {
        return None;
    }
    Some(Rect::around(shapes::along(&shapes::route(stage, link.a, link.b), share), 18.0, 18.0))
}

/// The point that lies `ahead` of a share of a route, and `left` of it.
fn beside(route: &[Point], share: f64, ahead: f64, left: f64) -> Point {
    let point = shapes::along(route, share);
    let direction = Direction::between(point, shapes::along(route, share + 0.02));
    direction.step(point, ahead, -left)
}

/// The parts of a wire before and behind its gate, if that is open.
fn split_at_open_gate(stage: &Stage, layout: &Layout, wire: &Wire) -> Option<[Vec<Point>; 2]> {
    wire.gate.as_ref().filter(|gate| gate.state == GateState::Open)?;
    let seat = layout.gates.iter().find(|seat| seat.ends == (wire.from, wire.to))?;
    let route = shapes::route(stage, wire.from, wire.to);
    let at = route.iter().position(|&point| seat.switch.contains(point))?;
    Some([route[..=at].to_vec(), route[at..].to_vec()])
}

pub fn draw_gate(out: &mut Drawing, gate: &Gate, seat: &GateSeat) {
    const CONTACT_X: f64 = 13.0;
    let (ground, ink, blade_end) = match gate.state {
        GateState::Closed => (Color::OkGround, Color::Ok, Point::new(CONTACT_X, 0.0)),
        GateState::Open => (Color::FaultGround, Color::Fault, Point::new(6.0, -14.0)),
        GateState::AwaitingProbe | GateState::HalfOpen => (Color::WaitGround, Color::Ink, Point::new(12.0, -7.0)),
    };
    let center = seat.switch.center();
    let contact = |side: f64| center.moved(side * CONTACT_X, 0.0);

    out.rect(seat.switch, 8.0, fill(ground).stroke(ink, 1.5));
    for side in [-1.0, 1.0] {
        out.line(&[center.moved(side * seat.switch.width / 2.0, 0.0), contact(side)], stroke(ink, 1.8));
    }
    out.line(&[contact(-1.0), center + blade_end], stroke(ink, 2.6));
    for side in [-1.0, 1.0] {
        out.circle(contact(side), 3.0, fill(Color::Panel).stroke(ink, 1.6));
    }

    if let Some(room) = seat.text.filter(|room| room.height < GATE_TEXT.height) {
        let word = gate.title.rsplit(' ').next().unwrap_or_default();
        out.text(room.center(), word, Font::SMALL_BOLD, Anchor::Middle, ink);
    } else if let Some(room) = seat.text {
        let title = Font::SMALL_BOLD.shorten(&gate.title, room.width);
        let text = Font::SMALL.shorten(&gate.text, room.width);
        // Another link may pass behind the text.
        let width = Font::SMALL_BOLD.width(&title).max(Font::SMALL.width(&gate.text)).min(room.width);
        out.rect(Rect::around(room.center(), width + 4.0, room.height - 4.0), 4.0, fill(Color::Ground));
        out.text(room.center().moved(0.0, -7.5), &title, Font::SMALL_BOLD, Anchor::Middle, ink);
        out.text(room.center().moved(0.0, 7.5), &text, Font::SMALL, Anchor::Middle, Color::Mute);
    }
}
