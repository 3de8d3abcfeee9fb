//! Shows charts, lanes and graphs as SVG at the available width. Screen readers get their data as text, and their actions as
//! buttons.

use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::html::Div;
use leptos::prelude::*;
use render::diagrams::pane::{BlockDrawing, Draw, Part, TimeAxis};
use render::output::svg::markup;
use view::pane::{Block, Item, ItemButton, time};

use crate::platform::{events, focus, measure};
use crate::playground::{Event, use_playground};
use crate::reactive::{Effect, Memo, RwSignal};

use super::each;
use super::item::{Acts, perform, point, standing};

/// How wide a drawing is before its box is known, in pixels.
const WIDTH: f64 = 320.0;

/// A drawing may be this much wider than its box before it scrolls, in pixels. It is less than a lens's padding on both sides.
const OVERHANG_MAX: f64 = 28.0;

/// A block that is drawn.
#[component]
pub fn DrawingView(pane: &'static str, block: Memo<Option<Block>>) -> impl IntoView {
    let frame = NodeRef::<Div>::new();
    let room = RwSignal::new(WIDTH);
    Effect::new(move |_| {
        if let Some(element) = frame.get() {
            let measured = element.clone();
            let measure = move || {
                let width = f64::from(measured.client_width());
                if width > 0.0 && room.get_untracked() != width {
                    room.set(width);
                }
            };
            events::on_resize(&element, measure).keep();
        }
    });
    let playground = use_playground();
    // Whoever leads the present moment to another one sees the same times as before until something else happens: what a lab
    // shows often ends with that moment.
    let led = RwSignal::new(None::<(Block, u64)>);
    let shown = Memo::new(move |_| {
        let now = || playground.revision.get();
        led.with(|led| led.as_ref().filter(|(_, revision)| *revision == now()).map(|(block, _)| block.clone()))
            .or_else(|| block.get())
    });
    let drawing: Memo<BlockDrawing> =
        Memo::new(move |_| shown.with(|block| block.as_ref().map(|block| block.draw(room.get()))).unwrap_or_default());
    let times = Memo::new(move |_| drawing.with(|drawing| drawing.times));
    let lead = move |time_us: u64| {
        let before = shown.get_untracked();
        playground.send(Event::Seek(time_us));
        led.set(before.map(|block| (block.at(time_us), playground.revision.get_untracked())));
    };
    let pull = move |event: &PointerEvent| {
        if let (Some(times), Some(frame)) = (times.get_untracked(), frame.get_untracked()) {
            lead(times.at(measure::element_spot(&frame, f64::from(event.client_x()), 0.0).x));
        }
    };
    let steps = move |event: KeyboardEvent| {
        let Some(TimeAxis { from, until, now, .. }) = times.get_untracked() else { return };
        let step = ((until - from) / 100).max(1);
        lead(match event.key().as_str() {
            "ArrowRight" | "ArrowUp" => (now + step).min(until),
            "ArrowLeft" | "ArrowDown" => now.saturating_sub(step).max(from),
            "PageUp" => (now + 10 * step).min(until),
            "PageDown" => now.saturating_sub(10 * step).max(from),
            "Home" => from,
            "End" => until,
            _ => return,
        });
        event.prevent_default();
    };
    let has_times = Memo::new(move |_| times.with(Option::is_some));
    let moment = move || {
        let side = move |side: fn(&TimeAxis) -> f64| move || times.with(|times| times.as_ref().map(side));
        let when = move |when: fn(&TimeAxis) -> u64| move || times.with(|times| times.as_ref().map(when));
        has_times.get().then(|| {
            view! {
                <rect
                    class="brush"
                    role="slider"
                    tabindex="0"
                    aria-label="Moment"
                    aria-valuemin=when(|times| times.from)
                    aria-valuemax=when(|times| times.until)
                    aria-valuenow=when(|times| times.now)
                    aria-valuetext=move || times.with(|times| times.map(|times| time(times.now)))
                    x=side(|times| times.area[0])
                    y=side(|times| times.area[1])
                    width=side(|times| times.area[2] - times.area[0])
                    height=side(|times| times.area[3] - times.area[1])
                    on:pointerdown=move |event| {
                        events::capture_pointer(&event);
                        pull(&event);
                    }
                    on:pointermove=move |event| if event.buttons() != 0 { pull(&event) }
                    on:keydown=steps
                ></rect>
            }
            .into_any()
        })
    };
    let spoken = Memo::new(move |_| block.with(|block| block.as_ref().map(Block::spoken)).unwrap_or_default());
    let size = Memo::new(move |_| drawing.with(|drawing| (drawing.width.ceil(), drawing.height.ceil())));
    let parts = Memo::new(move |_| {
        drawing.with(|drawing| drawing.parts.iter().map(|part| (part.key.clone(), part.clone())).collect::<Vec<_>>())
    });
    // A mark has room for one act, and what nobody can point at for none; what else a lab offers stands below.
    let more = Memo::new(move |_| {
        let further = |part: &Part| {
            let item = part.item.as_ref().filter(|item| item.full.is_none())?;
            let title = |act: &ItemButton| ItemButton {
                title: format!("{}: {}", item.text, act.title),
                action: act.action.clone(),
            };
            Some(item.acts.iter().skip(usize::from(part.has_room())).map(title).collect::<Vec<_>>())
        };
        drawing.with(|drawing| drawing.parts.iter().filter_map(further).flatten().collect::<Vec<_>>())
    });
    // One part is reached by Tab, the others from there by arrow keys: the one used last, or the rightmost that can be
    // read, which along an axis of time is the newest, or else the first.
    let used = RwSignal::new(None::<String>);
    let reads = |part: &Part| part.item.as_ref().is_some_and(|item| item.full.is_some());
    let can = move |part: &Part| reads(part) || part.item.as_ref().is_some_and(|item| !item.buttons().is_empty());
    let stop = Memo::new(move |_| {
        drawing.with(|drawing| {
            let parts = || drawing.parts.iter().filter(|part| can(part));
            let last = used.with(|used| parts().find(|part| used.as_ref() == Some(&part.key)));
            let newest = || parts().filter(|part| reads(part)).max_by(|a, b| a.area.x.total_cmp(&b.area.x));
            last.or_else(newest).or_else(|| parts().next()).map(|part| part.key.clone())
        })
    });
    // What it says in full, and all that can be done with it.
    let read = Memo::new(move |_| {
        let key = stop.get()?;
        drawing.with(|drawing| drawing.parts.iter().find(|part| part.key == key && reads(part))?.item.clone())
    });
    let is_read = Memo::new(move |_| read.with(Option::is_some));
    let about = move || {
        is_read.get().then(|| {
            let said = move || read.with(|item| item.as_ref().map(Item::spoken));
            let acts =
                Memo::new(move |_| read.with(|item| item.as_ref().map(|item| item.acts.clone())).unwrap_or_default());
            view! { <div class="pane-about"><p>{said}</p><Acts pane=pane acts=acts /></div> }
        })
    };
    let caption = Memo::new(move |_| {
        block.with(|block| block.as_ref().map(|block| block.caption().to_owned())).unwrap_or_default()
    });
    // A drawing that is much wider than its box scrolls, also by keyboard.
    let scrolls = move || size.get().0 > room.get() + OVERHANG_MAX;
    let overhangs = move || size.get().0 > room.get() + 1.0 && !scrolls();
    view! {
        <p class="unseen">{move || spoken.get()}</p>
        <div class="pane-drawing" class:overhangs=overhangs node_ref=frame tabindex=move || scrolls().then_some("0")>
            <svg
                role="group"
                aria-label=move || caption.with(|caption| if caption.is_empty() { "Drawing".to_owned() } else { caption.clone() })
                on:keydown=move |event| focus::rove(&event)
                width=move || size.get().0
                height=move || size.get().1
                viewBox=move || format!("0 0 {} {}", size.get().0, size.get().1)
            >
                {moment}
                {each(parts, move |part| view! { <PartView pane=pane part=part used=used stop=stop /> }.into_any())}
            </svg>
        </div>
        {about}
        <div class="pane-acts"><Acts pane=pane acts=more /></div>
    }
    .into_any()
}

#[component]
fn PartView(
    pane: &'static str,
    part: Memo<Option<Part>>,
    used: RwSignal<Option<String>>,
    stop: Memo<Option<String>>,
) -> impl IntoView {
    let playground = use_playground();
    let elements = move || part.with(|part| part.as_ref().map(|part| markup(part.figures()))).unwrap_or_default();
    let item = Memo::new(move |_| part.with(|part| part.as_ref().and_then(|part| part.item.clone())));
    let area = Memo::new(move |_| part.with(|part| part.as_ref().map(|part| part.area)).unwrap_or_default());
    let (picked, lit) = standing(item);
    let act = Memo::new(move |_| item.with(|item| item.as_ref().and_then(|item| item.buttons().into_iter().next())));
    let said = Memo::new(move |_| item.with(|item| item.as_ref().map(Item::spoken)).unwrap_or_default());
    let key = Memo::new(move |_| part.with(|part| part.as_ref().map(|part| part.key.clone())));
    let is_stop = Memo::new(move |_| stop.with(|stop| stop.is_some() && key.with(|key| key == stop)));
    // What has more to say is read before anything is done with it.
    let reads = Memo::new(move |_| item.with(|item| item.as_ref().is_some_and(|item| item.full.is_some())));
    let enter = move || {
        point(playground, item, true);
        if reads.get_untracked() {
            used.set(key.get_untracked());
        }
    };
    let go = move || {
        used.set(key.get_untracked());
        if let Some(act) = act.get_untracked().filter(|_| !reads.get_untracked()) {
            perform(playground, pane, &act.action);
        }
    };
    let has_spot =
        Memo::new(move |_| part.with(|part| part.as_ref().is_some_and(|it| it.item.is_some() && it.has_room())));
    let can = Memo::new(move |_| reads.get() || act.with(Option::is_some));
    let name = move || match act.with(|act| act.as_ref().filter(|_| !reads.get()).map(|act| act.title.clone())) {
        Some(title) => format!("{}: {title}", said.get()),
        None => said.get(),
    };
    let press = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            go();
        }
    };
    let rect = move || {
        view! {
            <rect
                class="reach"
                rx="6"
                x=move || area.get().x
                y=move || area.get().y
                width=move || area.get().width
                height=move || area.get().height
            ></rect>
        }
    };
    let over = move || {
        has_spot.get().then(|| {
            if can.get() {
                view! {
                    <g
                        class="spot"
                        class:picked=move || picked.get() || (reads.get() && is_stop.get())
                        class:lit=move || lit.get()
                        role="button"
                        data-rove=""
                        tabindex=move || if is_stop.get() { "0" } else { "-1" }
                        aria-label=name
                        aria-pressed=move || (picked.get() || (reads.get() && is_stop.get())).to_string()
                        on:click=move |_| go()
                        on:keydown=press
                        on:pointerenter=move |_| enter()
                        on:pointerleave=move |_| point(playground, item, false)
                        on:focus=move |_| {
                            used.set(key.get_untracked());
                            enter();
                        }
                        on:blur=move |_| point(playground, item, false)
                    >
                        {rect()}
                    </g>
                }
                .into_any()
            } else {
                view! {
                    <g
                        class="spot"
                        class:lit=move || lit.get()
                        aria-hidden="true"
                        on:pointerenter=move |_| point(playground, item, true)
                        on:pointerleave=move |_| point(playground, item, false)
                    >
                        <title>{move || said.get()}</title>
                        {rect()}
                    </g>
                }
                .into_any()
            }
        })
    };
    view! {
        <g aria-hidden="true" class:picked=move || picked.get() class:lit=move || lit.get() inner_html=elements></g>
        {over}
    }
    .into_any()
}
