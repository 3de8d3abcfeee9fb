//! The field that looks up a key in an overlay network.

use lab::commands::{NamedCommand, NamedOp};
use leptos::prelude::*;
use view::Stage;

use crate::playground::{Event, use_playground};
use crate::reactive::{Memo, RwSignal};

/// A key and a button, if the stage has an overlay. The lookup starts at the node in focus.
#[component]
pub fn LookupField() -> impl IntoView {
    let playground = use_playground();
    let size = Memo::new(move |_| playground.stage.with(|stage| Some(stage.overlay()?.size)));
    let key = RwSignal::new(String::new());
    let submit = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        if let Some(command) = playground.stage.with_untracked(|it| lookup(it, &key.get_untracked())) {
            playground.send(Event::Execute(command));
            playground.send(Event::Play);
        }
    };
    move || {
        size.get().map(|size| {
            view! {
                <form class="lookup-field" on:submit=submit>
                    <input
                        type="number"
                        aria-label="Key"
                        placeholder="Key"
                        required
                        min="0"
                        max=(size - 1).to_string()
                        on:input=move |event| key.set(event_target_value(&event))
                    />
                    <button>"Find"</button>
                </form>
            }
            .into_any()
        })
    }
}

fn lookup(stage: &Stage, key: &str) -> Option<NamedCommand> {
    let overlay = stage.overlay()?;
    let origin = overlay.focused(None)?;
    // The field has checked that it is a whole number, but accepts forms such as `2e1` and `20.0`.
    let op = NamedOp::new(overlay.lookup_op).number(key.parse::<f64>().ok()? as i64);
    Some(NamedCommand::Request { node: stage.nodes[origin.node].id.clone(), op })
}
