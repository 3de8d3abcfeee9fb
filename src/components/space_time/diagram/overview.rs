//! All of a log in a strip below the diagram, with the piece that is seen: a log has no timeline.

use leptos::html::Div;
use leptos::prelude::*;

use crate::platform::{events, measure};
use crate::reactive::{Memo, RwSignal};

use super::DiagramView;

/// How high the strip is, in pixels.
const HEIGHT: f64 = 44.0;
/// Room beside it, in pixels.
const MARGIN: f64 = 16.0;

/// Pressing or dragging brings that piece of the log into view. Keyboards have the arrow keys and the zoom for it.
#[component]
pub(super) fn Overview(picture: DiagramView) -> impl IntoView {
    let state = picture.state;
    let strip = NodeRef::<Div>::new();
    let held = RwSignal::new(false);
    let width = Memo::new(move |_| (picture.size.get().width - 2.0 * MARGIN).max(1.0));
    // The same for as long as this execution is shown.
    let extent = Memo::new(move |_| {
        state.version.track();
        state.with_plot(&picture.viewport_now(), |plot| plot.extent())
    });
    let events = Memo::new(move |_| {
        state.version.track();
        state.with_plot(&picture.viewport_now(), |plot| plot.overview(width.get(), HEIGHT))
    });
    let seen = move |side: fn(f64, f64) -> f64| {
        move || {
            let ((from, until), (begin, span)) = (extent.get(), picture.window.get());
            let place =
                |moment: f64| ((moment - from) / (until - from).max(f64::MIN_POSITIVE)).clamp(0.0, 1.0) * width.get();
            side(place(begin), place(begin + span).max(place(begin) + 6.0))
        }
    };
    let go = move |event: &leptos::ev::PointerEvent| {
        let Some(strip) = strip.get_untracked() else { return };
        let x = measure::element_spot(&strip, f64::from(event.client_x()), f64::from(event.client_y())).x - MARGIN;
        let ((from, until), span) = (extent.get_untracked(), picture.window.get_untracked().1);
        picture.look_at(from + x / width.get_untracked() * (until - from) - span / 2.0);
    };
    view! {
        <div
            class="st-overview"
            aria-hidden="true"
            node_ref=strip
            on:pointerdown=move |event| {
                events::capture_pointer(&event);
                held.set(true);
                go(&event);
            }
            on:pointermove=move |event| if held.get_untracked() { go(&event) }
            on:pointerup=move |_| held.set(false)
            on:pointercancel=move |_| held.set(false)
        >
            <svg width=move || width.get() height=HEIGHT>
                <path class="st-all" d=move || events.get()></path>
                <rect class="st-window" x=seen(|from, _| from) width=seen(|from, until| until - from) y="0.5" height=HEIGHT - 1.0 rx="5"></rect>
            </svg>
        </div>
    }
    .into_any()
}
