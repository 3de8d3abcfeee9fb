//! A lab's card in the catalog.

use leptos::prelude::*;
use session::LabListing;

use crate::app::{progress, use_router};
use crate::reactive::RwSignal;

use super::in_page;
use super::thumbnail::Thumbnail;

/// A link to a lab, with its thumbnail and summary. `assets/first.js` builds the same markup.
#[component]
pub fn Card(lab: &'static LabListing) -> impl IntoView {
    let router = use_router();
    let card = &lab.card;
    let active = RwSignal::new(false);
    // A card that is removed while it has the focus gets a blur event after its signal is gone.
    let set_active = move |now: bool| {
        if active.try_with_untracked(|_| ()).is_some() {
            active.set(now);
        }
    };
    let bugs = match card.bugs {
        0 => String::new(),
        1 => "1 bug to find".to_owned(),
        bugs => format!("{bugs} bugs to find"),
    };
    view! {
        <li>
            <a
                class="card"
                href=router.href(Some(card.id))
                on:click=in_page(move || router.navigate(Some(card.id)))
                on:mouseenter=move |_| set_active(true)
                on:mouseleave=move |_| set_active(false)
                on:focus=move |_| set_active(true)
                on:blur=move |_| set_active(false)
            >
                <Thumbnail lab=lab active=active />
                <b>{card.title}</b>
                <span class="summary">{card.summary}</span>
                <span class="bugs">{bugs} {progress::has(progress::LABS, card.id).then(|| view! { <span>"opened before"</span> })}</span>
            </a>
        </li>
    }
    .into_any()
}
