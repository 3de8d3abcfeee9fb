//! Moves a node by pointer or by keys. The run changes only when the node is dropped.

use lab::InputError;
use session::Session;
use view::Stage;
use view::geometry::{Point, Size};
use view::layout::{HEIGHT, Position, WIDTH};

use super::Player;
use crate::comparison::Side;
use crate::distance;
use crate::event::{Event, Output, Task, Timer};
use crate::stage::{DraggedNode, Grip};

/// The distance that a moved node keeps from the edges, in the run's units.
const MARGIN: i32 = 26;
/// The distance beyond the edge of the stage up to which a drag still stretches links, as a share of its longer side. On a phone,
/// many nodes start at the edge.
const OVERSHOOT: f64 = 0.4;
/// A node that keys have moved is dropped after this time without another press.
const KEY_PAUSE_MS: f64 = 700.0;

impl Player {
    pub(super) fn drag_node(&mut self, side: Side, id: String, spot: Point) {
        self.hold_node(side, id, spot, Grip::Pointer);
        // During playback the next frame builds the stage anyway.
        if !self.plays_visibly() {
            self.show_dragged(side);
        }
    }

    fn hold_node(&mut self, side: Side, id: String, spot: Point, grip: Grip) {
        let stage = self.run(side).stage();
        let position = if self.stretches_links(side) { free_position(stage, spot) } else { run_position(stage, spot) };
        self.surfaces[side as usize].hold(DraggedNode { id, position, grip });
    }

    /// Brings a stage up to date with its dragged node.
    pub(super) fn show_dragged(&mut self, side: Side) {
        if self.surfaces[side as usize].lags_behind_drag() {
            self.rebuild_stage(side);
        }
    }

    fn stretches_links(&self, side: Side) -> bool {
        self.first.session.has_drag_latency() && self.run(side).layout().is_some_and(|layout| layout.custom.is_none())
    }

    pub(super) fn cancel_drag(&mut self, side: Side) {
        self.surfaces[side as usize].dragged = None;
        self.rebuild_stage(side);
    }

    pub(super) fn drop_node(&mut self, side: Side) -> Result<(), InputError> {
        self.show_dragged(side);
        let spread = self.surfaces[side as usize].drag_spread.take();
        let Some(DraggedNode { id, position, .. }) = self.surfaces[side as usize].dragged.take() else { return Ok(()) };
        let run = self.run(side);
        if run.stage().architecture().is_some() {
            // Its layout finds the free place itself, and has no regions to drop a card into.
            let id = self.id_in_first_run(side, &id);
            return self.change(|session| id.map_or(Ok(()), |id| session.place(&id, position)));
        }

        let stage = run.stage().clone();
        let Some(((index, center), layout)) = find_node(&stage, &id).zip(run.layout()) else { return Ok(()) };
        if !layout.sites().is_empty() {
            return self.drop_in_site(side, id, center);
        }
        let new_side = layout.side_at(center).filter(|&new| Some(new) != stage.sides.of(index));
        let free = layout.free_spot(index, new_side).map_or(position, |spot| run_position(&stage, spot));
        let moved = self.change(|session| match (new_side, spread) {
            (Some(new_side), _) => join_side(session, &id, new_side, free),
            (None, Some(spread)) => {
                let nodes = stage.nodes.iter().enumerate();
                let stretches: Vec<_> =
                    nodes.map(|(peer, it)| (&*it.id, distance::stretch_of(&spread, index, peer))).collect();
                session.drag(&id, (spread.displacement(index) > 0.0).then_some(position), &stretches)
            }
            (None, None) => session.place(&id, free),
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

    /// Moves a node by a step. Where that gives commands, steps in quick succession are one drag.
    pub(super) fn nudge_node(&mut self, side: Side, id: String, dx: i32, dy: i32) -> Result<(), InputError> {
        let Some((index, center)) = find_node(self.run(side).stage(), &id) else { return Ok(()) };
        if self.run(side).layout().is_some_and(|layout| !layout.sites().is_empty()) {
            return self.nudge_to_site(id, dx + dy > 0);
        }
        let held_at = self.surfaces[side as usize].drag_spread.as_ref().map(|spread| spread.points[index]);
        let Point { x, y } = held_at.unwrap_or(center);
        let pressed_ms = self.host.now_ms;
        self.hold_node(side, id, Point::new(x + f64::from(dx), y + f64::from(dy)), Grip::Keys { pressed_ms });
        if !self.stretches_links(side) {
            return self.drop_node(side);
        }

        self.show_dragged(side);
        self.outputs.push(Output::SetTimer { after_ms: KEY_PAUSE_MS, timer: Timer(Task::EndNudge { pressed_ms }) });
        Ok(())
    }

    /// Drops a node that keys have moved, if an event says that they are done with it.
    pub(super) fn end_nudge(&mut self, event: &Event) -> Result<(), InputError> {
        for side in [Side::First, Side::Second] {
            let dragged = &self.surfaces[side as usize].dragged;
            let Some(DraggedNode { id, grip: Grip::Keys { pressed_ms }, .. }) = dragged else { continue };
            let is_done = match event {
                Event::Timer(Timer(task)) => matches!(task, Task::EndNudge { pressed_ms: its } if its >= pressed_ms),
                Event::NudgeNode { node, .. } => node != id,
                Event::DragNode { .. } | Event::Undo | Event::Execute(_) | Event::ExecuteAll(_) => true,
                _ => event.is_jump(),
            };
            if is_done {
                self.drop_node(side)?;
            }
        }
        Ok(())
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
}

/// Moves a node to another side. It keeps its position in the run, so that it returns there on healing, unless distance is latency.
fn join_side(session: &mut Session, id: &str, side: usize, dropped_at: Position) -> Result<(), InputError> {
    let position = match session.stage().nodes.iter().find(|node| node.id == id) {
        Some(node) if session.distance_us() == 0 => node.position,
        _ => dropped_at,
    };
    session.move_to_side(id, side, position)
}

/// The index and the center of a node.
fn find_node(stage: &Stage, id: &str) -> Option<(usize, Point)> {
    let index = stage.nodes.iter().position(|node| node.id == id)?;
    let Position { x, y } = stage.nodes[index].position;
    Some((index, Point::new(x.into(), y.into())))
}

/// Converts a spot on the stage to the nearest position within the run's own plane.
fn run_position(stage: &Stage, spot: Point) -> Position {
    let Position { x, y } = free_position(stage, spot);
    Position { x: x.clamp(MARGIN, WIDTH - MARGIN), y: y.clamp(MARGIN, HEIGHT - MARGIN) }
}

/// Converts a spot on or near the stage to a position in the run. A mesh leaves room around the run's plane.
fn free_position(stage: &Stage, Point { x, y }: Point) -> Position {
    let Size { width, height } = stage.size();
    let beyond = OVERSHOOT * width.max(height);
    let spot = Point::new(x.clamp(-beyond, width + beyond), y.clamp(-beyond, height + beyond));
    let Point { x, y } = stage.placement.as_ref().map_or(spot, |placement| placement.to_run(spot));
    Position { x: x.round() as i32, y: y.round() as i32 }
}
