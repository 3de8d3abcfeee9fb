//! The sequence diagram beside the stage, during delivery by hand.

use leptos::html::Div;
use leptos::prelude::*;
use render::diagrams::sequence;
use render::output::svg;
use view::geometry::Size;

use crate::platform::{dom, events};
use crate::playground::use_playground;
use crate::reactive::{Effect, Memo, RwSignal};

const ID: &str = "sequence";

/// The story so far. A long one scrolls to its end.
#[component]
pub fn SequenceDiagram() -> impl IntoView {
    let playground = use_playground();
    let frame = NodeRef::<Div>::new();
    let size = RwSignal::new(None);
    Effect::new(move |_| {
        if let Some(frame) = frame.get() {
            let measured = frame.clone();
            let measure =
                move || size.set(Some(Size::new(measured.client_width().into(), measured.client_height().into())));
            events::on_resize(&frame, measure).keep();
        }
    });

    let version = Memo::new(move |_| {
        playground.revision.track();
        (playground.story_version.get(), playground.read(session::Session::step_count))
    });
    let sheet = Memo::new(move |_| {
        version.track();
        let mut story = playground.read(session::Session::sequence);
        // The stage shows those.
        story.arrows.retain(|arrow| !arrow.is_in_flight);
        Some(sequence::draw(&story, Some(size.get()?)))
    });
    let picture = move || {
        let sheet = sheet.get()?;
        let Size { width, height } = sheet.size();
        dom::scroll_within(ID, true);
        Some(view! {
            <svg role="img" aria-label=sheet.description().to_owned() width=width height=height inner_html=svg::markup(sheet.figures())></svg>
        })
    };
    view! { <div id=ID class="sequence" role="group" aria-label="Sequence diagram" tabindex="0" node_ref=frame>{picture}</div> }
        .into_any()
}
