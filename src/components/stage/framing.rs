//! The window onto the picture: it measures the room, scrolls a picture that is taller, and frames what a tour's step is about.

use leptos::html::Div;
use leptos::prelude::*;
use render::{Layout, Rect, Viewport};
use view::Stage;
use view::geometry::{Point, Size};
use view::zoom::Zoom;

use crate::app::tour::Tours;
use crate::app::{use_app, use_router};
use crate::components::icons::{Glyph, Icon};
use crate::platform::{events, measure};
use crate::playground::{Event, Playground};
use crate::reactive::{Effect, Memo, RwSignal, StoredValue};

/// The space around the nodes that a step zooms to, in stage units.
const ZOOM_MARGIN: f64 = 36.0;
/// An overflow of up to this many pixels does not count.
const SCROLL_SLACK: f64 = 4.0;
/// The share of the window that the button scrolls by.
const SCROLL_STEP: f64 = 0.8;

/// A handle to one stage's window.
#[derive(Clone, Copy)]
pub struct Framing {
    pub element: NodeRef<Div>,
    /// The picture's height in pixels, while it is taller than the window.
    pub scroll_height: Memo<Option<f64>>,
    /// The window's height, in pixels.
    pub height: RwSignal<f64>,
    pub scroll_top: RwSignal<f64>,
}

impl Framing {
    pub fn new(playground: Playground) -> Self {
        let element = NodeRef::<Div>::new();
        let height = RwSignal::new(f64::from(u16::MAX));
        // A picture's layout does not depend on the window, and it never scrolls.
        let is_picture = use_router().picture.is_some();
        let opening_size = use_app().opening_size.try_update_value(Option::take).flatten();
        let first_room = StoredValue::new(None);
        Effect::new(move |_| {
            if let Some(element) = element.get()
                && !is_picture
            {
                let measured = element.clone();
                let measure = move || {
                    if let Some(viewport) = measure::viewport(&measured) {
                        // The layout of the home page's animation stays until the room changes.
                        let is_same_room =
                            first_room.try_update_value(|it| *it.get_or_insert(viewport)) == Some(viewport);
                        let shown = match opening_size {
                            Some(size) if is_same_room => Viewport::figure(size.width, size.height),
                            _ => viewport,
                        };
                        playground.send(Event::SetViewport(shown));
                        height.set(viewport.height);
                    }
                };
                measure();
                events::on_resize(&element, measure).keep();
            }
        });
        let scroll_height = Memo::new(move |_| {
            playground
                .with_layout(|_, layout| layout.height_px().round())
                .filter(|&px| px > height.get() + SCROLL_SLACK)
        });
        Self { element, scroll_height, height, scroll_top: RwSignal::new(0.0) }
    }

    pub fn scrolled(self) {
        self.scroll_top.set(self.element.get_untracked().map_or(0.0, |element| element.scroll_top().into()));
    }

    /// A button that says that the picture goes on, and scrolls to the rest.
    pub fn more_button(self) -> AnyView {
        let is_at_end = move || {
            self.scroll_height.get().is_some_and(|px| self.scroll_top.get() + self.height.get() > px - SCROLL_SLACK)
        };
        let scroll = move |_| {
            let further = self.scroll_top.get_untracked() + SCROLL_STEP * self.height.get_untracked();
            self.scroll_to(if untrack(is_at_end) { 0.0 } else { further });
        };
        let label = move || if is_at_end() { "Scroll the picture up" } else { "Scroll the picture down" };
        let button = move || view! { <button class="scroll-on" class:back=is_at_end aria-label=label on:click=scroll><Glyph icon=Icon::Down /></button> };
        (move || self.scroll_height.get().map(|_| button())).into_any()
    }

    fn scroll_to(self, top: f64) {
        if let Some(element) = self.element.get_untracked() {
            element.set_scroll_top(top as i32);
        }
    }

    /// Zooms to a step's nodes, and scrolls to the callout's target when a step has played.
    pub fn follow_tour(self, playground: Playground) {
        let tours = expect_context::<Tours>();
        let zoom = Memo::new(move |_| {
            let nodes =
                tours.step.with(|step| step.as_ref().map(|step| step.zoom.clone())).filter(|it| !it.is_empty())?;
            playground.with_layout(|stage, layout| zoom_to(&nodes, stage, layout)).flatten()
        });
        Effect::new(move |_| playground.send(Event::SetZoom(zoom.get().unwrap_or_default())));
        on_cleanup(move || playground.send(Event::SetZoom(Zoom::default())));

        let target_px = Memo::new(move |_| {
            if self.scroll_height.get().is_none() || !tours.is_running() || playground.playing.get() {
                return None;
            }
            let center = |stage: &Stage, layout: &Layout| {
                let scene = stage.scene.as_ref()?;
                Some(layout.target_box(stage, scene, scene.callout.as_ref()?.target).center().y * layout.scale)
            };
            playground.with_layout(center).flatten()
        });
        Effect::new(move |_| {
            if let Some(px) = target_px.get() {
                self.scroll_to(px - self.height.get_untracked() / 2.0);
            }
        });
    }
}

/// Frames some nodes.
fn zoom_to(nodes: &[String], stage: &Stage, layout: &Layout) -> Option<Zoom> {
    let indices = (0..stage.nodes.len()).filter(|&index| nodes.contains(&stage.nodes[index].id));
    let areas = indices.map(|index| layout.extent(index));
    let area: Rect = areas.reduce(|all, area| all.union(&area))?.grown(ZOOM_MARGIN);
    let (Size { width, height }, Point { x, y }) = (stage.size(), area.center());
    Some(Zoom::framing(Point::new(x / width, y / height), Size::new(area.width / width, area.height / height)))
}
