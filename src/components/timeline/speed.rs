//! How fast it plays.

use catalog::address::SPEED_RANGE;
use lab::json;
use leptos::prelude::*;
use view::hand::SLOWEST;

use crate::components::words::speed;
use crate::playground::{Playground, use_playground};

/// The slider's marks within a tenfold: about a quarter more from each to the next.
const MARKS: [f64; 10] = [1.0, 1.25, 1.6, 2.0, 2.5, 3.2, 4.0, 5.0, 6.4, 8.0];
/// From the slowest speed to as fast as it goes it is a thousandfold, twice: what a frame may cost is limited before that.
const LAST: u32 = 60;

/// The speed at a place of the slider, in simulated seconds per real second.
fn speed_at(place: u32) -> f64 {
    MARKS[place as usize % 10] * 10_f64.powi(place as i32 / 10) * SPEED_RANGE.0
}

/// The place that comes next to a speed.
fn place_of(speed: f64) -> u32 {
    (0..LAST).take_while(|&place| speed_at(place) * 1.12 < speed).count() as u32
}

/// How fast it plays, and how fast it was set to play while a hand slows it.
#[component]
pub fn Speed() -> impl IntoView {
    let playground = use_playground();
    let words = move || {
        let set = speed(playground.speed.get());
        if playground.slowed.get() { format!("{}, was {}", speed(SLOWEST), set.trim_end_matches('×')) } else { set }
    };
    let change = move |event| {
        if let Some(place) = json::number(&event_target_value(&event)) {
            playground.speed.set(speed_at(place as u32));
        }
    };
    view! {
        <div class="speed" title="Simulated seconds per second (< and >)">
            <span aria-hidden="true">{words}</span>
            <input
                type="range"
                aria-label="Speed"
                min="0"
                max=LAST
                prop:value=move || place_of(playground.speed.get())
                aria-valuetext=move || speed(playground.speed.get())
                on:input=change
            />
        </div>
    }
    .into_any()
}

/// Plays twice as fast, or half as fast.
pub fn change_speed(playground: Playground, faster: bool) {
    let now = playground.speed.get_untracked();
    let next = if faster { now * 2.0 } else { now / 2.0 };
    playground.speed.set(next.clamp(SPEED_RANGE.0, SPEED_RANGE.1));
}
