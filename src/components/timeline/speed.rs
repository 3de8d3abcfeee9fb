//! The playback speed and its menu.

use catalog::address::SPEED_RANGE;
use lab::commands::NamedCommand;
use lab::input::json;
use leptos::prelude::*;
use view::pointer::HOVER_SPEED_MAX;

use crate::components::icons::{Glyph, Icon};
use crate::components::popover::{Closer, Popover};
use crate::components::words::speed;
use crate::playground::{Event, Playground, use_playground};
use crate::reactive::Memo;

use super::Axis;
use super::jumps::{Jumper, Jumps};

/// The speeds that have a button, in simulated seconds per real second.
const PRESETS: [f64; 7] = [0.01, 0.05, 0.1, 0.25, 0.5, 1.0, 10.0];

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

/// A button that shows the speed, and a menu with speeds and with the other ways to move in time.
#[component]
pub fn SpeedMenu(axis: Axis, jumper: Jumper) -> impl IntoView {
    let playground = use_playground();
    let text = Memo::new(move |_| {
        if playground.is_by_hand() {
            return "By hand".to_owned();
        }
        let set = if is_auto(playground) { "Auto".to_owned() } else { speed(playground.speed.get()) };
        if playground.slowed.get() { speed(HOVER_SPEED_MAX) } else { set }
    });
    let (name, label) = (Signal::derive(move || text.get()), Signal::derive(move || format!("Speed: {}", text.get())));
    let title = Signal::stored("Playback".to_owned());
    view! {
        <Popover name label title class="speed-menu menu-button">
            <Speeds />
            <div class="row even">
                <button title="Step back (←)" on:click=move |_| playground.send(Event::StepBack)>
                    <Glyph icon=Icon::StepBack />
                    "Step back"
                </button>
                <button class="step" title="Step (→)" on:click=move |_| playground.send(Event::Step(1))>
                    <Glyph icon=Icon::Step />
                    "Step"
                </button>
            </div>
            <Jumps axis jumper />
        </Popover>
    }
    .into_any()
}

/// Common speeds as buttons, and a slider for all others.
#[component]
fn Speeds() -> impl IntoView {
    let (playground, closer) = (use_playground(), expect_context::<Closer>());
    let choose_auto = move |_| {
        playground.send(Event::SetSpeed(None));
        playground.send(Event::ResumeAutomatically);
        closer.close();
    };
    let choose_by_hand = move |_| {
        if !untrack(|| playground.is_by_hand()) {
            playground.send(Event::Execute(NamedCommand::ByHand));
        }
        closer.close();
    };
    let by_hand = move || {
        (playground.lab.get().has_network() && !playground.is_recording()).then(|| {
            view! {
                <button
                    title="You choose which message arrives and which timer fires next"
                    aria-pressed=move || playground.is_by_hand().to_string()
                    on:click=choose_by_hand
                >
                    "By hand"
                </button>
            }
        })
    };
    let auto = move || {
        has_scene(playground).then(|| {
            view! {
                <button
                    title="Skips idle time and slows down at key events"
                    aria-pressed=move || (playground.auto_pace.get() && !playground.is_by_hand()).to_string()
                    on:click=choose_auto
                >
                    "Auto"
                </button>
            }
        })
    };
    let preset = move |preset: f64| {
        let is_set = move || {
            !is_auto(playground) && !playground.is_by_hand() && place_of(playground.speed.get()) == place_of(preset)
        };
        let choose = move |_| {
            playground.send(Event::SetSpeed(Some(preset)));
            playground.send(Event::ResumeAutomatically);
            closer.close();
        };
        view! { <button aria-pressed=move || is_set().to_string() on:click=choose>{speed(preset)}</button> }
    };
    let slide = move |event| {
        if let Some(place) = json::number(&event_target_value(&event)) {
            playground.send(Event::SetSpeed(Some(speed_at(place as u32))));
        }
    };
    view! {
        <div class="speeds" role="group" aria-label="Speeds">{auto}{by_hand}{PRESETS.map(preset)}</div>
        <input
            type="range"
            aria-label="Speed"
            title="Simulated seconds per second (< and >)"
            min="0"
            max=LAST
            prop:value=move || place_of(playground.speed.get())
            aria-valuetext=move || speed(playground.speed.get())
            on:input=slide
        />
    }
    .into_any()
}

/// Whether the stage shows a scene, which automatic pacing needs.
fn has_scene(playground: Playground) -> bool {
    playground.stage.with(|stage| stage.scene.is_some())
}

fn is_auto(playground: Playground) -> bool {
    playground.auto_pace.get() && has_scene(playground)
}

/// Plays twice as fast, or half as fast.
pub fn change_speed(playground: Playground, faster: bool) {
    let now = playground.speed.get_untracked();
    let next = if faster { now * 2.0 } else { now / 2.0 };
    playground.send(Event::SetSpeed(Some(next.clamp(SPEED_RANGE.0, SPEED_RANGE.1))));
}
