//! What led to a broken promise, on the time axis: numbers in order, each at its moment. The stage says the same in words,
//! for the keyboard and for screen readers too.

use leptos::prelude::*;
use render::layout::time_axis::spread;
use view::Sentence;

use crate::app::{use_app, use_router};
use crate::playground::{Event, use_playground};
use crate::reactive::Memo;

use super::{Axis, TRACK_Y};

/// The numbers, and the line from one to the next.
#[component]
pub fn CauseMarks(axis: Axis) -> impl IntoView {
    let playground = use_playground();
    let sizes = Memo::new(move |_| axis.sizes());
    let (app, tours) = (use_app(), use_router().tours());
    // The numbers refer to the violation's notice, which the card of a tour or a challenge replaces.
    let causes = Memo::new(move |_| {
        let is_replaced = (tours.has_card() || app.in_challenge()) && playground.contrast.with(Option::is_none);
        if is_replaced { Vec::new() } else { playground.causes() }
    });
    let marks = move || {
        let (window, sizes) = (axis.window.get(), sizes.get());
        let causes = causes.get();
        let at = |cause: &Sentence| window.place(cause.time_us, sizes.width);
        let wanted: Vec<f64> = causes.iter().map(at).collect();
        let inside = wanted.iter().any(|x| (0.0..=sizes.width).contains(x));
        inside.then(|| {
            let places = spread(&wanted, sizes.width);
            let y = TRACK_Y;
            let way = format!("M{} {y}H{}", places[0], places[places.len() - 1]);
            let mark = |(place, (cause, x)): (usize, (Sentence, f64))| {
                let text = cause.text;
                view! {
                    <g
                        transform=format!("translate({x} {y})")
                        on:click=move |_| playground.send(Event::SeekStep(cause.step))
                        on:pointerenter=move |_| axis.hint.set(Some(text.clone()))
                        on:pointerleave=move |_| axis.hint.set(None)
                    >
                        <circle r="9"></circle>
                        <text y="4" text-anchor="middle">{place + 1}</text>
                    </g>
                }
            };
            let marks = causes.into_iter().zip(places).enumerate();
            view! {
                <path class="way" d=way></path>
                {marks.map(mark).collect_view()}
            }
        })
    };
    view! {
        <svg class="cause-marks" width="100%" height=move || sizes.get().height aria-hidden="true">{marks}</svg>
    }
    .into_any()
}
