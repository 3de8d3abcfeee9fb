//! What somebody has done to the run, as a list: each command can be muted, moved in time or removed, which makes a branch.

use lab::input::json;
use leptos::prelude::*;
use session::{Edit, ListedCommand};

use crate::components::icons::{Glyph, Icon};
use crate::platform::events;
use crate::playground::{Event, use_playground};
use crate::reactive::Memo;

/// The commands of the branch that is shown, by time.
#[component]
pub fn CommandList() -> impl IntoView {
    let playground = use_playground();
    let commands = Memo::new(move |_| {
        playground.revision.track();
        playground.read(|session| session.commands())
    });
    let row = move |(place, command): (usize, ListedCommand)| {
        let ListedCommand { at_us, text, muted, .. } = command;
        let written = (at_us as f64 / 1e6).to_string();
        let before = written.clone();
        let retime = move |event| match json::number(&event_target_value(&event)).filter(|seconds| *seconds >= 0.0) {
            Some(seconds) => playground.send(Event::Edit(Edit::Move(place, (seconds * 1e6).round() as u64))),
            // What is no time leaves it where it is.
            None => events::set_input_value(&event, &before),
        };
        view! {
            <li class:muted=muted>
                <input
                    type="checkbox"
                    aria-label=format!("Apply: {text}")
                    title=if muted { "It is muted: it changes nothing" } else { "It applies; clear to mute it" }
                    prop:checked=!muted
                    on:change=move |_| playground.send(Event::Edit(Edit::Mute(place)))
                />
                <label class="when">
                    <input
                        type="number"
                        min="0"
                        step="any"
                        aria-label=format!("Time in seconds: {text}")
                        prop:value=written
                        on:change=retime
                    />
                    " s"
                </label>
                <button class="plain action" title="Go there" on:click=move |_| playground.send(Event::Seek(at_us))>{text.clone()}</button>
                <button
                    class="square plain"
                    aria-label=format!("Remove: {text}")
                    title="Remove"
                    on:click=move |_| playground.send(Event::Edit(Edit::Remove(place)))
                >
                    <Glyph icon=Icon::Trash />
                </button>
            </li>
        }
    };
    let rows = move || commands.get().into_iter().enumerate().map(row).collect_view();
    let nothing = move || {
        commands.with(Vec::is_empty).then(|| {
            view! { <p class="small">"Nothing yet. Cut a link or crash a node: what you do is listed here, and you can mute, move or remove it."</p> }
        })
    };
    view! {
        <ol class="commands">{rows}</ol>
        {nothing}
    }
    .into_any()
}
