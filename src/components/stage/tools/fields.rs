//! Labeled form fields, and helpers that turn their text into commands.

use std::num::TryFromIntError;

use lab::commands::NamedCommand;
use lab::input::json;
use leptos::ev::SubmitEvent;
use leptos::prelude::*;

use crate::components::popover::Closer;
use crate::playground::{Event, use_playground};
use crate::reactive::{Memo, RwSignal};

/// A number field.
#[component]
pub fn Number(
    /// The label, with the unit.
    #[prop(into)]
    name: String,
    /// The number as text, so that incomplete input is kept.
    value: RwSignal<String>,
    min: f64,
    max: f64,
    #[prop(default = 1.0)] step: f64,
) -> impl IntoView {
    view! {
        <label class="entry">
            <span>{name}</span>
            <input
                type="number"
                min=min.to_string()
                max=max.to_string()
                step=if step < 1.0 { "any".to_owned() } else { step.to_string() }
                prop:value=move || value.get()
                on:input=move |event| value.set(event_target_value(&event))
            />
        </label>
    }
    .into_any()
}

/// A text field.
#[component]
pub fn Text(#[prop(into)] name: String, value: RwSignal<String>) -> impl IntoView {
    view! {
        <label class="entry">
            <span>{name}</span>
            <input
                type="text"
                autocomplete="off"
                spellcheck="false"
                prop:value=move || value.get()
                on:input=move |event| value.set(event_target_value(&event))
            />
        </label>
    }
    .into_any()
}

/// A drop-down list. Each option is a value and its label.
#[component]
pub fn Choice(
    #[prop(into)] name: String,
    value: RwSignal<String>,
    #[prop(into)] options: Signal<Vec<(String, String)>>,
) -> impl IntoView {
    let playground = use_playground();
    let options = move || {
        let chosen = value.get();
        let option = |(value, name): (String, String)| {
            let selected = value == chosen;
            view! { <option value=value selected=selected>{playground.renamed(&name)}</option> }
        };
        options.get().into_iter().map(option).collect_view()
    };
    view! {
        <label class="entry">
            <span>{name}</span>
            <select on:change=move |event| value.set(event_target_value(&event))>{options}</select>
        </label>
    }
    .into_any()
}

/// Options for a [`Choice`] that never change.
pub fn fixed_options(options: &[(impl ToString, &str)]) -> Signal<Vec<(String, String)>> {
    Signal::stored(options.iter().map(|(value, label)| (value.to_string(), (*label).to_owned())).collect())
}

/// Parses a number and scales it to an integer, such as ms to µs. Returns `None` for an empty field.
pub fn scaled(text: &str, by: f64) -> Option<i64> {
    let number = json::number(text)?;
    let scaled = (number * by).round();
    scaled.is_finite().then_some(scaled as i64)
}

/// Like [`scaled`], as the integer type that a command takes. Fails if the number does not fit.
pub fn scaled_to<T: TryFrom<i64>>(text: &str, by: f64) -> Result<Option<T>, T::Error> {
    scaled(text, by).map(T::try_from).transpose()
}

/// Reads two fields in ms as a range in µs. There is no range unless both are filled in.
pub fn range_us(low_ms: &str, high_ms: &str) -> Result<Option<(u64, u64)>, TryFromIntError> {
    match (scaled(low_ms, 1_000.0), scaled(high_ms, 1_000.0)) {
        (Some(low), Some(high)) => Ok(Some((low.try_into()?, high.try_into()?))),
        _ => Ok(None),
    }
}

/// The command that a form describes, or `None` while its fields are invalid.
pub type FormCommand = Memo<Option<NamedCommand>>;

/// A form's submit button. It is disabled while the command is invalid or would change nothing.
#[component]
pub fn Submit(name: &'static str, command: FormCommand) -> impl IntoView {
    let playground = use_playground();
    let enabled =
        move || command.with(|command| command.as_ref().is_some_and(|command| playground.has_effect(command)));
    view! { <button class="primary" type="submit" disabled=move || !enabled()>{name}</button> }.into_any()
}

/// A submit handler that executes the form's command and closes its popover.
pub fn on_submit(command: FormCommand) -> impl Fn(SubmitEvent) {
    let (playground, closer) = (use_playground(), expect_context::<Closer>());
    move |event| {
        event.prevent_default();
        if let Some(command) = command.get_untracked() {
            playground.send(Event::Execute(command));
            closer.close();
        }
    }
}

/// A field's signal that starts with a text.
pub fn field(start: impl Into<String>) -> RwSignal<String> {
    RwSignal::new(start.into())
}
