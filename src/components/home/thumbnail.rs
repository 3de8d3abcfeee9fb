//! A lab's thumbnail: the still of its starter story, which plays on hover or focus.

use leptos::html::{Canvas, Span};
use leptos::prelude::*;
use leptos::task::spawn_local;
use session::{LabListing, Run};

use crate::app::use_app;
use crate::platform::canvas::Painter;
use crate::platform::{events, hooks, media};
use crate::reactive::{Effect, RwSignal, StoredValue};

/// Shows the still of a lab's starter story, and moves while `active` is set.
///
/// The published site has files for the still and the animation, so browsing the catalog loads no lab's code. A single file has only the still.
#[component]
pub fn Thumbnail(lab: &'static LabListing, active: RwSignal<bool>) -> impl IntoView {
    let app = use_app();
    let frame = NodeRef::<Span>::new();
    let seen = RwSignal::new(false);
    Effect::new(move |_| {
        let Some(frame) = frame.get() else { return };
        let watch = events::on_visibility_change(&frame, move |visible| {
            if visible && !seen.get_untracked() {
                seen.set(true);
            }
        });
        watch.keep();
    });

    let still = move || {
        app.theme_version.track();
        let file = if seen.get() { hooks::card_picture(lab.card.id) } else { None };
        file.map(|file| view! { <img alt="" src=file /> })
    };
    let has_story = hooks::has_card_pictures() && hooks::has_articles();
    let canvas = (!hooks::has_card_pictures()).then(|| opening(lab, seen));
    let story = move || (has_story && active.get() && !media::prefers_reduced_motion()).then(|| story(lab));
    view! { <span class="thumbnail" aria-hidden="true" node_ref=frame>{still}{canvas}</span>{story} }.into_any()
}

/// The animation from the lab's page; see `xtask/src/site/starters.mjs`. It stays hidden if the download fails.
fn story(lab: &LabListing) -> AnyView {
    let file = format!("labs/{}/starter.svg", lab.card.id);
    view! { <img class="starter" alt="" src=file on:load=|event| events::add_class(&event, "loaded") /> }.into_any()
}

/// A canvas with a lab's opening, for a draft, which has no picture files.
fn opening(lab: &'static LabListing, seen: RwSignal<bool>) -> AnyView {
    let app = use_app();
    let canvas = NodeRef::<Canvas>::new();
    let painted = RwSignal::new(false);

    let requested = StoredValue::new(false);
    Effect::new(move |_| {
        // The live lab at the top of the page loads first.
        if !seen.get() || requested.get_value() || app.playground.with(Option::is_none) {
            return;
        }
        let Some(canvas) = canvas.get() else { return };
        requested.set_value(true);
        spawn_local(async move {
            if app.loader.load_lab(lab).await.is_ok() && !requested.is_disposed() {
                painted.set(Painter::new(canvas).and_then(|painter| paint_opening(lab, painter)).is_some());
            }
        });
    });
    view! { <canvas node_ref=canvas class:painted=move || painted.get()></canvas> }.into_any()
}

fn paint_opening(lab: &'static LabListing, mut painter: Painter) -> Option<()> {
    let mut session = Run::of_opening(lab.entry().ok()?).ok()?.open().ok()?;
    session.go_to_opening();
    painter.draw_thumbnail(session.stage(), session.time_us() as f64);
    Some(())
}
