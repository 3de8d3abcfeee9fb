//! Tones for those who want them: one for a turning point, another for a broken promise. Off until somebody switches them on.

use leptos::prelude::*;

use crate::app::use_app;
use crate::platform::sound::Player;
use crate::platform::{events, storage};
use crate::reactive::{Effect, RwSignal, StoredValue};

/// This browser keeps under this name that somebody wants to hear runs.
const KEPT: &str = "netsplit-sound";
/// Pitches in Hz and lengths in s.
const TURNING: [(f64, f64); 1] = [(660.0, 0.11)];
const BROKEN: [(f64, f64); 2] = [(330.0, 0.16), (220.0, 0.28)];

/// Whether there is sound; copies share it.
#[derive(Clone, Copy)]
pub struct Sound {
    pub on: RwSignal<bool>,
    /// Whether somebody has pressed anything yet: before that nothing plays.
    pressed: StoredValue<bool>,
}

impl Sound {
    /// As it was left.
    pub fn kept() -> Self {
        let on = RwSignal::new(storage::get(KEPT).is_some_and(|kept| kept == "on"));
        Self { on, pressed: StoredValue::new(false) }
    }
}

/// The switch.
#[component]
pub fn SoundSwitch() -> impl IntoView {
    let Sound { on, pressed } = expect_context();
    let switch = move |_| {
        let now = !on.get_untracked();
        pressed.set_value(true);
        storage::set(KEPT, if now { "on" } else { "off" });
        on.set(now);
    };
    view! {
        <label class="sound">
            <input type="checkbox" role="switch" prop:checked=move || on.get() on:change=switch />
            <b>"Sound"</b>
            <span>"A short tone at turning points, another when a promise is broken"</span>
        </label>
    }
    .into_any()
}

/// Plays what happens in the run that is open. It shows nothing.
#[component]
pub fn Tones() -> impl IntoView {
    let app = use_app();
    let Sound { pressed, .. } = expect_context();
    events::on_pointer_down(move |_| pressed.set_value(true)).keep();
    events::on_key_down(move |_| pressed.set_value(true)).keep();
    let player = StoredValue::new(Player::default());
    let play = move |tones: &[(f64, f64)], waits: bool| {
        if pressed.get_value() {
            player.update_value(|player| player.play(tones, waits));
        }
    };
    // Whoever has just switched it on hears that it is.
    play(&TURNING, false);
    Effect::new(move |before: Option<Option<(u32, u64, bool)>>| {
        let playground = app.playground.get()?;
        let loads = app.script_loads.get();
        let step = playground.turning_point.with(|told| told.as_ref().map_or(0, |told| told.step));
        let broken = playground.verdicts.with(|all| all.iter().any(|verdict| verdict.status == "violated"));
        // Another run begins in silence, and so does an earlier moment.
        if let Some((_, before_step, was_broken)) = before.flatten().filter(|(before, ..)| *before == loads) {
            if broken && !was_broken {
                play(&BROKEN, true);
            } else if step > before_step {
                play(&TURNING, false);
            }
        }
        Some((loads, step, broken))
    });
}
