//! The bar at the top: which lab, which variant, and what can be done with the run as a whole.

use leptos::prelude::*;

use crate::app::use_router;
use crate::platform::events;

use super::lab_picker::LabPicker;
use super::more::More;
use super::share::Share;
use super::tour::menu::TourMenu;
use super::variant_menu::VariantMenu;

/// The bar at the top.
#[component]
pub fn Header() -> impl IntoView {
    let router = use_router();
    view! {
        <header>
            <a
                class="logo"
                href=move || {
                    router.home.track();
                    router.href(None)
                }
                title="Home"
                on:click=move |event| {
                    if events::is_plain_click(&event) {
                        event.prevent_default();
                        router.navigate(None);
                    }
                }
            >
                "n"<span>"et"</span><i>"/"</i>"s"<span>"plit"</span>
            </a>
            <LabPicker />
            <VariantMenu />
            <span class="space"></span>
            <TourMenu />
            <Share />
            <More in_header=true />
            // Presenter mode hides the header. Its toolbar leaves through this button, which keeps a tour open.
            {move || {
                router.present.get().then(|| view! { <button class="leave-present" hidden on:click=move |_| router.present.set(false)></button> })
            }}
        </header>
    }
}
