//! Nodes: a click or Enter picks one, a double click crashes or restarts it, a drag or the arrow keys move it.
//! A double click opens a stack of replicas.

use lab::commands::NamedCommand;
use leptos::prelude::*;
use view::pane::Id;
use view::placement::Outline;
use view::shapes;
use view::{Condition, Node, Work};

use crate::app::use_router;
use crate::components::double_click::DoubleClick;
use crate::components::list::For;
use crate::platform::focus;
use crate::playground::{Event, Selection, use_playground};
use crate::reactive::Memo;

use super::super::ring::use_ring;
use super::PICKED_ID;
use super::gesture::Gestures;

/// The distance that an arrow key moves a node, in stage units.
const NUDGE: i32 = 16;

/// The nodes that are shown.
#[component]
pub fn Nodes() -> impl IntoView {
    let playground = use_playground();
    let shown = Memo::new(move |_| playground.stage.with(|stage| stage.shown_nodes().collect::<Vec<_>>()));
    view! {
        <For each=move || shown.get() key=|index| *index let:index>
            <NodeView index=index />
        </For>
    }
    .into_any()
}

/// The command for a double click: crashes a running node, and brings any other back.
fn toggle(node: &Node) -> NamedCommand {
    let id = node.id.clone();
    match node.condition {
        Condition::Up => NamedCommand::Crash(id),
        Condition::Paused => NamedCommand::Resume(id),
        Condition::Crashed => NamedCommand::Restart(id),
    }
}

/// The path of a node's outline around its center, `gap` units outside it. A card's includes its status.
fn outline_path(node: &Node, status_height: f64, gap: f64) -> String {
    let radius = shapes::radius(node) + gap;
    let (x, y, r, below) = match node.outline {
        Some(Outline::Card(half_width, half_height)) => {
            (half_width + gap, half_height + gap, radius.min(10.0 + gap), status_height)
        }
        _ => (radius, radius, radius, 0.0),
    };
    let (across, down, arc) = (2.0 * (x - r), 2.0 * (y - r) + below, format!("a{r} {r} 0 0 1"));
    format!(
        "M{} -{y}h{across}{arc} {r} {r}v{down}{arc} -{r} {r}h-{across}{arc} -{r} -{r}v-{down}{arc} {r} -{r}z",
        r - x
    )
}

/// The paths around a node. Around a round node, the focus ring and the glow clear its timer.
#[derive(Clone, Default, PartialEq)]
struct Outlines {
    hit_area: String,
    focus: String,
    glow: String,
}

impl Outlines {
    /// The machine of a one-machine lab has only a narrow strip beside the board.
    fn of_machine(node: &Node) -> Self {
        let [hit_area, focus, glow] = [4.0, 4.0, 6.0].map(|gap| outline_path(node, 0.0, gap));
        Self { hit_area, focus, glow }
    }

    fn of(node: &Node, status_height: f64) -> Self {
        let reach = shapes::reach(node) - shapes::radius(node);
        let is_card = matches!(node.outline, Some(Outline::Card(..)));
        let gaps = if is_card { [2.0, 5.0, 9.0] } else { [reach, reach + 10.0, 18.0] };
        let [hit_area, focus, glow] = gaps.map(|gap| outline_path(node, status_height, gap));
        Self { hit_area, focus, glow }
    }
}

#[component]
fn NodeView(index: usize) -> impl IntoView {
    let playground = use_playground();
    let gestures = expect_context::<Gestures>();
    let ring = use_ring();
    // The canvas draws the timer, so its changes are ignored here.
    let node = Memo::new(move |_| {
        playground.stage.with(|stage| {
            stage.nodes.get(index).map(|node| Node { timer_us: None, work: Work::default(), ..node.clone() })
        })
    });

    let is_picked = move |node: &Node| {
        playground.selected.with(|picked| matches!(picked, Some(Selection::Node(id)) if *id == node.id))
    };
    let picked = Memo::new(move |_| node.with(|node| node.as_ref().is_some_and(is_picked)));
    let threatened = Memo::new(move |_| gestures.cut_preview.with(|preview| preview.nodes.contains(&index)));
    let lit = Memo::new(move |_| {
        let id = node.with(|node| node.as_ref().map(|node| node.id.clone()));
        let Some(id) = id else { return false };
        // It glows while a pane points at it, but not under the pointer on the stage itself.
        let elsewhere = || playground.pointed.with(|pointed| matches!(pointed, Some(Id::Node(name)) if *name == id));
        playground.highlight.with(|names| names.contains(&id)) || gestures.pointed.get().is_none() && elsewhere()
    });
    let blamed = Memo::new(move |_| {
        let is_blamed = |node: &Node| playground.is_blamed(&node.id);
        node.with(|node| node.as_ref().is_some_and(is_blamed))
    });
    let differs = Memo::new(move |_| {
        playground.differing.with(|names| node.with(|node| node.as_ref().is_some_and(|node| names.contains(&node.id))))
    });

    // The label is frozen while the node has the focus during playback, or a screen reader would keep repeating it.
    let label = Memo::new(move |before: Option<&Option<String>>| {
        if playground.is_dragging.get()
            && let Some(before) = before
        {
            return before.clone();
        }
        node.with(|_| ());
        if !(playground.playing.get() && gestures.pointed.get() == Some(index)) {
            playground.stage.track();
        }
        playground.stage.with_untracked(|stage| (index < stage.nodes.len()).then(|| stage.spoken_node(index)))
    });
    let status_height = Memo::new(move |_| {
        let height = playground.with_layout(|stage, layout| Some(layout.status_height(stage.scene.as_ref()?, index)));
        height.flatten().unwrap_or_default()
    });
    let is_one_machine = Memo::new(move |_| playground.is_one_machine());
    let outlines = Memo::new(move |_| {
        node.with(|node| match node {
            Some(node) if is_one_machine.get() => Outlines::of_machine(node),
            Some(node) => Outlines::of(node, status_height.get()),
            None => Outlines::default(),
        })
    });
    let outline = move |path: fn(&Outlines) -> &str| move || outlines.with(|all| path(all).to_owned());
    // Most nodes of two runs differ, so that mark stays too close to its node to touch a neighbor's.
    let glow = move || {
        let is_close = differs.get() && !lit.get() && !blamed.get();
        outlines.with(|all| if is_close { all.hit_area.clone() } else { all.glow.clone() })
    };
    let place = Memo::new(move |_| {
        node.with(|node| node.as_ref().map(|node| format!("translate({} {})", node.position.x, node.position.y)))
    });

    let pick = move || {
        if let Some(node) = node.get_untracked() {
            playground.send(Event::Select(Some(Selection::Node(node.id))));
        }
    };
    let point = move |is_pointed: bool| {
        gestures.pointed.set(is_pointed.then_some(index));
        // Panes highlight it as well.
        let node = if is_pointed { node.get_untracked() } else { None };
        playground.send(Event::PointAt(node.map(|node| Id::Node(node.id))));
    };
    let act = move |node: &Node| {
        if playground.stage.with_untracked(|stage| stage.stack(index).is_some()) {
            playground.send(Event::Select(None));
            playground.send(Event::OpenStack(Some(node.id.clone())));
        } else {
            playground.send(Event::Execute(toggle(node)));
        }
    };
    let double_click = DoubleClick::new();
    let tours = use_router().tours();
    let is_fixed = Memo::new(move |_| is_one_machine.get() || playground.has_fixed_overlay());

    let key = move |event: leptos::ev::KeyboardEvent| {
        let Some(node) = node.get_untracked() else { return };
        if ring.forward_key(Some(&node.id), &event) {
            return;
        }
        let arrow = match event.key().as_str() {
            _ if is_fixed.get_untracked() => None,
            "ArrowLeft" => Some((-NUDGE, 0)),
            "ArrowRight" => Some((NUDGE, 0)),
            "ArrowUp" => Some((0, -NUDGE)),
            "ArrowDown" => Some((0, NUDGE)),
            _ => None,
        };
        match (arrow, event.key().as_str()) {
            (Some((dx, dy)), _) => playground.send(Event::NudgeNode { node: node.id, dx, dy }),
            (None, "Enter" | " ") => {
                pick();
                focus::when_rendered(PICKED_ID);
            }
            (None, "x" | "X" | "Delete") => act(&node),
            _ => return,
        }
        event.prevent_default();
    };

    view! {
        <path class="glow" class:lit=move || lit.get() class:differs=move || differs.get() class:blamed=move || blamed.get() transform=move || place.get() d=glow></path>
        <g
            class="node"
            class:picked=move || picked.get()
            class:threatened=move || threatened.get()
            role="button"
            tabindex="0"
            transform=move || place.get()
            aria-label=move || {
                let part = if blamed.get() { ", part of what broke" } else { "" };
                label.with(|label| label.as_ref().map(|label| format!("{label}{part}")))
            }
            aria-pressed=move || picked.get().to_string()
            aria-keyshortcuts=move || if is_fixed.get() { "X" } else { "X ArrowLeft ArrowRight ArrowUp ArrowDown" }
            on:click=move |event| {
                double_click.record(&event);
                if !gestures.takes_click() {
                    pick();
                }
            }
            on:pointerenter=move |_| point(true)
            on:pointerleave=move |_| point(false)
            on:focus=move |event| {
                // A tap focuses the node too, and no pointer would leave it again.
                if focus::is_visible(&event) {
                    point(true);
                }
            }
            on:blur=move |_| point(false)
            on:dblclick=move |event| {
                if double_click.began_here(&event)
                    && !untrack(|| tours.keeps_taps())
                    && let Some(node) = node.get_untracked()
                {
                    playground.send(Event::Select(None));
                    act(&node);
                }
            }
            on:keydown=key
        >
            <path class="reach" d=outline(|it| &it.hit_area)></path>
            <path class="focus" d=outline(|it| &it.focus)></path>
        </g>
    }
    .into_any()
}
