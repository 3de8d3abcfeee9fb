//! The buttons beside a violation: its numbered causes, *Explain*, and the same run under the correct variant.

use lab::VariantKind;
use leptos::prelude::*;
use view::{Sentence, seconds};

use crate::app::use_router;
use crate::components::lenses::explanation::EXPLANATION_ID;
use crate::components::popover::{Closer, Popover};
use crate::platform::focus;
use crate::playground::{Event, use_playground};

/// Opens the list of causes.
#[component]
pub fn Causes() -> impl IntoView {
    let (playground, router) = (use_playground(), use_router());
    view! {
        <Popover name="Causes" class="causes-menu" below=true>
            <CauseList />
            {(!playground.is_second() && router.has_panel()).then(|| view! { <ExplainButton /> })}
        </Popover>
    }
    .into_any()
}

/// The variant's bug, the events that led to the violation, and the full reason. Each event seeks to its step.
#[component]
fn CauseList() -> impl IntoView {
    let playground = use_playground();
    let go_to_violation = move |_| {
        let Some(violation) = playground.violation.get_untracked() else { return };
        playground.send(Event::SeekStep(violation.step));
        // A deadline passes between steps.
        if playground.read(session::Session::time_us) < violation.time_us {
            playground.send(Event::Seek(violation.time_us));
        }
    };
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
            {move || playground.causes().into_iter().enumerate().map(item).collect_view()}
        </ol>
        <button class="outcome" on:click=go_to_violation>
            <b>"Result: "</b>{move || playground.violation.get().map(|violation| violation.reason)}
        </button>
    }
    .into_any()
}

/// Opens the explanation in the panel.
#[component]
fn ExplainButton() -> impl IntoView {
    let (playground, router) = (use_playground(), use_router());
    let closer = expect_context::<Closer>();
    let explain = move |_| {
        closer.close();
        // The home page has no panel.
        if router.home.get_untracked() {
            router.home.set(false);
        }
        match playground.try_send(Event::Explain) {
            Ok(()) => focus::when_rendered(EXPLANATION_ID),
            Err(error) => playground.report(error.to_string()),
        }
    };
    view! { <button class="explain primary" on:click=explain>"Explain"</button> }
}

/// Opens the same run under the correct variant beside this one, unless that would fail alike.
#[component]
pub fn CompareButton() -> impl IntoView {
    let (playground, router) = (use_playground(), use_router());
    move || {
        let lab = playground.lab.get();
        let is_faulty = matches!(playground.variant.get().kind, VariantKind::Bug | VariantKind::Cost);
        (is_faulty && !lab.capabilities.bugs_break_assumptions).then(|| {
            let open = move |_| {
                // The home page has room for one stage only.
                router.home.set(false);
                playground.send(Event::CompareWith(lab.variants[0].id.to_owned()));
            };
            view! {
                <button class="primary" on:click=open>"Same run, correct variant"</button>
            }
        })
    }
}
