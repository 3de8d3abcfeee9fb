//! The words at the head of the stage: the caption, a tour's step or a challenge. Their height depends on the window and never on
//! their text, so the picture stays in place.

mod actions;
mod caption;
mod causes;
mod challenge;
mod explainer;
mod scenario;
mod tour;

use catalog::address::Chrome;
use leptos::prelude::*;
use player::CaptionMode;

use crate::app::{use_app, use_router};
use crate::components::lazy::lazy;
use crate::loader::split_point;
use crate::playground::{Event, use_playground};
use crate::reactive::{Effect, Memo};

split_point!(kit: fn challenge_card() -> fn(()) -> AnyView = |()| view! { <challenge::ChallengeCard /> }.into_any());

pub use caption::CAPTION_ID;
pub use causes::Causes;

/// The page's one place for words.
#[component]
pub fn Guide() -> impl IntoView {
    let (app, router, playground) = (use_app(), use_router(), use_playground());
    let mode = Memo::new(move |_| match router.chrome {
        _ if router.tours().needs_callouts() => CaptionMode::Callouts,
        _ if router.in_lesson() => CaptionMode::Lesson,
        _ if !router.has_guide => CaptionMode::Callouts,
        Chrome::None => CaptionMode::Callouts,
        Chrome::Minimal => CaptionMode::Embed,
        Chrome::Full => CaptionMode::Guide,
    });
    Effect::new(move |_| playground.send(Event::SetCaptionMode(mode.get())));
    let in_challenge = Memo::new(move |_| app.in_challenge());
    let content = move || match mode.get() {
        CaptionMode::Lesson if in_challenge.get() => lazy(challenge_card(), ()),
        CaptionMode::Lesson => view! { <tour::TourCard /> }.into_any(),
        mode => view! { <caption::CaptionView has_actions={mode != CaptionMode::Callouts} /> }.into_any(),
    };
    let in_explainer = Memo::new(move |_| router.in_explainer());
    let content =
        move || if in_explainer.get() { view! { <explainer::ExplainerCard /> }.into_any() } else { content() };
    view! { <div class="guide">{content}</div> }.into_any()
}
