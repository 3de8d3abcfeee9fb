//! Feeds a stage's pointer events to its [`Gesture`], and carries out the resulting actions.

use leptos::ev::PointerEvent;
use leptos::html;
use leptos::prelude::*;
use player::gesture::{Action, Gesture, LINK_REACH, Target, preview_stroke};
use player::ring::RingEvent;
use player::{Player, PressKind};
use render::interaction::hit;
use view::Stage;
use view::cut::CutPreview;
use view::geometry::Point;
use view::shapes::hits;

use crate::components::ring::RingState;
use crate::platform::{events, measure, timers};
use crate::playground::{Event, Playground};
use crate::reactive::{Memo, RwSignal, StoredValue};

/// A press that rests for this long catches a message nearby.
const LONG_PRESS_MS: f64 = 500.0;

/// A handle to the gestures of one stage.
#[derive(Clone, Copy)]
pub struct Gestures {
    playground: Playground,
    layers: NodeRef<html::Div>,
    gesture: RwSignal<Gesture>,
    /// Counts presses, so that a timer knows whether it belongs to the latest one.
    presses: StoredValue<u32>,
    /// The index of the node that is under the pointer or has the focus.
    pub pointed: RwSignal<Option<usize>>,
    /// The ends of the drawn link that is nearest to the pointer, if one is within reach.
    pub wire: RwSignal<Option<(usize, usize)>>,
    pub dragging: Memo<bool>,
    pub stroke: Memo<Vec<Point>>,
    /// The links that the stroke would cut, or the nodes that it would split off.
    pub cut_preview: Memo<CutPreview>,
}

impl Gestures {
    pub fn new(playground: Playground, ring: RingState, layers: NodeRef<html::Div>) -> Self {
        let gesture = RwSignal::new(Gesture::default());
        let stroke = Memo::new(move |_| gesture.with(|gesture| gesture.stroke().to_vec()));
        let cut_preview = Memo::new(move |_| match stroke.get().as_slice() {
            // Without a stroke there is no need to track the stage.
            [] => CutPreview::default(),
            stroke => {
                let has_links = !ring.shown.get();
                playground
                    .with_layout(|stage, layout| preview_stroke(stage, layout, stroke, has_links))
                    .unwrap_or_default()
            }
        });
        Self {
            playground,
            layers,
            gesture,
            presses: StoredValue::new(0),
            pointed: RwSignal::new(None),
            wire: RwSignal::new(None),
            dragging: Memo::new(move |_| gesture.with(Gesture::is_dragging)),
            stroke,
            cut_preview,
        }
    }

    /// [`Gesture::takes_click`].
    pub fn takes_click(self) -> bool {
        self.gesture.with_untracked(Gesture::takes_click)
    }

    /// The position of an event, in stage units.
    pub fn spot(self, event: &PointerEvent) -> Option<Point> {
        let layers = self.layers.get_untracked()?;
        let size = self.playground.stage.with_untracked(Stage::size);
        Some(measure::stage_spot(&layers, size, f64::from(event.client_x()), f64::from(event.client_y())))
    }

    fn track_wire(self, spot: Point) {
        let wire = self.playground.stage.with_untracked(|stage| hit::nearest_wire(stage, spot, LINK_REACH));
        if wire != self.wire.get_untracked() {
            self.wire.set(wire);
        }
    }

    pub fn down(self, event: &PointerEvent) {
        self.presses.update_value(|presses| *presses += 1);
        if !event.is_primary() || event.button() != 0 || events::target_matches(event, ".board-controls") {
            return self.gesture.update(Gesture::press_elsewhere);
        }

        let Some(spot) = self.spot(event) else { return };
        self.track_wire(spot);
        let target = if events::target_matches(event, ".waiting") { Target::Background } else { self.target_at(spot) };
        if let Target::Token { server } = &target {
            self.playground.send(Event::Ring(RingEvent::Grab { node: server.clone(), spot }));
        }
        self.gesture.update(|gesture| gesture.press(target, spot));
        if self.gesture.with_untracked(Gesture::is_resting) {
            let kind = if event.pointer_type() == "touch" { PressKind::LongTouch } else { PressKind::LongClick };
            self.await_long_press(spot, kind);
        }
    }

    fn target_at(self, spot: Point) -> Target {
        let is_one_machine = self.playground.query(Player::is_one_machine);
        let node = self.playground.stage.with_untracked(|stage| stage.nodes.iter().rfind(|it| hits(it, spot)).cloned());
        let is_fixed = is_one_machine || self.playground.stage.with_untracked(|stage| stage.overlay().is_some());
        match node {
            _ if !is_one_machine && self.aim_at_message(spot, PressKind::Click) => Target::Message,
            _ if let Some(target) = self.playground.ring_target(node.as_ref().map(|it| &*it.id), spot) => target,
            Some(node) if is_fixed => Target::FixedNode(node.id),
            Some(node) => {
                Target::Node { id: node.id, center: Point::new(node.position.x.into(), node.position.y.into()) }
            }
            None if is_one_machine => Target::InertBackground,
            None => Target::Background,
        }
    }

    fn aim_at_message(self, spot: Point, kind: PressKind) -> bool {
        self.playground.send(Event::AimAtMessage { spot, kind });
        self.playground.query(Player::has_aimed_message)
    }

    /// Slows playback for a message near a press, and catches one if the press stays.
    fn await_long_press(self, spot: Point, kind: PressKind) {
        self.playground.send(Event::RestPress(spot));
        let press = self.presses.get_value();
        timers::after_ms(LONG_PRESS_MS, move || {
            if self.presses.try_with_value(|latest| *latest == press) == Some(true)
                && self.gesture.with_untracked(Gesture::is_resting)
                && (self.playground.query(Player::has_aimed_message) || self.aim_at_message(spot, kind))
            {
                self.playground.send(Event::CatchMessage);
                self.cancel();
            }
        });
    }

    pub fn moved(self, event: &PointerEvent) {
        let (true, Some(spot)) = (event.is_primary(), self.spot(event)) else { return };
        if self.gesture.with_untracked(Gesture::is_pressed) {
            self.advance(|gesture| gesture.move_to(spot));
            if self.gesture.with_untracked(Gesture::is_dragging)
                && let Some(layers) = self.layers.get_untracked()
            {
                // A drag continues outside the stage. If the pointer is already gone, it ends at the edge.
                let _ = layers.set_pointer_capture(event.pointer_id());
            }
        } else if event.pointer_type() != "touch" {
            self.playground.send(Event::Hover(Some(spot)));
            self.track_wire(spot);
        }
    }

    pub fn up(self, event: &PointerEvent) {
        if event.is_primary() {
            let cut = self.cut_preview.get_untracked();
            let is_on_control = events::target_matches(event, "[role=button], [role=switch]");
            self.advance(|gesture| self.playground.stage.with_untracked(|it| gesture.release(it, &cut, is_on_control)));
        }
    }

    pub fn cancel(self) {
        self.advance(Gesture::cancel);
    }

    fn advance(self, transition: impl FnOnce(&mut Gesture) -> Vec<Action>) {
        let mut actions = Vec::new();
        self.gesture.update(|gesture| actions = transition(gesture));
        for action in actions {
            match action {
                Action::Send(event) => self.playground.send(event),
                Action::Ring(event) => self.playground.send(Event::Ring(event)),
            }
        }
    }
}
