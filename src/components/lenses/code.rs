//! The algorithm's source. This only says which handler ran last; `assets/addons/code.js` fetches the source and shows it.

use leptos::prelude::*;
use session::Handled;
use view::lens::LensKind;

use crate::platform::{events, hooks};
use crate::playground::{Selection, use_playground};
use crate::reactive::{Memo, RwSignal};

use super::Frame;

/// How many steps are searched for the last handler while the run is paused.
const STEPS_PAUSED: usize = 5_000;
/// The same while it plays, when the search has to fit into a frame.
const STEPS_PLAYING: usize = 300;

/// The code lens.
#[component]
pub fn CodeLens() -> impl IntoView {
    let playground = use_playground();
    hooks::start_addon("code");
    let picked = move || match playground.selected.get() {
        Some(Selection::Node(node)) => Some(node),
        _ => None,
    };
    // The kinds of steps that only generate load, by `Handled::key`. The element reports them once it has the lab's index.
    let workload = RwSignal::new(Vec::<String>::new());
    let on_indexed = move |event: leptos::ev::Event| {
        let keys = events::target_attribute(&event, "data-workload").unwrap_or_default();
        workload.set(keys.split_whitespace().map(str::to_owned).collect());
    };
    let last = Memo::new(move |_| {
        playground.revision.track();
        let (node, steps) = (picked(), if playground.playing.get() { STEPS_PLAYING } else { STEPS_PAUSED });
        workload.with(|workload| {
            let is_shown = |step: &Handled| node.is_some() || !workload.contains(&step.key());
            playground.read(|session| session.recently_handled(node.as_deref(), steps).find(is_shown))
        })
    });
    let field = move |read: fn(&Handled) -> String| move || last.with(|last| last.as_ref().map(read));
    view! {
        <Frame kind=LensKind::Code>
            <netsplit-code
                data-source=move || playground.lab.get().id
                data-variant=move || playground.variant.get().id
                data-picked=move || picked().map(|id| playground.read(|session| session.with_names(&id)))
                data-actor=field(|last| last.actor.to_owned())
                data-handler=field(|last| last.handler.to_owned())
                data-event=field(|last| last.event.clone())
                data-notes=field(|last| last.notes.join(";"))
                data-sentence=field(|last| last.sentence.clone())
                on:indexed=on_indexed
            ></netsplit-code>
        </Frame>
    }
    .into_any()
}
