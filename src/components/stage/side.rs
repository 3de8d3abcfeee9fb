//! The heading of one of two runs side by side.

use leptos::prelude::*;

use crate::app::use_router;
use crate::components::icons::{Glyph, Icon};
use crate::platform::focus;
use crate::playground::{Event, use_playground};
use crate::reactive::Memo;

/// The run's name and the most severe line of its summary. The second run also has the button that closes it.
#[component]
pub fn Side() -> impl IntoView {
    let (playground, tours) = (use_playground(), use_router().tours());
    let name = move || playground.side_label();
    let summary = Memo::new(move |_| {
        playground.revision.track();
        playground.read(|session| session::contrast::worst_line(&session.checks_summary())).map(|line| line.text)
    });
    let close = move |_| {
        playground.send(Event::Compare(None));
        focus::when_rendered(crate::components::guide::HINT_ID);
    };
    let close_button = move || {
        (playground.is_second() && !tours.is_running()).then(|| {
            view! {
                <button class="close-comparison" aria-label="Close the comparison" on:click=close>
                    <Glyph icon=Icon::Cross />
                    <span>"Close"</span>
                </button>
            }
        })
    };
    view! {
        {close_button}
        <div class="side">
            <h1>{name}</h1>
            <p>{move || summary.get()}</p>
        </div>
    }
}
