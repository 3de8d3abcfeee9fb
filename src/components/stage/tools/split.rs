//! The form that partitions the network without a gesture.

use lab::commands::NamedCommand;
use leptos::prelude::*;

use crate::playground::use_playground;
use crate::reactive::{Memo, RwSignal};

use super::fields::{Submit, on_submit};

/// A checkbox for each node. The checked nodes form one side.
#[component]
pub fn SplitForm() -> impl IntoView {
    let playground = use_playground();
    let side = RwSignal::new(lab::Set::<String>::new());
    let nodes =
        playground.stage.with_untracked(|stage| stage.nodes.iter().map(|node| node.id.clone()).collect::<Vec<_>>());
    let boxes = nodes.iter().cloned().enumerate().map(|(index, id)| {
        let name = playground.stage.with_untracked(|stage| stage.name(index).to_owned());
        let toggle = move |_| {
            side.update(|side| {
                if !side.remove(&id) {
                    side.insert(id.clone());
                }
            });
        };
        view! {
            <label class="tick">
                <input type="checkbox" on:change=toggle />
                <span>{name}</span>
            </label>
        }
    });
    let boxes = boxes.collect_view();

    // A partition needs a node on each side.
    let command = Memo::new(move |_| {
        let inside: Vec<String> = side.with(|side| side.iter().cloned().collect());
        let outside: Vec<String> = nodes.iter().filter(|id| !inside.contains(id)).cloned().collect();
        (!inside.is_empty() && !outside.is_empty()).then(|| NamedCommand::Partition(vec![inside, outside]))
    });
    view! {
        <form on:submit=on_submit(command)>
            <fieldset>
                <legend>"On one side"</legend>
                <div class="ticks">{boxes}</div>
            </fieldset>
            <p class="small">"Or draw around them on the stage."</p>
            <div class="row">
                <Submit name="Split the network" command />
            </div>
        </form>
    }
    .into_any()
}
