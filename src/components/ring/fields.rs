//! The sliders for the number of virtual nodes, and the fields beside the ring's pane.

use leptos::prelude::*;
use player::ring::RingEvent;

use crate::reactive::Memo;

use super::super::panel::use_panel;
use super::lookup::Lookup;
use super::use_ring;

/// The fields above or below the pane. On a phone the table is long, and what becomes of a key is to be seen at once.
#[component]
pub fn RingFields(above: bool) -> impl IntoView {
    let narrow = use_panel().narrow;
    view! {
        {(!above).then(|| slider("vnodes", "Virtual nodes per weight", |max| (1..=max).collect()))}
        {move || (narrow.get() == above).then(|| view! { <Lookup /> })}
    }
    .into_any()
}

/// The slider below the stage. It is short, so it has finer steps where they make the most difference.
#[component]
pub fn VnodeSlider() -> impl IntoView {
    const STOPS: [u32; 14] = [1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 100, 150];
    slider("ring-vnodes", "Virtual nodes", |max| STOPS.into_iter().filter(|stop| *stop < max).chain([max]).collect())
}

/// A slider that previews a number of virtual nodes, and requests it when released. `stops` lists its values up to a maximum.
fn slider(class: &'static str, label: &'static str, stops: fn(u32) -> Vec<u32>) -> AnyView {
    let state = use_ring();
    let stops = Memo::new(move |_| match state.ring.get() {
        Some(ring) if !ring.planned().tokens.is_empty() => stops(ring.vnodes_max),
        _ => Vec::new(),
    });
    let current = Memo::new(move |_| state.ring.get().map_or(1, |ring| ring.planned().membership.vnodes));
    let trial = Memo::new(move |_| state.playground.ring_input.with(|input| input.trial_vnodes));
    let shown = move || trial.get().unwrap_or_else(|| current.get());
    let thumb = move || stops.with(|stops| stops.partition_point(|stop| *stop <= shown())).to_string();
    let read = move |event: &leptos::ev::Event| {
        let index = event_target_value(event).parse::<usize>().ok()?.checked_sub(1)?;
        stops.with_untracked(|stops| stops.get(index).copied())
    };
    let apply = move |event| state.send(read(&event).map_or(RingEvent::TryVnodes(None), RingEvent::SetVnodes));
    // A thumb that returns to its start fires no change event.
    let preview =
        move |event| state.send(RingEvent::TryVnodes(read(&event).filter(|vnodes| *vnodes != current.get_untracked())));
    let slider = move || {
        let count = stops.with(Vec::len);
        (count > 0).then(|| {
            view! {
                <label class=class>
                    <span>{label}</span>
                    <input
                        type="range"
                        min="1"
                        max=count
                        prop:value=thumb
                        aria-valuetext=shown
                        on:input=preview
                        on:change=apply
                        on:blur=move |_| if trial.get_untracked().is_some() { state.send(RingEvent::TryVnodes(None)) }
                    />
                    <b aria-hidden="true">{shown}</b>
                </label>
            }
        })
    };
    slider.into_any()
}
