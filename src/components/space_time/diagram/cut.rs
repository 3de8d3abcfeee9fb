//! The controls of a cut: a slider on each line, and the cut's own line, which moves them all.

use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::prelude::*;
use render::diagrams::space_time::{CutSum, Plot, Viewport};
use view::geometry::Point;
use view::global_state::Cut;

use super::DiagramView;
use crate::components::list::For;
use crate::platform::events;
use crate::playground::Event;
use crate::reactive::{Memo, StoredValue};

/// The start of a drag.
#[derive(Clone)]
struct Grip {
    cut: Cut,
    x: f64,
    /// The line of the handle, or `None` for the whole cut.
    process: Option<usize>,
}

#[derive(Clone, Copy)]
struct CutControl {
    picture: DiagramView,
    grip: StoredValue<Option<Grip>>,
    spots: Memo<Vec<Point>>,
}

pub(super) fn handles(picture: DiagramView) -> AnyView {
    let state = picture.state;
    let spots = Memo::new(move |_| {
        state.version.track();
        state.cut.track();
        let viewport = picture.viewport();
        state.with_plot(&viewport, |plot| plot.cut_handles(&viewport))
    });
    let control = CutControl { picture, grip: StoredValue::new(None), spots };
    let count = Memo::new(move |_| spots.with(Vec::len));
    let points =
        move || spots.get().iter().map(|Point { x, y }| format!("{x:.1},{y:.1}")).collect::<Vec<_>>().join(" ");
    view! {
        <g
            class="st-cut"
            on:pointermove=move |event| control.moved(&event)
            on:pointerup=move |_| control.grip.set_value(None)
            on:pointercancel=move |_| control.grip.set_value(None)
        >
            <polyline points=points on:pointerdown=move |event| control.down(&event, None)></polyline>
            <For each=move || 0..count.get() key=|process| *process children=move |process| control.slider(process) />
        </g>
    }
    .into_any()
}

impl CutControl {
    /// Shows and explains a changed cut, and pauses so that it does not scroll away.
    fn change(self, change: impl FnOnce(&Plot<'_>, &Viewport) -> Option<Cut>) {
        let (state, viewport) = (self.picture.state, self.picture.viewport_now());
        let Some(cut) = state.with_plot(&viewport, |plot| change(plot, &viewport)) else { return };
        if state.playground.playing.get_untracked() {
            state.playground.send(Event::Pause);
        }
        state.picked.set([None; 2]);
        state.hovered.set(None);
        let inconsistency = state.with_plot(&viewport, |plot| CutSum::new(plot.diagram, &cut).fault());
        state.playground.send(Event::MoveCut(inconsistency));
        state.own_cut.set(Some(cut));
    }

    fn down(self, event: &PointerEvent, process: Option<usize>) {
        if event.button() == 0
            && let Some(cut) = self.picture.state.cut.get_untracked()
        {
            events::capture_pointer(event);
            self.grip.set_value(Some(Grip { cut, x: self.picture.spot(event).x, process }));
        }
    }

    fn moved(self, event: &PointerEvent) {
        event.stop_propagation();
        if let Some(Grip { cut, x, process }) = self.grip.get_value() {
            let pixels = self.picture.spot(event).x - x;
            self.change(|plot, viewport| Plot { cut: Some(&cut), ..*plot }.dragged_cut(viewport, process, pixels));
        }
    }

    fn key(self, event: &KeyboardEvent, process: usize) {
        match event.key().as_str() {
            _ if event.ctrl_key() || event.alt_key() || event.meta_key() => return,
            "ArrowRight" | "ArrowUp" => self.change(|plot, viewport| plot.stepped_cut(viewport, process, true)),
            "ArrowLeft" | "ArrowDown" => self.change(|plot, viewport| plot.stepped_cut(viewport, process, false)),
            "Home" => self.change(|plot, viewport| plot.dragged_cut(viewport, Some(process), -viewport.along)),
            "End" => self.change(|plot, viewport| plot.dragged_cut(viewport, Some(process), viewport.along)),
            "Escape" if self.picture.state.own_cut.with_untracked(Option::is_some) => {
                self.picture.state.own_cut.set(None)
            }
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }

    fn slider(self, process: usize) -> AnyView {
        let state = self.picture.state;
        let spot = move || self.spots.with(|spots| spots.get(process).copied().unwrap_or_default());
        let time_ms =
            move || state.cut.with(|cut| *cut.as_ref()?.points.get(process)?).map_or(0, |it| it.time_us / 1_000);
        let label = move || self.picture.headers.with(|all| Some(format!("Cut at {}", all.get(process)?.name)));
        view! {
            <circle
                role="slider"
                tabindex="0"
                r="20"
                cx=move || spot().x
                cy=move || spot().y
                aria-label=label
                aria-valuemin="0"
                aria-valuemax=move || (state.playground.time_us.get() / 1_000).max(time_ms()).to_string()
                aria-valuenow=move || time_ms().to_string()
                aria-valuetext=move || format!("{} ms", time_ms())
                on:pointerdown=move |event| self.down(&event, Some(process))
                on:keydown=move |event| self.key(&event, process)
            ></circle>
        }
        .into_any()
    }
}
