//! How near the stage is: by wheel or two fingers, by buttons, by keys. Of two stages side by side both show the same part.
//!
//! The layers stay as large as they are, and what is in them is moved and enlarged by the style sheet; the canvas draws the part
//! that is seen, so that it stays sharp.

use leptos::ev::{KeyboardEvent, PointerEvent, WheelEvent};
use leptos::html;
use leptos::prelude::*;
use player::gesture::CLICK_SLACK;
use view::Picture;
use view::geometry::Point;
use view::zoom::Zoom;

use crate::app::use_router;
use crate::platform::{events, keyboard, measure};
use crate::playground::{Event, Playground, use_playground};
use crate::reactive::{Memo, StoredValue};

/// How much nearer or further one press of a button or key goes.
const STEP: f64 = 1.5;
/// The same for a hundred pixels of a wheel.
const WHEEL: f64 = 1.25;
/// The share of the stage that an arrow key pans by.
const PAN_STEP: f64 = 0.15;

/// What fingers and wheels do to one stage; copies share it.
#[derive(Clone, Copy)]
pub struct Zooming {
    playground: Playground,
    layers: NodeRef<html::Div>,
    /// Fingers on the stage, and where each was last, as shares of the layers.
    fingers: StoredValue<Vec<(i32, Point)>>,
    /// Whether a drag on the background pans, as it does in an enlarged architecture. Otherwise it cuts links.
    pub pans: Memo<bool>,
    grip: StoredValue<Option<Grip>>,
}

/// The latest position of a pointer that pans, in pixels.
#[derive(Clone, Copy)]
struct Grip {
    at: (i32, i32),
    has_moved: bool,
}

impl Zooming {
    /// For a playground, on the layers of its stage.
    pub fn new(playground: Playground, layers: NodeRef<html::Div>) -> Self {
        let pans = Memo::new(move |_| {
            playground.zoom.get().scale > 1.0 && playground.stage.with(|it| it.architecture().is_some())
        });
        Self { playground, layers, fingers: StoredValue::new(Vec::new()), pans, grip: StoredValue::new(None) }
    }

    /// Where a point of the window is, as shares of the layers.
    fn share(self, x: i32, y: i32) -> Option<Point> {
        let layers = self.layers.get_untracked()?;
        let Point { x: left, y: top } = measure::element_spot(&layers, f64::from(x), f64::from(y));
        let (width, height) = (f64::from(layers.client_width()), f64::from(layers.client_height()));
        (width > 0.0 && height > 0.0).then(|| Point::new(left / width, top / height))
    }

    /// A wheel turns: with Ctrl it brings the stage nearer, and moves what is enlarged otherwise.
    pub fn wheel(self, event: &WheelEvent) {
        let zoom = self.playground.zoom.get_untracked();
        if event.ctrl_key() || event.meta_key() {
            event.prevent_default();
            if let Some(spot) = self.share(event.client_x(), event.client_y()) {
                // A pinch on a touchpad comes as many small turns.
                let turns = (event.delta_y() / 100.0).clamp(-1.0, 1.0);
                self.playground.send(Event::SetZoom(zoom.scaled_by(WHEEL.powf(-turns), spot)));
            }
        } else if let Some(layers) = self.layers.get_untracked().filter(|_| zoom.scale > 1.0) {
            event.prevent_default();
            let (width, height) = (f64::from(layers.client_width()), f64::from(layers.client_height()));
            self.playground.send(Event::SetZoom(zoom.moved(-event.delta_x() / width, -event.delta_y() / height)));
        }
    }

    /// A pointer comes down; answers whether it is the second finger, so that the first one draws nothing.
    pub fn down(self, event: &PointerEvent) -> bool {
        let grips = self.pans.get_untracked() && event.is_primary() && !events::target_matches(event, ".node");
        self.grip.set_value(grips.then(|| Grip { at: (event.client_x(), event.client_y()), has_moved: false }));
        if event.pointer_type() != "touch" {
            return false;
        }
        let Some(spot) = self.share(event.client_x(), event.client_y()) else { return false };
        let id = event.pointer_id();
        self.fingers.update_value(|fingers| {
            fingers.retain(|(known, _)| *known != id);
            fingers.push((id, spot));
        });
        self.fingers.with_value(Vec::len) == 2
    }

    /// Follows a pointer that drags the background, and returns whether it does.
    pub fn pan(self, event: &PointerEvent) -> bool {
        let (Some(Grip { at, has_moved }), 1) = (self.grip.get_value(), event.buttons()) else { return false };
        let (x, y) = (event.client_x(), event.client_y());
        if !has_moved && f64::from(x - at.0).hypot(f64::from(y - at.1)) < CLICK_SLACK {
            return false;
        }
        let Some((from, to)) = self.share(at.0, at.1).zip(self.share(x, y)) else { return false };
        self.playground.send(Event::SetZoom(self.playground.zoom.get_untracked().moved(to.x - from.x, to.y - from.y)));
        self.grip.set_value(Some(Grip { at: (x, y), has_moved: true }));
        // A second finger may start a pinch from here.
        self.fingers.update_value(|fingers| fingers.iter_mut().for_each(|(_, spot)| *spot = to));
        true
    }

    /// A pointer moves; answers whether it is one of two fingers.
    pub fn moved(self, event: &PointerEvent) -> bool {
        let two = self.fingers.with_value(|fingers| match fingers[..] {
            [one, other] => Some([one, other]),
            _ => None,
        });
        let (Some(before), Some(spot)) = (two, self.share(event.client_x(), event.client_y())) else { return false };
        let now = before.map(|(id, was)| (id, if id == event.pointer_id() { spot } else { was }));
        let middle = |[(_, a), (_, b)]: [(i32, Point); 2]| a.midpoint(b);
        let apart = |[(_, a), (_, b)]: [(i32, Point); 2]| a.distance(b).max(0.02);
        let (from, to) = (middle(before), middle(now));
        let zoom = self.playground.zoom.get_untracked().scaled_by(apart(now) / apart(before), from);
        self.playground.send(Event::SetZoom(zoom.moved(to.x - from.x, to.y - from.y)));
        self.fingers.set_value(now.to_vec());
        true
    }

    /// A pointer goes up or away.
    pub fn up(self, event: &PointerEvent) {
        self.grip.set_value(None);
        self.fingers.update_value(|fingers| fingers.retain(|(id, _)| *id != event.pointer_id()));
    }

    /// What has the focus is brought into sight.
    pub fn follow(self, event: &leptos::ev::FocusEvent) {
        let zoom = self.playground.zoom.get_untracked();
        if let Some(Point { x, y }) =
            measure::target_center(event).and_then(|(x, y)| self.share(x, y)).filter(|_| zoom.scale > 1.0)
            && self.grip.get_value().is_none()
        {
            let by = |at: f64| if (0.05..=0.95).contains(&at) { 0.0 } else { 0.5 - at };
            self.playground.send(Event::SetZoom(zoom.moved(by(x), by(y))));
        }
    }
}

/// Zooms around the middle of the stage.
fn zoom_by(playground: Playground, factor: f64) {
    playground.send(Event::SetZoom(playground.zoom.get_untracked().scaled_by(factor, Point::new(0.5, 0.5))));
}

/// The buttons that zoom out and in. While one has the focus, the arrow keys pan. A space-time diagram has its own.
#[component]
pub fn ZoomButtons() -> impl IntoView {
    let playground = use_playground();
    let zoom = playground.zoom;
    let is_whole = move || zoom.get().scale <= 1.0;
    let pan = move |event: KeyboardEvent| {
        let (right, down) = match event.key().as_str() {
            _ if untrack(is_whole) => return,
            "ArrowLeft" => (PAN_STEP, 0.0),
            "ArrowRight" => (-PAN_STEP, 0.0),
            "ArrowUp" => (0.0, PAN_STEP),
            "ArrowDown" => (0.0, -PAN_STEP),
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        playground.send(Event::SetZoom(zoom.get_untracked().moved(right, down)));
    };
    move || {
        (playground.picture.get() != Picture::SpaceTime).then(|| {
            view! {
                <div class="zoom" role="group" aria-label="Zoom of the stage" on:keydown=pan>
                    <button aria-label="Zoom out" title="Zoom out (−)" disabled=is_whole on:click=move |_| zoom_by(playground, 1.0 / STEP)>"−"</button>
                    <button aria-label="Zoom in" title="Zoom in (+)" on:click=move |_| zoom_by(playground, STEP)>"+"</button>
                </div>
            }
        })
    }
}

/// Handles the zoom keys, and offers the way back to the whole stage while it is zoomed. An overview also gets the zoom buttons.
#[component]
pub fn FitButton() -> impl IntoView {
    let (playground, router) = (use_playground(), use_router());
    let zoom = playground.zoom;
    let can_zoom = Memo::new(move |_| playground.picture.get() != Picture::SpaceTime);
    keyboard::on_shortcut(move |key| {
        match key {
            _ if !can_zoom.get_untracked() || router.home.get_untracked() => return false,
            "+" | "=" => zoom_by(playground, STEP),
            "-" => zoom_by(playground, 1.0 / STEP),
            "0" => playground.send(Event::SetZoom(Zoom::default())),
            _ => return false,
        }
        true
    })
    .keep();
    let zoomed = Memo::new(move |_| can_zoom.get() && zoom.get().scale > 1.0);
    let is_overview = Memo::new(move |_| playground.with_layout(|_, layout| layout.is_overview()) == Some(true));
    let fit = move || {
        zoomed
            .get()
            .then(|| view! { <button title="Show all (0)" on:click=move |_| playground.send(Event::SetZoom(Zoom::default()))>"Fit"</button> })
    };
    (fit, move || is_overview.get().then(ZoomButtons))
}
