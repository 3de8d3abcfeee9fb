//! Moves nodes on the stage. A node that crosses the border of a partition changes sides.

use view::geometry::Spot;
use view::layout::{HEIGHT, Point, WIDTH};

use super::Playground;

/// The distance that a moved node keeps from the edges, in units of run positions.
const MARGIN: i32 = 26;

impl Playground {
    /// Shows a node at a stage point while it is dragged. The run does not change yet.
    pub fn hold_at(self, node: &str, spot: Spot) {
        let at = self.run_position(spot);
        self.player.update_value(|player| player.held = Some((node.to_owned(), at)));
        self.rebuild_stage();
    }

    /// Drops the held node at the nearest free place.
    pub fn put_down(self) {
        let Some((node, at)) = self.player.try_update_value(|player| player.held.take()).flatten() else { return };
        let Some((index, center)) = self.find_node(&node) else { return self.rebuild_stage() };
        let Some(layout) = self.player.with_value(|player| player.scene.layout.clone()) else {
            return self.put(&node, at, None);
        };
        let side = layout.side_at(center);
        let has_crossed = side != self.stage.with_untracked(|stage| stage.sides.of(index));
        let new_side = if has_crossed { side } else { None };
        self.put(&node, layout.free_spot(index, new_side).map_or(at, |spot| self.run_position(spot)), new_side);
    }

    /// Moves a node by a distance in stage units, as a short drag would.
    pub fn nudge(self, node: &str, dx: i32, dy: i32) {
        if let Some((_, (x, y))) = self.find_node(node) {
            self.hold_at(node, (x + f64::from(dx), y + f64::from(dy)));
            self.put_down();
        }
    }

    /// Moves a node to the next side of the partition, if there is one.
    pub fn change_side(self, node: &str) {
        let Some((index, center)) = self.find_node(node) else { return };
        let (side, count) = self.stage.with_untracked(|stage| (stage.sides.of(index), stage.sides.count()));
        let Some(next) = side.map_or(0, |side| side + 1).checked_rem(count) else { return };
        let spot = self.player.with_value(|player| player.scene.layout.as_ref()?.free_spot(index, Some(next)));
        self.put(node, self.run_position(spot.unwrap_or(center)), Some(next));
    }

    /// Gives a node a new position, and perhaps a new side.
    fn put(self, node: &str, at: Point, new_side: Option<usize>) {
        let moved = self.acting().change(&|session| match new_side {
            Some(side) => session.move_to_side(node, side, at),
            None => session.place(node, at),
        });
        if let Err(error) = moved {
            self.report(error.to_string());
        }
        self.rebuild_stage();
    }

    /// The index and the center of a node on the published stage.
    fn find_node(self, id: &str) -> Option<(usize, Spot)> {
        self.stage.with_untracked(|stage| {
            let index = stage.nodes.iter().position(|node| node.id == id)?;
            let Point { x, y } = stage.nodes[index].position;
            Some((index, (x.into(), y.into())))
        })
    }

    /// Converts a stage point to the nearest run position that a node may have.
    fn run_position(self, spot: Spot) -> Point {
        let (x, y) = self.stage.with_untracked(|stage| stage.placement.as_ref().map_or(spot, |it| it.to_run(spot)));
        let clamp = |value: f64, size: i32| (value.round() as i32).clamp(MARGIN, size - MARGIN);
        Point { x: clamp(x, WIDTH), y: clamp(y, HEIGHT) }
    }
}
