//! The lenses of the panel: each is a section that shows one view of the run as it is now.

pub mod checks;
pub mod code;
pub mod commands;
pub mod differences;
pub mod explanation;
pub mod inspector;
pub mod metrics;
pub mod script;
pub mod story;
mod story_mode;
pub mod system;
pub mod wire;

use leptos::prelude::*;
use view::lens::LensKind;

/// The frame around a lens: its heading and its tools.
#[component]
pub fn Frame(kind: LensKind, #[prop(optional)] tools: Option<AnyView>, children: Children) -> impl IntoView {
    view! {
        <section class=format!("lens lens-{}", kind.id()) aria-label=kind.heading()>
            <div class="lens-head">
                <h2>{kind.heading()}</h2>
                {tools}
            </div>
            {children()}
        </section>
    }
    .into_any()
}
