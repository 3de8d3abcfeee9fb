//! An SVG group that follows a list of figures, and replaces only the elements that change.

use leptos::prelude::*;
use leptos::svg::G;
use render::Figure;
use render::output::patch::splices;
use render::output::svg;

use crate::platform::dom;
use crate::reactive::Effect;

/// A group with one element for each figure that `draw` returns.
pub fn drawing(class: &'static str, draw: Box<dyn Fn() -> Vec<Figure>>) -> AnyView {
    let group = NodeRef::<G>::new();
    Effect::new(move |old: Option<Vec<Figure>>| {
        let Some(group) = group.get() else { return Vec::new() };
        // Leptos reuses the element when it rebuilds a view of the same type.
        if old.is_none() {
            group.set_inner_html("");
        }
        let new = draw();
        for splice in splices(&old.unwrap_or_default(), &new) {
            dom::replace_children(&group, splice.old, &svg::markup(&new[splice.new]));
        }
        new
    });
    view! { <g class=class aria-hidden="true" node_ref=group></g> }.into_any()
}
