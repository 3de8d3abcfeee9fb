//! What can be changed about the algorithm and the network while they run: the lab's live parameters.

use lab::command::NamedCommand;
use lab::kit::LATENCY;
use lab::params::{DISTANCE, IN_ORDER, ParamInfo, Setting};
use leptos::prelude::*;
use serde_json::Value;

use crate::playground::{Event, Playground, use_playground};
use crate::reactive::{RwSignal, StoredValue};

use super::super::super::popover::Closer;
use super::fields::{Choice, Number, field};

/// The keys of the network's parameters.
const NETWORK_KEYS: [&str; 3] = [LATENCY.key, IN_ORDER.key, "loss-ppm"];

/// Whether the form has a field for a parameter. Distance has a switch of its own, and one machine has no network.
pub fn is_offered(playground: Playground, param: &ParamInfo) -> bool {
    let is_unused = NETWORK_KEYS.contains(&param.key) && untrack(|| playground.is_one_machine());
    param.live && param.key != DISTANCE.key && !is_unused
}

/// The live parameters.
#[component]
pub fn SettingsForm() -> impl IntoView {
    let playground = use_playground();
    let closer = expect_context::<Closer>();
    let now = playground.read(|session| session.live_settings());
    // A range has a field for each of its ends.
    let entries: Vec<(&'static ParamInfo, String, Vec<RwSignal<String>>)> = now
        .into_iter()
        .filter(|(param, _)| is_offered(playground, param))
        .map(|(param, setting)| {
            let text = text_of(param, setting);
            let fields = text.split(BETWEEN).map(field).collect();
            (param, text, fields)
        })
        .collect();
    let fields = entries.iter().map(|(param, _, values)| {
        let choices = param.choices();
        let name = |end: &str| {
            let unit = if param.unit.is_empty() { String::new() } else { format!(", {}", param.unit) };
            format!("{}{end}{unit}", param.title)
        };
        let number = |name: String, value| {
            view! { <Number name=name value=value min=param.min as f64 max=param.max as f64 /> }.into_any()
        };
        if !choices.is_empty() {
            let options: Vec<_> = choices.iter().map(|(word, name)| ((*word).to_owned(), (*name).to_owned())).collect();
            view! { <Choice name=name("") value=values[0] options=Signal::stored(options) /> }.into_any()
        } else if let [low, high] = values[..] {
            view! { {number(name(", minimum"), low)} {number(name(", maximum"), high)} }.into_any()
        } else {
            number(name(""), values[0])
        }
    });
    let fields = fields.collect_view();
    let changed = StoredValue::new(entries);
    // What was not touched is left alone.
    let commands = move || -> Vec<NamedCommand> {
        changed.with_value(|entries| {
            let now = |values: &[RwSignal<String>]| {
                values.iter().map(|value| value.get().trim().to_owned()).collect::<Vec<_>>().join(BETWEEN)
            };
            let entries = entries.iter().map(|(param, before, values)| (param, before, now(values)));
            let changed = entries.filter(|(_, before, now)| *before != now);
            changed.map(|(param, _, value)| NamedCommand::Set { key: param.key, value }).collect()
        })
    };
    view! {
        <form on:submit=move |event| {
            event.prevent_default();
            playground.send(Event::ExecuteAll(untrack(commands)));
            closer.close();
        }>
            <div class="fields level">{fields}</div>
            <div class="row">
                <button class="primary" type="submit" disabled=move || commands().is_empty()>"Set"</button>
            </div>
        </form>
    }
    .into_any()
}

/// What stands between the ends of a range.
const BETWEEN: &str = "..";

fn text_of(param: &ParamInfo, setting: Setting) -> String {
    match param.to_json(setting) {
        Value::String(text) => text,
        other => other.to_string(),
    }
}
