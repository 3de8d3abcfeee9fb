//! A preview of another branch at the same moment, beside the nodes that differ there.

use leptos::prelude::*;
use player::node_difference;
use view::geometry::Size;
use view::placement::Outline;
use view::shapes;
use view::{Node, Stage};

use crate::playground::use_playground;

use super::Fit;

/// The nodes of the other branch.
#[component]
pub fn Ghosts() -> impl IntoView {
    let playground = use_playground();
    let fit = expect_context::<Fit>();
    let tags = move |ghost: &Stage, stage: &Stage| {
        let tag_of = |index: usize| {
            let difference = node_difference(ghost, index, stage)?;
            let node = stage.nodes.iter().find(|node| node.id == ghost.nodes[index].id)?;
            Some(tag(node, difference, stage.size(), fit.text_scale()))
        };
        (0..ghost.nodes.len()).filter_map(tag_of).collect_view()
    };
    let ghosts = move || {
        playground.branch_preview.with(|ghost| ghost.as_ref().map(|it| playground.stage.with(|stage| tags(it, stage))))
    };
    view! { <g class="ghosts" aria-hidden="true">{ghosts}</g> }.into_any()
}

/// A dashed tag on the lower edge of a node in a scene.
fn tag(node: &Node, words: String, Size { width, height }: Size, text_scale: f64) -> AnyView {
    let below = match node.outline {
        Some(Outline::Card(_, half_height)) => half_height,
        _ => shapes::radius(node),
    };
    let half = (3.7 * words.chars().count() as f64 + 9.0) * text_scale;
    let x = f64::from(node.position.x).min(width - half).max(half);
    let y = (f64::from(node.position.y) + below + 6.0).min(height - 12.0);
    view! {
        <g class="ghost" transform=format!("translate({x} {y})")>
            <rect class="ghost-tag" x=-half y="-11" width=2.0 * half height="22" rx="6"></rect>
            <text y="4.5" text-anchor="middle">{words}</text>
        </g>
    }
    .into_any()
}
