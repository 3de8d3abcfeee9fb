//! The status chip: the checks in a few words. It opens the panel.

use lab::runtime::summary::Severity;
use leptos::prelude::*;

use super::summary::severity_look;
use super::use_panel;
use crate::app::use_router;
use crate::components::dialogs::prefetch_workbench;
use crate::components::icons::Glyph;
use crate::playground::{Playground, use_playground};
use crate::reactive::Memo;

pub const STATUS_ID: &str = "status";

/// The chip. On a page without a panel it is only a label.
#[component]
pub fn StatusChip() -> impl IntoView {
    let (playground, router, panel) = (use_playground(), use_router(), use_panel());
    let status = Memo::new(move |_| {
        // Beside a second run, green must be true of both.
        let lines = playground.second().into_iter().chain([playground]).filter_map(Playground::status);
        lines.max_by_key(|line| line.severity).map(|line| (line.severity, line.brief))
    });
    let severity = Memo::new(move |_| status.get().map_or(Severity::Ok, |(severity, _)| severity));
    let class = move || format!("status {}", severity_look(severity.get()).0);
    let content = move || {
        view! {
            <span class="mark" aria-hidden="true">{move || view! { <Glyph icon=severity_look(severity.get()).1 /> }}</span>
            <span class="status-words">{move || status.get().map(|(_, words)| words)}</span>
        }
    };
    move || {
        if !router.has_panel() {
            return view! { <p class=class>{content()}</p> }.into_any();
        }
        view! {
            <button
                id=STATUS_ID
                class=class
                aria-expanded=move || panel.has_tabs().to_string()
                on:pointerenter=|_| prefetch_workbench()
                on:click=move |_| panel.set_open(!untrack(|| panel.has_tabs()))
            >
                {content()}
                <span class="status-link">"Details"</span>
            </button>
        }
        .into_any()
    }
}
