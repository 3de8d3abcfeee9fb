//! The content of the Story tab, and the switch that chooses it.

use leptos::prelude::*;
use view::narration::Detail;

use crate::reactive::RwSignal;

/// The content of the Story tab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoryMode {
    /// The run in sentences.
    Sentences(Detail),
    /// The user's commands, as an editable list.
    Commands,
}

impl StoryMode {
    pub const DEFAULT: Self = Self::Sentences(Detail::TurningPoints);
}

/// A button for each mode.
#[component]
pub fn StoryModeSwitch(current: RwSignal<StoryMode>) -> impl IntoView {
    let button = move |(name, mode): (&'static str, StoryMode)| {
        view! { <button aria-pressed=move || (current.get() == mode).to_string() on:click=move |_| current.set(mode)>{name}</button> }
    };
    let modes = [
        ("Turning points", StoryMode::DEFAULT),
        ("Steps", StoryMode::Sentences(Detail::Steps)),
        ("All", StoryMode::Sentences(Detail::All)),
        ("Commands", StoryMode::Commands),
    ];
    view! { <div class="switch detail" role="group" aria-label="Detail">{modes.map(button)}</div> }.into_any()
}
