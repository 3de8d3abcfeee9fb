//! The moment after something broke: which promise, who was part of it, how it came about, and the same run done right.
//!
//! The banner comes with the stage; the causes come with a [`Part`], and stand on the timeline as well.

use lab::{VariantKind, Violation};
use leptos::prelude::*;
use view::Sentence;
use view::seconds;

use crate::app::{use_app, use_router};
use crate::components::lenses::explanation::{EXPLAIN_ID, EXPLANATION_ID};
use crate::components::parts::Part;
use crate::platform::focus;
use crate::playground::{Playground, load_explainer, read_contrast, use_playground};
use crate::reactive::{Effect, Memo};

/// The first promise that a stage's run has been seen to break; it stays while somebody goes back to see why.
#[derive(Clone, Copy)]
pub struct Broken(Memo<Option<Violation>>);

impl Broken {
    /// In a run.
    pub fn new(playground: Playground) -> Self {
        Self(Memo::new(move |before: Option<&Option<Violation>>| {
            playground.revision.track();
            let (known, now_us) = playground.read(|session| (session.violation(), session.time_us()));
            let known = known.filter(|_| !playground.read(|session| session.goal().expects_violation));
            let explained = playground.explanation.with(Option::is_some);
            known.filter(|known| explained || known.time_us <= now_us || before.and_then(Option::as_ref) == Some(known))
        }))
    }

    /// Whether a node is at fault for it.
    pub fn blames(self, playground: Playground, node: &str) -> bool {
        let blamed =
            self.0.with(|broken| broken.as_ref().map(|broken| playground.read(|session| session.blamed(broken))));
        blamed.is_some_and(|blamed| blamed.iter().any(|name| name == node))
    }
}

/// The promise, what shows that it is broken, and how that came about.
#[component]
pub fn Violated() -> impl IntoView {
    let playground = use_playground();
    let Broken(broken) = expect_context();
    // The heading says it in full to those who hear the page.
    let flaw = move || {
        let variant = playground.variant.get();
        (variant.kind != VariantKind::Correct)
            .then(|| view! { <p class="flaw" aria-hidden="true">{variant.summary}</p> })
    };
    move || {
        broken.get().map(|Violation { property, reason, step, .. }| {
            view! {
                <section class="broken" aria-label="What broke">
                    <button class="verdict-banner" title="Go to the step that shows it" on:click=move |_| playground.seek_step(step)>
                        <b>{format!("{} is violated", property.name)}</b>
                        <span>{reason}</span>
                    </button>
                    {flaw()}
                    {Part::Causes.show()}
                </section>
            }
        })
    }
}

/// What led to it, in order, each with a way to its moment; and the same run under the variant that is right.
#[component]
pub fn Causes() -> impl IntoView {
    let (app, playground, router) = (use_app(), use_playground(), use_router());
    let Broken(broken) = expect_context();
    Effect::new(move |_| {
        let of = |broken: Violation| playground.read(|session| session.causes(&broken));
        playground.causes.set(broken.get().map(of).unwrap_or_default());
    });
    on_cleanup(move || playground.causes.set(Vec::new()));
    let cause = move |(place, cause): (usize, Sentence)| {
        let step = cause.step;
        // What happened; why stands below the stage once somebody goes there.
        let what = cause.statement.headline();
        let here = move || {
            playground.revision.track();
            playground.read(|session| session.step_count() == step).then_some("step")
        };
        view! {
            <li>
                <button aria-current=here title=cause.text on:click=move |_| playground.seek_step(step)>
                    <i>{place + 1}</i>
                    <span><time>{seconds(cause.time_us)}</time>" "{what}</span>
                </button>
            </li>
        }
    };
    let right = move || {
        let lab = playground.lab.get();
        let other = playground.variant.get().kind != VariantKind::Correct && !playground.is_second();
        (other && playground.contrast.with(Option::is_none)).then(|| {
            let derive = move |_| match playground.read(|session| read_contrast(lab.variants[0].id, &session.run())) {
                Ok(contrast) => {
                    // At home there is room for one stage.
                    router.home.set(false);
                    playground.contrast.set(Some(contrast));
                }
                Err(error) => playground.report(error.to_string()),
            };
            let beside = move |_| app.loader.with_codec(derive, drop);
            view! {
                <button class="primary" on:click=beside>
                    <span>"Same run, correct variant"</span>
                </button>
            }
        })
    };
    // The story needs the panel, which the home page lacks.
    Effect::new(move |_| {
        if playground.explanation.with(Option::is_some) && router.home.get_untracked() {
            router.home.set(false);
        }
    });
    let explain = move |_| {
        leptos::task::spawn_local(async move {
            match load_explainer().await.and_then(|explain| explain(playground)) {
                Ok(_) => focus::when_rendered(EXPLANATION_ID),
                Err(error) => playground.report(error.to_string()),
            }
        });
    };
    view! {
        <ol class="causes" aria-label="How it came about">
            {move || playground.causes.get().into_iter().enumerate().map(cause).collect_view()}
        </ol>
        {(!playground.is_second()).then(|| view! { <button id=EXPLAIN_ID on:click=explain>"Explain"</button> })}
        {right}
    }
    .into_any()
}
