//! A slider on a cursor, marker or boundary. It previews a new position, and applies it when the gesture ends.

use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::prelude::*;
use player::gesture::CLICK_SLACK;
use render::Rect;
use render::board::{Hotspot, HotspotKind, Track};
use view::Stage;
use view::geometry::{Point, Size};
use view::scene::{Content, Scene};

use super::super::gesture::Gestures;
use super::{inset_of, label_of};
use crate::platform::{events, timers};
use crate::playground::{Event, Playground, use_playground};
use crate::reactive::{Memo, RwSignal, StoredValue};

/// A position that was chosen with keys is applied after it has rested for this long, in ms.
const REST_MS: f64 = 800.0;
/// The steps that Page Up and Page Down take.
const PAGE_STEPS: u64 = 10;

/// A pointer's hold on a handle, in stage units.
#[derive(Clone, Copy)]
struct Grip {
    start_x: f64,
    /// The pointer's distance from the middle of the handle.
    offset: f64,
}

#[derive(Clone, Copy)]
struct Handle {
    id: u32,
    playground: Playground,
    gestures: Gestures,
    rect: Memo<Option<Rect>>,
    track: Memo<Option<Track>>,
    /// The position that is previewed.
    draft: RwSignal<Option<u64>>,
    grip: StoredValue<Option<Grip>>,
    /// Counts inputs, so that a timer knows whether it belongs to the latest one.
    inputs: StoredValue<u32>,
}

impl Handle {
    fn down(self, event: &PointerEvent) {
        let (Some(Point { x, .. }), Some(rect)) = (self.gestures.spot(event), self.rect.get_untracked()) else {
            return;
        };
        if event.is_primary() && event.button() == 0 {
            self.cancel();
            events::capture_pointer(event);
            self.grip.set_value(Some(Grip { start_x: x, offset: x - rect.center().x }));
        }
    }

    fn moved(self, event: &PointerEvent) {
        let (Some(grip), Some(track)) = (self.grip.get_value(), self.track.get_untracked()) else { return };
        let Some(Point { x, .. }) = self.gestures.spot(event) else { return };
        if self.draft.get_untracked().is_some() || (x - grip.start_x).abs() >= CLICK_SLACK {
            self.draft.set(Some(track.value_at(x - grip.offset)));
        }
    }

    fn key(self, event: &KeyboardEvent) {
        let (draft, Some(track)) = (self.draft.get_untracked(), self.track.get_untracked()) else { return };
        if event.ctrl_key() || event.alt_key() || event.meta_key() {
            return;
        }
        match event.key().as_str() {
            "Enter" => self.apply(),
            "Escape" if draft.is_some() => self.cancel(),
            key => match value_after_key(key, draft.unwrap_or(track.value), &track) {
                Some(value) => self.apply_after_rest(value),
                None => return,
            },
        }
        event.prevent_default();
        event.stop_propagation();
    }

    fn apply_after_rest(self, value: u64) {
        self.cancel();
        self.draft.set(Some(value));
        let input = self.inputs.get_value();
        timers::after_ms(REST_MS, move || {
            if self.inputs.try_with_value(|latest| *latest == input) == Some(true) {
                self.apply();
            }
        });
    }

    fn apply(self) {
        let (draft, track) = (self.draft.get_untracked(), self.track.get_untracked());
        self.cancel();
        if let (Some(value), Some(track)) = (draft, track)
            && value != track.value
        {
            self.playground.send(Event::ActOnBoard { id: self.id, value });
        }
    }

    fn cancel(self) {
        self.inputs.update_value(|inputs| *inputs += 1);
        self.grip.set_value(None);
        self.draft.set(None);
    }

    /// The rectangle of the preview, which stays on the stage even if its position is out of view. Tracked.
    fn preview(self) -> Option<Rect> {
        let (value, rect, track) = (self.draft.get()?, self.rect.get()?, self.track.get()?);
        let Size { width, .. } = self.playground.stage.with_untracked(Stage::size);
        let x = (track.x_of(value) - rect.width / 2.0).min(width - rect.width).max(0.0);
        Some(Rect { x, ..rect })
    }
}

/// The position that a slider's key selects, if it is one of its keys.
fn value_after_key(key: &str, value: u64, track: &Track) -> Option<u64> {
    let step = track.step.max(1);
    let value = match key {
        "ArrowRight" | "ArrowUp" => value.saturating_add(step),
        "ArrowLeft" | "ArrowDown" => value.saturating_sub(step),
        "PageUp" => value.saturating_add(step.saturating_mul(PAGE_STEPS)),
        "PageDown" => value.saturating_sub(step.saturating_mul(PAGE_STEPS)),
        "Home" => track.min,
        "End" => track.max,
        _ => return None,
    };
    Some(value.max(track.min).min(track.max))
}

/// Whether a drag belongs to a strip's cursor. Only then is its position a number that means something to the user.
fn is_cursor(scene: &Scene, id: u32) -> bool {
    scene.board.iter().any(|part| {
        let Content::Strips(strips) = &part.content else { return false };
        let mut cursors = strips.rows.iter().flat_map(|row| &row.cursors);
        cursors.any(|cursor| cursor.drag.as_ref().is_some_and(|drag| drag.id == id))
    })
}

pub fn handle(id: u32, hotspot: Memo<Option<Hotspot>>) -> AnyView {
    let playground = use_playground();
    let track = Memo::new(move |_| {
        hotspot.with(|it| match it.as_ref()?.kind {
            HotspotKind::Drag(track) => Some(track),
            HotspotKind::Press { .. } => None,
        })
    });
    let this = Handle {
        id,
        playground,
        gestures: expect_context(),
        rect: Memo::new(move |_| hotspot.with(|it| it.as_ref().map(|it| it.rect))),
        track,
        draft: RwSignal::new(None),
        grip: StoredValue::new(None),
        inputs: StoredValue::new(0),
    };

    let label = label_of(hotspot);
    let bound = move |bound: fn(Track) -> u64| move || track.get().map(|track| bound(track).to_string());
    let value = move || this.draft.get().or(track.get().map(|track| track.value)).map(|value| value.to_string());
    let is_numbered = playground.stage.with_untracked(|stage| stage.scene.as_ref().is_some_and(|it| is_cursor(it, id)));
    let preview = Memo::new(move |_| this.preview());
    view! {
        <div
            role="slider"
            tabindex="0"
            aria-label=label
            title=label
            aria-valuemin=bound(|track| track.min.min(track.value))
            aria-valuemax=bound(|track| track.max.max(track.value))
            aria-valuenow=value
            style:inset=inset_of(this.rect)
            on:pointerdown=move |event| this.down(&event)
            on:pointermove=move |event| this.moved(&event)
            on:pointerup=move |_| this.apply()
            on:pointercancel=move |_| this.cancel()
            on:keydown=move |event| this.key(&event)
        ></div>
        <div class="drag-preview" aria-hidden="true" hidden=move || preview.get().is_none() style:inset=inset_of(preview)>
            <b>{move || this.draft.get().filter(|_| is_numbered).map(|value| value.to_string())}</b>
        </div>
    }
    .into_any()
}
