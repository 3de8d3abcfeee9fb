//! The buttons that play and step, and the current time.

use leptos::prelude::*;
use view::seconds;

use super::icons::{Glyph, Icon};
use crate::playground::{Event, use_playground};

/// The buttons, and the time.
#[component]
pub fn PlayButtons(
    /// Leaves Reset and Step back to the speed menu, unless a tour highlights them.
    #[prop(optional)]
    compact: bool,
) -> impl IntoView {
    let playground = use_playground();
    let playing = playground.playing;
    let shows = move |control: &str| !compact || playground.is_highlighted(control);
    let reset = move || {
        shows("reset").then(|| {
            view! {
                <button class="square" aria-label="Reset" title="Reset: the same run from the start" on:click=move |_| playground.send(Event::Reset)>
                    <Glyph icon=Icon::Reset />
                </button>
            }
        })
    };
    let step_back = move || {
        shows("step-back").then(|| {
            view! {
                <button class="square" aria-label="Step back" title="Step back (←)" on:click=move |_| playground.send(Event::StepBack)>
                    <Glyph icon=Icon::StepBack />
                </button>
            }
        })
    };
    view! {
        {reset}
        {step_back}
        <button
            class="primary round"
            aria-label=move || if playing.get() { "Pause" } else { "Play" }
            title="Play or pause (space)"
            on:click=move |_| playground.send(Event::TogglePlay)
        >
            {move || if playing.get() { view! { <Glyph icon=Icon::Pause /> } } else { view! { <Glyph icon=Icon::Play /> } }}
        </button>
        <button class="square" aria-label="Step" title="Step (→)" on:click=move |_| playground.send(Event::Step(1))>
            <Glyph icon=Icon::Step />
        </button>
        <output class="time">{move || seconds(playground.time_us.get())}</output>
    }
    .into_any()
}
