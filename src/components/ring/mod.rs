//! The hash ring on the stage. These components draw the player's views, and forward [`RingEvent`]s to it.

pub mod bar;
mod controls;
pub mod fields;
mod layer;
pub mod lookup;
mod lookup_field;

use std::sync::Arc;

use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use player::ring::{Hold, RingEvent};
use view::Picture;
use view::lens::Ring;
use view::lens::ring::Query;

use super::lazy::lazy;
use crate::loader::split_point;
use crate::playground::{Event, Playground};
use crate::reactive::{Memo, StoredValue};

/// A view that only the labs with a ring need. It is in the chunk of their family.
#[derive(Clone, Copy)]
pub enum RingView {
    Layer,
    Controls,
    VnodeSlider,
    LookupField,
    SelectedToken,
    Membership(StoredValue<String>),
    Weight(StoredValue<String>),
}

split_point!(partitioning: fn ring_view() -> fn(RingView) -> AnyView = |ring_view| match ring_view {
    RingView::Layer => view! { <layer::RingLayer /> }.into_any(),
    RingView::Controls => view! { <controls::RingControls /> }.into_any(),
    RingView::VnodeSlider => view! { <fields::VnodeSlider /> }.into_any(),
    RingView::LookupField => view! { <lookup_field::LookupField /> }.into_any(),
    RingView::SelectedToken => view! { <bar::SelectedToken /> }.into_any(),
    RingView::Membership(id) => view! { <bar::RingMembership id /> }.into_any(),
    RingView::Weight(id) => view! { <bar::RingWeight id /> }.into_any(),
});

impl RingView {
    pub fn show(self) -> AnyView {
        lazy(ring_view(), self)
    }
}

/// The views of one stage's ring. Copies share them.
#[derive(Clone, Copy)]
pub struct RingState {
    playground: Playground,
    /// The text in the lookup field.
    key: Memo<String>,
    held: Memo<Option<Hold>>,
    /// The ring, if the lab has one.
    pub ring: Memo<Option<Arc<Ring>>>,
    /// Whether the stage shows it.
    pub shown: Memo<bool>,
}

impl RingState {
    pub fn new(playground: Playground) -> Self {
        let key = Memo::new(move |_| playground.ring_input.with(|input| input.key.clone()));
        let held = Memo::new(move |_| playground.ring_input.with(|input| input.held.clone()));
        let ring = Memo::new(move |before: Option<&Option<Arc<Ring>>>| {
            playground.revision.track();
            let query = Query { known: before.cloned().flatten(), key: Some(key.get().trim().to_owned()) };
            playground.read(|session| session.ask(&query)).map(Arc::new)
        });
        let shown = Memo::new(move |_| playground.picture.get() == Picture::Ring && ring.with(Option::is_some));
        Self { playground, key, held, ring, shown }
    }

    fn send(self, event: RingEvent) {
        self.playground.send(Event::Ring(event));
    }

    /// Forwards a key that was pressed on a node, or else on the control for all virtual nodes. Returns whether the ring used it.
    pub fn forward_key(self, node: Option<&str>, event: &KeyboardEvent) -> bool {
        let Some(ring_event) = self.playground.ring_event_for_key(node, &event.key()) else { return false };
        self.send(ring_event);
        event.prevent_default();
        true
    }
}

/// The ring of the enclosing stage, from the context.
pub fn use_ring() -> RingState {
    expect_context::<RingState>()
}
