//! A second run beside the first: the same seed and the same commands, with one difference.

use lab::input::params::ParamInfo;
use leptos::ev::SubmitEvent;
use leptos::prelude::*;

use super::fields::{Choice, Number, Text, field, fixed_options};
use super::settings::{RANGE_SEPARATOR, text_of};
use crate::app::use_router;
use crate::components::popover::Closer;
use crate::components::variant_menu::variant_label;
use crate::playground::{Event, Playground, use_playground};
use crate::reactive::RwSignal;

/// The form that chooses the second run's variant or setting, or closes that run.
#[component]
pub fn CompareForm() -> impl IntoView {
    let playground = use_playground();
    let router = use_router();
    let closer = expect_context::<Closer>();

    let lab = playground.lab.get_untracked();
    let variant = playground.variant.get_untracked().id;
    let variants = lab.variants.iter().filter(|other| other.id != variant);
    let mut options: Vec<_> = variants.map(|other| (other.id.to_owned(), variant_label(other))).collect();
    let has_effect = |param: &&ParamInfo| !playground.read(|it| it.run_as_opened().ignores_setting(param.key));
    options.extend(lab.params.iter().filter(has_effect).map(|param| (url_key(param), param.title.to_owned())));

    let difference = field(options.first().map_or("", |(id, _)| id));
    let value = field("");
    let param = move || difference.with(|key| lab.params.iter().find(|param| url_key(param) == *key));
    let is_unchanged = move || param().is_some_and(|param| value.get() == current_value(playground, param));

    let compare = move || {
        let text = match param() {
            Some(_) => format!("{}:{}", difference.get(), value.get().trim()),
            None => difference.get(),
        };
        match playground.try_send(Event::CompareWith(text)) {
            Ok(()) => {
                // The home page has room for only one stage.
                router.home.set(false);
                closer.close();
            }
            Err(error) => playground.report(error.to_string()),
        }
    };
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        untrack(compare);
    };
    let close = move |_| {
        playground.send(Event::Compare(None));
        closer.close();
    };
    let close_button = move || view! { <button type="button" on:click=close>"Back to one run"</button> };

    view! {
        <form on:submit=submit>
            <div class="fields">
                <Choice name="The same run, but for" value=difference options=Signal::stored(options) />
                {move || param().map(|param| value_field(playground, param, value))}
            </div>
            <div class="row">
                {move || playground.contrast.with(Option::is_some).then(close_button)}
                <button class="primary" type="submit" disabled=is_unchanged>"Show side by side"</button>
            </div>
        </form>
    }
    .into_any()
}

/// The field for a parameter. It resets `value` to the first other choice, or else to the current value.
fn value_field(playground: Playground, param: &'static ParamInfo, value: RwSignal<String>) -> AnyView {
    let current = current_value(playground, param);
    let choices = param.choices();
    let other = choices.iter().map(|(id, _)| *id).find(|id| *id != current);
    value.set(other.unwrap_or(&current).to_owned());

    let name = if param.unit.is_empty() { "Value".to_owned() } else { format!("Value, {}", param.unit) };
    if !choices.is_empty() {
        view! { <Choice name value options=fixed_options(choices) /> }.into_any()
    } else if current.contains(RANGE_SEPARATOR) {
        view! { <Text name value /> }.into_any()
    } else {
        view! { <Number name value min=param.min as f64 max=param.max as f64 /> }.into_any()
    }
}

fn url_key(param: &ParamInfo) -> String {
    format!("set.{}", param.key)
}

/// The present value of a parameter, as text.
fn current_value(playground: Playground, param: &ParamInfo) -> String {
    playground.read(|session| text_of(param, session.setting(param)))
}
