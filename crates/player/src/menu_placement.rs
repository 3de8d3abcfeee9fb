//! Finds the place for the menu of a selection: beside it, and clear of all nodes and their data. Lengths are in stage units.

use render::draw::details;
use render::{Figure, Layout, Rect};
use view::geometry::{Point, Size};
use view::{Link, Stage, shapes};

use crate::{Player, Selection, Side};

/// The space between a menu and anything that it must not cover.
const CLEARANCE: f64 = 6.0;
/// The greatest distance at which a menu still counts as beside its selection.
const DISTANCE_MAX: f64 = 220.0;
/// The same for a link, whose menu would otherwise seem to belong to another link.
const LINK_DISTANCE_MAX: f64 = 36.0;
/// The spacing of the places that are tried.
const GRID: f64 = 8.0;
/// The number of points that stand for a link.
const LINK_SAMPLES: u32 = 16;
/// The cost of covering one such point, as the extra distance from the selection that would be as bad.
const COVERED_SAMPLE_COST: f64 = 12.0;
/// The weight of the distance between the centers, which aligns a menu with its selection.
const OFF_CENTER_WEIGHT: f64 = 0.2;

/// A free place for a menu.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Place {
    pub rect: Rect,
    /// Lower is better: nearer to the selection, and over fewer links.
    pub cost: f64,
}

/// The visible part of the stage around the player's selection.
pub struct Surroundings<'a> {
    stage: &'a Stage,
    layout: &'a Layout,
    selection: &'a Selection,
    anchor: Rect,
    bounds: Rect,
}

impl<'a> Surroundings<'a> {
    /// Returns `None` if nothing is selected, or the selection is not drawn.
    pub fn new(player: &'a Player, bounds: Rect) -> Option<Self> {
        let run = player.run(Side::First);
        let layout = run.layout()?;
        let selection = player.display().selected.as_ref()?;
        Some(Self { stage: run.stage(), layout, selection, anchor: anchor(player, selection, layout)?, bounds })
    }

    /// Whether a menu that is shown may stay where it is. It does until a node needs the room or the selection has moved away.
    pub fn keeps(&self, menu: Rect) -> bool {
        self.bounds.encloses(&menu)
            && distance(&menu, &self.anchor) <= self.distance_max()
            && !self.stage.shown_nodes().any(|node| self.layout.slot(node).intersects(&menu))
    }

    /// The best free place for a menu of this size. A menu that is shown, with its top left corner at `from`, moves little.
    pub fn find_place(&self, Size { width, height }: Size, from: Option<Point>) -> Option<Place> {
        let taken = self.taken();
        let shown_links = self.stage.links.iter().filter(|link| self.stage.shows_link(link));
        let link_samples: Vec<Point> = shown_links.flat_map(|link| samples(self.stage, link)).collect();

        let mut best: Option<Place> = None;
        for rect in Rect::new(0.0, 0.0, width, height).positions_in(self.bounds.grown(-CLEARANCE), GRID) {
            let to_anchor = distance(&rect, &self.anchor);
            let moved = from.map_or(0.0, |corner| corner.distance(Point::new(rect.x, rect.y)));
            let base_cost = to_anchor + moved + OFF_CENTER_WEIGHT * rect.center().distance(self.anchor.center());
            let least_cost = best.map_or(f64::INFINITY, |place| place.cost);
            if to_anchor > self.distance_max() || base_cost >= least_cost || taken.iter().any(|it| it.intersects(&rect))
            {
                continue;
            }

            let covered = link_samples.iter().filter(|spot| rect.contains(**spot)).count();
            let cost = base_cost + COVERED_SAMPLE_COST * covered as f64;
            if cost < least_cost {
                best = Some(Place { rect, cost });
            }
        }
        best
    }

    const fn distance_max(&self) -> f64 {
        if matches!(self.selection, Selection::Link(..)) { LINK_DISTANCE_MAX } else { DISTANCE_MAX }
    }

    /// The nodes with their data, the selection, and the plate with a selected node's details.
    fn taken(&self) -> Vec<Rect> {
        let mut taken = self.layout.taken();
        taken.push(self.anchor);
        if let Some(link) = selected_link(self.stage, self.selection) {
            taken.extend(samples(self.stage, link).map(|spot| Rect::around(spot, 0.0, 0.0)));
        }
        if let Some(node) = self.selection.node_on(self.stage) {
            let plate = details::plate(self.stage, self.layout, node);
            taken.extend(plate.iter().filter_map(Figure::text_box).map(|line| line.grown(CLEARANCE)));
        }
        taken.iter().map(|rect| rect.grown(CLEARANCE)).collect()
    }
}

/// The box of a node or a message, or that of the cut mark in the middle of a link.
fn anchor(player: &Player, selection: &Selection, layout: &Layout) -> Option<Rect> {
    let stage = player.run(Side::First).stage();
    match selection {
        Selection::Node(_) => Some(layout.slot(selection.node_on(stage)?)),
        Selection::Message(id) => player.message_bounds(Side::First, id),
        Selection::Site(site) => Some(layout.sites().get(*site)?.title()),
        Selection::SiteLink(a, b) => Some(layout.site_links().iter().find(|link| link.ends == (*a, *b))?.label),
        Selection::Link(..) => {
            let link = selected_link(stage, selection)?;
            Some(Rect::around(shapes::point_on_link(stage, (link.a, link.b), 0.5), 18.0, 18.0))
        }
    }
}

fn selected_link<'a>(stage: &'a Stage, selection: &Selection) -> Option<&'a Link> {
    let Selection::Link(a, b) = selection else { return None };
    stage.links.iter().find(|link| stage.nodes[link.a].id == *a && stage.nodes[link.b].id == *b)
}

fn samples(stage: &Stage, link: &Link) -> impl Iterator<Item = Point> + use<> {
    let route = shapes::route(stage, link.a, link.b);
    (0..LINK_SAMPLES).map(move |index| shapes::along(&route, (f64::from(index) + 0.5) / f64::from(LINK_SAMPLES)))
}

/// The shortest distance between two rectangles.
fn distance(a: &Rect, b: &Rect) -> f64 {
    let gaps = a.gaps(b);
    gaps.width.max(0.0).hypot(gaps.height.max(0.0))
}
