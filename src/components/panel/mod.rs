//! The panel: tabs with the lenses, and a summary of the checks. It is closed until something asks for it.

mod sections;
mod state;
mod status;
mod summary;

use catalog::address::Chrome;
use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use view::lens::LensKind;

use crate::app::use_router;
use crate::components::list::For;
use crate::platform::{focus, hooks};
use crate::playground::use_playground;
use crate::reactive::{Effect, Memo};

use super::dialogs::prefetch_workbench;
use super::icons::{Glyph, Icon};
use super::lenses::story::Story;
use super::lenses::wire::Wire;
use sections::Section;
pub use sections::prefetch_diagram_sections;
use state::Tab;
pub use state::{PanelState, use_panel};
use status::STATUS_ID;
pub use status::StatusChip;
use summary::ChecksSummary;

const CONTENT_ID: &str = "tab-content";

/// The tabs and their lenses.
#[component]
pub fn Panel() -> impl IntoView {
    let playground = use_playground();
    let (panel, router) = (use_panel(), use_router());
    // The system is also edited on the stage, while the panel is closed.
    Effect::new(move |_| {
        if router.chrome == Chrome::Full && Tab::editor_of(playground.lab.get()) == Some(Tab::System) {
            hooks::start_addon("system");
        }
    });
    let has_tabs = Memo::new(move |_| panel.has_tabs());
    let close = move || {
        panel.set_open(false);
        focus::by_id(STATUS_ID);
    };
    let escape = move |event: KeyboardEvent| {
        if event.key() == "Escape" && panel.narrow.get_untracked() && !event.default_prevented() {
            event.prevent_default();
            close();
        }
    };
    // Each lens comes and goes by itself, so that the others keep their focus.
    let kinds = move || playground.lab.get().capabilities.lenses.to_vec();
    let lens = move |kind: LensKind| {
        let shown = Memo::new(move |_| panel.shows(kind));
        match kind {
            // Screen readers always have the story and the list of messages, which stand in for the animation.
            LensKind::Story => view! { <Story shown=shown /> }.into_any(),
            LensKind::Wire => (move || (!panel.one_machine.get()).then(|| view! { <Wire shown=shown /> })).into_any(),
            kind => (move || shown.get().then(|| Section::Lens(kind).show())).into_any(),
        }
    };
    let inspecting = Memo::new(move |_| has_tabs.get() && panel.tab() == Tab::Inspect);
    let explained = Memo::new(move |_| playground.explanation.with(Option::is_some));
    let paired = Memo::new(move |_| playground.contrast.with(Option::is_some));
    view! {
        <div class="panel-head" hidden=move || !has_tabs.get() on:keydown=escape>
            <Tabs violated=panel.violated />
            <button class="square plain" aria-label="Close the panel" on:click=move |_| close()>
                <Glyph icon=Icon::Cross />
            </button>
        </div>
        <div
            id=CONTENT_ID
            class="tab-content"
            role=move || has_tabs.get().then_some("tabpanel")
            aria-labelledby=move || has_tabs.get().then(|| panel.tab().element_id())
            on:keydown=escape
        >
            {move || inspecting.get().then(|| view! { <LensButtons /> })}
            // Focusable, so that the keyboard can scroll it.
            <div class="lens-list" tabindex=move || panel.is_open().then_some("0")>
                {move || explained.get().then(|| Section::Explanation.show())}
                {move || paired.get().then(|| Section::Differences.show())}
                <For each=kinds key=|kind| *kind let:kind>{lens(kind)}</For>
            </div>
        </div>
        {move || (has_tabs.get() && !panel.logged.get()).then(|| view! { <ChecksSummary /> })}
    }
    .into_any()
}

/// The tabs. They are one stop for Tab; the arrow keys move among them.
#[component]
fn Tabs(violated: Memo<bool>) -> impl IntoView {
    let (playground, panel) = (use_playground(), use_panel());
    let suspended = Memo::new(move |_| {
        playground.verdicts.with(|verdicts| verdicts.iter().filter(|verdict| verdict.suspended.is_some()).count())
    });
    let editor = Memo::new(move |_| Tab::editor_of(playground.lab.get()));
    let button = move |tab: Tab| {
        let alarm = move || {
            (tab == Tab::Checks && violated.get())
                .then(|| view! { <b class="alarm" aria-hidden="true">"!"</b><span class="unseen">" (violated)"</span> })
        };
        let suspensions =
            move || (tab == Tab::Checks && suspended.get() > 0).then(|| format!("{} suspended", suspended.get()));
        view! {
            <button
                id=tab.element_id()
                role="tab"
                data-rove=""
                class:suspensions=move || suspensions().is_some()
                title=suspensions
                tabindex=move || if panel.tab() == tab { "0" } else { "-1" }
                disabled=move || tab != Tab::Inspect && panel.logged.get()
                aria-selected=move || (panel.tab() == tab).to_string()
                aria-controls=CONTENT_ID
                on:click=move |_| panel.open(tab)
            >
                {tab.title()}
                {alarm}
            </button>
        }
    };
    view! {
        <div class="tabs" role="tablist" aria-label="Panel" on:pointerenter=|_| prefetch_workbench() on:keydown=move |event| focus::rove(&event)>
            {move || editor.get().map(button)}
            {Tab::COMMON.map(button)}
        </div>
    }
    .into_any()
}

/// The buttons that open and close the lenses of the Inspect tab.
#[component]
fn LensButtons() -> impl IntoView {
    let panel = use_panel();
    let offered = Memo::new(move |_| panel.inspect_lenses());
    let button = move |kind: LensKind| {
        view! {
            <button aria-pressed=move || panel.shows(kind).to_string() on:click=move |_| panel.toggle(kind)>{kind.title()}</button>
        }
    };
    view! {
        <div class="lens-bar" role="group" aria-label="Lenses">{move || offered.get().into_iter().map(button).collect_view()}</div>
    }
    .into_any()
}
