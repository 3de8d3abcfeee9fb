//! What is done to the ring beside dragging: add a server, move a virtual node by keys and buttons.

use lab::command::NamedOp;
use leptos::prelude::*;
use view::lens::ring::position_percent;

use crate::playground::{Event, use_playground};
use crate::reactive::{Memo, StoredValue};

use super::use_ring;

/// Adds a server to the ring.
#[component]
pub fn AddServer() -> impl IntoView {
    let playground = use_playground();
    view! {
        <button data-control="add-server" aria-label="Add a server" on:click=move |_| playground.send(Event::AddServer)>
            <span>"Add"<span class="ring-wide">" a server"</span></span>
        </button>
    }
    .into_any()
}

/// The actions of the selected virtual node.
#[component]
pub fn SelectedToken() -> impl IntoView {
    let state = use_ring();
    // A drag needs no buttons.
    let held = Memo::new(move |_| state.hand.with(|hand| hand.as_ref().is_some_and(|hand| !hand.gripped)));
    let name = move || {
        state.hand.with(|hand| {
            hand.as_ref().map(|hand| format!("{}#{} at {}", hand.server, hand.index, position_percent(hand.position)))
        })
    };
    let moved = Memo::new(move |_| state.hand.with(|hand| hand.as_ref().is_some_and(super::Hand::moved)));
    let buttons = move || {
        view! {
            <div class="selection docked ring-held" role="group" aria-label="Virtual node">
                <b>{name}</b>
                <button aria-label="Move counterclockwise" on:click=move |_| state.nudge(false)>"↺"</button>
                <button aria-label="Move clockwise" on:click=move |_| state.nudge(true)>"↻"</button>
                <button class="primary" disabled=move || !moved.get() on:click=move |_| state.let_go()>"Move here"</button>
                <button on:click=move |_| state.cancel()>"Cancel"</button>
            </div>
        }
        .into_any()
    };
    move || (held.get() && state.shown.get()).then(buttons)
}

/// A server's weight in the newest ring, if it is a member.
fn member_weight(id: StoredValue<String>) -> Memo<Option<u32>> {
    let state = use_ring();
    Memo::new(move |_| {
        let ring = state.ring.get()?;
        let place = ring.newest().member(&id.get_value())?;
        Some(ring.newest().membership.servers[place].1)
    })
}

/// Removes a server from the ring, or adds it.
#[component]
pub fn RingMembership(id: String) -> impl IntoView {
    let (state, id) = (use_ring(), StoredValue::new(id));
    let weight = member_weight(id);
    let toggle = move |_| {
        let op = if weight.get_untracked().is_some() { "remove-server" } else { "add-server" };
        state.ask(NamedOp::new(op).text(&id.get_value()));
    };
    view! { <button on:click=toggle>{move || if weight.get().is_some() { "Remove from ring" } else { "Add to ring" }}</button> }
}

/// Changes a member's weight.
#[component]
pub fn RingWeight(id: String) -> impl IntoView {
    let (state, id) = (use_ring(), StoredValue::new(id));
    let weight = member_weight(id);
    let set = move |weight: u32| state.ask(NamedOp::new("weight").text(&id.get_value()).number(weight.into()));
    move || {
        let weight = weight.get()?;
        let (is_lightest, is_heaviest) = (weight <= 1, weight >= state.ring.get_untracked()?.weight_max);
        Some(view! {
            <span class="weight" role="group" aria-label="Weight">
                <button aria-label="Decrease weight" disabled=is_lightest on:click=move |_| set(weight - 1)>"−"</button>
                <span>"weight " {weight}</span>
                <button aria-label="Increase weight" disabled=is_heaviest on:click=move |_| set(weight + 1)>"+"</button>
            </span>
        })
    }
}
