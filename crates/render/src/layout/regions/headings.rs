//! Finds room for the heading of each side of a partition, in a lab with quorums.

use view::Stage;
use view::side_summary::SideSummary;

use super::Regions;
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The room for a heading at the top of a box.
pub const ROOM_HEIGHT: f64 = 24.0;
/// The width of the icon before a title, with the space after it.
pub const ICON_WIDTH: f64 = 21.0;
const HEIGHT: f64 = 17.0;
/// The distance between the positions that are tried.
const GRID: f64 = 6.0;
/// With more sides than this, none gets a heading.
const SIDES_MAX: usize = 9;

/// A heading with its place.
#[derive(Clone, Debug, PartialEq)]
pub struct Heading {
    pub rect: Rect,
    pub title: String,
    pub font: Font,
    pub has_quorum: bool,
}

/// The summary of each side, or nothing if the sides get no headings.
pub fn summaries(stage: &Stage) -> Vec<SideSummary> {
    let count = if stage.sides.count() > SIDES_MAX { 0 } else { stage.sides.count() };
    (0..count).map(|side| SideSummary::of(stage, side)).filter(|it| it.has_quorum.is_some()).collect()
}

/// Places each heading as near to its box's top left corner as `taken` allows. A box without room gets none.
pub fn place(summaries: &[SideSummary], regions: &Regions, taken: &[Rect]) -> Vec<Heading> {
    let heading = |&(side, area): &(usize, Rect)| {
        let SideSummary { name, has_quorum, .. } = summaries.get(side)?;
        [(Font::NAME, 10.0), (Font::SMALL_BOLD, 4.0)].into_iter().find_map(|(font, margin)| {
            let inner = Rect::around(area.center(), area.width - 2.0 * margin, area.height - 14.0);
            let mut places = Rect::new(0.0, 0.0, ICON_WIDTH + font.width(name), HEIGHT).positions_in(inner, GRID);
            let rect = places.find(|rect| rect.grown(-1.0).is_clear_of(taken))?;
            Some(Heading { rect, title: name.clone(), font, has_quorum: (*has_quorum)? })
        })
    };
    regions.boxes.iter().filter_map(heading).collect()
}
