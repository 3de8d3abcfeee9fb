//! Places the parts of the board that have no owner, in rows.

use view::scene::{Content, Lesson, Scene};

use super::essentials::{DATA_WEIGHT, PENALTY, lesson_factor};
use crate::board::SizeRange;
use crate::shapes::rect::Rect;

/// The least space between parts.
const GAP: f64 = 12.0;
/// The most that spare room adds to the space between parts.
const SPREAD: f64 = 36.0;
/// The most that a part is widened to fill its row.
const STRETCH: f64 = 1.6;
/// The same for listings and strips, whose text does not grow.
const STRETCH_FIXED: f64 = 1.3;
/// The most that a chart is made taller to fill the stage.
const GROWTH: f64 = 1.35;
/// The score for showing a part at all.
const PART_SCORE: f64 = 260.0;

/// The facts that decide a part's place.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct BoardSpec {
    pub size: SizeRange,
    pub owner: Option<usize>,
    pub is_lesson: bool,
    starts_row: bool,
    /// Whether it can use more than its full height.
    grows: bool,
}

impl BoardSpec {
    pub fn of(scene: &Scene, index: usize) -> Self {
        let part = &scene.board[index];
        Self {
            size: crate::board::size(part),
            owner: part.owner,
            is_lesson: scene.lesson == Some(Lesson::Part(index)),
            starts_row: part.starts_row,
            grows: !matches!(part.content, Content::Listing(_) | Content::Strips(_)),
        }
    }
}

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
    pub fn size(self, size: SizeRange, room: f64) -> Option<(f64, f64)> {
        let width = if matches!(self, Self::Full | Self::Low) { size.width.min(room) } else { size.width_min };
        let height = if matches!(self, Self::Full | Self::Narrow) { size.height } else { size.height_min };
        (size.width_min <= room).then_some((width, height))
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

/// Returns the arrangements that fit into `area`, down to one that drops all parts. With `fill`, the rows are spread over
/// the area. Otherwise they stand at its bottom.
pub fn choices(parts: &[BoardSpec], area: Rect, fill: bool) -> Vec<Rows> {
    let mut shown: Vec<usize> = (0..parts.len()).filter(|&index| parts[index].owner.is_none()).collect();
    let mut choices = Vec::new();
    while !shown.is_empty() {
        choices.extend(Fit::CHOICES.into_iter().filter_map(|fit| arrange(parts, &shown, fit, area, fill)));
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

/// A part with its width and height.
type Sized = (usize, (f64, f64));

fn row_width(row: &[Sized]) -> f64 {
    row.iter().map(|(_, (width, _))| width + GAP).sum::<f64>() - GAP
}

fn row_height(row: &[Sized]) -> f64 {
    row.iter().map(|(_, (_, height))| *height).fold(0.0, f64::max)
}

fn arrange(parts: &[BoardSpec], shown: &[usize], fit: Fit, area: Rect, fill: bool) -> Option<Rows> {
    let mut rows: Vec<Vec<Sized>> = Vec::new();
    for &index in shown {
        let size = fit.size(parts[index].size, area.width)?;
        match rows.last_mut().filter(|row| !parts[index].starts_row && row_width(row) + GAP + size.0 <= area.width) {
            Some(row) => row.push((index, size)),
            None => rows.push(vec![(index, size)]),
        }
    }
    let height = |rows: &[Vec<Sized>]| rows.iter().map(|row| row_height(row) + GAP).sum::<f64>() - GAP;
    if fill {
        let growth = (area.height / height(&rows)).clamp(1.0, GROWTH);
        for (_, (_, height)) in rows.iter_mut().flatten().filter(|(index, _)| parts[*index].grows) {
            *height = (*height * growth).floor();
        }
        for row in &mut rows {
            fill_row_height(parts, row);
        }
    }
    let spare = area.height - height(&rows);
    if spare < 0.0 {
        return None;
    }
    let between = if fill { (spare / (rows.len() + 1) as f64).min(SPREAD) } else { 0.0 };
    let top = area.y + if fill { (spare - between * (rows.len() - 1) as f64) / 3.0 } else { spare };
    let (mut placed, mut y) = (vec![None; parts.len()], top);
    for row in &rows {
        place_row(parts, row, Rect { y, ..area }, &mut placed);
        y += row_height(row) + GAP + between;
    }
    let weight: usize = shown.iter().map(|&index| lesson_factor(parts[index].is_lesson)).sum();
    let score = fit.score() * weight as f64 - penalty(parts, shown);
    Some(Rows { parts: placed, rest: Rect { height: top - GAP - area.y, ..area }, score })
}

/// Gives a low chart the room beside a taller part, up to its full height.
fn fill_row_height(parts: &[BoardSpec], row: &mut [Sized]) {
    let room = row_height(row);
    for (index, (_, height)) in row.iter_mut().filter(|(index, _)| parts[*index].grows) {
        *height = height.max(room.min(parts[*index].size.height));
    }
}

/// Widens the parts of a row in proportion to the room that each could use, and centers them.
fn place_row(parts: &[BoardSpec], row: &[Sized], area: Rect, placed: &mut [Option<Rect>]) {
    let gaps = (row.len() - 1) as f64;
    let spread = if gaps > 0.0 { (0.3 * (area.width - row_width(row)) / gaps).min(SPREAD) } else { 0.0 };
    let spare = area.width - row_width(row) - spread * gaps;
    let growth = |(index, (width, _)): &Sized| {
        parts[*index].size.width * if parts[*index].grows { STRETCH } else { STRETCH_FIXED } - width
    };
    let wanted: f64 = row.iter().map(growth).sum();
    let share = (spare / wanted.max(1.0)).min(1.0);
    let mut x = area.x + (spare - share * wanted) / 2.0;
    for part in row {
        let (index, (width, height)) = *part;
        let rect = Rect::new(x, area.y, width + share * growth(part), height);
        placed[index] = Some(rect);
        x = rect.right() + GAP + spread;
    }
}
