//! The home page: an introduction beside a live lab, and the catalog of all labs below.

mod card;
mod challenges;
mod discovery;
mod hero_bar;
mod introduction;
mod labs;
mod thumbnail;

use leptos::ev::MouseEvent;
use leptos::prelude::*;

use crate::platform::events;

pub use hero_bar::HeroBar;
pub use introduction::Introduction;
pub use labs::Catalog;

/// The id of the sections below the labs, which begin with the challenges.
const DISCOVERY_ID: &str = "discovery";

/// A titled section of the catalog.
fn shelf(title: &'static str, subtitle: &'static str, content: AnyView) -> AnyView {
    view! {
        <section class="shelf">
            <hgroup>
                <h3>{title}</h3>
                <p>{subtitle}</p>
            </hgroup>
            {content}
        </section>
    }
    .into_any()
}

/// Returns a link's click handler. A plain click runs `follow` without a page load; the browser handles any other.
fn in_page(follow: impl Fn()) -> impl Fn(MouseEvent) {
    move |event| {
        if events::is_plain_click(&event) {
            event.prevent_default();
            follow();
        }
    }
}
