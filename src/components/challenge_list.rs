//! Lists of links to challenges, with a check mark on the solved ones.

use catalog::address;
use leptos::prelude::*;
use tours::challenge::ChallengeEntry;

use crate::app::{progress, use_app, use_router};
use crate::platform::{events, location};
use crate::playground::use_playground;

use super::icons::{Glyph, Icon};

/// The challenges of the open lab.
#[component]
pub fn LabChallenges() -> impl IntoView {
    let (app, playground) = (use_app(), use_playground());
    move || {
        // A challenge pauses the run when it is solved.
        playground.playing.track();
        app.attempt.track();
        let lab = playground.lab.get().id;
        let item = |entry: &'static ChallengeEntry| {
            challenge_item(entry, progress::has(progress::CHALLENGES, &entry.id), kind_of(entry).to_owned())
        };
        let items: Vec<_> = catalog::challenges::all().filter(|entry| entry.lab == lab).map(item).collect();
        (!items.is_empty()).then(|| view! { <div class="challenges"><h3>"Challenges"</h3><ul>{items}</ul></div> })
    }
}

/// The name of a challenge's kind.
pub const fn kind_of(entry: &ChallengeEntry) -> &'static str {
    if entry.has_outage { "Keep it up" } else { "Break it" }
}

/// A list item that starts a challenge.
pub fn challenge_item(entry: &'static ChallengeEntry, is_solved: bool, detail: String) -> AnyView {
    let router = use_router();
    let start = move |event: leptos::ev::MouseEvent| {
        if events::is_plain_click(&event) {
            event.prevent_default();
            router.navigate_to_challenge(&entry.id);
        }
    };
    view! {
        <li class:met=is_solved>
            <a href=address::query_for_challenge(&entry.id, &location::query()) on:click=start>
                <span class="mark" aria-hidden="true">{is_solved.then(|| view! { <Glyph icon=Icon::Check /> })}</span>
                <b>{entry.title.as_str()}</b>
                <span>{detail}</span>
                {is_solved.then(|| view! { <span class="unseen">", solved"</span> })}
            </a>
        </li>
    }
    .into_any()
}
