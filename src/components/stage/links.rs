//! Links. A click or a key cuts or heals one, and selects it.

use leptos::prelude::*;
use player::gesture::LINK_REACH;
use render::output::svg;
use render::{Rect, draw};
use view::Stage;
use view::geometry::Point;
use view::shapes::route;

use crate::components::list::For;
use crate::components::ring::use_ring;
use crate::platform::focus;
use crate::playground::{Event, Selection, use_playground};
use crate::reactive::Memo;

use super::gesture::Gestures;

/// With more links than this, the keyboard can skip them.
const UNSKIPPED_LINKS_MAX: usize = 6;

/// A button that takes the focus past the links, which come first because they lie below the nodes.
#[component]
pub fn SkipLinks() -> impl IntoView {
    let playground = use_playground();
    let has_few = move || playground.stage.with(|stage| stage.links.len() <= UNSKIPPED_LINKS_MAX);
    let skip = |event: leptos::ev::MouseEvent| focus::beside_target(&event, ".node");
    view! { <button class="skip-links" hidden=has_few on:click=skip>"Skip to the nodes"</button> }
}

/// All links, in the order of their ends.
#[component]
pub fn Links() -> impl IntoView {
    let playground = use_playground();
    let (gestures, ring) = (expect_context::<Gestures>(), use_ring());
    // Pairs of positions stay the same for the life of a run; what changes is inside each link.
    let pairs = Memo::new(move |_| {
        // The ring draws no working link, and their hit areas would be rebuilt on each move of a dragged server.
        let only_faults = gestures.dragging.get() && ring.shown.get();
        playground.stage.with(|stage| {
            // The link between two sites stands for those of their nodes, unless one of them has a fault of its own.
            let is_listed = |link: &&view::Link| match stage.sites.link_between(link.a, link.b) {
                Some(between) => !between.is_cut && (!link.up() || link.held),
                None => !only_faults || !link.up() || link.held,
            };
            stage.links.iter().filter(is_listed).map(|link| (link.a, link.b)).collect::<Vec<_>>()
        })
    });
    view! {
        <For each=move || pairs.get() key=|pair| *pair let:pair>
            <LinkView a=pair.0 b=pair.1 />
        </For>
    }
}

#[derive(Clone, PartialEq)]
struct LinkState {
    ids: [String; 2],
    route: Vec<Point>,
    is_up: bool,
}

impl LinkState {
    fn of(stage: &Stage, a: usize, b: usize) -> Option<Self> {
        let link = stage.links.iter().find(|link| (link.a, link.b) == (a, b))?;
        let ids = [stage.nodes.get(a)?.id.clone(), stage.nodes.get(b)?.id.clone()];
        Some(Self { ids, route: route(stage, a, b), is_up: link.up() })
    }
}

fn points(spots: impl Iterator<Item = Point>) -> String {
    spots.map(|Point { x, y }| format!("{x:.1},{y:.1} ")).collect()
}

/// The corners of the band around a route that takes clicks. It is an area and not a broad stroke, because a level stroke has
/// no height and counts as invisible.
fn band(route: &[Point]) -> String {
    let side = |index: usize, offset: f64| {
        let tangent = route[(index + 1).min(route.len() - 1)] - route[index.saturating_sub(1)];
        route[index] + Point::new(-tangent.y, tangent.x) * (offset / tangent.length().max(1.0))
    };
    let left = (0..route.len()).map(|index| side(index, LINK_REACH));
    points(left.chain((0..route.len()).rev().map(|index| side(index, -LINK_REACH))))
}

#[component]
fn LinkView(a: usize, b: usize) -> impl IntoView {
    let playground = use_playground();
    let gestures = expect_context::<Gestures>();
    // Only the drawing follows a drag. Nothing can be clicked until the drop.
    let state = Memo::new(move |before: Option<&Option<LinkState>>| match (before, playground.is_dragging.get()) {
        (Some(before), true) => before.clone(),
        _ => playground.stage.with(|stage| LinkState::of(stage, a, b)),
    });
    let up = move || state.with(|state| state.as_ref().is_some_and(|state| state.is_up));
    let ids = move || state.with(|state| state.as_ref().map(|state| state.ids.clone()));
    let name = move || ids().map(|[a, b]| format!("Link {a}–{b}"));

    let picked = Memo::new(move |_| {
        let Some([a, b]) = ids() else { return false };
        playground.selected.with(|selected| *selected == Some(Selection::Link(a, b)))
    });
    let threatened = Memo::new(move |_| gestures.cut_preview.with(|preview| preview.links.contains(&(a, b))));
    let lit = Memo::new(move |_| {
        let Some([a, b]) = ids() else { return false };
        playground.highlight.with(|lit| lit.iter().any(|it| *it == format!("{a}-{b}") || *it == format!("{b}-{a}")))
    });

    let markup = Memo::new(move |_| {
        let markup = playground.with_layout(|stage, layout| {
            let link = stage.links.iter().find(|link| (link.a, link.b) == (a, b))?;
            Some(svg::markup(&draw::link(stage, layout, link)))
        });
        markup.flatten()
    });
    let calls = Memo::new(move |_| playground.stage.with(|stage| Some(stage.architecture()?.spoken_link(a, b))));
    // A call's label takes clicks too.
    let labels = Memo::new(move |_| {
        let outline = |label: Rect| format!("M{}z", points(label.corners().into_iter()));
        playground.with_layout(|_, layout| layout.label_boxes(a, b).map(outline).collect::<String>())
    });
    let call_parts = move || {
        let title = leptos::svg::title().child(calls.get()?);
        Some(view! { {title}<path class="label-reach" d=labels.get()></path> })
    };
    let lines = move || {
        state.get().map(|state| {
            view! {
                <polygon class="reach" points=band(&state.route)></polygon>
                <polyline class="route" points=points(state.route.iter().copied())></polyline>
            }
        })
    };

    view! {
        <g
            class="link"
            class:cut=move || !up()
            class:unused=move || markup.with(|markup| markup.as_deref() == Some(""))
            class:nearest=move || gestures.wire.get() == Some((a, b))
            class:picked=move || picked.get()
            class:threatened=move || threatened.get()
            class:lit=move || lit.get()
            role="switch"
            tabindex="0"
            aria-checked=move || up().to_string()
            aria-label=name
            aria-description=move || calls.get()
            on:click=move |event| {
                if !gestures.takes_click() {
                    // Where bands overlap, a pointer means the nearest link, not the topmost.
                    let nearest = if event.detail() > 0 { gestures.wire.get_untracked() } else { None };
                    let (a, b) = nearest.unwrap_or((a, b));
                    playground.send(Event::ToggleLink(a, b));
                }
            }
            on:keydown=move |event| {
                if matches!(event.key().as_str(), "Enter" | " ") {
                    event.prevent_default();
                    playground.send(Event::ToggleLink(a, b));
                }
            }
        >
            {call_parts}
            {lines}
            <g class="link-figures" inner_html=move || markup.get().unwrap_or_default()></g>
        </g>
    }
}
