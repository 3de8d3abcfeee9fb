//! What the stage is a picture of, and what is done to that picture.

use leptos::prelude::*;
use view::Picture;

use crate::app::use_router;
use crate::playground::use_playground;
use crate::reactive::Memo;

use super::super::parts::Part;
use super::super::ring::use_ring;
use super::super::space_time;
use super::zoom::ZoomButtons;

/// Ring, diagram or network.
#[component]
pub fn PictureBar() -> impl IntoView {
    let playground = use_playground();
    let router = use_router();
    let (ring, space_time) = (use_ring(), space_time::Place::of_lab());
    let has_ring = Memo::new(move |_| ring.ring.with(Option::is_some));
    let choice = move |picture: Picture| {
        view! {
            <button
                aria-pressed=move || (playground.picture.get() == picture).to_string()
                on:click=move |_| playground.picture.set(picture)
            >
                {picture.title()}
            </button>
        }
    };
    let choices = move || {
        Picture::ALL
            .into_iter()
            .filter(|picture| *picture != Picture::Ring || has_ring.get())
            .map(choice)
            .collect_view()
    };
    let bar = move || {
        view! {
            <div class="stage-bar">
                <div class="switch" role="group" aria-label="Stage view">{choices}</div>
                {move || space_time.shown.get().then(|| Part::SpaceTimeBar.show())}
                {move || has_ring.get().then(|| Part::RingBar.show())}
                {move || (!space_time.shown.get()).then(|| view! { <ZoomButtons /> })}
            </div>
        }
        .into_any()
    };
    move || (!router.home.get()).then(bar)
}
