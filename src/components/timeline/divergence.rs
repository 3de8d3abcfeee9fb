//! Where two runs side by side first diverge, on the time axis. The panel has the same as a button, for the keyboard.

use leptos::prelude::*;
use view::seconds;

use crate::playground::{Event, use_playground};

use super::{Axis, TRACK_Y};

/// A diamond that leads to that moment.
#[component]
pub fn DivergenceMark(axis: Axis) -> impl IntoView {
    let playground = use_playground();
    let sizes = move || axis.sizes();
    let mark = move || {
        let (time_us, sizes) = (playground.divergence_us.get()?, sizes());
        let x = axis.window.get().place(time_us, sizes.width);
        (0.0..=sizes.width).contains(&x).then(|| {
            view! {
                <g
                    transform=format!("translate({x} {TRACK_Y})")
                    on:click=move |_| playground.send(Event::Seek(time_us))
                    on:pointerenter=move |_| axis.hint.set(Some(format!("First divergence at {}", seconds(time_us))))
                    on:pointerleave=move |_| axis.hint.set(None)
                >
                    <path d="M0 -11L11 0L0 11L-11 0ZM-4 -2H4M-4 2H4M2 -5L-2 5"></path>
                </g>
            }
        })
    };
    view! { <svg class="cause-marks divergence-mark" width="100%" height=move || sizes().height aria-hidden="true">{mark}</svg> }
        .into_any()
}
