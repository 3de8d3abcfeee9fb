//! The bar under the home page's live lab.

use leptos::html::Input;
use leptos::prelude::*;
use view::seconds;

use crate::app::use_router;
use crate::components::play::PlayButtons;
use crate::platform::events;
use crate::playground::{Event, use_playground};
use crate::reactive::Effect;

/// The most sentences, and the most messages in flight, that screen readers get.
const HEARD_MAX: usize = 60;

/// The time slider grows in steps of this many µs.
const SLIDER_US: u64 = 2_000_000;

/// Playback controls and a link to the full lab.
#[component]
pub fn HeroBar() -> impl IntoView {
    let (playground, router) = (use_playground(), use_router());
    let slider = NodeRef::<Input>::new();
    // The end before the value, which it would otherwise cut off.
    Effect::new(move |_| {
        if let Some(slider) = slider.get() {
            slider.set_max(&(playground.explored_us.get() / SLIDER_US * SLIDER_US + SLIDER_US).to_string());
            slider.set_value(&playground.time_us.get().to_string());
        }
    });
    let seek = move |event| {
        if let Ok(time_us) = event_target_value(&event).parse::<u64>() {
            playground.send(Event::Seek(time_us));
        }
    };
    view! {
        <footer class="hero-bar">
            <div class="transport">
                <PlayButtons />
            </div>
            <input
                node_ref=slider
                type="range"
                aria-label="Time"
                step="1000"
                aria-valuetext=move || seconds(playground.time_us.get())
                on:input=seek
            />
            <a
                class="open-lab"
                title="The same run, with its timeline, checks and story"
                href=move || router.href(Some(playground.lab.get().id))
                on:click=move |event| {
                    if events::is_plain_click(&event) {
                        event.prevent_default();
                        router.enter_lab(playground.lab.get_untracked().id);
                    }
                }
            >
                "Open the lab"
            </a>
            <Heard />
        </footer>
    }
    .into_any()
}

/// The live lab's narration and messages in flight, for screen readers.
#[component]
fn Heard() -> impl IntoView {
    let playground = use_playground();
    let item = |text: String| view! { <li>{text}</li> }.into_any();
    let told = move || {
        playground.log.with(|log| log.iter().rev().take(HEARD_MAX).map(|told| item(told.text.clone())).collect_view())
    };
    let flying = move || {
        playground.revision.track();
        playground.stage.with_untracked(|stage| {
            let name = |node: usize| &stage.nodes[node].id;
            let way =
                |message: &view::Message| format!("{} → {}, {}", name(message.from), name(message.to), message.kind);
            stage.messages.iter().take(HEARD_MAX).map(|message| item(way(message))).collect_view()
        })
    };
    view! {
        <div class="unseen">
            <div role="log" aria-live="off" aria-label="What happened">
                <ul>{told}</ul>
            </div>
            <ul aria-label="Messages in flight">{flying}</ul>
        </div>
    }
    .into_any()
}
