//! The sliders, switches and menus for a scene's key settings.

use lab::input::params::{ParamInfo, Setting, Shape};
use lab::narration::commands::percent;
use leptos::prelude::*;
use view::Picture;
use view::scene::Control;

use crate::app::{use_app, use_router};
use crate::components::ring::RingView;
use crate::platform::timers;
use crate::playground::{Event, use_playground};
use crate::reactive::{Memo, RwSignal, StoredValue};

/// A slider's value is applied when it is released, or after it has rested for this long, in ms.
const REST_MS: f64 = 400.0;

/// The controls that the scene lists, or those that a challenge allows. A tour's step has them only if its task needs them.
#[component]
pub fn LiveControls() -> impl IntoView {
    let (app, playground, tours) = (use_app(), use_playground(), use_router().tours());
    let has_ring = Memo::new(move |_| playground.lab.get().opening.picture == Picture::Ring && !app.in_challenge());
    let has_lookup = Memo::new(move |_| {
        tours.step.with(Option::is_none) && playground.stage.with(|stage| stage.overlay().is_some())
    });
    let controls = Memo::new(move |_| {
        let params = playground.lab.get().params;
        // Each control follows its value by itself, so that a change does not replace it under the pointer.
        let with_param = |control: &Control| {
            Some((Control { value: None, ..*control }, params.iter().find(|param| param.key == control.key)?))
        };
        let is_offered = |control: &&Control| playground.offers_setting(control.key);
        let with_params = |all: &[Control]| all.iter().filter(is_offered).filter_map(with_param).collect::<Vec<_>>();
        match app.attempt.get() {
            Some(attempt) => with_params(&attempt.challenge.controls),
            None if tours.step.with(|step| step.as_ref().is_some_and(|step| !step.uses_settings)) => Vec::new(),
            None => playground.with_scene(|scene| with_params(&scene.controls)).unwrap_or_default(),
        }
    });

    move || {
        let controls: Vec<(Control, &'static ParamInfo)> = controls.get();
        (!controls.is_empty() || has_lookup.get()).then(|| {
            let controls = controls.into_iter().map(|(control, param)| live_control(control, param)).collect_view();
            view! { <div class="live-controls" role="group" aria-label="Key settings">{move || has_ring.get().then(|| RingView::VnodeSlider.show())}{move || has_lookup.get().then(|| RingView::LookupField.show())}{controls}</div> }
        })
    }
}

fn live_control(control: Control, param: &'static ParamInfo) -> AnyView {
    let playground = use_playground();
    let setting = Memo::new(move |_| {
        let in_force = playground.with_scene(|scene| scene.controls.iter().find(|it| it.key == control.key)?.value);
        in_force.flatten().map_or_else(|| playground.setting(param), Setting::number)
    });
    let choose = move |index: u64| playground.send(Event::ChangeSetting { param, setting: Setting::number(index) });
    let input = match param.shape {
        Shape::Number | Shape::Range => slider(control, param, setting),
        Shape::Switch => view! {
            <input
                type="checkbox"
                role="switch"
                prop:checked=move || setting.get().low != 0
                on:change=move |event| choose(event_target_checked(&event).into())
            />
        }
        .into_any(),
        Shape::Choice(choices) => {
            let option = |(index, (_, title)): (u64, &(&str, &'static str))| {
                view! { <option value=index.to_string() prop:selected=move || setting.get().low == index>{*title}</option> }
            };
            let on_change = move |event| choose(event_target_value(&event).parse().unwrap_or_default());
            view! { <select aria-label=control.label on:change=on_change>{(0..).zip(choices).map(option).collect_view()}</select> }
                .into_any()
        }
    };
    let help = playground.lab.get_untracked().setting_help(param);
    let title = if param.live { help.to_owned() } else { format!("{help} (Restarts the run.)") };
    view! { <label title=title><span>{move || playground.renamed(control.label)}</span>{input}</label> }.into_any()
}

fn slider(control: Control, param: &'static ParamInfo, setting: Memo<Setting>) -> AnyView {
    let playground = use_playground();
    // The value under the thumb, until it is applied.
    let draft = RwSignal::new(None::<Setting>);
    let moves = StoredValue::new(0_u32);
    let shown = move || draft.get().unwrap_or_else(|| setting.get());

    let apply = move || {
        let Some(value) = draft.get_untracked() else { return };
        draft.set(None);
        if value != setting.get_untracked() {
            playground.send(Event::ChangeSetting { param, setting: value });
        }
    };
    let on_input = move |event| {
        let Ok(low) = event_target_value(&event).parse::<u64>() else { return };
        // A range moves as a whole.
        let before = setting.get_untracked();
        draft.set(Some(Setting { low, high: (low + before.high - before.low).min(param.max) }));
        moves.update_value(|moves| *moves += 1);
        let this_move = moves.get_value();
        timers::after_ms(REST_MS, move || {
            if moves.try_with_value(|latest| *latest == this_move) == Some(true) {
                apply();
            }
        });
    };

    let text = move || with_unit(shown(), param);
    view! {
        <input
            type="range"
            aria-label=control.label
            min=control.min.to_string()
            max=control.max.to_string()
            step=control.step.to_string()
            prop:value=move || shown().low.to_string()
            aria-valuetext=text
            on:input=on_input
            on:pointerup=move |_| apply()
            on:keyup=move |_| apply()
        />
        <b aria-hidden="true" data-widest=with_unit(Setting::number(control.max), param)>{text}</b>
    }
    .into_any()
}

/// Formats a setting as `3`, `5 %`, `150 ms` or `150–300 ms`.
fn with_unit(Setting { low, high }: Setting, param: &ParamInfo) -> String {
    if param.is_share() {
        return format!("{} %", percent(low));
    }
    let unit = param.unit;
    let number = if low == high { low.to_string() } else { format!("{low}–{high}") };
    if unit.is_empty() { number } else { format!("{number} {unit}") }
}
