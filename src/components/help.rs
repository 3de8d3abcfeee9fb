//! What keys and hands can do, and what the stage's signs mean, on one sheet.

use leptos::html;
use leptos::prelude::*;
use render::draw::NodeSign;
use render::output::svg;
use render::{Figure, draw};
use view::Picture;
use view::scene::Flow;

use crate::app::use_app;
use crate::platform::{events, focus};
use crate::playground::Playground;
use crate::reactive::{Effect, RwSignal};

use super::icons::{Glyph, Icon};
use super::sound::SoundSwitch;
use super::words::TIMER;

/// Keys and what they do.
const KEYS: [(&str, &str); 11] = [
    ("Space", "play or pause"),
    ("← →", "step back, step forward"),
    ("[ ]", "previous, next turning point"),
    ("< >", "slower, faster"),
    ("Ctrl+Z, Cmd+Z, U", "undo"),
    ("N, P", "next, previous step of a tour"),
    ("F", "full screen"),
    ("B", "black screen, while presenting"),
    ("S, O, L", "notes, list of steps, laser pointer, while presenting"),
    ("?", "this help"),
    ("on a node: Enter", "show its actions"),
];

/// The same for a node of a cluster, for a lab's only machine, and for a board.
const CLUSTER_KEY: (&str, &str) = ("on a node: X, arrows", "crash or restart it, move it");
const MACHINE_KEY: (&str, &str) = ("on a node: X", "crash or restart it");
const BOARD_KEY: (&str, &str) = ("on a handle: arrows", "move it; Enter applies, Esc cancels");

/// The gestures on a board, and their effects.
const BOARD_GESTURES: [(&str, &str); 2] =
    [("Click an outlined item", "runs its action"), ("Drag a handle", "moves a cursor, marker or boundary")];

/// The gestures on a cluster, and their effects.
const CLUSTER_GESTURES: [(&str, &str); 6] = [
    ("Draw across links", "cuts them"),
    ("Draw around nodes", "splits them off"),
    ("Click a link", "cuts or heals it"),
    ("Press and hold a message", "pauses and selects it: drop, hold, duplicate"),
    ("Click a message", "selects it while the run is paused"),
    ("Drag a node", "moves it, also across a partition"),
];

/// The gesture and the keys that stretch links, in a run that has them.
const DISTANCE_GESTURE: (&str, &str) = ("Drag a node away", "slows its links; its dashed outline takes it back");
const DISTANCE_KEY: (&str, &str) = ("on a node: hold an arrow", "drag it; its links change when you stop");

/// The gestures that every lab has.
const NODE_GESTURES: [(&str, &str); 2] =
    [("Click a node", "shows its actions"), ("Double-click a node", "crashes or restarts it")];

/// The gestures on the ring and on the space-time diagram.
const RING_GESTURE: (&str, &str) = ("Drag a server", "moves it along the ring");
const DIAGRAM_GESTURE: (&str, &str) = ("Click two events", "compares them");

/// The key to the small marks that a scene has: message dots and outcomes.
fn scene_key(playground: Playground) -> AnyView {
    let entry = |(figures, meaning): (Vec<Figure>, _)| entry("-14 -14 28 28", &figures, meaning);
    let section = |title: &'static str, entries: Vec<_>| {
        view! { <h3>{title}</h3><dl class="signs marks">{entries.into_iter().map(entry).collect_view()}</dl> }
    };
    let has_messages = !untrack(|| playground.is_one_machine());
    let has_outcomes = playground
        .stage
        .with_untracked(|stage| stage.scene.iter().flat_map(|it| &it.cards).any(|card| card.outcomes.is_some()));
    view! {
        {has_messages.then(|| section("Messages without a label", draw::message_legend()))}
        {has_outcomes.then(|| section("A node's latest calls, oldest first", draw::outcome_legend()))}
    }
    .into_any()
}

/// The gestures and the keys of the lab that is open.
fn inputs() -> [Vec<(&'static str, &'static str)>; 2] {
    let is = |test: fn(Playground) -> bool| untrack(|| use_app().current_run().is_some_and(test));
    let (mut gestures, mut keys) = (Vec::new(), KEYS.to_vec());
    if is(Playground::is_one_machine) {
        keys.push(MACHINE_KEY);
    } else {
        gestures.extend(CLUSTER_GESTURES);
        keys.push(CLUSTER_KEY);
    }
    let has_fixed_nodes = is(|playground| playground.stage.with(|stage| stage.overlay().is_some()));
    if is(|playground| playground.read(session::Session::has_drag_latency)) && !has_fixed_nodes {
        gestures.push(DISTANCE_GESTURE);
        keys.push(DISTANCE_KEY);
    }
    gestures.extend(NODE_GESTURES);
    match untrack(|| use_app().current_run().map(|playground| playground.picture.get())) {
        Some(Picture::Ring) => gestures.push(RING_GESTURE),
        Some(Picture::SpaceTime) => gestures.push(DIAGRAM_GESTURE),
        _ => {}
    }
    if is(Playground::has_board) {
        gestures.extend(BOARD_GESTURES);
        keys.push(BOARD_KEY);
    }
    [gestures, keys]
}

/// What the stage's signs mean in the lab that is open; none on the home page.
fn key() -> Option<AnyView> {
    let playground = use_app().playground.get()?;
    let lab = playground.lab.get();
    // Cards and the ring say in words what round nodes show with these signs.
    let is_mesh = playground.stage.with_untracked(|stage| stage.scene.as_ref().is_some_and(|it| it.flow == Flow::Mesh));
    let nodes = (is_mesh && playground.picture.get() != Picture::Ring).then(|| {
        let has_roles =
            untrack(|| playground.with_scene(|it| it.cards.iter().any(|card| card.title.is_some()))) == Some(true);
        let roles = lab
            .capabilities
            .roles
            .iter()
            .flat_map(|it| [(NodeSign::InCharge, it.holder), (NodeSign::Contending, it.seeker)]);
        let signs = roles.chain([(NodeSign::Timer, TIMER), (NodeSign::Crashed, "crashed")]);
        let signs = signs
            .map(|(sign, meaning)| entry("-28 -28 56 56", &draw::node_sign(sign, has_roles), meaning))
            .collect_view();
        let colors = lab.capabilities.roles.map(|roles| format!(": one colour, one {}", roles.number));
        view! { <h3>"On the stage"{colors}</h3><dl class="signs">{signs}</dl> }
    });
    Some(view! { {nodes}{scene_key(playground)} }.into_any())
}

/// A sign as the stage draws it, and its meaning.
fn entry(view_box: &'static str, figures: &[Figure], meaning: &'static str) -> AnyView {
    view! {
        <dt><svg viewBox=view_box aria-hidden="true" inner_html=svg::markup(figures)></svg></dt>
        <dd>{meaning}</dd>
    }
    .into_any()
}

/// The sheet.
#[component]
pub fn Help(open: RwSignal<bool>) -> impl IntoView {
    let sheet = NodeRef::<html::Div>::new();
    Effect::new(move |_| {
        if let Some(sheet) = sheet.get() {
            focus::first_control(&sheet);
        }
    });
    let list = |title: &'static str, rows: &[(&'static str, &'static str)]| {
        let rows = rows.iter().map(|(what, does)| view! { <dt>{*what}</dt><dd>{*does}</dd> }).collect_view();
        view! { <div><h3>{title}</h3><dl>{rows}</dl></div> }
    };
    move || {
        open.get().then(|| {
            let [gestures, keys] = inputs();
            view! {
                <div
                    class="veil"
                    on:click=move |event| {
                        if events::target_matches(&event, ".veil") && !events::target_matches(&event, ".sheet") {
                            open.set(false);
                        }
                    }
                >
                    <div
                        class="sheet"
                        role="dialog"
                        aria-modal="true"
                        aria-label="Help"
                        node_ref=sheet
                        on:keydown=move |event| {
                            match event.key().as_str() {
                                "Escape" => open.set(false),
                                // There are two controls, and it goes from one to the other.
                                "Tab" => {
                                    event.prevent_default();
                                    let other = if events::target_matches(&event, ".sound") { "button" } else { "input" };
                                    if let Some(sheet) = sheet.get_untracked() {
                                        focus::within(&sheet, other);
                                    }
                                }
                                _ => {}
                            }
                        }
                    >
                        <div class="sheet-head">
                            <h2>"What you can do"</h2>
                            <button class="square" aria-label="Close" on:click=move |_| open.set(false)>
                                <Glyph icon=Icon::Cross />
                            </button>
                        </div>
                        <div class="columns">{list("Mouse and touch", &gestures)} {list("Keyboard", &keys)}</div>
                        {key}
                        <SoundSwitch />
                    </div>
                </div>
            }
        })
    }
}
