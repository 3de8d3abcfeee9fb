//! The form for a lab's parameters. Live ones change at once, and the others restart the run.

use lab::commands::NamedCommand;
use lab::definition::helpers::LATENCY;
use lab::input::params::{DISTANCE, IN_ORDER, ParamInfo, Setting};
use leptos::ev::SubmitEvent;
use leptos::prelude::*;
use serde_json::Value;

use crate::app::{Router, use_router};
use crate::playground::{Event, Playground, use_playground};
use crate::reactive::{RwSignal, StoredValue};

use super::fields::{Choice, Number, field, fixed_options};
use crate::components::popover::Closer;

/// The keys of the network's parameters.
const NETWORK_KEYS: [&str; 3] = [LATENCY.key, IN_ORDER.key, "loss-ppm"];

pub(super) const RANGE_SEPARATOR: &str = "..";

/// Whether the form has a field for a parameter. Distance has a switch of its own, one machine has no network, sites decide the
/// numbers of nodes, a variant may ignore the parameter, and a restart would take a lesson's run away.
pub fn is_offered(playground: Playground, router: Router, param: &ParamInfo) -> bool {
    let is_unused = untrack(|| {
        NETWORK_KEYS.contains(&param.key) && playground.is_one_machine() || !playground.offers_setting(param.key)
    });
    let is_fixed = playground.read(|session| {
        session.sites().fixed_setting(param.key, session.run_as_opened().entry.info.scenario.size).is_some()
    });
    !is_fixed && (param.live || !untrack(|| router.in_lesson())) && param.key != DISTANCE.key && !is_unused
}

/// One parameter in the form.
struct Entry {
    param: &'static ParamInfo,
    /// Its value when the form opened.
    before: String,
    /// One field, or one for each end of a range.
    fields: Vec<RwSignal<String>>,
}

impl Entry {
    fn new(playground: Playground, param: &'static ParamInfo) -> Self {
        let before = text_of(param, untrack(|| playground.setting(param)));
        Self { param, fields: before.split(RANGE_SEPARATOR).map(field).collect(), before }
    }

    fn text(&self) -> String {
        self.fields.iter().map(|field| field.get().trim().to_owned()).collect::<Vec<_>>().join(RANGE_SEPARATOR)
    }

    fn is_changed(&self) -> bool {
        self.text() != self.before
    }

    fn view(&self) -> AnyView {
        let param = self.param;
        let name = |end: &str| {
            let unit = if param.unit.is_empty() { String::new() } else { format!(", {}", param.unit) };
            format!("{}{end}{unit}", param.title)
        };
        let number = |name: String, value| {
            view! { <Number name=name value=value min=param.min as f64 max=param.max as f64 /> }.into_any()
        };

        let choices = param.choices();
        if !choices.is_empty() {
            view! { <Choice name=name("") value=self.fields[0] options=fixed_options(choices) /> }.into_any()
        } else if let [low, high] = self.fields[..] {
            view! { {number(name(", minimum"), low)} {number(name(", maximum"), high)} }.into_any()
        } else {
            number(name(""), self.fields[0])
        }
    }
}

/// The live parameters, and below them those that restart the run.
#[component]
pub fn SettingsForm() -> impl IntoView {
    let playground = use_playground();
    let router = use_router();
    let closer = expect_context::<Closer>();
    let params = playground.lab.get_untracked().params.iter().filter(|param| is_offered(playground, router, param));
    let entries: Vec<Entry> = params.map(|param| Entry::new(playground, param)).collect();

    let live_fields: Vec<AnyView> = entries.iter().filter(|entry| entry.param.live).map(Entry::view).collect();
    let restart_fields: Vec<AnyView> = entries.iter().filter(|entry| !entry.param.live).map(Entry::view).collect();
    let restart_group = (!restart_fields.is_empty()).then(|| {
        view! {
            <fieldset>
                <legend>"These restart the run"</legend>
                <div class="fields level">{restart_fields}</div>
            </fieldset>
        }
    });

    let entries = StoredValue::new(entries);
    let error = RwSignal::new(None::<String>);
    let is_unchanged = move || entries.with_value(|entries| !entries.iter().any(Entry::is_changed));
    let restarts = move || entries.with_value(|all| all.iter().any(|entry| !entry.param.live && entry.is_changed()));
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        match untrack(|| entries.with_value(|entries| apply(playground, entries))) {
            Ok(()) => closer.close(),
            Err(problem) => error.set(Some(problem)),
        }
    };
    view! {
        <form class="settings" on:submit=submit on:input=move |_| error.set(None)>
            <div class="fields level">{live_fields}</div>
            {restart_group}
            <div class="row">
                {move || error.get().map(|error| view! { <p class="field-error" role="alert">{error}</p> })}
                <button class="primary" type="submit" disabled=is_unchanged>
                    {move || if restarts() { "Set and restart" } else { "Set" }}
                </button>
            </div>
        </form>
    }
    .into_any()
}

/// Applies the changed entries, but none if one of them is invalid.
fn apply(playground: Playground, entries: &[Entry]) -> Result<(), String> {
    let mut restarts = Vec::new();
    let mut commands = Vec::new();
    for entry in entries.iter().filter(|entry| entry.is_changed()) {
        let param = entry.param;
        let setting =
            param.parse(&entry.text()).map_err(|error| format!("{}: {}", param.short_title(), error.problem))?;
        if param.live {
            commands.push(NamedCommand::Set { key: param.key, value: entry.text() });
        } else {
            restarts.push(Event::ChangeSetting { param, setting });
        }
    }

    let live_changes = (!commands.is_empty()).then_some(Event::ExecuteAll(commands));
    for event in restarts.into_iter().chain(live_changes) {
        playground.try_send(event).map_err(|error| error.problem)?;
    }
    Ok(())
}

pub(super) fn text_of(param: &ParamInfo, setting: Setting) -> String {
    match param.to_json(setting) {
        Value::String(text) => text,
        other => other.to_string(),
    }
}
