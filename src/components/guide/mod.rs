//! The guide: one card at the head of the stage that shows a hint, a violation, a tour step or a challenge. `style/guide.css` fixes its
//! height for each mode, so the scene below it does not move between hints or steps.

pub mod causes;
pub mod challenge;
mod hint;
pub mod tour;
mod violation;

use leptos::prelude::*;

use super::stage::side::Side;
use crate::app::tour::Tours;
use crate::app::use_app;
use crate::playground::use_playground;
use crate::reactive::Memo;

pub use hint::{HINT_ID, Hint};

/// The guide of one stage. In a side-by-side comparison, each run's name takes the place of the hint.
#[component]
pub fn Guide() -> impl IntoView {
    let (app, playground, tours) = (use_app(), use_playground(), expect_context::<Tours>());
    let paired = Memo::new(move |_| playground.contrast.with(Option::is_some));
    let in_challenge = Memo::new(move |_| app.in_challenge());
    let on_tour = Memo::new(move |_| !playground.is_second() && (tours.has_card() || in_challenge.get()));
    let tour_card = move || {
        on_tour.get().then(|| {
            let card = if in_challenge.get() {
                view! { <challenge::ChallengeCard /> }.into_any()
            } else {
                view! { <tour::TourCard /> }.into_any()
            };
            view! { <div class="guide-card" class:step=move || tours.is_running() || in_challenge.get()>{card}</div> }
        })
    };
    let run_card = move || {
        let heading = match (paired.get(), on_tour.get()) {
            (true, _) => view! { <Side /> }.into_any(),
            (false, false) => view! { <Hint /> }.into_any(),
            (false, true) => return None,
        };
        Some(view! { <div class="guide-card">{heading}<violation::ViolationNotice /></div> })
    };
    view! { <div class="guide">{tour_card}{run_card}</div> }.into_any()
}
