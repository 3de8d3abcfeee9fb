//! The buttons that play and step, and the current time.

use leptos::prelude::*;
use view::seconds;

use super::icons::{Glyph, Icon};
use crate::playground::{Event, use_playground};

/// Play, Step and the time. Reset and Step back are in menus, unless a tour highlights them.
#[component]
pub fn PlayButtons() -> impl IntoView {
    let playground = use_playground();
    let playing = playground.playing;
    let if_highlighted = move |control: &'static str, name: &'static str, icon: Icon, event: fn() -> Event| {
        let button = move || view! { <button class="square" aria-label=name title=name on:click=move |_| playground.send(event())><Glyph icon /></button> };
        move || playground.is_highlighted(control).then(button)
    };
    view! {
        {if_highlighted("reset", "Reset", Icon::Reset, || Event::Reset)}
        {if_highlighted("step-back", "Step back", Icon::StepBack, || Event::StepBack)}
        <button
            class="primary round"
            aria-label=move || if playing.get() { "Pause" } else { "Play" }
            title="Play or pause (space)"
            on:click=move |_| playground.send(Event::TogglePlay)
        >
            {move || if playing.get() { view! { <Glyph icon=Icon::Pause /> } } else { view! { <Glyph icon=Icon::Play /> } }}
        </button>
        <button class="square step" aria-label="Step" title="Step (→)" on:click=move |_| playground.send(Event::Step(1))>
            <Glyph icon=Icon::Step />
        </button>
        <output class="time">{move || seconds(playground.time_us.get())}</output>
    }
    .into_any()
}
