//! Links: a click or a key cuts or heals, and picks the link for whatever else can be done to it.

use leptos::prelude::*;
use player::gesture::LINK_REACH;
use render::output::svg;
use render::{Rect, draw};
use view::geometry::Point;
use view::shapes::route;

use crate::components::list::For;
use crate::components::ring::use_ring;
use crate::playground::{Event, Playground, Selection, use_playground};
use crate::reactive::Memo;

use super::gesture::Gestures;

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

/// One link, as it is drawn.
#[derive(Clone, PartialEq)]
struct Look {
    names: [String; 2],
    route: Vec<Point>,
    forward: bool,
    backward: bool,
}

fn look(playground: Playground, a: usize, b: usize) -> Option<Look> {
    playground.stage.with(|stage| {
        let link = stage.links.iter().find(|link| (link.a, link.b) == (a, b))?;
        let (from, to) = (stage.nodes.get(a)?, stage.nodes.get(b)?);
        Some(Look {
            names: [from.id.clone(), to.id.clone()],
            route: route(stage, a, b),
            forward: link.forward,
            backward: link.backward,
        })
    })
}

fn points(spots: impl Iterator<Item = Point>) -> String {
    spots.map(|Point { x, y }| format!("{x:.1},{y:.1} ")).collect()
}

/// The corners of the band around a route that takes clicks. It is an area and not a broad stroke, because a level stroke has
/// no height and counts as invisible.
fn band(route: &[Point]) -> String {
    let side = |index: usize, offset: f64| {
        let (before, after) = (route[index.saturating_sub(1)], route[(index + 1).min(route.len() - 1)]);
        let (dx, dy) = (after.x - before.x, after.y - before.y);
        let scale = offset / dx.hypot(dy).max(1.0);
        Point::new(route[index].x - dy * scale, route[index].y + dx * scale)
    };
    let left = (0..route.len()).map(|index| side(index, LINK_REACH));
    points(left.chain((0..route.len()).rev().map(|index| side(index, -LINK_REACH))))
}

#[component]
fn LinkView(a: usize, b: usize) -> impl IntoView {
    let playground = use_playground();
    // Only the drawing follows a drag. Nothing can be clicked until the drop.
    let look = Memo::new(move |before: Option<&Option<Look>>| match before {
        Some(before) if playground.is_dragging.get() => before.clone(),
        _ => {
            playground.is_dragging.track();
            look(playground, a, b)
        }
    });
    let up = move || look.with(|look| look.as_ref().is_some_and(|look| look.forward && look.backward));
    let gestures = expect_context::<Gestures>();
    let picked = Memo::new(move |_| {
        let names = look.with(|look| look.as_ref().map(|look| look.names.clone()));
        playground.selected.with(|picked| match (picked, names) {
            (Some(Selection::Link(from, to)), Some([a, b])) => *from == a && *to == b,
            _ => false,
        })
    });
    let threatened = Memo::new(move |_| gestures.cut_preview.with(|preview| preview.links.contains(&(a, b))));
    let lit = Memo::new(move |_| {
        let names = look.with(|look| look.as_ref().map(|look| look.names.clone()));
        playground.highlight.with(|lit| {
            names
                .is_some_and(|[a, b]| lit.iter().any(|name| *name == format!("{a}-{b}") || *name == format!("{b}-{a}")))
        })
    });
    let name = move || look.with(|look| look.as_ref().map(|look| format!("Link {}–{}", look.names[0], look.names[1])));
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
        look.get().map(|look| {
            view! {
                <polygon class="reach" points=band(&look.route)></polygon>
                <polyline class="route" points=points(look.route.iter().copied())></polyline>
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
