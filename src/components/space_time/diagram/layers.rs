//! The SVG layers of the diagram. `render` draws them.

use leptos::prelude::*;
use render::Figure;
use render::space_time::{Class, Layers};

use crate::components::drawing::drawing;
use crate::reactive::Memo;

/// The layers, from the bottom up.
pub(super) fn layers(drawn: Memo<Layers>) -> AnyView {
    let group = |class: &'static str, layer: fn(&Layers) -> &[Figure]| {
        drawing(class, Box::new(move || drawn.with(|drawn| layer(drawn).to_vec())))
    };
    view! {
        <g aria-hidden="true">
            {group("st-time", |drawn| &drawn.axis)}
            {group("st-now", |drawn| &drawn.now)}
            {group("st-cuts", |drawn| &drawn.cuts)}
            {group("st-lines", |drawn| &drawn.lines)}
            {Class::ALL.iter().map(|&class| class_path(class, drawn)).collect_view()}
            {group("st-dots", |drawn| &drawn.dots)}
            {group("st-label dim", |drawn| &drawn.dim_labels)}
            {group("st-label", |drawn| &drawn.labels)}
        </g>
    }
    .into_any()
}

/// The path of a class. It can be very long, so it is set as an attribute and not parsed as markup.
fn class_path(class: Class, drawn: Memo<Layers>) -> AnyView {
    let Figure::Path { fill, stroke, width, dash, .. } = class.figure(String::new()) else { return ().into_any() };
    let dashes = (!dash.is_empty()).then(|| dash.iter().map(f64::to_string).collect::<Vec<_>>().join(" "));
    view! {
        <path
            class=format!("fill-{} stroke-{}", fill.name(), stroke.name())
            data-shows=format!("{class:?}")
            stroke-width=width
            stroke-dasharray=dashes
            d=move || drawn.with(|drawn| drawn.paths[class as usize].clone())
        ></path>
    }
    .into_any()
}
