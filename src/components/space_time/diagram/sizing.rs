//! Measures a view of the diagram.

use leptos::html::Div;
use leptos::prelude::*;
use view::geometry::Size;

use super::DiagramView;
use crate::app::{Router, use_router};
use crate::platform::{events, measure};
use crate::reactive::{Effect, RwSignal};

impl DiagramView {
    /// Keeps `size` up to date, and opens the window once it is known.
    pub(super) fn track_size(self) {
        let router = use_router();
        let resize = move || {
            let Some(size) = self.measure(self.area, router) else { return };
            let is_first = self.size.get_untracked() == Size::new(0.0, 0.0);
            self.size.set(size);
            if is_first { self.open() } else { self.catch_up() }
        };
        Effect::new(move |_| {
            if let Some(area) = self.area.get() {
                events::on_resize(&area, resize).keep();
            }
        });
    }

    /// The size of the element that a diagram on the stage shares with the panel below it.
    pub(super) fn track_room(self, body: NodeRef<Div>) -> RwSignal<Size> {
        let (router, room) = (use_router(), RwSignal::new(Size::default()));
        let resize = move || room.set(self.measure(body, router).unwrap_or_default());
        Effect::new(move |_| {
            if let Some(body) = body.get()
                && !self.in_panel
            {
                resize();
                events::on_resize(&body, resize).keep();
            }
        });
        room
    }

    /// Updates `scale`, and returns an element's size in the diagram's units.
    fn measure(self, element: NodeRef<Div>, router: Router) -> Option<Size> {
        let element = element.get_untracked()?;
        if let Some(Size { width, .. }) = router.picture {
            let scale = (f64::from(element.client_width()) / width).max(0.01);
            self.scale.set(scale);
            return Some(Size::new(width, (measure::client_box(&element).height / scale).round()));
        }

        let scale = if router.present.get_untracked() && !self.in_panel { measure::slide_scale() } else { 1.0 };
        self.scale.set(scale);
        Some(Size::new(f64::from(element.client_width()) / scale, f64::from(element.client_height()) / scale))
    }
}
