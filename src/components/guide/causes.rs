//! The buttons beside a violation: its numbered causes, *Explain*, and the same run under the correct variant.

use lab::VariantKind;
use leptos::prelude::*;
use view::{Sentence, seconds};

use crate::app::{use_app, use_router};
use crate::components::lenses::explanation::{EXPLAIN_ID, EXPLANATION_ID};
use crate::components::popover::Popover;
use crate::components::stage::causes::Broken;
use crate::platform::focus;
use crate::playground::{Event, use_playground};
use crate::reactive::Effect;

/// The buttons.
#[component]
pub fn Causes() -> impl IntoView {
    let playground = use_playground();
    view! {
        <div class="acts">
            <Popover name="Causes" below=true>
                <CauseList />
            </Popover>
            {(!playground.is_second()).then(|| view! { <ExplainButton /><CompareButton /> })}
        </div>
    }
    .into_any()
}

/// The variant's bug, the events that led to the violation, and the full reason. Each event seeks to its step.
#[component]
fn CauseList() -> impl IntoView {
    let playground = use_playground();
    let Broken(broken) = expect_context();
    let flaw = move || {
        let variant = playground.variant.get();
        (variant.kind != VariantKind::Correct).then(|| view! { <p class="flaw">{variant.summary}</p> })
    };
    let item = move |(index, cause): (usize, Sentence)| {
        let (step, headline) = (cause.step, cause.statement.headline());
        let current = move || {
            playground.revision.track();
            playground.read(|session| session.step_count() == step).then_some("step")
        };
        view! {
            <li>
                <button aria-current=current title=cause.text on:click=move |_| playground.send(Event::SeekStep(step))>
                    <i>{index + 1}</i>
                    <span><time>{seconds(cause.time_us)}</time>" "{headline}</span>
                </button>
            </li>
        }
    };
    view! {
        {flaw}
        <ol class="causes" aria-label="How it came about">
            {move || Broken(broken).causes(playground).into_iter().enumerate().map(item).collect_view()}
        </ol>
        <p class="outcome"><b>"Result: "</b>{move || broken.get().map(|violation| violation.reason)}</p>
    }
    .into_any()
}

/// Opens the explanation in the panel.
#[component]
fn ExplainButton() -> impl IntoView {
    let (playground, router) = (use_playground(), use_router());
    // The home page has no panel.
    Effect::new(move |_| {
        if playground.explanation.with(Option::is_some) && router.home.get_untracked() {
            router.home.set(false);
        }
    });
    let explain = move |_| match playground.try_send(Event::Explain) {
        Ok(()) => focus::when_rendered(EXPLANATION_ID),
        Err(error) => playground.report(error.to_string()),
    };
    view! { <button id=EXPLAIN_ID on:click=explain>"Explain"</button> }
}

/// Opens the same run under the correct variant beside this one. A tour makes that comparison in its own steps.
#[component]
fn CompareButton() -> impl IntoView {
    let (app, playground, router) = (use_app(), use_playground(), use_router());
    let tours = router.tours();
    move || {
        let lab = playground.lab.get();
        let is_faulty = matches!(playground.variant.get().kind, VariantKind::Bug | VariantKind::Cost);
        (is_faulty && playground.contrast.with(Option::is_none) && !tours.has_card() && !app.in_challenge()).then(
            || {
                let open = move |_| {
                    // The home page has room for one stage only.
                    router.home.set(false);
                    playground.send(Event::CompareWith(lab.variants[0].id.to_owned()));
                };
                view! {
                    <button class="primary" on:click=open>"Same run, correct variant"</button>
                }
            },
        )
    }
}
