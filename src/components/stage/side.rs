//! The heading of one of two runs side by side.

use lab::runtime::summary::Severity;
use leptos::prelude::*;

use crate::app::use_router;
use crate::components::guide::{CAPTION_ID, Causes};
use crate::components::icons::{Glyph, Icon};
use crate::platform::focus;
use crate::playground::{Event, use_playground};
use crate::reactive::Memo;

/// The run's name and its state in one line. The second run also has the button that closes it.
#[component]
pub fn Side() -> impl IntoView {
    let (playground, tours) = (use_playground(), use_router().tours());
    let name = Memo::new(move |_| playground.side_label());
    // A violation, else an outage, else the callout.
    let summary = Memo::new(move |_| {
        let title = playground.caption.with(|caption| caption.title.clone());
        match playground.status() {
            _ if playground.violation.with(Option::is_some) => title,
            Some(line) if line.severity > Severity::Ok || title.is_empty() => line.text,
            _ => title,
        }
    });

    let is_violated = Memo::new(move |_| playground.violation.with(Option::is_some));
    let close = move |_| {
        playground.send(Event::Compare(None));
        focus::when_rendered(CAPTION_ID);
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
        <div class="side" class:is-violated=move || is_violated.get()>
            <div>
                <h1>{move || name.get()}</h1>
                <p>{move || summary.get()}</p>
            </div>
            {move || is_violated.get().then(Causes)}
            {close_button}
        </div>
    }
}
