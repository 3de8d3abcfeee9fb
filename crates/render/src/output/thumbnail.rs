//! Thumbnails: a stage without the labels of its messages, cropped to the part that shows its idea.

use view::Stage;

use crate::diagrams::ring::{BASE_LAYER, Frame};
use crate::layout::reveal::Reveal;
use crate::layout::{Layout, Viewport, groups};
use crate::shapes::rect::Rect;

/// The room around the nodes, for tokens and the outlines of groups, in stage units.
const NODE_MARGIN: f64 = 14.0;
/// The least height and area at which parts of the board make a picture by themselves, in stage units.
const HEIGHT_MIN: f64 = 160.0;
const AREA_MIN: f64 = 90_000.0;

/// The viewport that a thumbnail is laid out for.
#[must_use]
pub fn viewport() -> Viewport {
    Viewport::new(760.0, 520.0)
}

/// Turns labeled messages into dots.
pub fn remove_labels(stage: &mut Stage) {
    for message in &mut stage.messages {
        message.label = None;
    }
    for loss in &mut stage.losses {
        loss.label = None;
    }
}

/// Leaves only the band, the keys and the servers of a ring.
pub fn simplify_ring(layout: &mut Layout, reveal: &Reveal) {
    if let Some(ring) = layout.custom.as_mut().filter(|it| !it.layer(BASE_LAYER).is_empty()) {
        ring.layers.retain(|(name, _)| [BASE_LAYER, "ring-keys"].contains(name));
        for (figures, seat) in ring.nodes.iter_mut().zip(&layout.plan.seats) {
            if !ring_area(reveal).contains(seat.body.center()) {
                figures.clear();
            }
        }
    }
}

fn ring_area(reveal: &Reveal) -> Rect {
    let Frame { center, radius, band, .. } = Frame::new(viewport(), reveal);
    Rect::around(center, 0.0, 0.0).grown(radius + band + NODE_MARGIN)
}

/// The part to show, in stage units: the ring, the first parts of the board, or else the nodes with their data.
#[must_use]
pub fn focus(stage: &Stage, layout: &Layout, reveal: &Reveal) -> Rect {
    let plan = &layout.plan;
    if layout.custom.is_some() && stage.overlay().is_none() {
        return ring_area(reveal);
    }
    let Some(scene) = &stage.scene else { return plan.bounds };
    if scene.board.first().is_some_and(|part| part.owner.is_none()) {
        let mut area: Option<Rect> = None;
        for part in plan.board.iter().flatten().map(|part| part.grown(4.0)) {
            let all = *area.insert(area.map_or(part, |area| area.union(&part)));
            if all.height >= HEIGHT_MIN && all.width * all.height >= AREA_MIN {
                return all;
            }
        }
        return plan.bounds;
    }
    if plan.regions.is_some() {
        return plan.bounds;
    }
    let nodes = (0..plan.seats.len()).map(|node| layout.extent(node));
    let group_labels = groups::place(plan, scene).into_iter().map(|group| group.label);
    nodes.chain(group_labels).reduce(|all, rect| all.union(&rect)).map_or(plan.bounds, |all| all.grown(NODE_MARGIN))
}

/// Crops a standalone picture. `scale` is the number of its pixels per unit of `area`.
#[must_use]
pub fn crop(picture: &str, area: Rect, scale: f64) -> String {
    let [x, y, width, height] = [area.x, area.y, area.width, area.height].map(|it| (it * scale).round());
    let size = format!("width=\"{width}\" height=\"{height}\"");
    // The inner element clips the picture even where the outer one gets other proportions.
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" {size}>\
         <svg viewBox=\"{x} {y} {width} {height}\" {size}>\n{picture}</svg></svg>\n"
    )
}
