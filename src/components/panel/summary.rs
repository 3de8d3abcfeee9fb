//! The checks in two lines, at the foot of the panel: one for safety and one for service.

use lab::runtime::summary::{Severity, Summary, SummaryLine};
use leptos::prelude::*;
use session::Session;

use crate::components::icons::{Glyph, Icon};
use crate::playground::use_playground;
use crate::reactive::Memo;

/// The summary of the checks.
#[component]
pub fn ChecksSummary() -> impl IntoView {
    let playground = use_playground();
    let summary = Memo::new(move |_| {
        playground.revision.track();
        playground.read(Session::checks_summary)
    });
    view! {
        <div class="checks-summary">
            {line(summary, |summary| summary.safety.as_ref())}
            {line(summary, |summary| summary.service.as_ref())}
            <button data-addon="search" aria-haspopup="dialog"><Glyph icon=Icon::Bug />"Find a bug"</button>
        </div>
    }
    .into_any()
}

/// One line. Its text has running figures, so it changes in place.
fn line(summary: Memo<Summary>, select: fn(&Summary) -> Option<&SummaryLine>) -> AnyView {
    let severity = Memo::new(move |_| summary.with(|summary| select(summary).map(|line| line.severity)));
    let text = move || summary.with(|summary| select(summary).map(|line| line.text.replace(" ms", "\u{a0}ms")));
    let line = move || {
        let (class, icon) = severity_look(severity.get()?);
        Some(
            view! { <p class=class><span class="mark" aria-hidden="true"><Glyph icon /></span><span>{text}</span></p> },
        )
    };
    line.into_any()
}

/// The class and the icon of a severity.
pub const fn severity_look(severity: Severity) -> (&'static str, Icon) {
    match severity {
        Severity::Ok => ("holds", Icon::Check),
        Severity::Warning => ("warning", Icon::Warning),
        Severity::Violated => ("violated", Icon::Cross),
    }
}
