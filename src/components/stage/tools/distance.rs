//! The switch that makes a link's latency grow with its length, in runs whose drags do not change latency by themselves.

use lab::input::params::DISTANCE;
use leptos::prelude::*;
use view::Picture;

use crate::components::icons::{Glyph, Icon};
use crate::playground::{Event, Playground, use_playground};
use crate::reactive::Memo;

/// Whether the open run has the switch. Tracks the run.
pub fn exists(playground: Playground) -> bool {
    playground.lab.get().params.iter().any(|param| param.key == DISTANCE.key)
        && playground.read(|session| !session.has_drag_latency() && session.sites().is_empty())
}

/// Whether the switch is offered below the stage, which it is once a node has been dragged. Tracks the stage.
pub fn is_offered(playground: Playground) -> bool {
    exists(playground)
        && playground.picture.get() == Picture::Network
        && playground.stage.with(|stage| stage.nodes.iter().any(|node| node.moved))
}

/// Switches whether a link's latency grows with its length.
#[component]
pub fn DistanceSwitch() -> impl IntoView {
    let playground = use_playground();
    let on = Memo::new(move |_| {
        playground.revision.track();
        playground.read(|session| session.distance_us() > 0)
    });
    view! {
        <button
            class="wide"
            title="Distance is latency: longer links are slower"
            data-control="distance"
            aria-pressed=move || on.get().to_string()
            on:click=move |_| playground.send(Event::CountDistance(!on.get_untracked()))
        >
            <Glyph icon=Icon::Ruler />
            <span>"Distance is latency"</span>
        </button>
    }
    .into_any()
}
