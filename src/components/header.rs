//! The bar at the top: which lab, which variant, and what can be done with the run as a whole.

use leptos::html;
use leptos::prelude::*;

use crate::app::{use_app, use_router};
use crate::platform::{events, theme};
use crate::playground::use_playground;
use crate::reactive::{Effect, RwSignal};

use super::icons::{Glyph, Icon};
use super::share::Share;
use super::tour::menu::TourMenu;

/// The bar at the top.
#[component]
pub fn Header(help: RwSignal<bool>) -> impl IntoView {
    let playground = use_playground();
    let router = use_router();
    let variants = move || {
        let chosen = playground.variant.get().id;
        let options = playground.lab.get().variants.iter().map(move |variant| {
            view! { <option value=variant.id selected=variant.id == chosen>{variant.title}</option> }
        });
        options.collect_view()
    };
    let chooser = NodeRef::<html::Select>::new();
    // The list shows the lab that is open, also while another one is on its way, or did not come.
    let show_open = move || {
        if let Some(chooser) = chooser.get_untracked() {
            chooser.set_value(playground.lab.get_untracked().id);
        }
    };
    Effect::new(move |_| {
        chooser.track();
        playground.lab.track();
        show_open();
    });
    let choose = move |event| {
        router.navigate(Some(&event_target_value(&event)));
        show_open();
    };
    let labs = {
        let chosen = playground.lab.get_untracked().id;
        let option = move |lab: &'static session::LabListing| {
            view! { <option value=lab.card.id selected=lab.card.id == chosen>{lab.card.title}</option> }
        };
        catalog::catalog().iter().map(option).collect_view()
    };
    view! {
        <header>
            <a
                class="logo"
                href=move || {
                    router.home.track();
                    router.href(None)
                }
                aria-label="net/split, home"
                on:click=move |event| {
                    if events::is_plain_click(&event) {
                        event.prevent_default();
                        router.navigate(None);
                    }
                }
            >
                "net"<i>"/"</i>"split"
            </a>
            <label class="choice lab">
                <span>"Lab"</span>
                <select node_ref=chooser on:change=choose>{labs}</select>
            </label>
            <label class="choice">
                <span>"Variant"</span>
                <select on:change=move |event| playground.choose_variant(&event_target_value(&event))>{variants}</select>
            </label>
            <span class="space"></span>
            <button class="if-wide" data-addon="search" aria-haspopup="dialog">"Find a bug"</button>
            <TourMenu />
            <button class="square" aria-label="Help" title="Keys and gestures (?)" on:click=move |_| help.set(true)>"?"</button>
            <ThemeSwitch />
            <Share />
            <button class="if-wide" data-addon="snippet" aria-haspopup="dialog">"Embed"</button>
            <button
                class="primary present-button"
                title="Presentation mode: large type, stage only (Esc to leave)"
                on:click=move |_| router.present.update(|present| *present = !*present)
            >
                "Present"
            </button>
        </header>
    }
}

/// Switches between light and dark. Without a choice the page follows the system.
#[component]
fn ThemeSwitch() -> impl IntoView {
    let app = use_app();
    let dark = move || {
        app.theme_version.track();
        theme::is_dark()
    };
    let switch = move |_| {
        let next = if dark() { "light" } else { "dark" };
        theme::set(Some(next));
        app.theme_changed();
    };
    view! {
        <button class="square" aria-label=move || if dark() { "Light theme" } else { "Dark theme" } on:click=switch>
            {move || if dark() { view! { <Glyph icon=Icon::Sun /> } } else { view! { <Glyph icon=Icon::Moon /> } }}
        </button>
    }
}
