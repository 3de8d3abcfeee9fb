//! The tools at the foot of the stage: the actions of the selected node, link or message, and the few buttons that apply to the
//! whole cluster right now. The others are in the More menu.

pub mod ask;
pub mod compare;
pub mod distance;
mod fields;
mod link;
mod message;
mod node;
pub mod settings;
pub mod split;

use catalog::address::Chrome;
use lab::command::NamedCommand;
use leptos::prelude::*;
use player::Player;
use view::Picture;
use view::cut::connected_leader;

use crate::app::use_router;
use crate::platform::{focus, runtime};
use crate::playground::{Event, Playground, Selection, use_playground};
use crate::reactive::Memo;

use super::super::icons::{Glyph, Icon};
use super::super::more::More;
use super::super::ring::use_ring;
use super::framing::Framing;
use super::picture::DiagramToolsButton;
use super::way_out::WayOut;
use super::zoom::FitButton;
use super::{Fit, PICKED_ID};
use crate::components::ring::bar::RingBar;

/// The row of tools.
#[component]
pub fn Tools() -> impl IntoView {
    let (playground, router, ring) = (use_playground(), use_router(), use_ring());
    let leave = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Escape" && playground.selected.with_untracked(Option::is_some) {
            event.stop_propagation();
            deselect(playground);
        }
    };
    let has_selection = Memo::new(move |_| playground.selected.with(Option::is_some));
    let has_ring = Memo::new(move |_| ring.ring.with(Option::is_some) && !router.home.get());
    let has_header = Memo::new(move |_| router.chrome == Chrome::Full && !router.present.get());
    // Without a button in the lab's prompt, cutting off the leader is the first thing to try.
    let offers_cut_off = Memo::new(move |_| {
        !has_selection.get() && (playground.lab.get().actions.is_empty() || playground.is_highlighted("cut-off"))
    });
    let offers_seed = Memo::new(move |_| playground.is_highlighted("seed"));
    let offers_distance = Memo::new(move |_| distance::is_offered(playground));
    let selection = Memo::new(move |_| playground.selected.get());
    view! {
        <div class="tools" role="toolbar" aria-label="Actions" on:keydown=leave>
            {move || selection.get().map(|selection| view! { <SelectionBar selection /> })}
            <div class="tool-row">
                <GestureHint />
                {move || offers_distance.get().then(|| view! { <distance::DistanceSwitch /> })}
                <HealAll />
                <Undo />
                <Before />
                {move || offers_seed.get().then(|| view! { <Reseed /> })}
                {move || offers_cut_off.get().then(|| view! { <CutOffLeader /> })}
                {move || has_ring.get().then(|| view! { <RingBar /> })}
                <FitButton />
                <DiagramToolsButton />
                {move || (!has_header.get()).then(|| view! { <More in_header=false /> })}
                {router.embedded.then(|| view! { <WayOut /> })}
            </div>
        </div>
    }
    .into_any()
}

/// The actions of the selection. They float over the bottom of the picture, or over its top if they would cover the selected node.
#[component]
fn SelectionBar(selection: Selection) -> impl IntoView {
    /// The height of the bar, in pixels.
    const COVERED_PX: f64 = 46.0;
    let (playground, Fit(fit)) = (use_playground(), expect_context::<Fit>());
    let Framing { height: height_px, scroll_top, .. } = expect_context();
    let would_cover = |stage: &view::Stage, layout: &render::Layout| {
        let index = stage.nodes.iter().position(|node| matches!(&selection, Selection::Node(id) if *id == node.id))?;
        let slot = layout.slot(index);
        let above = slot.y * fit.get() - scroll_top.get();
        let below = height_px.get() - above - slot.height * fit.get();
        Some(playground.picture.get() != Picture::SpaceTime && below < above && below < COVERED_PX)
    };
    let is_at_top = untrack(|| playground.with_layout(would_cover)) == Some(Some(true));
    view! {
        <div class="selection" class:at-top=is_at_top style=("--picture-height", move || format!("{}px", height_px.get().round()))>
            <div class="tool-row"><Actions of=selection /></div>
        </div>
    }
    .into_any()
}

/// Names the two basic gestures, where the row has room to spare.
#[component]
fn GestureHint() -> impl IntoView {
    let playground = use_playground();
    let one_machine = Memo::new(move |_| playground.is_one_machine());
    let is_split = Memo::new(move |_| playground.stage.with(|stage| stage.sides.count() > 0));
    let ring = use_ring().ring;
    let has_arcs = Memo::new(move |_| ring.get().is_some_and(|ring| !ring.now.tokens.is_empty()));
    let text = move || match playground.picture.get() {
        Picture::Network if one_machine.get() => "Click the machine for its actions.",
        Picture::Network if is_split.get() => "Drag a node across the border to change its side.",
        Picture::Network => "Click a node for its actions. Drag across a link to cut it.",
        Picture::Ring if has_arcs.get() => "Drag a server along the ring.",
        Picture::Ring => "Click a server for its actions.",
        Picture::SpaceTime => "Click two events to compare them.",
    };
    view! { <p class="gesture-hint"><span>{text}</span></p> }.into_any()
}

/// Heals all links. It appears once one is cut.
#[component]
fn HealAll() -> impl IntoView {
    let playground = use_playground();
    let healthy = Memo::new(move |_| {
        playground.stage.with(|stage| stage.sides.count() == 0 && stage.links.iter().all(view::Link::up))
    });
    let shown = Memo::new(move |_| !healthy.get() || playground.is_highlighted("heal-all"));
    move || {
        shown.get().then(|| {
            view! {
                <button data-control="heal-all" disabled=move || healthy.get() on:click=move |_| playground.send(Event::Execute(NamedCommand::HealAll))>
                    <Glyph icon=Icon::Heal />
                    <span>"Heal all"</span>
                </button>
            }
        })
    }
}

/// Takes back the last command. It appears once there is one.
#[component]
fn Undo() -> impl IntoView {
    let playground = use_playground();
    let can_undo = Memo::new(move |_| {
        playground.revision.track();
        playground.read(session::Session::can_undo)
    });
    let shown = Memo::new(move |_| can_undo.get() || playground.is_highlighted("undo"));
    let undo = move |_| playground.send(Event::Undo);
    move || {
        shown.get().then(|| {
            view! {
                <button data-control="undo" title="Undo (U)" disabled=move || !can_undo.get() on:click=undo>
                    <Glyph icon=Icon::Undo />
                    <span>"Undo"</span>
                </button>
            }
        })
    }
}

/// The way back to the run that was open before, once there is one.
#[component]
fn Before() -> impl IntoView {
    let playground = use_playground();
    let before = Memo::new(move |_| {
        playground.revision.track();
        playground.query(Player::previous_label)
    });
    let back = move |before: String| {
        let name = format!("Back to the run before: {before}");
        view! {
            <button data-control="before" aria-label=name.clone() title=name on:click=move |_| playground.send(Event::GoBack)>
                <Glyph icon=Icon::Before />
            </button>
        }
    };
    move || before.get().map(back)
}

/// What can be done to what is picked.
#[component]
pub fn Actions(of: Selection) -> impl IntoView {
    match of {
        Selection::Node(id) => view! { <node::NodeTools id=id /> }.into_any(),
        Selection::Link(a, b) => view! { <link::LinkTools a=a b=b /> }.into_any(),
        Selection::Message(id) => view! { <message::MessageTools id=id /> }.into_any(),
    }
}

/// Deselects what is picked, and puts the keyboard back where it came from.
fn deselect(playground: Playground) {
    if let Some(picked) = playground.selected.get_untracked() {
        playground.send(Event::Select(None));
        match picked {
            Selection::Node(id) => focus::by_label_prefix(&format!("{id},")),
            Selection::Link(a, b) => focus::by_label_prefix(&format!("Link {a}–{b}")),
            Selection::Message(_) => {}
        }
    }
}

/// What is picked, and a way to deselect it.
#[component]
fn Picked(#[prop(into)] name: String) -> impl IntoView {
    let playground = use_playground();
    let name = playground.renamed(&name);
    let label = format!("Deselect {name}");
    view! {
        <button id=PICKED_ID class="picked-name" aria-label=label title="Deselect (Esc)" on:click=move |_| deselect(playground)>
            <b>{name}</b>
            <Glyph icon=Icon::Cross />
        </button>
    }
    .into_any()
}

/// A button that gives one command, and is grey while that would change nothing.
#[component]
fn Act(
    /// The button's icon.
    icon: Icon,
    /// What it says.
    #[prop(into)]
    name: String,
    /// The command.
    command: NamedCommand,
) -> impl IntoView {
    let playground = use_playground();
    let tried = command.clone();
    view! {
        <button disabled=move || !playground.has_effect(&tried) on:click=move |_| playground.send(Event::Execute(command.clone()))>
            <Glyph icon=icon />
            <span>{playground.renamed(&name)}</span>
        </button>
    }
    .into_any()
}

/// Cuts the current leader off from all other nodes, in labs that have a leader.
#[component]
pub fn CutOffLeader() -> impl IntoView {
    let playground = use_playground();
    let leader = Memo::new(move |_| playground.stage.with(|stage| connected_leader(stage).map(|node| node.id.clone())));
    let cut_off = move |_| {
        if let Some(leader) = leader.get_untracked() {
            playground.send(Event::Execute(cut_off_command(playground, &leader)));
        }
    };
    move || {
        playground.lab.get().roles.map(|roles| {
            let nobody = format!("Cut off the {}", roles.holder);
            let widest = nobody.clone();
            let name = move || {
                leader.get().map_or_else(|| nobody.clone(), |leader| format!("Cut off {}", playground.renamed(&leader)))
            };
            view! {
                <button data-control="cut-off" disabled=move || leader.with(Option::is_none) on:click=cut_off>
                    <Glyph icon=Icon::Scissors />
                    // The leader's name comes and goes without moving the other buttons.
                    <span data-widest=widest>{name}</span>
                </button>
            }
        })
    }
}

/// Starts the same cluster with another random seed.
#[component]
pub fn Reseed() -> impl IntoView {
    let playground = use_playground();
    view! {
        <button data-control="seed" title="Same cluster, new random seed" on:click=move |_| playground.send(Event::Reseed(runtime::fresh_seed()))>
            <Glyph icon=Icon::Dice />
            <span>"New seed"</span>
            <small>{move || format!("now {}", playground.seed.get())}</small>
        </button>
    }
    .into_any()
}

/// The command that parts one node from all the others.
fn cut_off_command(playground: Playground, id: &str) -> NamedCommand {
    let others: Vec<String> = playground
        .stage
        .with_untracked(|stage| stage.nodes.iter().map(|node| node.id.clone()).filter(|other| other != id).collect());
    NamedCommand::Partition(vec![vec![id.to_owned()], others])
}
