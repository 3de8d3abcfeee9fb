//! Keeps a selection's menu beside it on the stage, or docks the menu in the foot if the stage has no room for it.

use leptos::html::Div;
use leptos::prelude::*;
use player::menu_placement::{Place, Surroundings};
use render::Rect;
use view::Stage;
use view::geometry::{Point, Size};

use crate::app::use_router;
use crate::components::space_time;
use crate::components::stage::framing::Framing;
use crate::components::stage::gesture::Gestures;
use crate::platform::{events, measure};
use crate::playground::{Playground, use_playground};
use crate::reactive::{Effect, Memo, RwSignal};

/// The values of `data-shape`, for which `style/selection.css` lays a floating menu out. It takes the one that fits best.
const SHAPES: [&str; 2] = ["panel", "row"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Placement {
    /// Invisible, before it has been measured and during a drag.
    Unplaced,
    Floating,
    Docked,
}

/// Positions a menu's element for as long as it exists. Once it has had to dock, it stays docked.
pub fn follow(element: NodeRef<Div>) -> Signal<Placement> {
    let playground = use_playground();
    let gestures = expect_context::<Gestures>();
    let framing = expect_context::<Framing>();
    let may_float = may_float(playground);
    let placement = RwSignal::new(Placement::Unplaced);

    let resized = RwSignal::new(());
    Effect::new(move |_| {
        if let Some(element) = element.get() {
            // Docking resizes the element again, which must not happen in the observer's own callback.
            events::on_resize(&element, move || request_animation_frame(move || resized.notify())).keep();
        }
    });

    Effect::new(move |corner: Option<Option<Point>>| {
        if !may_float.get() || placement.get_untracked() == Placement::Docked {
            return None;
        }
        if gestures.dragging.get() {
            placement.set(Placement::Unplaced);
            return None;
        }

        resized.track();
        playground.stage.track();
        playground.zoom.track();
        framing.scroll_top.track();
        let corner = place(playground, framing, element, corner.flatten());
        let next = if corner.is_some() { Placement::Floating } else { Placement::Docked };
        if element.get().is_some() && next != placement.get_untracked() {
            placement.set(next);
        }
        corner
    });
    Signal::derive(move || if may_float.get() { placement.get() } else { Placement::Docked })
}

/// A diagram, two runs side by side, a talk and a system's editor use all of the stage.
fn may_float(playground: Playground) -> Memo<bool> {
    let router = use_router();
    let diagram = space_time::Place::of_lab();
    Memo::new(move |_| {
        !diagram.shown.get()
            && playground.contrast.with(Option::is_none)
            && (!router.present.get() || router.picture.is_some())
            && !playground.lab.get().takes_system()
    })
}

/// Moves the element to its place, and returns its top left corner in stage units.
fn place(playground: Playground, framing: Framing, element: NodeRef<Div>, corner: Option<Point>) -> Option<Point> {
    let element = element.get()?;
    let viewport = framing.element.get()?;
    let window = measure::client_box(&viewport);

    let size = playground.stage.with_untracked(Stage::size);
    let top_left = measure::stage_spot(&viewport, size, window.x, window.y);
    let diagonal = measure::stage_spot(&viewport, size, window.right(), window.bottom()) - top_left;
    let bounds = Rect::new(top_left.x, top_left.y, diagonal.x, diagonal.y);
    let px_per_unit = window.width / bounds.width;
    let own_size = || {
        let own = measure::client_box(&element);
        Size::new(own.width / px_per_unit, own.height / px_per_unit)
    };

    let Size { width, height } = own_size();
    let shown = corner.map(|Point { x, y }| Rect::new(x, y, width, height));
    let can_stay = |rect| playground.query(|player| Surroundings::new(player, bounds).is_some_and(|it| it.keeps(rect)));
    let rect = match shown {
        Some(shown) if can_stay(shown) => shown,
        _ => {
            let try_shape = |shape: &'static str| -> Option<(&str, Place)> {
                element.set_attribute("data-shape", shape).ok()?;
                let size = own_size();
                Some((shape, playground.query(|player| Surroundings::new(player, bounds)?.find_place(size, corner))?))
            };
            let (shape, best) =
                SHAPES.into_iter().filter_map(try_shape).min_by(|a, b| a.1.cost.total_cmp(&b.1.cost))?;
            element.set_attribute("data-shape", shape).ok()?;
            best.rect
        }
    };

    let corner = Point::new(rect.x, rect.y);
    measure::move_to(&element, Point::new(window.x, window.y) + (corner - top_left) * px_per_unit, window);
    Some(corner)
}
