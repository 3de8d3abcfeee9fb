//! Handles the events of one stage: its size, dragging a node and catching a message.

use lab::InputError;
use render::hit::Messages;
use render::reveal::Reveal;
use render::{Viewport, ring};
use session::Session;
use view::Stage;
use view::geometry::Spot;
use view::layout::{HEIGHT, Point, WIDTH};
use view::pointer::on_node;

use super::Player;
use crate::comparison::Side;
use crate::display::Selection;
use crate::playback::STEPS_PER_FRAME;
use crate::pointer::{Aim, AimedMessage};
use crate::stage::DraggedNode;

/// The distance that a moved node keeps from the edges, in the run's units.
const MARGIN: i32 = 26;
/// The number of past moments that are searched for a message that arrived within the reaction time.
const PAST_SAMPLES: u32 = 5;

impl Player {
    pub(super) fn set_viewport(&mut self, side: Side, viewport: Viewport) {
        if std::mem::replace(&mut self.surfaces[side as usize].viewport, viewport) != viewport {
            self.rebuild_stage(side);
        }
    }

    pub(super) fn set_visible(&mut self, side: Side, is_visible: bool) {
        self.surfaces[side as usize].is_visible = is_visible;
        self.playback.forget_last_frame();
    }

    pub(super) fn show_ring(&mut self, side: Side, input: Option<ring::Input>) {
        self.surfaces[side as usize].ring = input;
        self.rebuild_stage(side);
    }

    pub(super) fn set_reveal(&mut self, reveal: Reveal) {
        if reveal != *self.first.session.reveal() {
            self.first.session.set_reveal(reveal);
            self.refresh();
        }
    }

    /// Tells the caption when the selection changes, and redraws an overlay, which shows the selected node's table.
    pub(super) fn sync_selection(&mut self) {
        let selected = self.display.selected.clone();
        for (run, surface) in self.sides_mut().filter(|(_, surface)| surface.selected != selected) {
            surface.selected.clone_from(&selected);
            if run.stage().overlay().is_some() {
                run.rebuild_stage(surface);
            } else {
                run.update_caption(surface);
            }
        }
    }

    fn rebuild_stage(&mut self, side: Side) {
        if let Some((run, surface)) = self.side_mut(side) {
            run.rebuild_stage(surface);
        }
    }

    pub(super) fn drag_node(&mut self, side: Side, id: String, spot: Spot) {
        let position = run_position(self.run(side).stage(), spot);
        self.surfaces[side as usize].dragged = Some(DraggedNode { id, position });
        self.rebuild_stage(side);
    }

    pub(super) fn cancel_drag(&mut self, side: Side) {
        self.surfaces[side as usize].dragged = None;
        self.rebuild_stage(side);
    }

    pub(super) fn open_stack(&mut self, ids: &[String]) {
        for side in [Side::First, Side::Second] {
            self.surfaces[side as usize].open_stack(ids);
            if self.lab().takes_system() {
                self.rebuild_stage(side);
            }
        }
    }

    /// A tour that points at a replica opens its stack.
    pub(super) fn highlight(&mut self, names: Vec<String>) {
        if names != self.display.highlight {
            self.open_stack(&names);
            self.display.highlight = names;
        }
    }

    pub(super) fn drop_node(&mut self, side: Side) -> Result<(), InputError> {
        let Some(DraggedNode { id, position }) = self.surfaces[side as usize].dragged.take() else { return Ok(()) };
        let run = self.run(side);
        if run.stage().architecture().is_some() {
            // Its layout finds the free place itself, and has no regions to drop a card into.
            let id = self.id_in_first_run(side, &id);
            return self.change(|session| id.map_or(Ok(()), |id| session.place(&id, position)));
        }
        let Some(((index, center), layout)) = find_node(run.stage(), &id).zip(run.layout()) else { return Ok(()) };
        let new_side = layout.side_at(center).filter(|&new| Some(new) != run.stage().sides.of(index));
        let position = layout.free_spot(index, new_side).map_or(position, |spot| run_position(run.stage(), spot));
        let moved = self.change(|session| match new_side {
            Some(new_side) => join_side(session, &id, new_side, position),
            None => session.place(&id, position),
        });
        // If the move is refused, the node snaps back.
        moved.inspect_err(|_| self.rebuild_stage(side))
    }

    /// Two systems may number the same component differently.
    fn id_in_first_run(&self, side: Side, id: &str) -> Option<String> {
        if side == Side::First {
            return Some(id.to_owned());
        }
        let (first, second) = (self.first.stage(), self.run(side).stage());
        let name = second.card_name(find_node(second, id)?.0);
        first.shown_nodes().find(|&node| first.card_name(node) == name).map(|node| first.nodes[node].id.clone())
    }

    pub(super) fn nudge_node(&mut self, side: Side, id: String, dx: i32, dy: i32) -> Result<(), InputError> {
        let Some((_, (x, y))) = find_node(self.run(side).stage(), &id) else { return Ok(()) };
        self.drag_node(side, id, (x + f64::from(dx), y + f64::from(dy)));
        self.drop_node(side)
    }

    pub(super) fn change_side(&mut self, id: &str) -> Result<(), InputError> {
        let stage = self.first.stage();
        let Some((index, center)) = find_node(stage, id) else { return Ok(()) };
        let next = stage.sides.of(index).map_or(0, |side| side + 1);
        let Some(next) = next.checked_rem(stage.sides.count()) else { return Ok(()) };
        let spot = self.first.layout().and_then(|layout| layout.free_spot(index, Some(next)));
        let position = run_position(stage, spot.unwrap_or(center));
        self.change(|session| join_side(session, id, next, position))
    }

    /// Finds the nearest message that is at a spot, or was there within the reaction time.
    pub(super) fn find_message(&mut self, spot: Spot, is_long_press: bool) -> Option<AimedMessage> {
        let (still, now_us) = (self.host.prefers_reduced_motion, self.playback.shown_us());
        let (messages, from_us) = (self.first.messages(still), self.pointer.aimed_from_us(now_us));
        let aim = Aim { spot, is_paused: !self.playback.is_playing(), is_long_press };
        let in_flight = AimedMessage::find(&messages, aim, [from_us, now_us]);
        if in_flight.is_some() || from_us == now_us || on_node(messages.stage, spot) {
            return in_flight;
        }
        let (run, surface) = self.side_mut(Side::First)?;
        let step = run.session.step_count();
        // Newest first. A message that left and arrived between two samples was hardly visible.
        let arrived = (1..=PAST_SAMPLES).find_map(|sample| {
            run.session.seek((now_us - (now_us - from_us) * f64::from(sample) / f64::from(PAST_SAMPLES)) as u64);
            let (stage, layout) = surface.build(&run.session, None);
            AimedMessage::find(&Messages { stage: &stage, layout: layout.as_deref(), still }, aim, [from_us, now_us])
        });
        run.session.seek_step(step);
        run.session.advance(now_us as u64, STEPS_PER_FRAME);
        arrived
    }

    pub(super) fn catch_message(&mut self) {
        let Some(AimedMessage { id, at_us }) = self.aimed.take() else { return };
        let selection = Selection::Message(id);
        if selection.is_on(self.first.stage()) {
            self.pause();
        } else {
            self.seek(at_us);
        }
        self.display.selected = Some(selection);
    }
}

/// Moves a node to another side. It keeps its position in the run, so that it returns there on healing, unless distance is latency.
fn join_side(session: &mut Session, id: &str, side: usize, dropped_at: Point) -> Result<(), InputError> {
    let position = match session.stage().nodes.iter().find(|node| node.id == id) {
        Some(node) if session.distance_us() == 0 => node.position,
        _ => dropped_at,
    };
    session.move_to_side(id, side, position)
}

/// The index and the center of a node.
fn find_node(stage: &Stage, id: &str) -> Option<(usize, Spot)> {
    let index = stage.nodes.iter().position(|node| node.id == id)?;
    let Point { x, y } = stage.nodes[index].position;
    Some((index, (x.into(), y.into())))
}

/// Converts a spot on the stage to the nearest position that a node may have in the run.
fn run_position(stage: &Stage, spot: Spot) -> Point {
    let (x, y) = stage.placement.as_ref().map_or(spot, |placement| placement.to_run(spot));
    let clamp = |value: f64, size: i32| (value.round() as i32).clamp(MARGIN, size - MARGIN);
    Point { x: clamp(x, WIDTH), y: clamp(y, HEIGHT) }
}
