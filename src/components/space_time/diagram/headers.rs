//! The headers of the diagram's lines: a button for each node, and a slider for each person's clock.

use lab::commands::NamedCommand;
use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::prelude::*;
use render::Rect;
use render::diagrams::space_time::{Header, Viewport, skew_text};
use render::layout::reveal::Reveal;
use render::output::svg::markup;
use view::Condition;
use view::geometry::Point;

use super::super::SpaceTimeState;
use super::DiagramView;
use crate::components::double_click::DoubleClick;
use crate::components::list::For;
use crate::platform::{events, focus, timers};
use crate::playground::{Event, Selection};
use crate::reactive::{Memo, RwSignal, StoredValue};

/// The steps of a clock in each direction, and the distance in pixels that a drag needs for one.
const STEPS: i64 = 20;
const STEP_PIXELS: i64 = 4;
/// A skew that was chosen with keys is applied after it has rested for this long, in ms.
const REST_MS: f64 = 600.0;

/// The present state of each process. Tracks the diagram and the stage.
pub(super) fn current(state: SpaceTimeState) -> Vec<Header> {
    state.version.track();
    let ids =
        if state.log.with(Option::is_some) { Vec::new() } else { state.playground.read(session::Session::processes) };
    let subject = state.subject.get();
    state.playground.stage.with(|stage| state.with(|diagram| Header::all(&diagram.processes, &ids, stage, subject)))
}

pub(super) fn headers(picture: DiagramView) -> AnyView {
    let state = picture.state;
    // Without its window, the viewport stays the same while the diagram scrolls.
    let frame = Memo::new(move |_| {
        state.version.track();
        Viewport { from: 0.0, until: 0.0, ..picture.viewport() }
    });
    let count = Memo::new(move |_| picture.headers.with(Vec::len));
    let one = move |index: usize| {
        let header = Memo::new(move |_| picture.headers.with(|all| all.get(index).cloned().unwrap_or_default()));
        let place = move || {
            count.track();
            let viewport = frame.get();
            let lane = viewport.lanes(&state.aside_by_number()).get(index).copied().unwrap_or(0.0);
            let Point { x, y } = viewport.spot(viewport.badge_center(), lane);
            format!("translate({x:.1} {y:.1})")
        };
        let clock = ClockHandle {
            state,
            header,
            draft: RwSignal::new(None),
            grip: StoredValue::new(None),
            inputs: StoredValue::new(0),
        };
        let drawn = move || {
            let mut header = header.get();
            header.skew_ms = clock.draft.get().or(header.skew_ms);
            markup(&header.draw(&frame.get().badge, Point::new(0.0, 0.0)))
        };
        let areas = Memo::new(move |_| header.with(|header| header.areas(&frame.get().badge)));
        let has_clock = Memo::new(move |_| areas.get().0.is_some());
        view! {
            <g class="st-header" transform=place>
                <g aria-hidden="true" inner_html=drawn></g>
                {move || has_clock.get().then(|| clock.slider(Memo::new(move |_| areas.get().0.unwrap_or_default())))}
                {node_button(state, header, Memo::new(move |_| areas.get().1))}
            </g>
        }
        .into_any()
    };
    view! { <For each=move || 0..count.get() key=|index| *index children=one /> }.into_any()
}

fn target(area: Memo<Rect>) -> AnyView {
    let side = move |side: fn(Rect) -> f64| move || side(area.get());
    view! { <rect x=side(|it| it.x) y=side(|it| it.y) width=side(|it| it.width) height=side(|it| it.height) rx="9"></rect> }.into_any()
}

/// A click selects the node, and a double click crashes or restarts it, except in an explainer.
pub(super) fn node_button(state: SpaceTimeState, header: Memo<Header>, area: Memo<Rect>) -> AnyView {
    let playground = state.playground;
    let label = Memo::new(move |_| {
        let Header { id, name, .. } = header.get();
        playground.stage.with(|stage| {
            stage.nodes.iter().find(|node| Some(&node.id) == id.as_ref()).map_or(name, view::Node::spoken)
        })
    });
    let is_selected = move || header.get().id.is_some_and(|id| playground.selected.get() == Some(Selection::Node(id)));
    let select = move || playground.send(Event::Select(header.get_untracked().id.map(Selection::Node)));
    let double_click = DoubleClick::new();
    let toggle_power = move || {
        let Header { id: Some(id), condition, .. } = header.get_untracked() else { return };
        playground.send(Event::Select(None));
        playground.send(Event::Execute(if condition == Condition::Crashed {
            NamedCommand::Restart(id)
        } else {
            NamedCommand::Crash(id)
        }));
    };
    let key = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            event.stop_propagation();
            select();
            focus::when_rendered(crate::components::stage::PICKED_ID);
        }
    };
    view! {
        <g
            class="st-badge"
            role="button"
            tabindex="0"
            aria-label=move || label.get()
            aria-pressed=move || is_selected().to_string()
            on:click=move |event| {
                double_click.record(&event);
                select();
            }
            on:dblclick=move |event| {
                if double_click.began_here(&event) && !playground.reveal.with_untracked(Reveal::is_partial) {
                    toggle_power();
                }
            }
            on:keydown=key
        >
            {target(area)}
        </g>
    }
    .into_any()
}

/// A person's clock. The diagram previews a new skew, which is applied when the gesture ends.
#[derive(Clone, Copy)]
struct ClockHandle {
    state: SpaceTimeState,
    header: Memo<Header>,
    /// The previewed skew, in ms.
    draft: RwSignal<Option<i64>>,
    /// The pointer's position at the start of a drag.
    grip: StoredValue<Option<i64>>,
    /// Counts inputs, so that a timer knows whether it belongs to the latest one.
    inputs: StoredValue<u32>,
}

/// A pointer's position as one number that grows to the right and upward. A clock has little room on its left.
fn position(event: &PointerEvent) -> i64 {
    i64::from(event.client_x() - event.client_y())
}

impl ClockHandle {
    fn skew_ms(self) -> i64 {
        self.header.with_untracked(|header| header.skew_ms.unwrap_or(0))
    }

    fn max_ms(self) -> i64 {
        self.header.with_untracked(|header| header.skew_max_ms)
    }

    fn step_ms(self) -> i64 {
        (self.max_ms() / STEPS).max(1)
    }

    /// The node, and the shift in µs that the draft stands for.
    fn shift(self) -> Option<(String, i64)> {
        let by_ms = self.draft.get_untracked()? - self.skew_ms();
        if by_ms == 0 { None } else { Some((self.header.get_untracked().id?, by_ms * 1_000)) }
    }

    fn preview(self, skew_ms: Option<i64>) {
        self.inputs.update_value(|inputs| *inputs += 1);
        let draft = skew_ms.map(|ms| (ms / self.step_ms() * self.step_ms()).clamp(-self.max_ms(), self.max_ms()));
        if draft != self.draft.get_untracked() {
            self.draft.set(draft);
            self.state.preview_clock(self.shift().as_ref().map(|(node, by_us)| (node.as_str(), *by_us)));
        }
    }

    fn cancel(self) {
        self.grip.set_value(None);
        self.preview(None);
    }

    fn apply(self) {
        let shift = self.shift();
        self.cancel();
        if let Some((node, by_us)) = shift {
            self.state.playground.send(Event::ShiftClock { node, by_us });
        }
    }

    fn down(self, event: &PointerEvent) {
        if event.button() == 0 {
            events::capture_pointer(event);
            self.grip.set_value(Some(position(event)));
        }
    }

    fn moved(self, event: &PointerEvent) {
        if let Some(start) = self.grip.get_value() {
            let steps = (position(event) - start) / STEP_PIXELS;
            self.preview((steps != 0).then(|| self.skew_ms() + steps * self.step_ms()));
        }
    }

    fn key(self, event: &KeyboardEvent) {
        let skew_ms = self.draft.get_untracked().unwrap_or_else(|| self.skew_ms());
        match event.key().as_str() {
            _ if event.ctrl_key() || event.alt_key() || event.meta_key() => return,
            "ArrowRight" | "ArrowUp" => self.preview(Some(skew_ms + self.step_ms())),
            "ArrowLeft" | "ArrowDown" => self.preview(Some(skew_ms - self.step_ms())),
            "Home" => self.preview(Some(-self.max_ms())),
            "End" => self.preview(Some(self.max_ms())),
            "0" => self.preview(Some(0)),
            "Enter" => self.apply(),
            "Escape" => self.cancel(),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
        let input = self.inputs.get_value();
        timers::after_ms(REST_MS, move || {
            if self.inputs.try_with_value(|latest| *latest == input) == Some(true) {
                self.apply();
            }
        });
    }

    fn slider(self, area: Memo<Rect>) -> AnyView {
        let value = move || self.draft.get().or(self.header.get().skew_ms).unwrap_or(0);
        view! {
            <g
                class="st-clock"
                role="slider"
                tabindex="0"
                aria-label=move || format!("{}’s clock", self.header.get().name)
                aria-valuemin=move || value().min(-self.max_ms()).to_string()
                aria-valuemax=move || value().max(self.max_ms()).to_string()
                aria-valuenow=move || value().to_string()
                aria-valuetext=move || skew_text(value())
                on:pointerdown=move |event| self.down(&event)
                on:pointermove=move |event| self.moved(&event)
                on:pointerup=move |_| self.apply()
                on:pointercancel=move |_| self.cancel()
                on:keydown=move |event| self.key(&event)
            >
                {target(area)}
            </g>
        }
        .into_any()
    }
}
