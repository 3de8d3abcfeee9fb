//! Handles [`RingEvent`]s, and shows their preview on the stage and in the pane beside it.

use lab::InputError;
use lab::commands::{NamedCommand, NamedOp};
use render::diagrams::ring::{Frame, HeldPeer, HeldToken, Input, Preview, overlay_frame};
use view::Picture;
use view::geometry::Point;
use view::lens::ring::{Query, Ring};
use view::scene::NodeKind;

use super::Player;
use crate::comparison::Side;
use crate::display::Selection;
use crate::event::{Output, Task};
use crate::gesture::Target;
use crate::ring::{Direction, Hold, RingEvent, RingInput, Track, TrackKind};

/// The setting with which a lab lets the nodes of its overlay be dragged.
const DRAGGABLE: &str = "draggable";
/// A pane with more servers than this is too slow to lay out for every move, so it follows at intervals, in ms.
const PANE_SERVERS_MAX: usize = 24;
const PANE_INTERVAL_MS: f64 = 100.0;

/// The preview that the ring's pane shows.
#[derive(Default)]
pub(super) struct PanePreview {
    /// The name and the value of the pane's argument.
    shown: Option<(&'static str, String)>,
    /// Whether the interval since it last changed is still running.
    pub is_waiting: bool,
}

impl Player {
    pub const fn ring_input(&self, side: Side) -> &RingInput {
        &self.ring_inputs[side as usize]
    }

    /// The key that the ring looks up: the typed one, or else the example in the empty field. Requests start with it.
    pub fn ring_key(&self) -> Option<String> {
        if self.lab().opening.picture != Picture::Ring || self.first.session.reveal().is_partial() {
            return None;
        }
        match self.ring_input(Side::First).key.trim() {
            "" => Some(self.surfaces[0].shown_ring()?.example.name.clone()),
            typed => Some(typed.to_owned()),
        }
    }

    /// Whether a stage has an overlay whose nodes can be moved to other identifiers.
    pub fn has_draggable_overlay(&self, side: Side) -> bool {
        let run = self.run(side).session().run_as_opened();
        let param = run.entry.info.params.iter().find(|param| param.key == DRAGGABLE);
        param.is_some_and(|param| run.settings.get(run.variant.overrides, param).low != 0)
    }

    /// The target of a press on a node, or else at a spot, if the ring decides it.
    pub fn ring_target(&self, side: Side, node: Option<&str>, spot: Point) -> Option<Target> {
        let track = self.track(side)?;
        match node {
            Some(id) if track.take_node(id).is_some() => Some(Target::Token { server: Some(id.to_owned()) }),
            Some(id) => Some(Target::FixedNode(id.to_owned())),
            None => track.take_near(spot).map(|_| Target::Token { server: None }),
        }
    }

    /// The event for a key that is pressed on a node, or else on the control for all virtual nodes. `key` is a `KeyboardEvent.key`.
    pub fn ring_event_for_key(&self, side: Side, node: Option<&str>, key: &str) -> Option<RingEvent> {
        self.track(side)?;
        let held = self.ring_input(side).held.as_ref().filter(|hold| node.is_none_or(|id| hold.node == id));
        let nudge = |direction| RingEvent::Nudge { node: node.map(str::to_owned), direction };
        Some(match key {
            "ArrowRight" | "ArrowUp" => nudge(Direction::Clockwise),
            "ArrowLeft" | "ArrowDown" => nudge(Direction::Counterclockwise),
            "PageDown" if node.is_none() => RingEvent::SelectNext(Direction::Clockwise),
            "PageUp" if node.is_none() => RingEvent::SelectNext(Direction::Counterclockwise),
            "Enter" if node.is_none() || held.is_some_and(Hold::has_moved) => RingEvent::Drop,
            "Escape" if held.is_some() => RingEvent::Cancel,
            _ => return None,
        })
    }

    pub(super) fn on_ring_event(&mut self, side: Side, event: RingEvent) -> Result<(), InputError> {
        let input = &mut self.ring_inputs[side as usize];
        match event {
            RingEvent::SetKey(key) => input.key = key,
            RingEvent::TryVnodes(vnodes) => input.trial_vnodes = vnodes,
            RingEvent::Cancel => input.held = None,
            RingEvent::Release => {
                if let Some(hold) = &mut input.held {
                    hold.grip = None;
                }
            }
            RingEvent::Drop => {
                let moved = input.held.take().filter(Hold::has_moved);
                if let Some(command) = moved.and_then(|hold| Some(self.track(side)?.command(hold))) {
                    // The preview must not outlive the token's old position.
                    self.update_surface(side);
                    return self.execute(&command);
                }
            }
            RingEvent::Grab { .. } | RingEvent::Drag(_) | RingEvent::Nudge { .. } | RingEvent::SelectNext(_) => {
                self.ring_inputs[side as usize].held = self.hold_after(side, &event);
                if matches!(event, RingEvent::Nudge { .. }) {
                    self.announce_preview(side);
                }
            }
            RingEvent::ReadKey => return self.read_key(side),
            RingEvent::SetVnodes(vnodes) => {
                input.trial_vnodes = None;
                let is_new = |ring: &Ring| ring.planned().membership.vnodes != vnodes;
                return self
                    .ask_admin(side, |ring| is_new(ring).then(|| NamedOp::new("virtual-nodes").number(vnodes.into())));
            }
            RingEvent::ToggleMember(server) => {
                let op =
                    |ring: &Ring| if ring.newest().member(&server).is_some() { "remove-server" } else { "add-server" };
                return self.ask_admin(side, |ring| Some(NamedOp::new(op(ring)).text(&server)));
            }
            RingEvent::SetWeight { server, weight } => {
                return self.ask_admin(side, |_| Some(NamedOp::new("weight").text(&server).number(weight.into())));
            }
        }
        Ok(())
    }

    /// The token that is held after an event that takes or moves one.
    fn hold_after(&self, side: Side, event: &RingEvent) -> Option<Hold> {
        let track = self.track(side)?;
        let held = self.ring_input(side).held.clone();
        match event {
            RingEvent::Grab { node, spot } => {
                let hold = node.as_ref().map_or_else(|| track.take_near(*spot), |id| track.take_node(id))?;
                Some(Hold { grip: Some(track.frame.locate(*spot).0), ..hold })
            }
            RingEvent::Drag(spot) => {
                let mut hold = held?;
                track.drag(&mut hold, *spot);
                Some(hold)
            }
            RingEvent::Nudge { node, direction } => {
                let mut hold = match node {
                    Some(id) => held.filter(|hold| hold.node == *id).or_else(|| track.take_node(id)),
                    None => held.or_else(|| track.take_next(None, *direction)),
                }?;
                track.nudge(&mut hold, *direction);
                Some(hold)
            }
            RingEvent::SelectNext(direction) => track.take_next(held.as_ref(), *direction),
            _ => held,
        }
    }

    fn track(&self, side: Side) -> Option<Track<'_>> {
        let run = self.run(side);
        let surface = &self.surfaces[side as usize];
        let stage = run.stage();
        let reveal = run.session().reveal();
        let (frame, kind) = match stage.overlay() {
            Some(_) if !self.has_draggable_overlay(side) => return None,
            Some(overlay) => (overlay_frame(surface.viewport.for_reveal(reveal)), TrackKind::Overlay(overlay)),
            None if self.display.picture != Picture::Ring => return None,
            None => (Frame::new(surface.viewport, reveal), TrackKind::Ring(surface.shown_ring()?)),
        };
        Some(Track { stage, reveal, frame, kind })
    }

    fn ask_admin(&mut self, side: Side, op_for: impl FnOnce(&Ring) -> Option<NamedOp>) -> Result<(), InputError> {
        let query = Query { known: self.surfaces[side as usize].shown_ring(), key: None };
        let Some(ring) = self.run(side).session().ask(&query) else { return Ok(()) };
        op_for(&ring).map_or(Ok(()), |op| self.execute(&NamedCommand::Request { node: ring.admin, op }))
    }

    fn read_key(&mut self, side: Side) -> Result<(), InputError> {
        let nodes = &self.run(side).stage().nodes;
        let Some(client) = nodes.iter().find(|node| node.identity.kind == NodeKind::Client) else { return Ok(()) };
        let op = NamedOp::new("get").text(self.ring_input(side).key.trim());
        self.execute(&NamedCommand::Request { node: client.id.clone(), op })
    }

    /// A hash ring has a live description of its own.
    fn announce_preview(&mut self, side: Side) {
        let overlay = self.run(side).stage().overlay();
        if let Some(preview) = overlay.zip(self.held_peer(side)).and_then(|(overlay, held)| Preview::new(overlay, held))
        {
            self.outputs.push(Output::Announce(preview.lines().join(". ")));
        }
    }

    /// Brings the stages and the pane up to date with the input, the picture and the selection.
    pub(super) fn sync_rings(&mut self) {
        if self.comparison.is_none() {
            self.ring_inputs[Side::Second as usize] = RingInput::default();
        }
        for side in [Side::First, Side::Second] {
            if let Some(hold) = &self.ring_input(side).held {
                // The run may have moved or removed the token since it was taken.
                let token = self.track(side).and_then(|track| track.take(&hold.node, hold.index));
                if token.is_none_or(|token| token.from != hold.from) {
                    self.ring_inputs[side as usize].held = None;
                }
            }
            if self.update_surface(side)
                && let Some((run, surface)) = self.side_mut(side)
            {
                run.rebuild_stage(surface);
            }
        }
        self.preview_in_pane();
    }

    /// Passes a side's input on to its surface, and returns whether that has changed.
    pub(super) fn update_surface(&mut self, side: Side) -> bool {
        let is_ring = self.lab().opening.picture == Picture::Ring && self.display.picture == Picture::Ring;
        let ring = is_ring.then(|| self.render_input(side));
        let held_peer = self.held_peer(side);

        let surface = &mut self.surfaces[side as usize];
        let has_changed = surface.ring != ring || surface.held_peer != held_peer;
        surface.ring = ring;
        surface.held_peer = held_peer;
        has_changed
    }

    fn render_input(&self, side: Side) -> Input {
        let RingInput { key, held, trial_vnodes } = self.ring_input(side);
        let trial = |vnodes: u32| {
            let ring = self.surfaces[side as usize].shown_ring()?;
            Some(lab::definition::placements::circle(ring.planned().membership.with_vnodes(vnodes)))
        };
        Input {
            // An explainer has no lookup field.
            key: if self.first.session.reveal().is_partial() { String::new() } else { key.trim().to_owned() },
            held: held.as_ref().map(|it| HeldToken { server: it.node.clone(), index: it.index, position: it.position }),
            trial: trial_vnodes.and_then(trial),
            selected: match &self.display.selected {
                Some(Selection::Node(id)) => Some(id.clone()),
                _ => None,
            },
        }
    }

    fn held_peer(&self, side: Side) -> Option<HeldPeer> {
        let stage = self.run(side).stage();
        let hold = self.ring_input(side).held.as_ref().filter(|hold| hold.has_moved() && stage.overlay().is_some())?;
        Some(HeldPeer { node: stage.nodes.iter().position(|node| node.id == hold.node)?, position: hold.position })
    }

    /// The end of a preview reaches the pane at once.
    fn preview_in_pane(&mut self) {
        let argument = |input: &RingInput| match input.held.as_ref().filter(|hold| hold.has_moved()) {
            Some(hold) => Some(("token", format!("{}#{}@{}", hold.node, hold.index, hold.position))),
            None => input.trial_vnodes.map(|vnodes| ("virtual-nodes", vnodes.to_string())),
        };
        let wanted = self.ring_inputs.iter().find_map(argument);
        if wanted == self.pane_preview.shown || wanted.is_some() && self.pane_preview.is_waiting {
            return;
        }

        if let Some((name, _)) = self.pane_preview.shown.take() {
            self.display.ask_pane(Picture::Ring.id(), name.to_owned(), None);
        }
        let Some((name, value)) = &wanted else { return };
        self.display.ask_pane(Picture::Ring.id(), (*name).to_owned(), Some(value.clone()));
        self.pane_preview.shown = wanted;

        if self.first.stage().nodes.iter().filter(|node| !node.small).count() > PANE_SERVERS_MAX {
            self.pane_preview.is_waiting = true;
            self.set_timer(PANE_INTERVAL_MS, Task::EndPaneInterval);
        }
    }
}
