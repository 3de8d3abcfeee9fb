//! Finds the board's controls, texts and items in a layout.

use view::scene::{Place, Scene, Target};

use super::Layout;
use super::plan::Plan;
use crate::board::{Hotspot, Surroundings};
use crate::figure::{Drawing, Figure};
use crate::rect::Rect;

/// The controls of a laid-out scene, in reading order.
#[must_use]
pub fn hotspots(scene: &Scene, layout: &Layout) -> Vec<Hotspot> {
    crate::board::draw(&mut Drawing::default(), scene, &layout.plan.surroundings())
}

impl Layout {
    /// The rectangles of the board's texts, if the callout points at the board.
    pub(crate) fn board_texts(&self, scene: &Scene) -> Vec<Rect> {
        let mut drawing = Drawing::default();
        if !scene.board.is_empty() && scene.callout.as_ref().is_some_and(|it| matches!(it.target, Target::Board(_))) {
            crate::board::draw(&mut drawing, scene, &self.plan.surroundings());
        }
        drawing.0.iter().filter_map(Figure::text_box).collect()
    }

    /// The rectangle of an item on the board, or `None` if there is no board or its part has no room.
    pub(crate) fn find_on_board(&self, scene: &Scene, place: Place) -> Option<Rect> {
        if scene.board.is_empty() { None } else { crate::board::locate(scene, &self.plan.surroundings(), place) }
    }
}

impl Plan {
    pub(crate) fn surroundings(&self) -> Surroundings {
        Surroundings {
            bounds: self.bounds,
            parts: self.board.clone(),
            frames: self.seats.iter().filter_map(|seat| seat.frame()).collect(),
            cards: self.seats.iter().map(|seat| seat.body).collect(),
            cut_links: Vec::new(),
        }
    }
}
