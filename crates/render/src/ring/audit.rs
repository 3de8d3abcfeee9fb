//! Finds the essential parts that a drawn ring lacks.

use view::Stage;
use view::lens::ring::{Ring, grouped};

use super::tally::Tally;
use super::{Frame, keys};
use crate::figure::Figure;
use crate::layout::{Layout, Viewport};

/// The least diameter of the ring, as a share of the stage's shorter side.
const DIAMETER_MIN: f64 = 0.55;
/// With more servers, one is part of a crowd, and needs neither its name nor its count.
const NAMED_MAX: usize = 8;

/// Returns one sentence for each essential part that is missing: the names, the lookup, the keys per server and the keys that
/// moved. `layout` must be that of `ring` without any input.
#[must_use]
pub fn missing(stage: &Stage, ring: &Ring, layout: &Layout, viewport: Viewport) -> Vec<String> {
    let Some(picture) = &layout.custom else { return vec!["the ring is missing".to_owned()] };
    let (frame, tally) = (Frame::new(viewport), Tally::new(ring, ring.planned()));
    let layer = |name| texts(&picture.layer(name));
    let mut missing = Vec::new();
    let mut need = |is_there: bool, what: &str| {
        if !is_there {
            missing.push(format!("{what} is missing"));
        }
    };
    need(2.0 * frame.radius >= DIAMETER_MIN * frame.bounds.width.min(frame.bounds.height), "room for the ring");

    let loads = tally.loads(ring, ring.planned());
    if loads.len() <= NAMED_MAX {
        for (index, (node, figures)) in stage.nodes.iter().zip(&picture.nodes).enumerate() {
            need(texts(figures).iter().any(|text| text == stage.name(index)), &format!("the name of {}", node.id));
        }
        let card = layer("ring-loads");
        for load in &loads {
            let name = stage.renames.name(&ring.servers[load.server].name);
            let is_shown = card.windows(2).any(|pair| pair[0] == name && pair[1] == grouped(load.keys));
            need(is_shown, &format!("the key count of {name}"));
        }
    }

    let (key, hub) = (ring.looked_up(), layer("ring-hub"));
    need(hub.contains(&key.name), "the key that is looked up");
    if let Some(&owner) = key.newest().first() {
        let answer = format!(": {}", stage.renames.name(&ring.servers[owner].name));
        need(hub.iter().any(|text| text.ends_with(&answer)), "the key's owner");
    }
    if keys::has_dots(ring) {
        need(layer("ring-names").contains(&key.name), "the name at the key's dot");
    }

    let moved = tally.keys.iter().filter(|key| key.moves()).count();
    let figure = if tally.heading(ring).is_some() { tally.fraction(moved) } else { "–".to_owned() };
    let card = layer("ring-moves");
    need(card.windows(2).any(|pair| !pair[0].is_empty() && pair[1] == figure), "the count of moved keys");
    missing
}

fn texts(figures: &[Figure]) -> Vec<String> {
    let text = |figure: &Figure| if let Figure::Text { text, .. } = figure { Some(text.clone()) } else { None };
    figures.iter().filter_map(text).collect()
}
