//! A second run beside the first: the same seed and the same commands, with one difference.

use lab::input::params::ParamInfo;
use leptos::prelude::*;
use serde_json::Value;

use crate::app::use_router;
use crate::playground::{Event, Playground, use_playground};

use super::super::super::popover::Closer;
use super::super::super::variant_menu::variant_label;
use super::fields::{Choice, Number, Text, field};

/// In what the second run differs, and the way back to one run.
#[component]
pub fn CompareForm() -> impl IntoView {
    let playground = use_playground();
    let router = use_router();
    let closer = expect_context::<Closer>();
    let lab = playground.lab.get_untracked();
    let variant = playground.variant.get_untracked().id;
    let variants = lab.variants.iter().filter(|other| other.id != variant);
    let mut options: Vec<_> = variants.map(|other| (other.id.to_owned(), variant_label(other))).collect();
    options.extend(lab.params.iter().map(|param| (setting(param), param.title.to_owned())));
    let what = field(options.first().map_or("", |(id, _)| id));
    let value = field("");
    let chosen = move || what.with(|what| lab.params.iter().find(|param| setting(param) == *what));
    let form = move || {
        chosen().map(|param| {
            let now = now(playground, param);
            let choices = param.choices();
            let other = choices.iter().map(|(word, _)| *word).find(|word| *word != now);
            value.set(other.map_or(now, str::to_owned));
            let name = if param.unit.is_empty() { "Value".to_owned() } else { format!("Value, {}", param.unit) };
            if !choices.is_empty() {
                let options: Vec<_> =
                    choices.iter().map(|(word, name)| ((*word).to_owned(), (*name).to_owned())).collect();
                view! { <Choice name=name value=value options=Signal::stored(options) /> }.into_any()
            } else if value.with_untracked(|value| value.contains("..")) {
                view! { <Text name=name value=value /> }.into_any()
            } else {
                view! { <Number name=name value=value min=param.min as f64 max=param.max as f64 /> }.into_any()
            }
        })
    };
    let same = move || chosen().is_some_and(|param| value.with(|value| *value == now(playground, param)));
    let beside = move || {
        let text = match chosen() {
            Some(_) => format!("{}:{}", what.get_untracked(), value.get_untracked().trim()),
            None => what.get_untracked(),
        };
        match playground.try_send(Event::CompareWith(text)) {
            Ok(()) => {
                // At home there is room for one stage.
                router.home.set(false);
                closer.close();
            }
            Err(error) => playground.report(error.to_string()),
        }
    };
    let alone = move || {
        playground.contrast.with(Option::is_some).then(|| {
            view! {
                <button
                    type="button"
                    on:click=move |_| {
                        playground.send(Event::Compare(None));
                        closer.close();
                    }
                >
                    "Back to one run"
                </button>
            }
        })
    };
    view! {
        <form on:submit=move |event| {
            event.prevent_default();
            untrack(beside);
        }>
            <div class="fields">
                <Choice name="The same run, but for" value=what options=Signal::stored(options) />
                {form}
            </div>
            <div class="row">
                {alone}
                <button class="primary" type="submit" disabled=same>"Show side by side"</button>
            </div>
        </form>
    }
    .into_any()
}

/// As an address has a setting.
fn setting(param: &ParamInfo) -> String {
    format!("set.{}", param.key)
}

/// The value of a parameter in the run that is open, as text.
fn now(playground: Playground, param: &'static ParamInfo) -> String {
    let value = playground.read(|session| {
        let run = session.run_as_opened();
        param.to_json(run.settings.get(run.variant.overrides, param))
    });
    match value {
        Value::String(text) => text,
        other => other.to_string(),
    }
}
