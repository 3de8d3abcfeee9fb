//! Feedback for the pointer: the stroke that it draws, and the messages that it selects or hovers over.

use std::fmt::Write as _;

use leptos::prelude::*;
use player::HoveredMessage;
use render::Rect;
use view::Stage;
use view::geometry::{Point, Size};

use super::Fit;
use super::gesture::Gestures;
use crate::playground::{Selection, use_playground};
use crate::reactive::Memo;

/// The stroke that is being drawn, labeled with its effect.
#[component]
pub fn Stroke() -> impl IntoView {
    let playground = use_playground();
    let gestures = expect_context::<Gestures>();
    let path = move || {
        gestures.stroke.with(|stroke| {
            let mut path = String::new();
            for (index, Point { x, y }) in stroke.iter().enumerate() {
                let _ = write!(path, "{}{x:.1} {y:.1}", if index == 0 { 'M' } else { 'L' });
            }
            path
        })
    };

    let effect = move || {
        let preview = gestures.cut_preview.get();
        match (preview.nodes.len(), preview.links.len()) {
            _ if preview.messages.len() == 1 => "lose 1 message".to_owned(),
            _ if preview.messages.len() > 1 => format!("lose {} messages", preview.messages.len()),
            (0, 0) => String::new(),
            (0, 1) => "cut 1 link".to_owned(),
            (0, links) => format!("cut {links} links"),
            (nodes @ 5.., _) => format!("split off {nodes} nodes"),
            (..) => playground.stage.with_untracked(|stage| {
                let names: Vec<_> = preview.nodes.iter().map(|&index| stage.card_name(index)).collect();
                format!("split off {}", names.join(", "))
            }),
        }
    };
    let end = move || gestures.stroke.with(|stroke| stroke.last().copied().unwrap_or_default());
    view! {
        <path class="stroke" class:loop=move || gestures.cut_preview.with(|preview| !preview.nodes.is_empty()) d=path></path>
        <text class="text-remark stroke-word" x=move || end().x + 14.0 y=move || end().y - 12.0>{effect}</text>
    }
    .into_any()
}

/// A ring around the selected message.
#[component]
pub fn Caught() -> impl IntoView {
    let playground = use_playground();
    let bounds = Memo::new(move |_| match playground.selected.get() {
        Some(Selection::Message(id)) => playground.message_bounds(&id),
        _ => None,
    });
    move || bounds.get().map(ring_around)
}

/// A ring around a message and its label.
fn ring_around(bounds: Rect) -> AnyView {
    let Rect { x, y, width, height } = bounds.grown(4.5);
    view! { <rect class="caught" x=x y=y width=width height=height rx=height / 2.0></rect> }.into_any()
}

/// The message under the pointer: which it is, and when it lands.
#[component]
pub fn Hover() -> impl IntoView {
    let playground = use_playground();
    let fit = expect_context::<Fit>();
    let hovered = move || {
        playground.hovered.get().map(|HoveredMessage { pointer: Point { x, y }, bounds, text }| {
            let text_scale = fit.text_scale();
            // The plate is above the pointer, and stays on the stage.
            let half = (3.8 * text.chars().count() as f64 + 10.0) * text_scale;
            let Size { width, .. } = playground.stage.with_untracked(Stage::size);
            let x = x.clamp(half.min(width / 2.0), (width - half).max(width / 2.0));
            let y = if y < 60.0 { y + 44.0 * text_scale } else { y - 26.0 };
            view! {
                {ring_around(bounds)}
                <rect class="hover-plate" x=x - half y=y - 16.0 * text_scale width=2.0 * half height=23.0 * text_scale rx="6"></rect>
                <text class="hover-words" x=x y=y text-anchor="middle">{text}</text>
            }
        })
    };
    view! { <g class="hover" aria-hidden="true">{hovered}</g> }.into_any()
}
