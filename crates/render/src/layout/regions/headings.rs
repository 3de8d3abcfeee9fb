//! Finds room for the heading of each region, and for the labels of clients that reach several sides.

use view::Stage;
use view::geometry::{Spot, encloses, evenly_spaced};
use view::shapes;
use view::side_summary::SideSummary;

use super::super::plan::Plan;
use super::Regions;
use crate::rect::Rect;
use crate::text::Font;

pub const LINE_HEIGHT: f64 = 19.0;
/// The width of the icon before a title, with the space after it.
pub const ICON_WIDTH: f64 = 22.0;
/// The distance between the positions that are tried.
const GRID: f64 = 6.0;
/// With more sides than this, none gets a heading.
const SIDES_MAX: usize = 9;
/// The most links that headings keep clear of.
const LINKS_MAX: usize = 40;

/// A heading with its place.
#[derive(Clone, Debug, PartialEq)]
pub struct Heading {
    pub rect: Rect,
    pub title: String,
    pub font: Font,
    /// The second line, which may be empty.
    pub text: &'static str,
    /// Selects the icon, if there is one.
    pub has_quorum: Option<bool>,
}

impl Heading {
    fn new(title: String, font: Font, text: &'static str, has_quorum: Option<bool>) -> Self {
        let icon_width = if has_quorum.is_some() { ICON_WIDTH } else { 0.0 };
        let width = icon_width + font.width(&title).max(Font::SMALL.width(text));
        let lines = if text.is_empty() { 1.0 } else { 2.0 };
        Self { rect: Rect::new(0.0, 0.0, width, lines * LINE_HEIGHT), title, font, text, has_quorum }
    }

    /// The ways to head a side from longest to shortest, each with the space that it needs around it.
    fn choices(summary: &SideSummary) -> [(Self, f64); 4] {
        let SideSummary { name, size, text, has_quorum } = summary;
        let shortest = if has_quorum.is_some() { size.trim_end_matches(" reachable") } else { name };
        [
            (Self::new(summary.title(), Font::NAME, text, *has_quorum), 8.0),
            (Self::new(summary.title(), Font::SMALL_BOLD, "", *has_quorum), 2.0),
            (Self::new(name.clone(), Font::SMALL_BOLD, "", *has_quorum), 0.0),
            (Self::new(shortest.to_owned(), Font::SMALL_BOLD, "", *has_quorum), 0.0),
        ]
    }
}

/// Places the headings clear of everything in `taken`. A region without room gets none.
pub fn place(stage: &Stage, plan: &Plan, regions: &Regions, mut taken: Vec<Rect>) -> Vec<Heading> {
    let mut headings = Vec::new();
    if stage.sides.count() > SIDES_MAX {
        return headings;
    }
    let links = link_points(stage);
    for (side, outlines) in regions.outlines.iter().enumerate() {
        let choices = Heading::choices(&SideSummary::of(stage, side));
        let has_member =
            |outline: &&Vec<Spot>| stage.sides.members(side).any(|it| encloses(outline, plan.seats[it].body.center()));
        for outline in outlines.iter().filter(has_member) {
            let corners = outline.iter().map(|&point| Rect::around(point, 0.0, 0.0));
            let extent = corners.reduce(|all, it| all.union(&it)).unwrap_or_default();
            let fits =
                |rect: &Rect| is_free(rect, &taken) && regions.holds(side, *rect) && encloses(outline, rect.center());
            let place_clear_of = |links: &[Spot]| {
                choices.iter().find_map(|(heading, margin)| {
                    let mut places = heading.rect.grown(*margin).positions_in(extent.grown(-margin / 2.0), GRID);
                    let rect = places.find(|rect| fits(rect) && !links.iter().any(|&point| rect.contains(point)))?;
                    Some(Heading { rect: rect.grown(-margin), ..heading.clone() })
                })
            };
            let heading = place_clear_of(&links).or_else(|| place_clear_of(&[]));
            taken.extend(heading.as_ref().map(|it| it.rect));
            headings.extend(heading);
        }
    }
    let title = if stage.sides.count() == 2 { "Reaches both sides" } else { "Reaches several sides" };
    for slot in stage.sides.bridges().map(|node| plan.seats[node].slot()) {
        let label = Heading::new(title.to_owned(), Font::SMALL, "", None);
        let at = |y| Rect::around((slot.center().0, y), label.rect.width, 16.0).within(&plan.nodes_area);
        // The room for a token above a card is usually empty, and lies within the untinted margin.
        let mut places = [slot.y + 8.0, slot.y - 9.0, slot.bottom() + 9.0].map(at).into_iter();
        if let Some(rect) = places.find(|rect| is_free(rect, &taken)) {
            taken.push(rect);
            headings.push(Heading { rect, ..label });
        }
    }
    headings
}

/// Points along the links within the sides. Unused links count too, so that a heading need not move when one comes into use.
fn link_points(stage: &Stage) -> Vec<Spot> {
    let links = stage.links.iter().filter(|link| !stage.sides.separate(link.a, link.b)).take(LINKS_MAX);
    links.flat_map(|link| evenly_spaced(&shapes::route(stage, link.a, link.b), 24)).collect()
}

fn is_free(rect: &Rect, taken: &[Rect]) -> bool {
    !taken.iter().any(|room| room.intersects(rect))
}
