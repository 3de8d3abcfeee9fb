//! What keys and hands can do, and what the stage's signs mean, on one sheet.

use leptos::html;
use leptos::prelude::*;
use render::{Figure, draw, svg};
use view::layout::Point;
use view::scene::Flow;
use view::shapes::{self, Paint, Shape, TIMER_RADIUS};
use view::{Condition, MessageShape, Node, Stage, Work, work};

use crate::app::use_app;
use crate::platform::{events, focus};
use crate::playground::Playground;
use crate::reactive::{Effect, RwSignal};

use super::icons::{Glyph, Icon};
use super::sound::SoundSwitch;
use super::stage::shape_view;
use super::words::TIMER;

/// Keys and what they do.
const KEYS: [(&str, &str); 11] = [
    ("Space", "play or pause"),
    ("← →", "step back, step forward"),
    ("[ ]", "previous, next turning point"),
    ("< >", "slower, faster"),
    ("U", "undo"),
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
    ("Point at a message", "slows the run, and says what it is"),
    ("Click a message", "selects it: drop, hold, duplicate"),
    ("Drag a node", "moves it, also across a partition"),
];

/// The gesture that every lab has.
const NODE_GESTURE: (&str, &str) = ("Double-click a node", "crashes or restarts it");

/// What stands for kinds of messages.
const MESSAGES: [(MessageShape, &str); 5] = [
    (MessageShape::Triangle, "asks for something"),
    (MessageShape::Diamond, "says yes"),
    (MessageShape::Square, "says no"),
    (MessageShape::Circle, "routine, such as a heartbeat"),
    (MessageShape::Ring, "answers routine"),
];

/// The hue that signs are drawn in.
const HUE: Option<u32> = Some(0);

/// A sign as the stage draws it, and what it means.
fn sign(drawn: &[Shape], reach: f64, means: String) -> AnyView {
    let view_box = format!("{} {} {} {}", -reach, -reach, 2.0 * reach, 2.0 * reach);
    view! {
        <dt><svg viewBox=view_box aria-hidden="true">{drawn.iter().map(shape_view).collect_view()}</svg></dt>
        <dd>{means}</dd>
    }
    .into_any()
}

/// What is left of a timer: the arc that the stage has on its canvas.
fn timer(node: &Node) -> Option<Shape> {
    let (start, end) = shapes::timer_arc(node, 1.0)?;
    let at = |part: u32| {
        let (sin, cos) = (start + (end - start) * f64::from(part) / 32.0).sin_cos();
        (TIMER_RADIUS * cos, TIMER_RADIUS * sin)
    };
    Some(Shape::Line { points: (0..=32).map(at).collect(), stroke: Paint::Mute, width: 4.0, dash: 0 })
}

/// The key to the small marks that a scene has: message dots and outcomes.
fn scene_key(playground: Playground) -> AnyView {
    let entry = |(figures, meaning): (Vec<Figure>, &'static str)| {
        view! {
            <dt><svg viewBox="-14 -14 28 28" aria-hidden="true" inner_html=svg::markup(&figures)></svg></dt>
            <dd>{meaning}</dd>
        }
    };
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
    gestures.push(NODE_GESTURE);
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
    let flow = playground.stage.with_untracked(|stage| stage.scene.as_ref().map(|scene| scene.flow));
    let node = Node {
        id: String::new(),
        role: String::new(),
        label: String::new(),
        position: Point { x: 0, y: 0 },
        condition: Condition::Up,
        hue: HUE,
        in_charge: false,
        contends: false,
        badge: None,
        remark: None,
        small: false,
        crowd: None,
        timer_us: None,
        work: Work::default(),
        ..Node::default()
    };
    let mut signs = Vec::new();
    let mut of_node = |node: Node, means: String| {
        let drawn: Vec<_> = shapes::node(&node).into_iter().chain(timer(&node)).collect();
        signs.push(sign(&drawn, 62.0, means));
    };
    if let Some(roles) = lab.roles {
        of_node(Node { in_charge: true, ..node.clone() }, roles.holder.to_owned());
        of_node(Node { contends: true, ..node.clone() }, roles.seeker.to_owned());
    }
    of_node(Node { timer_us: Some((0, 3)), ..node.clone() }, TIMER.to_owned());
    of_node(Node { condition: Condition::Crashed, ..node }, "crashed".to_owned());
    let colours = lab.roles.map(|roles| format!(": one colour, one {}", roles.number));
    let section = |signs: Vec<AnyView>| view! { <h3>"On the stage"{colours}</h3><dl class="signs">{signs}</dl> };
    if let Some(flow) = flow {
        // Cards say in words what round nodes show with these signs.
        return Some(view! { {(flow == Flow::Mesh).then(|| section(signs))}{scene_key(playground)} }.into_any());
    }
    let of_message =
        |(shape, means): (MessageShape, &str)| sign(&[shapes::glyph(shape, HUE, 0.0)], 14.0, means.to_owned());
    signs.extend(MESSAGES.map(of_message));
    let works = |stage: &Stage| stage.nodes.iter().any(|node| !node.work.pools.is_empty());
    if playground.stage.with(works) {
        let [waiting, worker] = work::signs(HUE);
        signs.push(sign(&waiting, 22.0, "waiting, from new to old".to_owned()));
        signs.push(sign(&worker, 14.0, "a worker, half done".to_owned()));
    }
    signs.push(sign(&shapes::burst(HUE, 0.4), 20.0, "lost here".to_owned()));
    Some(section(signs).into_any())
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
