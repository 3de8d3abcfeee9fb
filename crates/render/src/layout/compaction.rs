//! Closes the gaps in a still, whose stage is cropped afterwards and needs no room to drag nodes in.

use view::geometry::Point;

use super::nudge::footprint;
use super::plan::{Plan, ShelfStyle};
use super::regions::headings;
use super::spec::Spec;
use crate::shapes::rect::Rect;

/// The space between a side's box and its nodes, and between that box and the board.
const BOX_MARGIN: f64 = 24.0;
/// The space between the nodes and the board, through which links may bend.
const BOARD_GAP: f64 = 64.0;

/// Shrinks the boxes of a partition to their nodes' rows, and moves the board and the logs below them up.
pub fn compact(plan: &mut Plan, spec: &Spec, has_headings: bool) {
    let footprints = spec.seated_nodes().map(|node| footprint(&plan.seats[node.node]));
    let Some(nodes) = footprints.reduce(|all, rect| all.union(&rect)) else { return };
    let mut bottom = nodes.bottom() + BOARD_GAP;
    if let Some(regions) = &mut plan.regions {
        let top = nodes.y - BOX_MARGIN - if has_headings { headings::ROOM_HEIGHT } else { 0.0 };
        let edge = nodes.bottom() + BOX_MARGIN;
        for (_, rect) in &mut regions.boxes {
            let y = rect.y.max(top);
            *rect = Rect { y, height: rect.bottom().min(edge) - y, ..*rect };
        }
        for end in regions.borders.iter_mut().flatten() {
            end.y = end.y.clamp(top, edge);
        }
        bottom = edge + BOX_MARGIN;
    }

    let area_bottom = plan.nodes_area.bottom();
    let is_below = |rect: &Rect| rect.center().y > area_bottom;
    let up = Point::new(0.0, (bottom - area_bottom).min(0.0).round());
    for part in plan.board.iter_mut().flatten().filter(|part| is_below(part)) {
        *part = part.moved(up);
    }
    let shelves = plan.seats.iter_mut().filter_map(|seat| seat.shelf.as_mut());
    for shelf in shelves.filter(|shelf| matches!(shelf.style, ShelfStyle::Table { .. }) && is_below(&shelf.room)) {
        shelf.cells = shelf.cells.moved(up);
        shelf.room = shelf.room.moved(up);
    }
}
