//! Shows the stage as a ring. `render::diagrams::ring` draws it, and each of its layers replaces its markup only when that changes.

use std::sync::Arc;

use leptos::prelude::*;
use render::diagrams::ring::{BASE_LAYER, LAYERS, WALK_LAYER};
use render::output::svg;
use render::{Figure, draw};
use view::Stage;
use view::geometry::Size;

use super::{RingState, use_ring};
use crate::components::list::For;
use crate::playground::use_playground;
use crate::reactive::Memo;

/// The ring's layers, below the links.
#[component]
pub fn RingLayer() -> impl IntoView {
    let (state, playground) = (use_ring(), use_playground());
    let size = Memo::new(move |_| playground.stage.with(Stage::size));
    let view_box = move || size.with(|Size { width, height }| format!("0 0 {width} {height}"));
    let layers =
        LAYERS.into_iter().map(|layer| if layer == WALK_LAYER { walk(state).into_any() } else { group(layer) });
    let sides = Memo::new(move |_| {
        playground.with_layout(|stage, it| svg::markup(&draw::sides(stage, it))).unwrap_or_default()
    });
    // The base is an element of its own, so that the browser does not paint it again during a drag.
    view! {
        <svg class="layer ring-sides" viewBox=view_box aria-hidden="true" inner_html=move || sides.get()></svg>
        <svg class="layer ring-below" viewBox=view_box aria-hidden="true">{group(BASE_LAYER)}</svg>
        <svg class="layer ring-art" viewBox=view_box aria-hidden="true">{layers.collect_view()}{sprites()}</svg>
    }
    .into_any()
}

fn figures(layer: &'static str) -> Memo<Arc<[Figure]>> {
    let playground = use_playground();
    Memo::new(move |_| {
        playground.with_layout(|_, it| Some(it.custom.as_ref()?.layer(layer))).flatten().unwrap_or_default()
    })
}

fn group(layer: &'static str) -> AnyView {
    let figures = figures(layer);
    view! { <g class=layer inner_html=move || figures.with(|figures| svg::markup(figures))></g> }.into_any()
}

/// The picture's sprites. The inner group moves a sprite to the origin at once, and the outer one glides it to its place.
fn sprites() -> impl IntoView {
    let playground = use_playground();
    let sprites = Memo::new(move |_| {
        playground.with_layout(|_, it| Some(it.custom.as_ref()?.sprites.clone())).flatten().unwrap_or_default()
    });
    let sprite = move |index: usize| {
        let sprite = Memo::new(move |_| sprites.with(|all| all.get(index).cloned().unwrap_or_default()));
        let shift =
            move |sign: f64| sprite.with(|it| format!("translate({}px, {}px)", sign * it.center.x, sign * it.center.y));
        view! {
            <g class="ring-sprite" style:transform=move || shift(1.0)>
                <g style:transform=move || shift(-1.0) inner_html=move || sprite.with(|it| svg::markup(&it.figures))></g>
            </g>
        }
    };
    view! { <For each=move || 0..sprites.with(Vec::len) key=|index| *index children=sprite /> }
}

/// The lookup's walk. It gets new elements when it appears and for each new key, which restarts their animation.
fn walk(state: RingState) -> impl IntoView {
    let figures = figures(WALK_LAYER);
    let line = move || match figures.get().first() {
        Some(Figure::Path { d, .. }) => Some(d.clone()),
        _ => None,
    };
    let rest = move || figures.with(|figures| svg::markup(figures.get(1..).unwrap_or_default()));
    view! {
        <For each=move || figures.with(|it| !it.is_empty()).then(|| state.key.get()) key=|key| key.clone() let:_key>
            <g class=WALK_LAYER><path pathLength="1" d=line></path><g inner_html=rest></g></g>
        </For>
    }
}
