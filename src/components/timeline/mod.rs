//! The bar at the bottom, beside the buttons that play: how fast, what happened when, branches, jumps, and the newest sentence.

mod axis;
pub mod causes;
pub mod divergence;
mod jumps;
mod lanes;
pub mod speed;

use std::sync::Arc;

use leptos::prelude::*;
use view::axis::Window;
use view::seconds;
use view::timeline::Strip;

use crate::platform::keyboard;
use crate::playground::use_playground;
use crate::reactive::{Memo, RwSignal};

use super::words::told;
use jumps::Jumper;

/// What the parts of the timeline share; copies share it.
#[derive(Clone, Copy)]
pub struct Axis {
    /// What is known of the run.
    strip: Memo<Arc<Strip>>,
    /// The time that is shown.
    window: Memo<Window>,
    /// How much of it somebody wants to see, in µs; the whole run if nothing.
    zoom: RwSignal<Option<u64>>,
    /// How wide it is, in pixels.
    width: RwSignal<f64>,
    /// Somebody holds the slider, so nothing may move under the hand.
    held: RwSignal<bool>,
    /// What the thing under the pointer or in focus is, in place of the newest sentence.
    hint: RwSignal<Option<String>>,
    /// What came of a jump, and the time at which it is worth saying.
    notice: RwSignal<Option<(u64, String)>>,
}

/// Time axis, branches, and the newest sentence.
#[component]
pub fn Timeline() -> impl IntoView {
    let playground = use_playground();
    let strip = Memo::new(move |_| {
        playground.revision.track();
        Arc::new(playground.read(|session| session.strip()))
    });
    let (zoom, held) = (RwSignal::new(None), RwSignal::new(false));
    let window = Memo::new(move |before: Option<&Window>| {
        let (time_us, explored_us) = (playground.time_us.get(), playground.explored_us.get());
        match before.filter(|_| held.get()) {
            Some(before) => *before,
            None => Window::around(zoom.get(), time_us, explored_us, before.copied()),
        }
    });
    let axis = Axis {
        strip,
        window,
        zoom,
        width: RwSignal::new(0.0),
        held,
        hint: RwSignal::new(None),
        notice: RwSignal::new(None),
    };
    let jumper = Jumper::new(playground, axis);
    keyboard::on_shortcut(move |key| jumper.key(key)).keep();
    view! {
        <axis::AxisView axis jumper />
        <lanes::Lanes axis />
        <div class="below">
            <Caption axis />
            <jumps::Jumps axis jumper />
        </div>
    }
}

/// The newest turning point, until the next one takes its place, or what the thing is that somebody points at.
#[component]
fn Caption(axis: Axis) -> impl IntoView {
    let playground = use_playground();
    let text = move || {
        if let Some(hint) = axis.hint.get() {
            return (None, hint.into_any());
        }
        if let Some((_, notice)) = axis.notice.get().filter(|(at_us, _)| *at_us == playground.time_us.get()) {
            return (None, notice.into_any());
        }
        match playground.caption.get() {
            Some(sentence) => (Some(seconds(sentence.time_us)), told(&sentence.statement)),
            None => (None, String::new().into_any()),
        }
    };
    let words = move || {
        let (when, text) = text();
        view! { <b>{when.map(|when| format!("{when} "))}</b>{text} }
    };
    view! { <p class="caption">{words}</p> }.into_any()
}
