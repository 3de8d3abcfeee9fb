//! The board's controls: transparent buttons and sliders over its drawing.
//!
//! A slider applies on release, on Enter, or 0.8 s after the last key. A paused run then plays for 1.5 s.

mod handle;

use leptos::prelude::*;
use render::Rect;
use render::board::{Hotspot, HotspotKind};
use render::hotspots;
use view::Stage;
use view::geometry::Size;
use view::scene::Scene;

use crate::components::list::For;
use crate::playground::{Event, use_playground};
use crate::reactive::Memo;

/// The height of a plain button, in stage units. Larger targets, such as tiles, lie below those that may be inside them.
const BUTTON_HEIGHT: f64 = 24.0;

/// A control for each press and drag on the board, and the board in words.
#[component]
pub fn BoardControls() -> impl IntoView {
    let playground = use_playground();
    let slots = Memo::new(move |before: Option<&Vec<Option<Hotspot>>>| {
        playground.board_revision.track();
        let found = playground.with_layout(|stage, layout| stage.scene.as_ref().map(|scene| hotspots(scene, layout)));
        assign_slots(before.map_or(&[], Vec::as_slice), found.flatten().unwrap_or_default())
    });
    let count = Memo::new(move |_| slots.with(Vec::len));
    let slot = move |index: usize| {
        let hotspot = Memo::new(move |_| slots.with(|slots| slots.get(index).cloned().flatten()));
        let key = Memo::new(move |_| hotspot.with(|it| it.as_ref().map(key_of)));
        move || key.get().map(|(id, is_drag)| if is_drag { handle::handle(id, hotspot) } else { button(id, hotspot) })
    };
    let description = Memo::new(move |_| {
        let describe = |scene: &Scene| Scene { board: scene.board.clone(), ..Scene::default() }.spoken().join(". ");
        playground.stage.with(|stage| stage.scene.as_ref().map(describe).unwrap_or_default())
    });
    view! {
        <div class="layer board-controls" role="group" aria-label="Board">
            <p class="unseen">{move || description.get()}</p>
            <For each=move || 0..count.get() key=|index| *index children=slot />
        </div>
    }
    .into_any()
}

/// A control's id, and whether it is a drag.
const fn key_of(hotspot: &Hotspot) -> (u32, bool) {
    (hotspot.id, matches!(hotspot.kind, HotspotKind::Drag(_)))
}

/// Keeps each control in the slot that it had, and puts new ones into free slots. An element that moved in the document would
/// lose the focus and the pointer.
fn assign_slots(before: &[Option<Hotspot>], hotspots: Vec<Hotspot>) -> Vec<Option<Hotspot>> {
    let mut slots = vec![None; before.len()];
    let mut added = Vec::new();
    for hotspot in hotspots {
        match before.iter().position(|old| old.as_ref().is_some_and(|old| old.id == hotspot.id)) {
            Some(index) => slots[index] = Some(hotspot),
            None => added.push(hotspot),
        }
    }
    let mut added = added.into_iter();
    for slot in slots.iter_mut().filter(|slot| slot.is_none()) {
        *slot = added.next();
    }
    slots.extend(added.map(Some));
    slots
}

fn button(id: u32, hotspot: Memo<Option<Hotspot>>) -> AnyView {
    let playground = use_playground();
    let label = label_of(hotspot);
    let rect = Memo::new(move |_| hotspot.with(|it| it.as_ref().map(|it| it.rect)));
    let enabled = Memo::new(move |_| {
        hotspot.with(|it| it.as_ref().is_some_and(|it| it.kind == HotspotKind::Press { enabled: true }))
    });
    let press = move |_| {
        if enabled.get_untracked() {
            playground.send(Event::ActOnBoard { id, value: 0 });
        }
    };
    view! {
        <div class:large=move || rect.get().is_some_and(|rect| rect.height > BUTTON_HEIGHT) style:inset=inset_of(rect)>
            // A button that is really disabled would lose the focus.
            <button aria-label=label title=label aria-disabled=move || (!enabled.get()).to_string() on:click=press></button>
        </div>
    }
    .into_any()
}

fn label_of(hotspot: Memo<Option<Hotspot>>) -> impl Fn() -> String + Copy + Send + Sync + 'static {
    move || hotspot.with(|it| it.as_ref().map(|it| it.label.clone()).unwrap_or_default())
}

/// Returns the tracked CSS `inset` that puts an element on a rectangle of the stage.
fn inset_of(rect: Memo<Option<Rect>>) -> impl Fn() -> String + Copy + Send + Sync + 'static {
    let playground = use_playground();
    let size = Memo::new(move |_| playground.stage.with(Stage::size));
    move || {
        let (Some(rect), Size { width, height }) = (rect.get(), size.get()) else { return String::new() };
        let shares = [rect.y / height, 1.0 - rect.right() / width, 1.0 - rect.bottom() / height, rect.x / width];
        shares.map(|share| format!("{:.3}%", 100.0 * share)).join(" ")
    }
}
