//! The story of a violation, at the top of the panel. The space-time diagram shows its cone meanwhile.

use leptos::prelude::*;
use render::diagrams::space_time::Axis;
use session::explanation::Explanation;
use view::narration::Statement;
use view::{Sentence, seconds};

use crate::components::guide::CAPTION_ID;
use crate::components::icons::{Glyph, Icon};
use crate::components::space_time::use_space_time;
use crate::components::words::told;
use crate::platform::focus;
use crate::playground::{Event, Playground, use_playground};
use crate::reactive::Effect;

use super::differences::DIFFERENCES_ID;

/// Its heading, where the focus goes then.
pub const EXPLANATION_ID: &str = "explanation";

/// Compares the run with one in which the message that a step received is dropped.
pub fn what_if(playground: Playground, step: u64) {
    playground.send(Event::CompareWithout(step));
    focus::when_rendered(DIFFERENCES_ID);
}

/// What led to the violation, step by step.
#[component]
pub fn ExplanationLens() -> impl IntoView {
    let (playground, diagram) = (use_playground(), use_space_time());
    // In logical time every arrow has room, however long the timeouts between them are.
    let axis = diagram.axis.get_untracked();
    diagram.close_log();
    diagram.axis.set(Axis::Steps);
    diagram.picked.set([None; 2]);
    on_cleanup(move || diagram.axis.set(axis));
    Effect::new(move |_| {
        if diagram.log.with(Option::is_some) {
            playground.send(Event::DropExplanation);
        }
    });
    let close = move |_| {
        playground.send(Event::CloseExplanation);
        focus::when_rendered(CAPTION_ID);
    };
    let line = move |(place, Sentence { step, time_us, statement, .. }): (usize, Sentence)| {
        let current = move || {
            playground.revision.track();
            playground.read(|session| session.step_count() == step).then_some("step")
        };
        let question = playground.read(|session| session.what_if_question(step));
        let ask = |question| view! { <button class="what-if" on:click=move |_| what_if(playground, step)>{question}</button> };
        view! {
            <li on:pointerenter=move |_| diagram.hovered.set(Some(view::lens::space_time::DotId { step, part: 0 })) on:pointerleave=move |_| diagram.hovered.set(None)>
                <button aria-current=current on:click=move |_| playground.send(Event::SeekStep(step))>
                    <i>{place + 1}</i>
                    <span><time>{seconds(time_us)}</time>" "{told(&statement)}</span>
                </button>
                {question.map(ask)}
            </li>
        }
    };
    let story = move || {
        let Explanation { violation, story, .. } = playground.explanation.get()?;
        let verdict = told(&Statement::clause(violation.title(), Some(violation.reason)));
        let time_us = violation.time_us;
        Some(view! {
            {story.into_iter().enumerate().map(line).collect_view()}
            <li>
                <button on:click=move |_| playground.send(Event::Seek(time_us))>
                    <i aria-hidden="true">"!"</i>
                    <span><time>{seconds(time_us)}</time>" "{verdict}</span>
                </button>
            </li>
        })
    };
    view! {
        <section class="lens explanation" aria-labelledby=EXPLANATION_ID>
            <div class="lens-head">
                <h2 id=EXPLANATION_ID tabindex="-1">"Why it broke"</h2>
                <button class="square plain" aria-label="Close the explanation" on:click=close>
                    <Glyph icon=Icon::Cross />
                </button>
            </div>
            <p hidden=move || playground.picture.get() != view::Picture::SpaceTime>
                "Bold arrows lead to the violation. Pick one to replay without that message"
                <span class="by-key">", or press D on the event that received it"</span>"."
            </p>
            <ol>{story}</ol>
        </section>
    }
    .into_any()
}
