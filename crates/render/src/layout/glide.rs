//! Moves nodes smoothly to their new places when a partition begins, changes or heals, and between the steps of an explainer.

use std::rc::Rc;
use std::sync::Arc;

use view::Stage;
use view::placement::Placement;
use view::sides::Sides;

use super::{Layout, routes};

const DURATION_MS: f64 = 450.0;

/// The transition between the layouts of one stage. It runs in viewing time, so it also finishes during a pause.
#[derive(Default)]
pub struct Glide {
    /// The latest layout on screen, and its sides.
    shown: Option<(Rc<Layout>, Sides)>,
    /// The layout that the nodes are leaving, and the time at which they started.
    origin: Option<(Rc<Layout>, f64)>,
    /// Whether the next layout starts a glide even if the sides stay the same.
    is_requested: bool,
}

impl Glide {
    /// Whether nodes are on their way.
    #[must_use]
    pub const fn is_active(&self) -> bool {
        self.origin.is_some()
    }

    /// Makes the nodes glide to the next layout, if it has other places for them.
    pub const fn request(&mut self) {
        self.is_requested = true;
    }

    /// Returns the layout to show on the way to `target`, and moves the stage's nodes there. Without a time, they arrive at once.
    pub fn follow(&mut self, stage: &mut Stage, target: Rc<Layout>, now_ms: Option<f64>) -> Rc<Layout> {
        let is_requested = std::mem::take(&mut self.is_requested);
        if let Some((shown, sides)) = self.shown.take() {
            let is_requested_move = is_requested && shown.plan.seats != target.plan.seats;
            if sides != stage.sides || is_requested_move {
                self.origin = now_ms.map(|now_ms| (shown, now_ms));
            }
        }

        let mut layout = target;
        if let Some(((origin, start_ms), now_ms)) = self.origin.take().zip(now_ms)
            && now_ms < start_ms + DURATION_MS
            && layout.custom.is_none()
            && layout.diagram.is_none()
            && origin.plan.seats.len() == layout.plan.seats.len()
        {
            let progress = ((now_ms - start_ms) / DURATION_MS).max(0.0);
            let smoothstep = progress * progress * (3.0 - 2.0 * progress);
            layout = Rc::new(interpolate(&origin, &layout, smoothstep));
            layout.place_nodes(stage);
            self.origin = Some((origin, start_ms));
        }
        self.shown = Some((Rc::clone(&layout), stage.sides.clone()));
        layout
    }
}

/// The target layout with its nodes at a share of the distance from their places in `origin`.
fn interpolate(origin: &Layout, target: &Layout, share: f64) -> Layout {
    let mut layout = target.clone();
    let zoom = origin.scale / target.scale;
    for (seat, old) in layout.plan.seats.iter_mut().zip(&origin.plan.seats) {
        let (from, to) = (old.body.center(), seat.body.center());
        let part = target.plan.board.iter().position(|part| part.is_some() && *part == seat.annex);
        seat.shift((from * zoom - to) * (1.0 - share));
        if let Some(part) = part {
            layout.plan.board[part] = seat.annex;
        }
    }
    layout.placement =
        Arc::new(Placement { routes: routes::all(&layout.plan, &layout.gates), ..layout.plan.placement() });
    layout
}
