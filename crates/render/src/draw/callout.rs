//! Draws the callout and its tail.

use view::geometry::Spot;
use view::scene::{Scene, Target};
use view::shapes::{self, Anchor};

use crate::color::Color;
use crate::figure::{Drawing, Figure, fill, stroke};
use crate::layout::Layout;
use crate::layout::callout::{LINE_HEIGHT, PADDING, PlacedCallout};
use crate::rect::Rect;

/// The longest tail. A dotted line covers the rest of the way to a distant target.
const TAIL_MAX: f64 = 34.0;
/// The length of the tail toward an item on the board. A longer one could cover the part's heading.
const BOARD_TAIL: f64 = 11.0;
/// The distance between the dots of a leader.
const LEADER_PITCH: f64 = 5.0;

/// The target node with the token and status that it has now, which the tail must not cover.
fn visible_target(scene: &Scene, layout: &Layout) -> Option<Rect> {
    let Target::Node(node) = scene.callout.as_ref()?.target else { return None };
    let (card, seat) = (scene.card(node)?, &layout.plan.seats[node]);
    let has_badge_below = card.status.is_some() || !seat.detail.has_corners() && !card.rows.is_empty();
    let top = if card.token.is_some() { seat.slot().y } else { seat.body.y };
    let bottom = if has_badge_below { seat.slot().bottom() } else { seat.body.bottom() };
    Some(Rect { y: top, height: bottom - top, ..seat.body })
}

/// Whether the callout points at an item of a part of the board that is shown.
fn points_at_board(scene: &Scene, layout: &Layout) -> bool {
    let target = scene.callout.as_ref().map(|callout| &callout.target);
    matches!(target, Some(Target::Board(place)) if layout.shows_part(place.part))
}

/// The start of the tail, half of its width there, and the point on the target that it aims at.
fn tail(rect: Rect, target: Rect) -> (Spot, Spot, Spot) {
    let (gap_x, gap_y) = rect.gaps(&target);
    let inner = rect.grown(-16.0).nearest(target.center());
    let (base, half) = if gap_x > gap_y {
        ((rect.grown(-1.0).nearest(target.center()).0, inner.1), (0.0, 8.0))
    } else {
        ((inner.0, rect.grown(-1.0).nearest(target.center()).1), (8.0, 0.0))
    };
    (base, half, target.grown(3.0).nearest(base))
}

/// Draws a dotted line from the callout to its item on the board. It skips the texts that `out` already has.
pub fn draw_board_leader(out: &mut Drawing, scene: &Scene, layout: &Layout) {
    let Some(callout) = layout.callout.as_ref().filter(|_| points_at_board(scene, layout)) else { return };
    let (base, _, aim) = tail(callout.rect, callout.target);
    let reach = Rect::around(base, 8.0, 8.0).union(&Rect::around(aim, 8.0, 8.0));
    let texts: Vec<Rect> = out.0.iter().filter_map(Figure::text_box).filter(|text| text.intersects(&reach)).collect();
    let count = ((aim.0 - base.0).hypot(aim.1 - base.1) / LEADER_PITCH) as u32;
    let dots = (1..=count).map(|dot| shapes::along(&[base, aim], f64::from(dot) / f64::from(count)));
    let dots: Vec<Spot> = dots.filter(|dot| !texts.iter().any(|text| text.grown(2.0).contains(*dot))).collect();
    if !dots.is_empty() {
        out.squares(&dots, 2.0, Color::Ink);
    }
}

pub fn draw(out: &mut Drawing, callout: &PlacedCallout, scene: &Scene, layout: &Layout) {
    let (rect, target) = (callout.rect, visible_target(scene, layout).unwrap_or(callout.target));
    let (base, half, aim) = tail(rect, target);
    let length = (aim.0 - base.0).hypot(aim.1 - base.1).max(0.01);
    let way = [base, aim];
    let tail_length = if points_at_board(scene, layout) {
        // A mere position on an axis has no outline.
        if target.width > 10.0 {
            out.rect(target.grown(2.5), 6.0, stroke(Color::Ink, 2.0));
        }
        Some(BOARD_TAIL)
    } else if crosses_other_card(&way, target, layout) {
        // The tail would seem to point at that card.
        None
    } else {
        if length > TAIL_MAX {
            out.line(&way, stroke(Color::Ink, 1.8).dotted());
            out.circle(aim, 3.0, fill(Color::Ink));
        }
        Some(TAIL_MAX)
    };
    if let Some(tail_length) = tail_length {
        let tip = shapes::along(&way, (tail_length / length).min(1.0));
        out.line(&[(base.0 - half.0, base.1 - half.1), tip, (base.0 + half.0, base.1 + half.1)], fill(Color::Ink));
    }
    out.rect(rect, 8.0, fill(Color::Ink));
    for (index, (line, font)) in callout.lines.iter().enumerate() {
        let y = rect.y + PADDING.1 + (index as f64 + 0.5) * LINE_HEIGHT;
        out.text((rect.x + PADDING.0, y), line, *font, Anchor::Start, Color::Panel);
    }
}

fn crosses_other_card(way: &[Spot; 2], target: Rect, layout: &Layout) -> bool {
    let is_crossed = |room: &Rect| (1..=16).any(|step| room.contains(shapes::along(way, f64::from(step) / 16.0)));
    layout
        .taken()
        .iter()
        .chain(layout.headings.iter().map(|heading| &heading.rect))
        .any(|room| !room.intersects(&target) && is_crossed(room))
}
