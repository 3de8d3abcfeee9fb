//! What is done to the ring beside dragging: add a server, move a virtual node by keys and buttons.

use lab::command::NamedOp;
use leptos::prelude::*;
use view::lens::ring::position_percent;

use crate::reactive::{Memo, StoredValue};

use super::super::icons::{Glyph, Icon};
use super::use_ring;

/// What can be done to the ring.
#[component]
pub fn RingBar() -> impl IntoView {
    let state = use_ring();
    view! {
        <button data-control="add-server" aria-label="Add a server" on:click=move |_| state.add_server()>
            <span aria-hidden="true">"+ "</span>
            <span>"Add"<span class="ring-wide">" a server"</span></span>
        </button>
        <Held />
    }
    .into_any()
}

/// The virtual node in somebody's hand, with buttons.
#[component]
fn Held() -> impl IntoView {
    let state = use_ring();
    // Not below a pointer: it would only be in the way, and on a phone push the ring away from the finger.
    let held = Memo::new(move |_| state.hand.with(|hand| hand.as_ref().is_some_and(|hand| !hand.gripped)));
    let name = move || {
        state.hand.with(|hand| {
            hand.as_ref().map(|hand| format!("{}#{} at {}", hand.server, hand.index, position_percent(hand.position)))
        })
    };
    let moved = Memo::new(move |_| state.hand.with(|hand| hand.as_ref().is_some_and(super::Hand::moved)));
    let buttons = move || {
        view! {
            <div class="ring-held" role="group" aria-label="Virtual node">
                <b>{name}</b>
                <button class="square" aria-label="Move counterclockwise" on:click=move |_| state.nudge(false)>"↺"</button>
                <button class="square" aria-label="Move clockwise" on:click=move |_| state.nudge(true)>"↻"</button>
                <button class="primary" disabled=move || !moved.get() on:click=move |_| state.let_go()>"Move here"</button>
                <button on:click=move |_| state.cancel()>"Cancel"</button>
            </div>
        }
        .into_any()
    };
    move || (held.get() && state.shown.get()).then(buttons)
}

/// What can be done to a server as a member of the ring.
#[component]
pub fn RingTools(id: String) -> impl IntoView {
    let state = use_ring();
    let weight = {
        let id = id.clone();
        Memo::new(move |_| {
            state.ring.with(|ring| {
                let ring = ring.as_ref()?;
                let server = ring.server(&id)?;
                Some(
                    ring.newest()
                        .member(&id)
                        .map(|place| ring.newest().of.servers[place].1)
                        .filter(|_| server.weight.is_some() || server.next_weight.is_some()),
                )
            })
        })
    };
    let id = StoredValue::new(id);
    let tools = move |weight: Option<u32>| {
        let id = id.get_value();
        match weight {
            None => {
                let add = NamedOp::new("add-server").text(&id);
                view! { <button on:click=move |_| state.ask(add.clone())>"Add to ring"</button> }.into_any()
            }
            Some(weight) => {
                let set = |weight: u32| NamedOp::new("weight").text(&id).number(weight.into());
                let (less, more) = (set(weight.saturating_sub(1)), set(weight + 1));
                let off = NamedOp::new("remove-server").text(&id);
                let most = state.ring.with_untracked(|ring| ring.as_ref().map_or(1, |ring| ring.weight_max));
                let lightest = weight <= 1;
                let heaviest = weight >= most;
                view! {
                    <span class="weight" role="group" aria-label="Weight">
                        <button aria-label="Decrease weight" disabled=lightest on:click=move |_| state.ask(less.clone())>"−"</button>
                        <span>"weight " {weight}</span>
                        <button aria-label="Increase weight" disabled=heaviest on:click=move |_| state.ask(more.clone())>"+"</button>
                    </span>
                    <button on:click=move |_| state.ask(off.clone())>
                        <Glyph icon=Icon::Trash />
                        <span>"Remove from ring"</span>
                    </button>
                }
                .into_any()
            }
        }
    };
    move || weight.get().map(tools)
}
