//! The lab's own button for the whole cluster, such as Raft's "Add a server".

use leptos::prelude::*;
use player::Player;
use session::Session;

use crate::app::Router;
use crate::playground::{Event, Playground, use_playground};
use crate::reactive::Memo;

/// Whether the foot has the button. To keep the opening screen quiet, it waits in the More menu until the reader makes a move or
/// selects something. Tracked.
pub fn is_in_foot(playground: Playground, router: Router) -> bool {
    playground.revision.track();
    let has_begun = playground.selected.with(Option::is_some) || playground.query(Player::is_changed);
    has_begun && !router.home.get() && !router.in_lesson() && !playground.is_recording()
}

/// The button. Once the lab has offered it, it keeps its place, so that a repeated press cannot hit its neighbor.
#[component]
pub fn ClusterButton() -> impl IntoView {
    let playground = use_playground();
    let action = Memo::new(move |_| {
        playground.revision.track();
        playground.read(Session::cluster_actions).into_iter().next()
    });
    let label = Memo::new(move |before: Option<&Option<&'static str>>| {
        action.get().map(|action| action.label).or(before.copied().flatten())
    });
    let is_shown = Memo::new(move |_| label.with(Option::is_some));
    let apply = move |_| {
        if let Some(action) = action.get_untracked() {
            playground.send(Event::ExecuteAll(action.commands));
        }
    };
    move || {
        is_shown.get().then(|| {
            view! {
                <button data-control="cluster" disabled=move || action.with(Option::is_none) on:click=apply>
                    <span>{move || label.get()}</span>
                </button>
            }
        })
    }
}
