//! One picture of the diagram: what is seen of it, and what is said below.
//!
//! `window.rs` says which piece of the diagram that is, `gesture.rs` what pointers do, `keys.rs` what keys do, and
//! `drag.rs` what a drag means. `story.rs` marks the explanation of a violation.

mod drag;
mod gesture;
mod headers;
mod keys;
mod layers;
mod overview;
mod panel;
pub mod story;
mod window;

use leptos::html::Div;
use leptos::prelude::*;

use render::space_time::{Axis, Header, Highlight, Sheet};

use crate::app::{use_app, use_router};
use crate::platform::frame::FrameLoop;
use crate::platform::measure::slide_scale;
use crate::platform::{events, measure};
use crate::reactive::{Effect, Memo, RwSignal, StoredValue};

use super::{SpaceTimeState, use_space_time};
use drag::{Drag, Intent};

/// How much more or less one turn of the wheel or one key shows.
const ZOOM: f64 = 1.25;

/// The gestures of a conversation that its guide does not name.
const TIP: &str = "Drag an arrowhead to delay it, or along a gap to cut the network. Double-click a name to crash it.";

/// A picture of the diagram, and what is at hand in it.
#[derive(Clone, Copy)]
struct DiagramView {
    state: SpaceTimeState,
    /// The box, in pixels.
    size: RwSignal<(f64, f64)>,
    upright: Memo<bool>,
    /// How much larger than on a desk everything is.
    scale: Signal<f64>,
    /// The beginning and the length of what is seen, in units of the axis.
    window: RwSignal<(f64, f64)>,
    /// Whether it moves on with the run.
    follows: RwSignal<bool>,
    /// The present moment when it was last looked for.
    seen_now: StoredValue<f64>,
    /// Whether nobody has chosen how much is seen: a short run is seen whole.
    whole: RwSignal<bool>,
    hand: RwSignal<Option<Drag>>,
    headers: Memo<Vec<Header>>,
    /// Fingers that are down: which, and where.
    fingers: RwSignal<Vec<(i32, (f64, f64))>>,
    /// The message under the pointer, by number.
    message: RwSignal<Option<u32>>,
}

/// The diagram. Upright time goes down, as on phones and in the panel.
#[component]
pub fn Diagram(
    /// Whether time goes down.
    #[prop(into)]
    upright: Signal<bool>,
    /// Whether it is part of something that scrolls, so that fingers and wheels are for that.
    #[prop(optional)]
    within: bool,
) -> impl IntoView {
    let state = use_space_time();
    state.attend();
    let (app, router) = (use_app(), use_router());
    // Speech bubbles need the stage's width, even on a phone.
    let upright = Memo::new(move |_| upright.get() && (within || !state.is_conversation.get()));
    let scale = RwSignal::new(1.0);
    let rescale = move || {
        scale.set(if router.present.get_untracked() && !within { slide_scale() } else { 1.0 });
        scale.get_untracked()
    };
    let picture = DiagramView {
        state,
        size: RwSignal::new((0.0, 0.0)),
        upright,
        scale: Signal::derive(move || scale.get()),
        window: RwSignal::new((0.0, 1_000_000.0)),
        follows: RwSignal::new(true),
        seen_now: StoredValue::new(0.0),
        whole: RwSignal::new(true),
        hand: RwSignal::new(None),
        headers: Memo::new(move |_| headers::current(state)),
        fingers: RwSignal::new(Vec::new()),
        message: RwSignal::new(None),
    };
    let area = NodeRef::<Div>::new();
    Effect::new(move |_| {
        if let Some(area) = area.get() {
            let measured = area.clone();
            events::on_resize(&area, move || {
                let scale = rescale();
                let size = (f64::from(measured.client_width()) / scale, f64::from(measured.client_height()) / scale);
                let first = picture.size.get_untracked() == (0.0, 0.0);
                picture.size.set(size);
                if first {
                    picture.open();
                } else {
                    picture.catch_up();
                }
            })
            .keep();
        }
    });
    // The room that the diagram shares with its panel.
    let (body, room) = (NodeRef::<Div>::new(), RwSignal::new((0.0, 0.0)));
    Effect::new(move |_| {
        if let Some(body) = body.get()
            && !within
        {
            let measured = body.clone();
            let measure = move || {
                let scale = rescale();
                room.set((f64::from(measured.client_width()) / scale, f64::from(measured.client_height()) / scale));
            };
            measure();
            events::on_resize(&body, measure).keep();
        }
    });
    let panel = panel::layout(picture, room);
    // The present on the axis. It stands still in a shortened pause, and then nothing is drawn again.
    let now = Memo::new(move |_| {
        state.version.track();
        state.now_us.track();
        state.playground.revision.track();
        state.with_plot(&picture.viewport_now(), |plot| plot.now)
    });
    // While it plays, the present moment goes on with every frame.
    let frames = FrameLoop::new(move |_| state.follow());
    let playing = state.playground.playing;
    Effect::new({
        let frames = frames.clone();
        move |_| if playing.get() { frames.start() } else { frames.stop() }
    });
    events::Guard::new(move || frames.end()).keep();
    Effect::new(move |_| {
        state.version.track();
        now.track();
        // The diagram does not scroll away under a drag.
        if picture.hand.with(Option::is_none) {
            picture.catch_up();
        }
    });
    Effect::new(move |before: Option<(u32, bool)>| {
        let (shows, upright) = (state.shows.get(), upright.get());
        if before.is_some_and(|(count, was)| count != shows.0 || was != upright) {
            match shows.1 {
                Some(step) if before.is_some_and(|(count, _)| count != shows.0) => picture.reveal(step),
                _ => picture.open(),
            }
        }
        (shows.0, upright)
    });
    // The timeline leads to a moment: it comes into view, wherever one has looked.
    Effect::new(move |_| {
        state.playground.time_us.track();
        state.version.track();
        if !playing.get_untracked() {
            picture.see_now();
        }
    });
    // Whoever has not chosen what to see sees a run that begins anew as when it was opened.
    Effect::new(move |_| {
        state.beginnings.track();
        if picture.whole.get_untracked() && picture.size.get_untracked() != (0.0, 0.0) {
            picture.open();
        }
    });
    // The axis means something else: the window has to be found anew. A run that is opened begins elsewhere.
    Effect::new(move |before: Option<(Axis, u32)>| {
        let now = (state.axis.get(), app.script_loads.get());
        if before.is_some_and(|before| before != now) {
            picture.open();
        }
        now
    });
    let drawing = Memo::new(move |_| {
        state.version.track();
        now.track();
        state.clock.track();
        state.aside.track();
        let viewport = picture.viewport();
        let cone = state.cone.get();
        let picked = state.picked.get().map(|step| step.and_then(|step| state.number(step)));
        let comparison = state.comparison.get();
        let chain = comparison.as_ref().map_or(&[][..], |comparison| &comparison.chain);
        state.found.with(|found| {
            let lit = Highlight {
                focus: cone.as_ref().map(|cone| (cone.event, &cone.past[..], &cone.future[..])),
                picked,
                chain,
                found,
            };
            state.with_plot(&viewport, |plot| plot.draw(&viewport, &lit))
        })
    });
    if !within {
        state.playground.set_exporter(Some(std::rc::Rc::new(move |theme| {
            let viewport = picture.viewport_now();
            let title = state.log.with_untracked(|log| log.as_ref().map(|log| log.name.clone()));
            let title = title.unwrap_or_else(|| {
                let now_us = state.playground.shown_us();
                state.playground.read(|it| session::picture::title(it, now_us))
            });
            let picked = state.picked.get_untracked().map(|step| step.and_then(|step| state.number(step)));
            let comparison = state.comparison.get_untracked();
            let chain = comparison.as_ref().map_or(&[][..], |comparison| &comparison.chain);
            let cone = state.cone.get_untracked();
            let focus = cone.as_ref().map(|cone| (cone.event, &cone.past[..], &cone.future[..]));
            let lit = Highlight { focus, picked, chain, found: &[] };
            let (panel, headers) = (panel.get_untracked(), picture.headers.get_untracked());
            let content = panel.map(|panel| panel::content(picture, panel));
            state.with_plot(&viewport, |plot| {
                Sheet::new(plot, &viewport, &lit, &headers, panel.zip(content.as_ref())).svg(theme, &title)
            })
        })));
        on_cleanup(move || state.playground.set_exporter(None));
    }
    let spot_of = move |event: &leptos::ev::PointerEvent| {
        let area = area.get_untracked();
        let scale = picture.scale.get_untracked();
        let spot =
            area.map(|area| measure::element_spot(&area, f64::from(event.client_x()), f64::from(event.client_y())));
        spot.map_or((0.0, 0.0), |(x, y)| (x / scale, y / scale))
    };
    let finger = |event: &leptos::ev::PointerEvent| event.pointer_type() == "touch";
    let wheel = move |event: leptos::ev::WheelEvent| {
        let zoom = event.ctrl_key() || event.meta_key();
        let (dx, dy) = (event.delta_x(), event.delta_y());
        if !zoom && within && dx.abs() <= dy.abs() {
            return;
        }
        event.prevent_default();
        if zoom {
            let area = area.get_untracked();
            let spot =
                area.map(|area| measure::element_spot(&area, f64::from(event.client_x()), f64::from(event.client_y())));
            let place = spot.map(|spot| picture.viewport_now().along_across(spot).0);
            picture.zoom(if dy > 0.0 { ZOOM } else { 1.0 / ZOOM }, place);
        } else {
            let by = if dx.abs() > dy.abs() { dx } else { dy };
            picture.set(picture.viewport_now().moved(by));
        }
    };
    let size = move || {
        let viewport = picture.viewport();
        if viewport.upright { (viewport.across, viewport.along) } else { (viewport.along, viewport.across) }
    };
    let ghost = move || {
        let figures = picture.preview(picture.hand.get()?)?.draw(&picture.viewport());
        Some(view! { <g class="st-ghost" aria-hidden="true" inner_html=render::svg::markup(&figures)></g> })
    };
    let hand = move || match picture.hand.get().map(|drag| drag.intent) {
        Some(Intent::Pan) => "grabbing",
        Some(Intent::Retime(_)) => "moving",
        _ if state.hovered.get().is_some() => "event",
        _ => "ground",
    };
    let story = move || {
        provide_context(picture);
        state.playground.explanation.with(Option::is_some).then(|| view! { <story::StoryMarks /> })
    };
    view! {
        <div
            class="st"
            class:upright=move || upright.get()
            class:within=within
            class:conversation=move || state.is_conversation.get()
            class:hides-callout=move || state.is_previewing() || state.comparison.with(Option::is_some)
        >
            <div class="st-body" node_ref=body>
                <div
                    class="st-area"
                    node_ref=area
                    role="application"
                    aria-roledescription="space-time diagram"
                    aria-label="Space-time diagram. Arrow keys move along a process and to another one, M follows a message, Enter compares, Shift with an arrow key moves a receipt."
                    tabindex="0"
                    data-hand=hand
                    on:keydown=move |event| picture.key(&event)
                    on:wheel=wheel
                    on:pointerdown=move |event| {
                        if event.button() == 0 && !events::target_matches(&event, ".st-header") {
                            events::capture_pointer(&event);
                            picture.down(event.pointer_id(), spot_of(&event), finger(&event));
                        }
                    }
                    on:pointermove=move |event| picture.moved(event.pointer_id(), spot_of(&event), finger(&event))
                    on:pointerup=move |event| picture.up(event.pointer_id(), spot_of(&event), finger(&event))
                    on:pointercancel=move |event| {
                        picture.hand.set(None);
                        picture.fingers.update(|fingers| fingers.retain(|(known, _)| *known != event.pointer_id()));
                    }
                    on:pointerleave=move |_| {
                        if picture.hand.get_untracked().is_none() {
                            state.hovered.set(None);
                            picture.message.set(None);
                        }
                    }
                >
                    <svg
                        class="st-art"
                        width=move || size().0 * picture.scale.get()
                        height=move || size().1 * picture.scale.get()
                        viewBox=move || format!("0 0 {} {}", size().0, size().1)
                    >
                        {layers::layers(drawing)}
                        {story}
                        {headers::headers(picture)}
                        {ghost}
                    </svg>
                </div>
                {move || panel.get().map(|panel| panel::view(picture, panel))}
            </div>
            <Said picture=picture />
            {move || (!within && state.log.with(Option::is_some)).then(|| view! { <overview::Overview picture=picture /> })}
        </div>
    }
    .into_any()
}

/// Nearer, further, everything, and on with the run.
#[component]
fn Zoom(picture: DiagramView) -> impl IntoView {
    let follow = move || {
        (!picture.state.log.with(Option::is_some)).then(|| {
            view! {
                <button
                    class="st-follow"
                    aria-pressed=move || picture.follows.get().to_string()
                    on:click=move |_| {
                        picture.follows.update(|follows| *follows = !*follows);
                        picture.whole.update(|whole| *whole |= picture.state.is_conversation.get_untracked());
                        picture.catch_up();
                    }
                >
                    "Follow"
                </button>
            }
        })
    };
    view! {
        <div class="st-zoom" role="group" aria-label="View">
            <button class="square" aria-label="Zoom out" on:click=move |_| picture.zoom(ZOOM * ZOOM, None)>"−"</button>
            <button class="square" aria-label="Zoom in" on:click=move |_| picture.zoom(1.0 / (ZOOM * ZOOM), None)>"+"</button>
            <button on:click=move |_| picture.fit()>"All"</button>
            {follow}
        </div>
    }
    .into_any()
}

/// What is under the pointer, in words.
#[component]
fn Said(picture: DiagramView) -> impl IntoView {
    let state = picture.state;
    let words = Memo::new(move |_| {
        state.version.track();
        if let Some(step) = state.hovered.get() {
            return state.spoken(step);
        }
        let number = picture.message.get()?;
        state.with(|diagram| {
            let message = diagram.messages.get(number as usize)?;
            let name = |process: u32| diagram.processes.get(process as usize).map_or("", String::as_str);
            let end = match (message.to, message.lost) {
                (Some(_), _) => "",
                (None, true) => ", lost",
                (None, false) => ", on its way",
            };
            Some(format!("{}: {} → {}{end}", message.kind, name(message.sender), name(message.receiver)))
        })
    });
    let is_idle = move || {
        state.is_conversation.get()
            && !picture.upright.get()
            && words.with(Option::is_none)
            && state.cone.with(Option::is_none)
    };
    let hint = move || {
        let counts = state.counts()?;
        Some(view! {
            <span><i class="key past"></i>{format!("{} before", counts.0)}</span>
            <span><i class="key future"></i>{format!("{} after", counts.1)}</span>
            <span><i class="key beside"></i>{format!("{} concurrent", counts.2)}</span>
        })
    };
    view! {
        <div class="st-said">
            <p aria-live="polite">{move || words.get()}</p>
            {move || is_idle().then(|| view! { <span class="st-tip">{TIP}</span> })}
            <div class="st-key">{hint}</div>
            <Zoom picture=picture />
        </div>
    }
    .into_any()
}
