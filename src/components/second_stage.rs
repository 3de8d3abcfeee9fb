//! The stage of a second run beside the first.

use leptos::prelude::*;

use crate::playground::use_playground;
use crate::reactive::Memo;

use super::ring::RingState;
use super::space_time;
use super::stage::StageView;

/// The second stage, where two runs are compared.
#[component]
pub fn SecondStage() -> impl IntoView {
    let first = use_playground();
    let is_paired = Memo::new(move |_| first.contrast.with(Option::is_some));
    move || {
        is_paired.get().then(|| {
            let [_, second] = first.sides();
            provide_context(second);
            provide_context(RingState::new(second));
            provide_context(space_time::Place::new(second));
            view! { <StageView /> }
        })
    }
}
