//! Draws the calls of an architecture diagram. An arrow is as thick as its traffic, and dashed while it is slow or failing.

use view::geometry::{Point, stroke_length};
use view::scene::StatusKind;
use view::scene::architecture::{Call, CallHealth};
use view::shapes::Anchor;
use view::{Link, Stage};

use super::link_key;
use crate::layout::Layout;
use crate::layout::diagram::{Arrow, CLOCK_WIDTH, LINE_HEIGHT, STACK_OFFSET, obstacle};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::icons;
use crate::shapes::text::Font;

/// Draws the arrows on a link, and returns whether it has any.
pub fn draw_on(out: &mut Drawing, stage: &Stage, layout: &Layout, link: &Link) -> bool {
    let Some(diagram) = &layout.diagram else { return false };
    let is_severed = !link.forward && !link.backward && !diagram.partly_cut.contains(&(link.a, link.b));
    let arrows = || diagram.arrows.iter().filter(|arrow| arrow.joins(link.a, link.b));
    for arrow in arrows() {
        if let Some(call) = shown_call(stage, layout, arrow) {
            draw(
                &mut out.scope(link_key(stage, arrow.ends)),
                visible_part(stage, layout, arrow),
                &call,
                is_severed || link.held,
            );
        }
    }
    arrows().next().is_some()
}

/// An arrow's call, unless an explainer hides it.
///
/// The arrows of an opened stack share one call. If only some of them are cut or end at a replica in trouble, only those show
/// the call's failures.
fn shown_call(stage: &Stage, layout: &Layout, arrow: &Arrow) -> Option<Call> {
    let scene = stage.scene.as_ref().filter(|scene| !scene.wires.is_empty())?;
    let mut call = scene.architecture.as_ref()?.calls.get(arrow.call)?.clone();
    let has_fault = |arrow: &Arrow| {
        let status = scene.card(arrow.ends.1).and_then(|card| card.status.as_ref());
        let is_callee_in_trouble = status.is_some_and(|status| status.kind != StatusKind::Idle);
        let mut blocked_links = stage.links.iter().filter(|link| !link.up() || link.held);
        is_callee_in_trouble || blocked_links.any(|link| arrow.joins(link.a, link.b))
    };
    let mut siblings = layout.arrows().iter().filter(|other| other.call == arrow.call);
    if call.health != CallHealth::Ok && !has_fault(arrow) && siblings.any(has_fault) {
        call.health = CallHealth::Ok;
    }
    (stage.nodes[arrow.ends.0].is_drawn() && stage.nodes[arrow.ends.1].is_drawn()).then_some(call)
}

pub fn draw_labels(out: &mut Drawing, stage: &Stage, layout: &Layout) {
    for arrow in layout.arrows() {
        let Some(label) = &arrow.label else { continue };
        let Some(call) = shown_call(stage, layout, arrow) else { continue };
        let out = &mut out.scope(link_key(stage, arrow.ends));
        let (edge, ink) =
            if call.health == CallHealth::Failing { (Color::Fault, Color::Fault) } else { (Color::Line, Color::Mute) };
        out.rect(label.rect, 9.0, fill(Color::Panel).stroke(edge, 1.0));

        let mut x = label.rect.center().x;
        let top = label.rect.y + 2.0 + LINE_HEIGHT / 2.0;
        if label.has_clock {
            out.icon(icons::CLOCK, Point::new(label.rect.x + 9.5, top), 12.0, ink);
            x += CLOCK_WIDTH / 2.0 - 1.0;
        }
        for (index, line) in label.lines.iter().enumerate() {
            out.text(Point::new(x, top + index as f64 * LINE_HEIGHT), line, Font::SMALL, Anchor::Middle, ink);
        }
    }
}

/// An arrow's points up to the callee's status or stack, which would hide its head.
fn visible_part<'a>(stage: &Stage, layout: &Layout, arrow: &'a Arrow) -> &'a [Point] {
    let (_, callee) = arrow.ends;
    let seat = &layout.plan.seats[callee];
    let has_status = stage.scene.as_ref().and_then(|scene| scene.card(callee)).is_some_and(|it| it.status.is_some());
    let mut card = if has_status { obstacle(seat) } else { seat.body };
    if stage.stack(callee).is_some() {
        card = card.union(&card.moved(Point::new(STACK_OFFSET, -STACK_OFFSET)));
    }
    let last = arrow.points.iter().rposition(|&point| !card.grown(-1.5).contains(point));
    &arrow.points[..=last.unwrap_or(0).max(2)]
}

fn draw(out: &mut Drawing, points: &[Point], call: &Call, is_blocked: bool) {
    // One step for each factor of four, so that the noise in a rate seldom shows.
    let width = if is_blocked { 1.6 } else { 1.0 + 0.6 * f64::from((call.rate / 2).max(1).ilog(4).min(5)) };
    let (color, dash): (Color, &[f64]) = match call.health {
        CallHealth::Ok => (Color::Cut, &[]),
        CallHealth::Slow => (Color::Frame, &[12.0, 6.0]),
        CallHealth::Failing => (Color::Fault, &[6.0, 6.0]),
    };
    let style = stroke(color, width);

    let last = points.len() - 1;
    if call.health == CallHealth::Slow && !is_blocked {
        // Amber has too little contrast for the line itself.
        out.line(&points[..last], stroke(Color::Tint(1), width + 6.0));
    }
    out.line(&points[..last], if is_blocked { style.dotted() } else { style.dashed(dash) });

    let (tip, base) = (points[last], points[last - 2]);
    let size = (6.5 + width) / stroke_length(&[base, tip]).max(0.1);
    let head = (tip - base) * size;
    let aside = Point::new(-head.y, head.x) * 0.5;
    out.line(&[tip, tip - head + aside, tip - head - aside], fill(color));
}
