//! What a hand does on the stage: drag a node, catch a message, draw a stroke that cuts links, close it around nodes
//! to split the network. Every one of these has a way by click and one by keyboard as well.

use lab::command::{LinkRef, NamedCommand};
use leptos::ev::PointerEvent;
use leptos::html;
use leptos::prelude::*;
use render::hit;
use view::Stage;
use view::cut::CutPreview;
use view::geometry::Spot;
use view::shapes::hits;

use crate::platform::{events, measure, timers};
use crate::playground::{Catch, FINGER_REACH, Playground, REACH, Selection};
use crate::reactive::{Memo, RwSignal, StoredValue};

use super::super::ring::RingState;

/// A pointer that moves less than this, in units of the stage, has clicked.
pub const CLICK_SLACK: f64 = 6.0;
/// Half the width of the band around a link that takes clicks, in stage units.
pub const LINK_REACH: f64 = 13.0;
/// A finger that stays down for so long near a message catches it, in ms.
const LONG_PRESS_MS: f64 = 400.0;
/// Strokes have at most so many points; a longer one ends there.
const SPOTS_MAX: usize = 512;

/// What the pointer has hold of. `moved` says whether the press has turned into a drag.
#[derive(Clone, Debug, PartialEq)]
enum DragState {
    Idle,
    /// A node, gripped at `offset` from its center.
    Node {
        id: String,
        start: Spot,
        offset: Spot,
        moved: bool,
    },
    /// A virtual node of the ring, gripped directly or by its server.
    Token {
        server: Option<String>,
        start: Spot,
        moved: bool,
    },
    /// A server whose place on the ring is fixed, or a lab's only machine. It can be selected but not dragged.
    FixedServer {
        id: String,
        start: Spot,
        moved: bool,
    },
    /// The background: the pointer draws a stroke. If it does not move, it catches the message that it was pressed on.
    Stroke {
        message: Option<Catch>,
        moved: bool,
    },
}

/// The gestures of one stage.
#[derive(Clone, Copy)]
pub struct Gestures {
    playground: Playground,
    ring: RingState,
    layers: NodeRef<html::Div>,
    drag: StoredValue<DragState>,
    /// Whether the click that ends a gesture has to be swallowed.
    swallow: StoredValue<bool>,
    /// Counts presses, so that a long one knows whether it is still the same.
    presses: StoredValue<u32>,
    /// The node under the pointer or with the focus, by position in the stage: one of a crowd is named large.
    pub pointed: RwSignal<Option<usize>>,
    /// Whether a node is being dragged or a stroke drawn.
    pub dragging: RwSignal<bool>,
    /// The ends of the scene's drawn link that is nearest to the pointer, if one is within reach.
    pub wire: RwSignal<Option<(usize, usize)>>,
    /// The stroke so far.
    pub stroke: RwSignal<Vec<Spot>>,
    /// What the stroke would cut.
    pub cut_preview: Memo<CutPreview>,
}

impl Gestures {
    /// For a playground, on the layers of its stage.
    pub fn new(playground: Playground, ring: RingState, layers: NodeRef<html::Div>) -> Self {
        let stroke = RwSignal::new(Vec::new());
        Self {
            playground,
            ring,
            layers,
            drag: StoredValue::new(DragState::Idle),
            swallow: StoredValue::new(false),
            presses: StoredValue::new(0),
            pointed: RwSignal::new(None),
            dragging: RwSignal::new(false),
            wire: RwSignal::new(None),
            stroke,
            cut_preview: Memo::new(move |_| {
                // Without a stroke there is no need to track the stage.
                if stroke.with(Vec::is_empty) {
                    return CutPreview::default();
                }
                playground
                    .stage
                    .with(|stage| stroke.with(|stroke| CutPreview::of_stroke(stage, stroke, !ring.shown.get())))
            }),
        }
    }

    /// Whether a click on a node or a link was the end of a gesture and means nothing by itself.
    pub fn takes_click(self) -> bool {
        self.swallow.get_value()
    }

    /// Where an event is, in units of the stage.
    pub fn spot(self, event: &PointerEvent) -> Option<Spot> {
        let layers = self.layers.get_untracked()?;
        let size = self.playground.stage.with_untracked(Stage::size);
        Some(measure::stage_spot(&layers, size, f64::from(event.client_x()), f64::from(event.client_y())))
    }

    fn track_wire(self, spot: Spot) {
        let wire = self.playground.stage.with_untracked(|stage| hit::nearest_wire(stage, spot, LINK_REACH));
        if wire != self.wire.get_untracked() {
            self.wire.set(wire);
        }
    }

    /// A pointer comes down.
    pub fn down(self, event: &PointerEvent) {
        self.swallow.set_value(false);
        self.presses.update_value(|presses| *presses += 1);
        if !event.is_primary() || event.button() != 0 || events::target_matches(event, ".board-controls") {
            return;
        }
        let Some(spot) = self.spot(event) else { return };
        self.track_wire(spot);
        let playground = self.playground;
        let one_machine = untrack(|| playground.is_one_machine());
        let node = playground.stage.with_untracked(|stage| {
            let held = stage.nodes.iter().rev().find_map(|node| {
                let (x, y) = (f64::from(node.position.x), f64::from(node.position.y));
                let offset = (spot.0 - x, spot.1 - y);
                hits(node, spot).then(|| (node.id.clone(), offset))
            })?;
            if self.ring.hold_server(&held.0, spot) {
                return Some(DragState::Token { server: Some(held.0), start: spot, moved: false });
            }
            if one_machine || self.ring.keeps_seat(&held.0) {
                return Some(DragState::FixedServer { id: held.0, start: spot, moved: false });
            }
            Some(DragState::Node { id: held.0, start: spot, offset: held.1, moved: false })
        });
        let drag = node.unwrap_or_else(|| {
            let message = playground.find_message(spot, REACH);
            if message.is_none() && self.ring.hold_token(spot) {
                DragState::Token { server: None, start: spot, moved: false }
            } else if one_machine {
                // Without a first point, the stroke never starts. A click still deselects.
                DragState::Stroke { message: None, moved: false }
            } else {
                self.stroke.set(vec![spot]);
                if event.pointer_type() == "touch" {
                    self.press_long(spot);
                }
                DragState::Stroke { message, moved: false }
            }
        });
        if matches!(drag, DragState::Token { .. }) {
            self.ring.grip(true);
        }
        self.drag.set_value(drag);
    }

    /// A finger is down: play slows where a message is near, and a finger that stays catches it.
    fn press_long(self, spot: Spot) {
        self.playground.reach(Some(spot));
        let press = self.presses.get_value();
        timers::after_ms(LONG_PRESS_MS, move || {
            let same = self.presses.try_with_value(|now| *now == press) == Some(true);
            let still = same && matches!(self.drag.get_value(), DragState::Stroke { moved: false, .. });
            if still && let Some(message) = self.playground.find_message(spot, FINGER_REACH) {
                self.playground.catch(message);
                self.swallow.set_value(true);
                self.stop();
            }
        });
    }

    /// The pointer leaves the stage.
    pub fn left(self) {
        self.playground.reach(None);
    }

    /// The pointer moves.
    pub fn moved(self, event: &PointerEvent) {
        if !event.is_primary() {
            return;
        }
        let Some(spot) = self.spot(event) else { return };
        let far = |start: Spot| (spot.0 - start.0).hypot(spot.1 - start.1) >= CLICK_SLACK;
        match self.drag.get_value() {
            DragState::Idle if event.pointer_type() != "touch" => {
                self.playground.reach(Some(spot));
                self.track_wire(spot);
            }
            DragState::Idle => {}
            DragState::Node { id, start, offset, moved } => {
                if !moved && !far(start) {
                    return;
                }
                if !moved {
                    self.begin_drag(event);
                }
                self.playground.hold_at(&id, (spot.0 - offset.0, spot.1 - offset.1));
                self.drag.set_value(DragState::Node { id, start, offset, moved: true });
            }
            DragState::Token { server, start, moved } => {
                if !moved && !far(start) {
                    return;
                }
                if !moved {
                    self.begin_drag(event);
                }
                self.ring.drag(spot);
                self.drag.set_value(DragState::Token { server, start, moved: true });
            }
            DragState::FixedServer { id, start, moved } => {
                if !moved && far(start) {
                    self.swallow.set_value(true);
                    self.drag.set_value(DragState::FixedServer { id, start, moved: true });
                }
            }
            DragState::Stroke { moved, .. } => {
                let Some(last) = self.stroke.with_untracked(|stroke| stroke.last().copied()) else { return };
                if !far(last) || self.stroke.with_untracked(Vec::len) >= SPOTS_MAX {
                    return;
                }
                if !moved {
                    self.begin_drag(event);
                    self.drag.set_value(DragState::Stroke { message: None, moved: true });
                }
                self.stroke.update(|stroke| stroke.push(spot));
            }
        }
    }

    /// From here on it is a drag: it stays ours outside the stage, and the click at its end means nothing.
    fn begin_drag(self, event: &PointerEvent) {
        self.playground.reach(None);
        self.swallow.set_value(true);
        self.dragging.set(true);
        if let Some(layers) = self.layers.get_untracked() {
            // A pointer that is gone already cannot be captured; then it simply ends at the edge.
            let _ = layers.set_pointer_capture(event.pointer_id());
        }
    }

    /// The pointer goes up.
    pub fn up(self, event: &PointerEvent) {
        if !event.is_primary() {
            return;
        }
        let preview = self.cut_preview.get_untracked();
        match self.drag.get_value() {
            DragState::Node { moved: true, .. } => self.playground.put_down(),
            // Not left to the click that follows: after a drag by finger a browser may leave that one out.
            DragState::Node { id, moved: false, .. } | DragState::FixedServer { id, moved: false, .. } => {
                self.playground.select(Some(Selection::Node(id)))
            }
            DragState::Token { moved: true, .. } => self.ring.let_go(),
            DragState::Token { server, moved: false, .. } => match server {
                Some(id) => {
                    self.ring.cancel();
                    self.playground.select(Some(Selection::Node(id)));
                }
                // A token that is only touched stays picked, for buttons and keys.
                None => {
                    self.ring.grip(false);
                    self.swallow.set_value(true);
                }
            },
            DragState::Stroke { moved: true, .. } => self.apply_cut(&preview),
            DragState::Stroke { message: Some(message), .. } => {
                self.swallow.set_value(true);
                self.playground.catch(message);
            }
            DragState::Stroke { .. } if !self.takes_click() && on_ground(event) => {
                self.ring.cancel();
                self.playground.select(None);
            }
            _ => {}
        }
        self.stop();
    }

    /// A second finger has come down: what the first one began is over, and draws nothing.
    pub fn give_way(self) {
        self.swallow.set_value(true);
        self.cancelled();
    }

    /// The browser takes the pointer away; nothing happens.
    pub fn cancelled(self) {
        match self.drag.get_value() {
            DragState::Node { moved: true, .. } => self.playground.put_down(),
            DragState::Token { .. } => self.ring.cancel(),
            _ => {}
        }
        self.stop();
    }

    fn stop(self) {
        // Whoever has done something watches what comes of it, until the pointer moves again.
        self.playground.reach(None);
        self.drag.set_value(DragState::Idle);
        if self.dragging.get_untracked() {
            self.dragging.set(false);
        }
        if !self.stroke.with_untracked(Vec::is_empty) {
            self.stroke.set(Vec::new());
        }
    }

    /// Executes the cuts or the partition of a finished stroke.
    fn apply_cut(self, preview: &CutPreview) {
        let commands: Vec<NamedCommand> = self.playground.stage.with_untracked(|stage| {
            let name = |index: &usize| stage.nodes[*index].id.clone();
            if preview.nodes.is_empty() {
                let cut = |(a, b): &(usize, usize)| NamedCommand::Cut(LinkRef::between(&name(a), &name(b)));
                return preview.links.iter().map(cut).collect();
            }
            let inside: Vec<String> = preview.nodes.iter().map(name).collect();
            let outside = (0..stage.nodes.len()).filter(|index| !preview.nodes.contains(index));
            let outside: Vec<String> = outside.map(|index| name(&index)).collect();
            vec![NamedCommand::Partition(vec![inside, outside])]
        });
        self.playground.execute_all(&commands);
    }
}

/// Whether an event came to the ground of the stage, and not to a node or a link.
fn on_ground(event: &PointerEvent) -> bool {
    !events::target_matches(event, "[role=button], [role=switch]")
}
