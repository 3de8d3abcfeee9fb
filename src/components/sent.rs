//! What a shared link begins with: what somebody did to the run, and a way to see it happen.

use leptos::prelude::*;

use crate::app::use_app;
use crate::playground::{Event, use_playground};
use crate::reactive::Effect;

use super::icons::{Glyph, Icon};

/// How long it plays before it gets to the point, in real seconds.
const LEAD_S: f64 = 1.5;

/// A time to read, to whole milliseconds: `0.28 s`.
fn moment(time_us: u64) -> String {
    format!("{}\u{a0}s", (time_us / 1_000) as f64 / 1_000.0)
}

/// The line; it goes as soon as the run plays.
#[component]
pub fn Sent() -> impl IntoView {
    let (app, playground) = (use_app(), use_playground());
    let done = playground.read(|session| session.first_fault());
    let words = match &done {
        Some((at_us, text)) => format!("Somebody sent you this run: {text} at {}.", moment(*at_us)),
        None => "Somebody sent you this run.".to_owned(),
    };
    Effect::new(move |_| {
        if playground.playing.get() {
            app.from_link.set(false);
        }
    });
    let watch = move |_| {
        let lead_us = (LEAD_S * playground.speed.get_untracked() * 1e6) as u64;
        playground.send(Event::Seek(done.as_ref().map_or(0, |(at_us, _)| at_us.saturating_sub(lead_us))));
        playground.send(Event::Play);
    };
    view! {
        <div class="sent">
            <span role="status">{words}</span>
            <button class="primary" on:click=watch>
                <Glyph icon=Icon::Play />
                <span>"Watch"</span>
            </button>
            <button class="quiet" on:click=move |_| app.from_link.set(false)>"Dismiss"</button>
        </div>
    }
    .into_any()
}
