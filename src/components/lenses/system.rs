//! The system's editor. This only passes on the run's text and machines; `assets/addons/system.js` does the rest.

use leptos::prelude::*;
use serde_json::{Value, json};
use view::lens::{LensKind, system};

use crate::app::tour::Tours;
use crate::app::use_app;
use crate::playground::use_playground;
use crate::reactive::Memo;

/// The element's attributes. Lists are JSON.
#[derive(Clone, PartialEq)]
struct Attributes {
    source: String,
    machines: String,
    warnings: String,
    /// Whether the text is the user's.
    is_edited: bool,
}

/// The Edit lens. The panel's tabs start its add-on.
#[component]
pub fn SystemLens() -> impl IntoView {
    let (app, playground) = (use_app(), use_playground());
    let tours = expect_context::<Tours>();
    let system = Memo::new(move |_| {
        playground.revision.track();
        playground.read(|session| {
            let system = session.ask(&system::Query).unwrap_or_default();
            Attributes {
                source: system.source.to_string(),
                machines: machines(&system),
                warnings: json!(system.warnings).to_string(),
                is_edited: session.run_as_opened().settings.source.is_some(),
            }
        })
    });
    view! {
        <section class="lens lens-system" aria-label=LensKind::System.heading()>
            <netsplit-system
                data-source=move || system.with(|it| it.source.clone())
                data-machines=move || system.with(|it| it.machines.clone())
                data-warnings=move || system.with(|it| it.warnings.clone())
                data-edited=move || system.with(|it| it.is_edited.then_some(""))
                data-locked=move || (tours.is_running() || app.in_challenge()).then_some("")
            ></netsplit-system>
        </section>
    }
    .into_any()
}

fn machines(system: &system::System) -> String {
    let mut machines = Vec::new();
    for component in &system.components {
        for machine in &component.machines {
            machines.push(json!({"id": machine.id, "component": component.name, "name": machine.name}));
        }
    }
    Value::Array(machines).to_string()
}
