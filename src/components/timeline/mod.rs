//! The playback row, after the play buttons: the time axis, the branches, the speed menu and a tooltip.

mod axis;
pub mod causes;
pub mod divergence;
mod jumps;
mod lanes;
mod speed;

use std::sync::Arc;

use leptos::prelude::*;
use render::layout::time_axis::{Sizes, Window};
use view::timeline::Strip;

use crate::platform::keyboard;
use crate::playground::use_playground;
use crate::reactive::{Memo, RwSignal};

use jumps::Jumper;

/// A lab that plays slower than this, in simulated seconds per second, gets a shorter time axis.
const SLOW_SPEED: f64 = 0.005;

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
    /// The tooltip for the hovered or focused mark or band.
    hint: RwSignal<Option<String>>,
    /// What came of a jump, and the time at which it is worth saying.
    notice: RwSignal<Option<(u64, String)>>,
}

impl Axis {
    /// The axis's dimensions. Bands take the room of the words beside the marks.
    fn sizes(self) -> Sizes {
        let sizes = Sizes::of(self.width.get());
        Sizes { words: sizes.words && self.strip.with(|strip| strip.bands.is_empty()), ..sizes }
    }
}

/// The middle of the axis's track, in pixels from its top. The style sheet has it, too.
const TRACK_Y: f64 = 35.0;

/// The time axis, the branches, the speed menu and a tooltip.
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
            None if zoom.get().is_none() && playground.lab.get().opening.speed < SLOW_SPEED => {
                Window::of_slow_lab(explored_us)
            }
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
        <lanes::Branches axis />
        <speed::SpeedMenu axis jumper />
        <Tooltip axis />
    }
}

/// Describes the part of the timeline under the pointer, or the result of a jump.
#[component]
fn Tooltip(axis: Axis) -> impl IntoView {
    let playground = use_playground();
    let hint = Memo::new(move |_| {
        let notice = || axis.notice.get().filter(|(at_us, _)| *at_us == playground.time_us.get());
        axis.hint.get().or_else(|| notice().map(|(_, notice)| notice))
    });
    move || hint.get().map(|hint| view! { <p class="timeline-tip">{hint}</p> })
}
