//! An explanation on top of the diagram: its sentences' numbers, the violation, and the arrow that a click would drop.

use leptos::prelude::*;
use render::diagrams::space_time::{SPAN_MIN, Viewport};
use view::geometry::Point;

use crate::reactive::{Effect, Memo};

use super::DiagramView;

/// Half the width of the question beside an arrow, in pixels.
const QUESTION_HALF: f64 = 135.0;

/// Brings the story into view and marks its events.
#[component]
pub(super) fn StoryMarks(picture: DiagramView) -> impl IntoView {
    let state = picture.state;
    // The steps of the story, then the violation's.
    let steps = Memo::new(move |_| {
        let mut steps = Vec::new();
        if let Some(explanation) = state.playground.explanation.get() {
            steps.extend(explanation.story.iter().map(|told| told.step).chain([explanation.violation.step]));
        }
        steps
    });
    let extent = Memo::new(move |_| {
        state.version.track();
        let events = steps.get().into_iter().filter_map(|step| state.first_of(step));
        state.with_plot(&picture.viewport_now(), |plot| {
            let moments = events.map(|event| plot.moment(event));
            moments.clone().reduce(f64::min).zip(moments.reduce(f64::max))
        })
    });
    Effect::new(move |_| {
        if let Some((from, until)) = extent.get() {
            let margin = (until - from).max(SPAN_MIN) * 0.04;
            picture.set(Viewport { from: from - margin, until: until + margin, ..picture.viewport_now() });
        }
    });
    let spot = move |event: u32| {
        let viewport = picture.viewport();
        state.with_plot(&viewport, |plot| plot.spot(&viewport, event))
    };
    let marks = move || {
        state.version.track();
        let mut steps = steps.get();
        let violation = steps.pop().and_then(|step| state.first_of(step)).map(spot);
        let mark = |(place, step): (usize, u64)| {
            let Point { x, y } = spot(state.first_of(step)?);
            Some(view! {
                <circle cx=x cy=y r="9"></circle>
                <text x=x y=y + 4.0>{place + 1}</text>
            })
        };
        view! {
            {violation.map(|Point { x, y }| view! { <circle class="violation" cx=x cy=y r="14"></circle> })}
            {steps.into_iter().enumerate().filter_map(mark).collect_view()}
        }
    };
    let pointed = move || {
        state.version.track();
        let Point { x, y } = spot(state.number(state.hovered.get()?)?);
        Some(view! { <circle class="pointed" cx=x cy=y r="12"></circle> })
    };
    let question = move || {
        state.version.track();
        let number = picture.message.get()? as usize;
        let (from, to) = state.with(|diagram| diagram.messages.get(number).and_then(|one| one.from.zip(one.to)))?;
        state.step_in_cone(to)?;
        let (Point { x, y }, Point { x: x2, y: y2 }) = (spot(from), spot(to));
        let middle = f64::midpoint(x, x2).min(picture.size.get().width - QUESTION_HALF).max(QUESTION_HALF);
        let top = f64::midpoint(y, y2) - 36.0;
        Some(view! {
            <path d=format!("M{x:.1} {y:.1}L{x2:.1} {y2:.1}")></path>
            <rect x=middle - QUESTION_HALF y=top width=2.0 * QUESTION_HALF height="24" rx="6"></rect>
            <text x=middle y=top + 16.0>"What if this message had been dropped?"</text>
        })
    };
    view! { <g class="st-story" aria-hidden="true">{marks}{pointed}{question}</g> }.into_any()
}
