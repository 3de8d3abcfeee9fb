//! Places logs in a table beside or below the nodes, one row per owner.

use view::scene::Flow;

use super::essentials::{DATA_WEIGHT, PENALTY};
use super::plan::{Seat, ShelfSeat, ShelfStyle};
use super::spec::{LOG_CELLS_MIN, Spec};
use crate::shapes::rect::Rect;

/// The height of the heading and the line of positions.
pub const HEAD_HEIGHT: f64 = 38.0;
/// The least width of the column with the owners' names.
const NAME_WIDTH_MIN: f64 = 30.0;
const CELL_PITCH: f64 = 32.0;
/// A mesh leaves more room than tiers do, so its cells hold five characters.
const MESH_CELL_PITCH: f64 = 42.0;
const TERSE_CELL_PITCH: f64 = 26.0;
/// With more rows than this, the heading explains a single cursor once, in place of a flag in each row.
const FLAGGED_ROWS_MAX: usize = 3;
/// The height of a cursor's flag.
pub const FLAG_HEIGHT: f64 = 20.0;

/// A table of logs, and the area that it leaves for the nodes.
pub struct LogTable {
    pub nodes_area: Rect,
    /// A rating of how much it shows.
    pub score: f64,
    rows: Vec<(usize, ShelfSeat)>,
}

impl LogTable {
    /// Returns the tables that fit into `area`. The last one shows no logs at all.
    pub fn choices(spec: &Spec, area: Rect) -> Vec<Self> {
        let mut choices = Vec::new();
        if spec.log_owners().next().is_some() {
            let has_flags =
                spec.log_owners().count() <= FLAGGED_ROWS_MAX || spec.log_owners().any(|it| it.log_cursors != Some(1));
            for (flags, cell_height) in [(has_flags, 26.0), (false, 22.0), (false, 17.0)] {
                for beside in [true, false] {
                    choices.extend(Self::new(spec, area, beside, flags, cell_height));
                }
            }
        }
        let lacking = DATA_WEIGHT * spec.log_owners().filter(|node| node.needs_shelf()).count();
        choices.push(Self { nodes_area: area, score: -PENALTY * lacking as f64, rows: Vec::new() });
        choices
    }

    fn new(spec: &Spec, area: Rect, beside: bool, flags: bool, cell_height: f64) -> Option<Self> {
        let cursors = spec.log_owners().filter_map(|node| node.log_cursors).max()?;
        let below = if flags && cursors >= 1 { FLAG_HEIGHT } else { 0.0 };
        let above = if flags && cursors >= 2 { FLAG_HEIGHT } else { 0.0 };
        let pitch = above + cell_height + below + if flags { 8.0 } else { 3.0 };
        let height = HEAD_HEIGHT + pitch * spec.log_owners().count() as f64;

        let room = if beside { area.width * if spec.has_terse_logs { 0.5 } else { 0.45 } } else { area.width };
        let cell_pitch = match spec.flow {
            _ if spec.has_terse_logs => TERSE_CELL_PITCH,
            Flow::Mesh => MESH_CELL_PITCH,
            Flow::Right | Flow::Down => CELL_PITCH,
        };
        let cell_pitch = spec.log_owners().map(|node| node.word_room.cell_pitch).fold(cell_pitch, f64::max);
        let names_width = spec.log_owners().map(|node| node.label_width).fold(0.0, f64::max);
        let owner_width = (names_width.ceil() + 8.0).max(NAME_WIDTH_MIN);
        // Names are shortened only if the whole width of the stage is not enough.
        let owner_width =
            owner_width.min((area.width - LOG_CELLS_MIN as f64 * cell_pitch - 1.0).floor().max(NAME_WIDTH_MIN));
        let count = (((room - owner_width) / cell_pitch) as usize).min(spec.log_cells_max());
        let height_max = if beside { area.height } else { area.height * 0.5 };
        if count < LOG_CELLS_MIN || height > height_max {
            return None;
        }

        let width = owner_width + count as f64 * cell_pitch;
        let (table, nodes_area) = if beside {
            let table = Rect::new(area.right() - width, area.center().y - height / 2.0, width, height);
            (table, Rect { width: area.width - width - 16.0, ..area })
        } else {
            let table = Rect::new(area.center().x - width / 2.0, area.bottom() - height, width, height);
            (table, Rect { height: area.height - height - 4.0 - spec.spacing.inset, ..area })
        };

        let rows = spec.log_owners().enumerate().map(|(row, node)| {
            let top = table.y + HEAD_HEIGHT + row as f64 * pitch;
            let cells = Rect::new(table.x + owner_width, top + above, width - owner_width, cell_height);
            let head = if row == 0 { HEAD_HEIGHT } else { 0.0 };
            let room = Rect::new(table.x, top - head, width, head + pitch);
            (node.node, ShelfSeat { style: ShelfStyle::Table { flags }, cells, count, room })
        });
        let score = 130.0 + cell_height + count as f64 + if flags { 8.0 } else { 0.0 };
        Some(Self { nodes_area, score, rows: rows.collect() })
    }

    /// Gives each owner its row.
    pub fn assign(&self, seats: &mut [Seat]) {
        for (node, shelf) in &self.rows {
            seats[*node].shelf = Some(*shelf);
        }
    }
}
