//! The time axis: who led, what was done and violated, where we are. One slider lies over it all; marks are buttons.

use leptos::ev;
use leptos::html::{Div, Input};
use leptos::prelude::*;
use render::layout::time_axis::{self as drawing, Bands, Flag, Sizes};
use session::Edit;
use view::geometry::Point;
use view::seconds;
use view::shapes::HUES;
use view::timeline::MarkKind;

use super::causes::CauseMarks;
use super::divergence::DivergenceMark;
use crate::platform::{events, focus, measure};
use crate::playground::{Event, use_playground};
use crate::reactive::{Effect, Memo, RwSignal, StoredValue};

use super::jumps::Jumper;
use super::{Axis, TRACK_Y};

/// The axis with its slider.
#[component]
pub fn AxisView(axis: Axis, jumper: Jumper) -> impl IntoView {
    let playground = use_playground();
    let (plot, slider) = (NodeRef::<Div>::new(), NodeRef::<Input>::new());
    Effect::new(move |_| {
        if let Some(plot) = plot.get() {
            let measured = plot.clone();
            events::on_resize(&plot, move || axis.width.set(f64::from(measured.client_width()))).keep();
        }
    });
    // The ends before the value, which they would otherwise cut off.
    Effect::new(move |_| {
        if let Some(slider) = slider.get() {
            let window = axis.window.get();
            slider.set_min(&window.from_us.to_string());
            slider.set_max(&window.to_us.to_string());
            slider.set_value(&playground.time_us.get().to_string());
        }
    });
    let sizes = Memo::new(move |_| axis.sizes());
    let input = move |event| {
        if let Ok(time_us) = event_target_value(&event).parse::<u64>() {
            playground.send(Event::SeekInSlices(time_us));
        }
    };
    let hover = move |event: ev::PointerEvent| {
        if event.pointer_type() == "mouse" && event.buttons() == 0 {
            let sizes = sizes.get_untracked();
            let Some(Point { x, y }) = measure::target_spot(&event) else { return };
            // The slider reaches half a thumb further than the plot on both sides.
            let x = x - THUMB / 2.0;
            let at_us = axis.window.get_untracked().time_us(x, sizes.width);
            let explored_us = playground.explored_us.get_untracked();
            let hint = axis.strip.with_untracked(|strip| drawing::describe(strip, at_us, y, explored_us, sizes));
            if axis.hint.with_untracked(|before| *before != hint) {
                axis.hint.set(hint);
            }
        }
    };
    let key = move |event: ev::KeyboardEvent| {
        if !(event.ctrl_key() || event.alt_key() || event.meta_key()) && jumper.key(&event.key()) {
            event.prevent_default();
        }
    };
    view! {
        <div class="axis">
            <div class="plot" node_ref=plot>
                <Picture axis sizes />
            </div>
            <input
                node_ref=slider
                type="range"
                aria-label="Time"
                step="1000"
                aria-valuetext=move || seconds(playground.time_us.get())
                on:input=input
                on:keydown=key
                on:pointerdown=move |_| axis.held.set(true)
                on:pointerup=move |_| axis.held.set(false)
                on:pointercancel=move |_| axis.held.set(false)
                on:lostpointercapture=move |_| axis.held.set(false)
                on:pointermove=hover
                on:pointerleave=move |_| axis.hint.set(None)
            />
            <div class="plot above">
                <Marks axis sizes jumper />
                <CauseMarks axis />
                {move || playground.divergence_us.get().map(|_| view! { <DivergenceMark axis /> })}
            </div>
        </div>
    }
    .into_any()
}

/// How wide the slider's thumb is, in pixels; the style sheet has it, too.
const THUMB: f64 = 16.0;

/// What lies under the slider: bands, times, what has been explored.
#[component]
fn Picture(axis: Axis, sizes: Memo<Sizes>) -> impl IntoView {
    let playground = use_playground();
    let bands = Memo::new(move |_| {
        let (window, sizes, explored_us) = (axis.window.get(), sizes.get(), playground.explored_us.get());
        axis.strip.with(|strip| drawing::bands(strip, window, explored_us, sizes))
    });
    let explored = Memo::new(move |_| {
        let width = sizes.get().width;
        drawing::tenth(axis.window.get().place(playground.explored_us.get(), width).clamp(0.0, width))
    });
    let path = move |class: String, look: fn(&Bands, usize) -> &str, hue: usize| {
        view! { <path class=class d=move || bands.with(|bands| look(bands, hue).to_owned())></path> }
    };
    let hues = 0..HUES as usize;
    let holders = hues.clone().map(|hue| path(format!("leads fill-hue-{hue}"), |bands, hue| &bands.holders[hue], hue));
    let contenders = hues.map(|hue| path(format!("stands fill-hue-{hue}"), |bands, hue| &bands.contenders[hue], hue));
    let labels = move || {
        let label = |label: drawing::Label| {
            view! { <text class=if label.on_hue { "band-label on-hue" } else { "band-label" } x=label.x y=label.y>{label.text}</text> }
        };
        bands.with(|bands| bands.labels.clone()).into_iter().map(label).collect_view()
    };
    let ticks = Memo::new(move |_| drawing::ticks(axis.window.get(), sizes.get()));
    let tick = move |(x, text): (f64, String)| {
        let sizes = sizes.get();
        let anchor = match x {
            x if x < 12.0 => "start",
            x if x > sizes.width - 20.0 => "end",
            _ => "middle",
        };
        view! {
            <text class="times" x=x y=sizes.ticks text-anchor=anchor>{text}</text>
        }
    };
    let elapsed = Memo::new(move |_| {
        let width = sizes.get().width;
        drawing::tenth(axis.window.get().place(playground.time_us.get(), width).clamp(0.0, width))
    });
    view! {
        <svg width="100%" height=move || sizes.get().height aria-hidden="true">
            <defs>
                <pattern id="stripes" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
                    <rect class="fill-panel" width="5" height="5"></rect>
                    <rect class="fill-mute" width="1.5" height="5"></rect>
                </pattern>
            </defs>
            <path class="track" d=move || format!("M0 {TRACK_Y}H{}", sizes.get().width)></path>
            <path class="track explored" d=move || format!("M0 {TRACK_Y}H{}", explored.get())></path>
            <path class="track elapsed" d=move || format!("M0 {TRACK_Y}H{}", elapsed.get())></path>
            <path class="many" d=move || bands.with(|bands| bands.merged.clone())></path>
            {holders.collect_view()}
            {contenders.collect_view()}
            {path("pauses".to_owned(), |bands, _| &bands.pauses, 0)}
            {labels}
            {move || ticks.get().into_iter().map(tick).collect_view()}
        </svg>
    }
    .into_any()
}

/// A mark under somebody's hand.
#[derive(Clone, Copy, PartialEq)]
struct Drag {
    index: usize,
    /// Where the pointer came down, and how far it has gone since, in pixels.
    from: f64,
    by: f64,
}

/// A pointer that moves less than this has clicked, in pixels.
const DRAG_SLACK: f64 = 4.0;

/// The marks: one stop for the keyboard; arrow keys go from one to the next.
#[component]
fn Marks(axis: Axis, sizes: Memo<Sizes>, jumper: Jumper) -> impl IntoView {
    let playground = use_playground();
    let flags = Memo::new(move |_| {
        let (window, sizes) = (axis.window.get(), sizes.get());
        axis.strip.with(|strip| drawing::flags(strip, window, sizes))
    });
    let group = NodeRef::<Div>::new();
    let active = RwSignal::new(0);
    let flag_at = move |index: usize| flags.with_untracked(|flags| flags.get(index).cloned());
    let tell = move |index: usize| axis.hint.set(flag_at(index).map(|flag| flag.text));
    let go = move |index: usize| {
        if let Some(flag) = flag_at(index) {
            jumper.go(flag.target);
        }
    };
    let key = move |event: ev::KeyboardEvent| {
        let now: usize = active.get_untracked();
        let last = flags.with_untracked(|flags| flags.len().saturating_sub(1));
        let next = match event.key().as_str() {
            "ArrowRight" => (now + 1).min(last),
            "ArrowLeft" => now.saturating_sub(1),
            "Home" => 0,
            "End" => last,
            "Enter" | " " => {
                event.prevent_default();
                return go(now);
            }
            _ => return,
        };
        event.prevent_default();
        active.set(next);
        if let Some(group) = group.get_untracked() {
            focus::within(&group, &format!("[data-place='{next}']"));
        }
    };
    // A command is dragged to another time by its mark; the click at the end means nothing then.
    let drag = RwSignal::new(None::<Drag>);
    let swallow = StoredValue::new(false);
    let shift = move |index: usize| drag.get().filter(|drag| drag.index == index).map_or(0.0, |drag| drag.by);
    let time_at = move |flag: &Flag, by: f64| {
        let at_us = axis.window.get_untracked().time_us(flag.x + by, axis.width.get_untracked());
        (at_us + 500) / 1_000 * 1_000
    };
    let grab = move |index: usize, event: &ev::PointerEvent| {
        swallow.set_value(false);
        if event.button() == 0 && flag_at(index).is_some_and(|flag| flag.kind != MarkKind::Violation) {
            // At once, for a quick hand has left the mark by its first move.
            events::capture_pointer(event);
            drag.set(Some(Drag { index, from: f64::from(event.client_x()), by: 0.0 }));
        }
    };
    let pull = move |event: &ev::PointerEvent| {
        let Some(now) = drag.get_untracked() else { return };
        let Some(flag) = flag_at(now.index) else { return };
        let by = (f64::from(event.client_x()) - now.from) / measure::target_zoom(event);
        if now.by == 0.0 && by.abs() < DRAG_SLACK {
            return;
        }
        if now.by == 0.0 {
            playground.send(Event::Pause);
            axis.held.set(true);
            swallow.set_value(true);
        }
        let by = by.clamp(-flag.x, axis.width.get_untracked() - flag.x);
        drag.set(Some(Drag { by, ..now }));
        axis.hint.set(Some(format!("{} → {}", flag.text, seconds(time_at(&flag, by)))));
    };
    let drop_it = move |keeps: bool| {
        let Some(Drag { index, by, .. }) = drag.get_untracked() else { return };
        drag.set(None);
        axis.held.set(false);
        axis.hint.set(None);
        if let Some(flag) = flag_at(index).filter(|_| keeps && by != 0.0) {
            playground.send(Event::Edit(Edit::MoveAll(flag.target.at_us, time_at(&flag, by))));
        }
    };
    let row = move |(index, flag): (usize, Flag)| {
        let marks = sizes.get().marks;
        let kind = kind_name(flag.kind);
        let class = if flag.planned { format!("mark {kind} planned") } else { format!("mark {kind}") };
        let shape = match flag.kind {
            MarkKind::Fault => "M1.5 -5.5L-3.5 1H-0.5L-1.5 5.5L3.5 -1H0.5z",
            MarkKind::Repair => "M-3.5 0L-1 2.8L3.5 -2.8",
            MarkKind::Request => "M-2 -3.5L3.5 0L-2 3.5z",
            MarkKind::Violation => "M0 -4.5V0.5M0 4.2V4.3",
        };
        let badge = if flag.kind == MarkKind::Violation {
            "M0 -11L11 0L0 11L-11 0z"
        } else {
            "M-9 0a9 9 0 1 0 18 0a9 9 0 1 0 -18 0"
        };
        // What can be read is part of the name, for whoever says it to reach it.
        let name = match &flag.word {
            Some(word) if !flag.text.contains(word.as_str()) => format!("{word}: {}", flag.text),
            _ => flag.text,
        };
        view! {
            <g
                class=class
                role="button"
                data-place=index
                tabindex=move || if active.get().min(flags.with(Vec::len).saturating_sub(1)) == index { "0" } else { "-1" }
                aria-label=name
                transform=move || format!("translate({} {marks})", flag.x + shift(index))
                on:click=move |_| {
                    if !swallow.get_value() {
                        go(index);
                    }
                }
                on:pointerdown=move |event| grab(index, &event)
                on:pointermove=move |event| pull(&event)
                on:pointerup=move |_| drop_it(true)
                on:pointercancel=move |_| drop_it(false)
                on:focus=move |_| {
                    active.set(index);
                    tell(index);
                }
                on:blur=move |_| axis.hint.set(None)
                on:pointerenter=move |_| tell(index)
                on:pointerleave=move |_| axis.hint.set(None)
            >
                <rect class="reach" x="-12" y="-12" width="24" height="24"></rect>
                <path class="badge" d=badge></path>
                <path class="glyph" d=shape></path>
                <text x="13" y="4">{flag.word}</text>
            </g>
        }
    };
    // Drawn apart, so that a button is no larger than what takes the pointer.
    let pole = move |flag: Flag| {
        let class = if flag.planned { "pole planned" } else { "pole" };
        let class = format!("{class} {}", kind_name(flag.kind));
        view! { <path class=class d=format!("M{} {}V{}", flag.x, sizes.get().marks + 8.0, TRACK_Y - 3.0)></path> }
    };
    view! {
        <div role="group" aria-label="Marks" node_ref=group on:keydown=key>
            <svg width="100%" height=move || sizes.get().height>
                {move || flags.get().into_iter().map(pole).collect_view()}
                {move || flags.get().into_iter().enumerate().map(row).collect_view()}
            </svg>
        </div>
    }
    .into_any()
}

const fn kind_name(kind: MarkKind) -> &'static str {
    match kind {
        MarkKind::Fault => "fault",
        MarkKind::Repair => "repair",
        MarkKind::Request => "request",
        MarkKind::Violation => "violation",
    }
}
