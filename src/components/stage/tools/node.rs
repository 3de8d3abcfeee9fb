//! What can be done to one node.

use lab::command::{DiskMode, LinkRef, NamedCommand};
use leptos::prelude::*;
use view::{Condition, Picture};

use crate::playground::{Event, use_playground};
use crate::reactive::Memo;

use super::super::super::icons::{Glyph, Icon};
use super::super::super::popover::Popover;
use super::super::super::ring::bar::RingTools;
use super::fields::{Choice, Number, Submit, field, on_submit, range_us, scaled};
use super::{Act, Picked, ask, cut_off_command};

/// How far one press of a button moves a node, in units of the stage.
const NUDGE: i32 = 32;

/// The options of the disk form: the mode, its value in the `select` element, and its label.
const DISK_MODES: [(DiskMode, &str, &str); 5] = [
    (DiskMode::Normal, "normal", "normal"),
    (DiskMode::LoseUnsynced, "lose-unsynced", "loses unsynced writes on a crash"),
    (DiskMode::Torn, "torn", "tears the last write on a crash"),
    (DiskMode::Slow, "slow", "slow"),
    (DiskMode::Full, "full", "full"),
];

/// Crash, pause, cut off, ask, clock, disk, place.
#[component]
pub fn NodeTools(id: String) -> impl IntoView {
    let playground = use_playground();
    let condition = {
        let id = id.clone();
        Memo::new(move |_| {
            playground.stage.with(|stage| stage.nodes.iter().find(|node| node.id == id).map(|node| node.condition))
        })
    };
    let (crash, restart) = (NamedCommand::Crash(id.clone()), NamedCommand::Restart(id.clone()));
    let (pause, resume) = (NamedCommand::Pause(id.clone()), NamedCommand::Resume(id.clone()));
    let in_cluster = !untrack(|| playground.is_one_machine());
    let power = move || match condition.get() {
        Some(Condition::Crashed) => {
            view! { <Act icon=Icon::Power name="Restart" command=restart.clone() /> }.into_any()
        }
        _ => view! { <Act icon=Icon::Power name="Crash" command=crash.clone() /> }.into_any(),
    };
    let run = move || match condition.get() {
        Some(Condition::Paused) => view! { <Act icon=Icon::Play name="Resume" command=resume.clone() /> }.into_any(),
        _ => view! { <Act icon=Icon::Pause name="Pause" command=pause.clone() /> }.into_any(),
    };
    // Long enough to outlast the lab's leases or timeouts, and short enough to watch at its speed.
    let pause_s = if playground.lab.get_untracked().speed >= 0.25 { 12 } else { 1 };
    let paused = id.clone();
    let heal = {
        let id = id.clone();
        move |_| {
            let heal = |other: &view::Node| NamedCommand::Heal(LinkRef::between(&id, &other.id));
            let mut heals: Vec<_> = playground.stage.with_untracked(|stage| stage.nodes.iter().map(heal).collect());
            heals.retain(|heal| playground.has_effect(heal));
            playground.send(Event::ExecuteAll(heals.clone()));
        }
    };
    let whole = {
        let id = id.clone();
        Memo::new(move |_| {
            playground.stage.with(|stage| {
                let touches = |link: &view::Link| stage.nodes[link.a].id == id || stage.nodes[link.b].id == id;
                let side = stage.nodes.iter().position(|node| node.id == id).and_then(|index| stage.sides.of(index));
                side.is_none() && stage.links.iter().all(|link| !touches(link) || link.up())
            })
        })
    };
    let cut_off = cut_off_command(playground, &id);
    let links = move || {
        if whole.get() {
            return view! { <Act icon=Icon::Scissors name="Cut off" command=cut_off.clone() /> }.into_any();
        }
        view! {
            <button on:click=heal.clone()>
                <Glyph icon=Icon::Heal />
                <span>"Heal its links"</span>
            </button>
        }
        .into_any()
    };
    let (clock_id, disk_id, place_id, ask_id) = (id.clone(), id.clone(), id.clone(), id.clone());
    view! {
        <Picked name=id.clone() />
        {power}
        {run}
        <button
            title="It resumes by itself. Drag the mark on the timeline to change when."
            disabled=move || matches!(condition.get(), Some(Condition::Paused | Condition::Crashed))
            on:click=move |_| playground.send(Event::PauseNode { node: paused.clone(), length_us: pause_s * 1_000_000 })
        >
            <span>"Pause "</span>
            {format!("{pause_s}\u{a0}s")}
        </button>
        {in_cluster.then_some(links)}
        <ChangeSide id=id.clone() />
        <RingTools id=id.clone() />
        <ask::Ask of=ask_id />
        <Popover name="Clock" icon=Icon::Clock>
            <ClockForm id=clock_id.clone() />
        </Popover>
        <Popover name="Disk" icon=Icon::Disk>
            <DiskForm id=disk_id.clone() />
        </Popover>
        {in_cluster.then(|| view! { <MoveOrRemove id=place_id /> })}
    }
    .into_any()
}

/// Moves a node across the border of a partition, without dragging it.
#[component]
fn ChangeSide(id: String) -> impl IntoView {
    let playground = use_playground();
    let is_split = Memo::new(move |_| {
        playground.picture.get() == Picture::Network && playground.stage.with(|stage| stage.sides.count() > 0)
    });
    move || {
        let id = id.clone();
        is_split.get().then(|| view! { <button on:click=move |_| playground.send(Event::ChangeSide(id.clone()))>"Change side"</button> })
    }
}

/// A button with the forms that change a node's place in the cluster.
#[component]
fn MoveOrRemove(id: String) -> impl IntoView {
    view! {
        <Popover name="Move or remove" icon=Icon::Move>
            <Place id=id.clone() />
            <div class="row">
                <Act icon=Icon::Trash name="Remove node" command=NamedCommand::RemoveNode(id.clone()) />
            </div>
        </Popover>
    }
    .into_any()
}

/// A clock's offset and drift.
#[component]
fn ClockForm(id: String) -> impl IntoView {
    let (offset, drift) = (field("50"), field("0"));
    let reset = NamedCommand::Clock { node: id.clone(), offset_us: 0, drift_ppm: 0 };
    let command = Memo::new(move |_| {
        let (offset_us, drift_ppm) = (scaled(&offset.get(), 1_000.0), scaled(&drift.get(), 1.0));
        Some(NamedCommand::Clock { node: id.clone(), offset_us: offset_us?, drift_ppm: drift_ppm?.try_into().ok()? })
    });
    view! {
        <form on:submit=on_submit(command)>
            <div class="fields">
                <Number name="Offset, ms" value=offset min=-3_600_000.0 max=3_600_000.0 step=0.1 />
                <Number name="Drift, ppm" value=drift min=-500_000.0 max=500_000.0 />
            </div>
            <p class="small">"1,000 ppm = 1 ms per second. Negative values: behind, or slow."</p>
            <div class="row">
                <Submit name="Set the clock" command />
                <Act icon=Icon::Check name="Reset clock" command=reset />
            </div>
        </form>
    }
    .into_any()
}

/// What a disk does with writes.
#[component]
fn DiskForm(id: String) -> impl IntoView {
    let (mode, low, high) = (field("lose-unsynced"), field(""), field(""));
    let modes = DISK_MODES.map(|(_, value, label)| (value.to_owned(), label.to_owned())).to_vec();
    let command = Memo::new(move |_| {
        let (mode, ..) = mode.with(|chosen| DISK_MODES.into_iter().find(|(_, value, _)| value == chosen))?;
        Some(NamedCommand::Disk { node: id.clone(), mode, sync_us: range_us(&low.get(), &high.get()).ok()? })
    });
    view! {
        <form on:submit=on_submit(command)>
            <div class="fields">
                <Choice name="Disk" value=mode options=Signal::stored(modes) />
                <Number name="Minimum write time, ms" value=low min=0.0 max=10_000.0 step=0.1 />
                <Number name="Maximum write time, ms" value=high min=0.0 max=10_000.0 step=0.1 />
            </div>
            <p class="small">"Leave empty for the default."</p>
            <div class="row">
                <Submit name="Set the disk" command />
            </div>
        </form>
    }
    .into_any()
}

/// Moves a node without dragging it.
#[component]
fn Place(id: String) -> impl IntoView {
    let playground = use_playground();
    let nudge = move |dx: i32, dy: i32| playground.send(Event::NudgeNode { node: id.clone(), dx, dy });
    let buttons = [("Left", "←", -NUDGE, 0), ("Up", "↑", 0, -NUDGE), ("Down", "↓", 0, NUDGE), ("Right", "→", NUDGE, 0)];
    let buttons = buttons.map(|(name, arrow, dx, dy)| {
        let nudge = nudge.clone();
        view! { <button class="square" aria-label=name on:click=move |_| nudge(dx, dy)>{arrow}</button> }
    });
    view! {
        <div class="row arrows" role="group" aria-label="Move it">{buttons.collect_view()}</div>
        <p class="small">"Or drag the node, or use the arrow keys when it is focused."</p>
    }
    .into_any()
}
