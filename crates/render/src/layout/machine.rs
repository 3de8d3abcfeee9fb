//! The plan for a lab on one machine. The board is the picture, and the machine is a small handle for its actions.

use view::geometry::{Point, Size};

use super::board::{self, Align, Rows};
use super::detail::Detail;
use super::plan::{Plan, Seat};
use super::spec::Spec;
use crate::shapes::rect::Rect;

/// The width or height of a strip with room for the machine alone.
const HANDLE_ROOM: f64 = 36.0;

/// Returns the plan that shows the most of the board in `usable`.
pub fn plan(spec: &Spec, bounds: Rect, usable: Rect) -> Option<Plan> {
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

fn best_rows(spec: &Spec, area: Rect) -> Option<Rows> {
    let mut choices = board::choices(&spec.board, area, Align::Fill);
    // The last choice drops all parts.
    choices.pop();
    choices.into_iter().reduce(|best, rows| if rows.score > best.score { rows } else { best })
}
