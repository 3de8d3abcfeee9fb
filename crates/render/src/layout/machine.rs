//! The plan for a lab on one machine. The board is the picture, and the machine is a small handle for its actions.

use view::geometry::{Point, Size};

use super::board::{self, Align, Rows};
use super::detail::Detail;
use super::plan::{Plan, Seat};
use super::spec::Spec;
use crate::shapes::rect::Rect;

/// The width or height of a strip with room for the machine alone.
const HANDLE_ROOM: f64 = 36.0;

/// The space between the card of a still and the board.
const CARD_GAP: f64 = 14.0;
/// The space above that card, for the ring of a highlight.
const RING_ROOM: f64 = 6.0;

/// Returns the plan that shows the most of the board in `usable`.
pub fn plan(spec: &Spec, bounds: Rect, usable: Rect) -> Option<Plan> {
    if spec.still_arrows.is_some() {
        return plan_still(spec, bounds, usable);
    }
    let beside = Rect { x: usable.x + HANDLE_ROOM, width: usable.width - HANDLE_ROOM, ..usable };
    let above = Rect { height: usable.height - HANDLE_ROOM, ..usable };
    let choices = [(beside, usable.y + HANDLE_ROOM / 2.0), (above, usable.bottom() - HANDLE_ROOM / 2.0)];
    let fitting = choices.into_iter().filter_map(|(area, y)| Some((best_rows(spec, area)?, y)));
    let (rows, y) = fitting.reduce(|best, it| if it.0.score > best.0.score { it } else { best })?;

    let node = spec.nodes.first()?;
    let Size { width, height } = Detail::Dot.size(node);
    let seat = Seat::new(node.tier, Detail::Dot, Rect::around(Point::new(usable.x + width / 2.0, y), width, height));
    Some(Plan { bounds, map: bounds, seats: vec![seat], board: rows.parts, score: rows.score, ..Plan::default() })
}

/// Nobody can select a handle in a still, so the machine is a card with its name and status, above the board.
fn plan_still(spec: &Spec, bounds: Rect, usable: Rect) -> Option<Plan> {
    let node = spec.nodes.first()?;
    let detail = Detail::Line;
    let Size { width, height } = detail.size(node);
    let room = if node.is_hidden { 0.0 } else { height + detail.status_height() + CARD_GAP };
    let top = room + RING_ROOM;
    let rows = best_rows(spec, Rect { y: usable.y + top, height: usable.height - top, ..usable })?;

    let board = rows.parts.iter().flatten().copied().reduce(|all, part| all.union(&part))?;
    let body = Rect::new(board.x, board.y - room, width, height);
    let seats = vec![Seat::new(node.tier, detail, body)];
    Some(Plan { bounds, map: bounds, seats, board: rows.parts, score: rows.score, ..Plan::default() })
}

fn best_rows(spec: &Spec, area: Rect) -> Option<Rows> {
    let mut choices = board::choices(&spec.board, area, Align::Fill);
    // The last choice drops all parts.
    choices.pop();
    choices.into_iter().reduce(|best, rows| if rows.score > best.score { rows } else { best })
}
