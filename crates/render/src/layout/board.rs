//! Places the parts of the board that have no owner, in rows.

use view::geometry::Size;

use super::essentials::{DATA_WEIGHT, PENALTY, lesson_factor};
use super::spec::BoardSpec;
use crate::board::SizeRange;
use crate::shapes::rect::Rect;

/// The least space between parts.
const GAP: f64 = 12.0;
/// The most that spare room adds to the space between parts.
const EXTRA_GAP_MAX: f64 = 36.0;
/// The most that a part is widened to fill its row.
const STRETCH_MAX: f64 = 1.6;
/// The same for listings and strips, whose text does not grow.
const TEXT_STRETCH_MAX: f64 = 1.3;
/// The most that a chart is made taller to fill the stage.
const GROWTH_MAX: f64 = 1.35;
/// The score for showing a part at all.
const PART_SCORE: f64 = 260.0;

/// The amount of room that parts get.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fit {
    Full,
    /// The least width, with the full height.
    Narrow,
    /// The full width, with the least height.
    Low,
    Least,
}

impl Fit {
    pub const CHOICES: [Self; 4] = [Self::Full, Self::Narrow, Self::Low, Self::Least];

    /// The width and height of a part that may be at most `room` wide, or `None` if it needs more.
    pub fn size(self, size: SizeRange, room: f64) -> Option<Size> {
        let width = if matches!(self, Self::Full | Self::Low) { size.width.min(room) } else { size.width_min };
        let height = if matches!(self, Self::Full | Self::Narrow) { size.height } else { size.height_min };
        (size.width_min <= room).then_some(Size::new(width, height))
    }

    /// A rating of how much of a part it shows.
    pub const fn score(self) -> f64 {
        PART_SCORE
            - match self {
                Self::Full => 0.0,
                Self::Narrow => 22.0,
                Self::Low => 34.0,
                Self::Least => 50.0,
            }
    }
}

/// The vertical alignment of the rows in their area.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Align {
    Fill,
    Bottom,
}

/// An arrangement of the parts that have no owner.
pub struct Rows {
    /// The rectangle of each part of the board, or `None` for one that has an owner or is dropped.
    pub parts: Vec<Option<Rect>>,
    /// The area that is left above them.
    pub rest: Rect,
    pub score: f64,
}

impl Rows {
    /// The arrangement that drops all parts.
    pub fn none(parts: &[BoardSpec], area: Rect) -> Self {
        Self { parts: vec![None; parts.len()], rest: area, score: -penalty(parts, &[]) }
    }
}

/// Returns the arrangements that fit into `area`, down to one that drops all parts.
pub fn choices(parts: &[BoardSpec], area: Rect, align: Align) -> Vec<Rows> {
    let mut shown: Vec<usize> = (0..parts.len()).filter(|&index| parts[index].owner.is_none()).collect();
    let mut choices = Vec::new();
    while !shown.is_empty() {
        choices.extend(Fit::CHOICES.into_iter().filter_map(|fit| arrange(parts, &shown, fit, area, align)));
        // Parts are dropped from the end, and the lesson last.
        shown.remove(shown.iter().rposition(|&index| !parts[index].is_lesson).unwrap_or(0));
    }
    choices.push(Rows::none(parts, area));
    choices
}

/// The score that is lost for the parts that are not shown.
fn penalty(parts: &[BoardSpec], shown: &[usize]) -> f64 {
    let is_lacking = |(index, part): &(usize, &BoardSpec)| part.owner.is_none() && !shown.contains(index);
    let lacking: usize = parts.iter().enumerate().filter(is_lacking).map(|(_, it)| lesson_factor(it.is_lesson)).sum();
    PENALTY * (DATA_WEIGHT * lacking) as f64
}

/// A part in a row.
struct Cell {
    part: usize,
    size: Size,
}

fn row_width(row: &[Cell]) -> f64 {
    row.iter().map(|cell| cell.size.width + GAP).sum::<f64>() - GAP
}

fn row_height(row: &[Cell]) -> f64 {
    row.iter().map(|cell| cell.size.height).fold(0.0, f64::max)
}

fn total_height(rows: &[Vec<Cell>]) -> f64 {
    rows.iter().map(|row| row_height(row) + GAP).sum::<f64>() - GAP
}

fn arrange(parts: &[BoardSpec], shown: &[usize], fit: Fit, area: Rect, align: Align) -> Option<Rows> {
    let mut rows: Vec<Vec<Cell>> = Vec::new();
    for &part in shown {
        let size = fit.size(parts[part].size, area.width)?;
        match rows.last_mut().filter(|row| !parts[part].starts_row && row_width(row) + GAP + size.width <= area.width) {
            Some(row) => row.push(Cell { part, size }),
            None => rows.push(vec![Cell { part, size }]),
        }
    }

    let fill = align == Align::Fill;
    if fill {
        grow_charts(parts, &mut rows, area.height);
    }
    let spare = area.height - total_height(&rows);
    if spare < 0.0 {
        return None;
    }

    let extra_gap = if fill { (spare / (rows.len() + 1) as f64).min(EXTRA_GAP_MAX) } else { 0.0 };
    let top = area.y + if fill { (spare - extra_gap * (rows.len() - 1) as f64) / 3.0 } else { spare };
    let mut placed = vec![None; parts.len()];
    let mut y = top;
    for row in &rows {
        place_row(parts, row, Rect { y, ..area }, &mut placed);
        y += row_height(row) + GAP + extra_gap;
    }

    let weight: usize = shown.iter().map(|&index| lesson_factor(parts[index].is_lesson)).sum();
    let score = fit.score() * weight as f64 - penalty(parts, shown);
    Some(Rows { parts: placed, rest: Rect { height: top - GAP - area.y, ..area }, score })
}

/// Makes charts taller to fill `height`. A low chart also gets the room beside a taller part, up to its full height.
fn grow_charts(parts: &[BoardSpec], rows: &mut [Vec<Cell>], height: f64) {
    let growth = (height / total_height(rows)).clamp(1.0, GROWTH_MAX);
    for row in rows {
        for cell in row.iter_mut().filter(|cell| parts[cell.part].grows) {
            cell.size.height = (cell.size.height * growth).floor();
        }
        let room = row_height(row);
        for cell in row.iter_mut().filter(|cell| parts[cell.part].grows) {
            cell.size.height = cell.size.height.max(room.min(parts[cell.part].size.height));
        }
    }
}

/// Widens the parts of a row in proportion to the room that each could use, and centers them.
fn place_row(parts: &[BoardSpec], row: &[Cell], area: Rect, placed: &mut [Option<Rect>]) {
    let gaps = (row.len() - 1) as f64;
    let extra_gap = if gaps > 0.0 { (0.3 * (area.width - row_width(row)) / gaps).min(EXTRA_GAP_MAX) } else { 0.0 };
    let spare = area.width - row_width(row) - extra_gap * gaps;
    let growth = |cell: &Cell| {
        let part = &parts[cell.part];
        let stretch = if part.grows { STRETCH_MAX } else { TEXT_STRETCH_MAX };
        part.size.width * stretch - cell.size.width
    };
    let wanted: f64 = row.iter().map(growth).sum();
    let share = (spare / wanted.max(1.0)).min(1.0);

    let mut x = area.x + (spare - share * wanted) / 2.0;
    for cell in row {
        let rect = Rect::new(x, area.y, cell.size.width + share * growth(cell), cell.size.height);
        placed[cell.part] = Some(rect);
        x = rect.right() + GAP + extra_gap;
    }
}
