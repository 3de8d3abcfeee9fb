//! The buttons on the stage: what one does to the cluster, or to whatever is picked; and, apart from that, what world it is in.
//!
//! The buttons for the cluster are always there. The others, and all forms, come with [`Part`]s.

pub mod ask;
pub mod compare;
mod fields;
mod link;
mod message;
mod node;
pub mod settings;
pub mod split;

use lab::command::NamedCommand;
use lab::params::DISTANCE;
use leptos::prelude::*;
use view::cut::connected_leader;

use crate::platform::focus;
use crate::playground::{Playground, Selection, use_playground};
use crate::reactive::Memo;

use super::super::icons::{Glyph, Icon};
use super::super::parts::Part;
use super::PICKED_ID;

/// What can be done to the cluster, or to what is picked.
#[component]
pub fn Tools() -> impl IntoView {
    let playground = use_playground();
    let leave = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Escape" && playground.selected.with_untracked(Option::is_some) {
            event.stop_propagation();
            deselect(playground);
        }
    };
    let tools = move || match playground.selected.get() {
        None => view! { <Everywhere /> }.into_any(),
        Some(picked) => Part::Actions(picked).show(),
    };
    let done = Memo::new(move |_| {
        playground.revision.track();
        playground.read(session::Session::can_undo)
    });
    view! {
        <div class="tools" role="toolbar" aria-label="Actions" on:keydown=leave>
            {tools}
            <Before />
            <button
                data-control="undo"
                aria-label="Undo"
                title="Undo"
                disabled=move || !done.get()
                on:click=move |_| {
                    playground.undo();
                }
            >
                <Glyph icon=Icon::Undo />
                <span>"Undo"</span>
            </button>
            <span class="space"></span>
            {move || playground.selected.with(Option::is_none).then(|| view! { <World /> })}
        </div>
    }
    .into_any()
}

/// The way back to the run that was open before, once there is one.
#[component]
fn Before() -> impl IntoView {
    let playground = use_playground();
    let before = Memo::new(move |_| {
        playground.revision.track();
        playground.previous_label()
    });
    let back = move |before: String| {
        let name = format!("Back to the run before: {before}");
        view! {
            <button data-control="before" aria-label=name.clone() title=name on:click=move |_| playground.go_back()>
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
        playground.select(None);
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
        <button disabled=move || !playground.has_effect(&tried) on:click=move |_| playground.execute(&command)>
            <Glyph icon=icon />
            <span>{name}</span>
        </button>
    }
    .into_any()
}

/// For the whole cluster.
#[component]
fn Everywhere() -> impl IntoView {
    let playground = use_playground();
    let leader = Memo::new(move |_| playground.stage.with(|stage| connected_leader(stage).map(|node| node.id.clone())));
    let healthy = Memo::new(move |_| playground.stage.with(|stage| stage.links.iter().all(view::Link::up)));
    let cut_off = move |_| {
        if let Some(leader) = leader.get_untracked() {
            playground.execute(&cut_off_command(playground, &leader));
        }
    };
    let cut_off_leader = move || {
        playground.lab.get().roles.map(|roles| {
            let nobody = format!("Cut off the {}", roles.holder);
            let widest = nobody.clone();
            let name = move || leader.get().map_or_else(|| nobody.clone(), |leader| format!("Cut off {leader}"));
            view! {
                <button data-control="cut-off" disabled=move || leader.with(Option::is_none) on:click=cut_off>
                    <Glyph icon=Icon::Scissors />
                    // The name of the leader comes and goes; what is beside it stays where it is.
                    <span data-widest=widest>{name}</span>
                </button>
            }
        })
    };
    view! {
        {cut_off_leader}
        <button data-control="heal-all" disabled=move || healthy.get() on:click=move |_| playground.execute(&NamedCommand::HealAll)>
            <Glyph icon=Icon::Heal />
            <span>"Heal all"</span>
        </button>
        <split::Split />
        <ask::Ask of=None />
    }
    .into_any()
}

/// What the cluster runs in: distances, settings, chance.
#[component]
fn World() -> impl IntoView {
    let playground = use_playground();
    view! {
        <div class="world" role="group" aria-label="World">
            <DistanceSwitch />
            <settings::Settings />
            <compare::Compare />
            <button data-control="seed" title="Same cluster, new random seed" on:click=move |_| playground.reseed()>
                <Glyph icon=Icon::Dice />
                <span>{move || format!("Seed {}", playground.seed.get())}</span>
            </button>
        </div>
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

/// Whether the length of a link is its latency; only where the lab knows about it.
#[component]
fn DistanceSwitch() -> impl IntoView {
    let playground = use_playground();
    let known = move || playground.lab.with(|lab| lab.params.iter().any(|param| param.key == DISTANCE.key));
    let on = Memo::new(move |_| {
        playground.revision.track();
        playground.read(|session| session.distance_us() > 0)
    });
    let switch = move || {
        view! {
            <button
                data-control="distance"
                title="Latency grows with distance"
                aria-label="Distance is latency"
                aria-pressed=move || on.get().to_string()
                on:click=move |_| playground.count_distance(!on.get_untracked())
            >
                <Glyph icon=Icon::Ruler />
                <span>"Distance"</span>
            </button>
        }
    };
    move || known().then(switch)
}
