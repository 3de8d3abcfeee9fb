//! One view of the space-time diagram. Several can be open; they share the selection, and each has its own window.

mod cut;
mod drag;
mod explainer;
mod footer;
mod gesture;
mod headers;
mod keys;
mod layers;
mod overview;
mod panel;
mod sizing;
mod story;
mod window;

use std::rc::Rc;

use leptos::html::Div;
use leptos::prelude::*;

use render::diagrams::space_time::Header;
use view::Theme;
use view::geometry::{Point, Size};

use crate::reactive::{Memo, RwSignal, StoredValue};

use super::{SpaceTimeState, use_space_time};
use drag::{Drag, Intent};

/// The zoom factor of one wheel notch or key press.
const ZOOM: f64 = 1.25;

/// A handle to one view's state.
#[derive(Clone, Copy)]
struct DiagramView {
    state: SpaceTimeState,
    /// Whether the view is in the panel, where fingers and the wheel scroll the lenses.
    in_panel: bool,
    /// Whether it takes the place of a figure's picture, and so has to show the same window.
    is_picture: bool,
    area: NodeRef<Div>,
    /// The area's size in pixels, divided by `scale`.
    size: RwSignal<Size>,
    /// The magnification on a slide, and otherwise 1.
    scale: RwSignal<f64>,
    /// Whether time runs downward.
    upright: Memo<bool>,
    /// The start and the length of the visible range, in units of the axis.
    window: RwSignal<(f64, f64)>,
    /// Whether the window scrolls with the run.
    follows: RwSignal<bool>,
    /// The present moment when it was last brought into view.
    seen_now: StoredValue<f64>,
    /// Whether the user has yet to zoom. Until then, a short run is shown whole.
    whole: RwSignal<bool>,
    drag: RwSignal<Option<Drag>>,
    headers: Memo<Vec<Header>>,
    /// The id and the position of each pointer that is down.
    fingers: RwSignal<Vec<(i32, Point)>>,
    /// The index of the message under the pointer.
    message: RwSignal<Option<u32>>,
}

impl DiagramView {
    fn new(state: SpaceTimeState, upright: Signal<bool>, in_panel: bool) -> Self {
        Self {
            state,
            in_panel,
            is_picture: crate::app::use_router().picture.is_some(),
            area: NodeRef::new(),
            size: RwSignal::new(Size::new(0.0, 0.0)),
            scale: RwSignal::new(1.0),
            // Speech bubbles need the stage's width, even on a phone.
            upright: Memo::new(move |_| upright.get() && (in_panel || !state.is_conversation.get())),
            window: RwSignal::new((0.0, 1_000_000.0)),
            follows: RwSignal::new(true),
            seen_now: StoredValue::new(0.0),
            whole: RwSignal::new(true),
            drag: RwSignal::new(None),
            headers: Memo::new(move |_| headers::current(state)),
            fingers: RwSignal::new(Vec::new()),
            message: RwSignal::new(None),
        }
    }

    /// Draws the stage's exports for the lifetime of the calling component.
    fn export_with(self, to_svg: impl Fn(Theme) -> String + 'static) {
        let playground = self.state.playground;
        playground.set_exporter(Some(Rc::new(move |theme| untrack(|| to_svg(theme)))));
        on_cleanup(move || playground.set_exporter(None));
    }
}

/// The diagram. In an `upright` one time runs downward, as on phones and in the panel.
#[component]
pub fn Diagram(#[prop(into)] upright: Signal<bool>, #[prop(optional)] in_panel: bool) -> impl IntoView {
    let state = use_space_time();
    let is_explainer = Memo::new(move |_| {
        let has_clocks = !state.named_clocks.get().is_empty();
        !in_panel && state.playground.reveal.with(|reveal| reveal.simplifies_diagram(has_clocks))
    });
    move || {
        if is_explainer.get() {
            view! { <explainer::ExplainerView /> }.into_any()
        } else {
            view! { <FullView upright in_panel /> }.into_any()
        }
    }
}

/// The diagram with all its parts and tools.
#[component]
fn FullView(upright: Signal<bool>, in_panel: bool) -> impl IntoView {
    let state = use_space_time();
    state.subscribe();
    let picture = DiagramView::new(state, upright, in_panel);
    let body = NodeRef::<Div>::new();
    picture.track_size();
    let panel = panel::layout(picture, picture.track_room(body));
    let now = picture.track_present();
    picture.follow_present(now);
    picture.reopen_on_changes();
    if !in_panel {
        picture.export_with(move |theme| picture.to_svg(panel.get(), theme));
    }
    view! {
        <div
            class="st"
            class:upright=move || picture.upright.get()
            class:within=in_panel
            class:conversation=move || state.is_conversation.get()
        >
            <div class="st-body" node_ref=body>
                <Area picture>{layers::art(picture, now)}</Area>
                {panel::all_clocks_button(picture, panel)}
                {move || panel.get().map(|panel| panel::view(picture, panel))}
            </div>
            <footer::Footer picture />
            {move || (!in_panel && state.log.with(Option::is_some)).then(|| view! { <overview::Overview picture=picture /> })}
        </div>
    }
    .into_any()
}

/// The element that takes the pointer and the keys.
#[component]
fn Area(picture: DiagramView, children: Children) -> impl IntoView {
    let cursor = move || match picture.drag.get().map(|drag| drag.intent) {
        Some(Intent::Pan) => "grabbing",
        Some(Intent::Retime(_)) => "moving",
        _ if picture.state.hovered.get().is_some() => "event",
        _ => "ground",
    };
    view! {
        <div
            class="st-area"
            node_ref=picture.area
            role="application"
            aria-roledescription="space-time diagram"
            aria-label="Space-time diagram. Arrow keys move along a process and to another one, M follows a message, Enter compares, Shift with an arrow key moves a receipt."
            tabindex="0"
            data-hand=cursor
            on:keydown=move |event| picture.key(&event)
            on:wheel=move |event| picture.wheel(&event)
            on:pointerdown=move |event| picture.down(&event)
            on:pointermove=move |event| picture.moved(&event)
            on:pointerup=move |event| picture.up(&event)
            on:pointercancel=move |event| picture.lift(&event)
            on:pointerleave=move |_| picture.leave()
        >
            {children()}
        </div>
    }
    .into_any()
}
