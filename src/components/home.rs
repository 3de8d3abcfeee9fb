//! The home page: what netsplit is, in a sentence, and below the live lab all labs there are.

use std::cell::Cell;

use leptos::html::{Canvas, Input};
use leptos::prelude::*;
use leptos::task::spawn_local;
use session::{LabListing, TourEntry};
use view::seconds;

use crate::app::{AppState, use_app, use_router};
use crate::components::list::For;
use crate::loader::codec::{self, codec};
use crate::platform::canvas::Painter;
use crate::platform::frame::FrameLoop;
use crate::platform::{events, hooks, media};
use crate::playground::use_playground;
use crate::reactive::{Effect, Memo, RwSignal, StoredValue};

use super::first_visit::was_opened;
use super::icons::{Glyph, Icon};
use super::play::PlayButtons;
use super::ways::{Headlines, Paths, Products};

/// So much is said of what happens, and of what is on its way.
const HEARD_MAX: usize = 60;

/// The slider of time grows by this, in µs.
const SLIDER_US: u64 = 2_000_000;

/// What netsplit is.
#[component]
pub fn Introduction() -> impl IntoView {
    view! {
        <section class="introduction" aria-label="Introduction">
            <p class="claim">
                <span>"Break a distributed system."</span>
                " "
                <span>"See why it broke."</span>
            </p>
            <p>
                "Real algorithms run here against a simulated cluster. Drag nodes, draw across links to cut them, drop a \
                 message, rewind, try again, and share what you found as a link."
            </p>
            <nav class="start-here" aria-label="Tours to start with">
                <h2>"Start here: three minutes each"</h2>
                {first_tours().map(|tour| view! { <TourLink tour=tour /> }).collect_view()}
            </nav>
        </section>
    }
    .into_any()
}

/// The first tour of each family.
fn first_tours() -> impl Iterator<Item = &'static TourEntry> {
    let catalog = catalog::catalog();
    let family = |tour: &TourEntry| catalog.find(tour.lab).map_or("", |lab| lab.card.family);
    let tours = catalog.tours;
    tours
        .iter()
        .enumerate()
        .filter(move |(place, tour)| !tours[..*place].iter().any(|other| family(other) == family(tour)))
        .map(|(_, tour)| tour)
}

/// A tour that begins with a click.
#[component]
fn TourLink(tour: &'static TourEntry) -> impl IntoView {
    let router = use_router();
    view! {
        <a
            href=format!("?tour={}", tour.id)
            on:click=move |event| {
                if events::is_plain_click(&event) {
                    event.prevent_default();
                    router.tours().choose(tour.id);
                }
            }
        >
            <Glyph icon=Icon::Play />
            {tour.title}
        </a>
    }
    .into_any()
}

/// Under the live lab: playing, any moment of it, what happened last, and the way to all the rest.
#[component]
pub fn HeroBar() -> impl IntoView {
    let (playground, router) = (use_playground(), use_router());
    let slider = NodeRef::<Input>::new();
    // The end before the value, which it would otherwise cut off.
    Effect::new(move |_| {
        if let Some(slider) = slider.get() {
            slider.set_max(&(playground.explored_us.get() / SLIDER_US * SLIDER_US + SLIDER_US).to_string());
            slider.set_value(&playground.time_us.get().to_string());
        }
    });
    let seek = move |event| {
        if let Ok(time_us) = event_target_value(&event).parse::<u64>() {
            playground.seek(time_us);
        }
    };
    let newest = move || playground.caption.get().map(|told| told.text);
    view! {
        <footer class="hero-bar">
            <div class="transport">
                <PlayButtons />
            </div>
            <input
                node_ref=slider
                type="range"
                aria-label="Time"
                step="1000"
                aria-valuetext=move || seconds(playground.time_us.get())
                on:input=seek
            />
            <p class="caption">{newest}</p>
            <a
                class="open-lab"
                title="The same run, with its timeline, checks and story"
                href=move || router.href(Some(playground.lab.get().id))
                on:click=move |event| {
                    if events::is_plain_click(&event) {
                        event.prevent_default();
                        router.enter_lab(playground.lab.get_untracked().id);
                    }
                }
            >
                "Open the lab"
            </a>
            <Heard />
        </footer>
    }
    .into_any()
}

/// What happens in the live lab, for those who hear the page: the newest sentences, and what is on its way.
#[component]
fn Heard() -> impl IntoView {
    let playground = use_playground();
    let item = |text: String| view! { <li>{text}</li> }.into_any();
    let told = move || {
        playground.log.with(|log| log.iter().rev().take(HEARD_MAX).map(|told| item(told.text.clone())).collect_view())
    };
    let flying = move || {
        playground.revision.track();
        playground.stage.with_untracked(|stage| {
            let name = |node: usize| &stage.nodes[node].id;
            let way =
                |message: &view::Message| format!("{} → {}, {}", name(message.from), name(message.to), message.kind);
            stage.messages.iter().take(HEARD_MAX).map(|message| item(way(message))).collect_view()
        })
    };
    view! {
        <div class="unseen">
            <div role="log" aria-label="What happened">
                <ul>{told}</ul>
            </div>
            <ul aria-label="Messages in flight">{flying}</ul>
        </div>
    }
    .into_any()
}

/// All labs, as cards, by what their families are good for, and a search.
#[component]
pub fn Catalog() -> impl IntoView {
    let wanted = RwSignal::new(String::new());
    let found = Memo::new(move |_| {
        wanted.with(|query| catalog::matching_labs(query)).iter().map(|lab| lab.card.id).collect::<Vec<_>>()
    });
    let said = move || match found.with(Vec::len) {
        0 => "No matching labs.".to_owned(),
        1 => "1 lab".to_owned(),
        count => format!("{count} labs"),
    };
    let is_searching = move || wanted.with(|wanted| !wanted.trim().is_empty());
    let suggestion = move |words: &'static str| {
        view! {
            <button class="quiet" on:click=move |_| wanted.set(words.to_owned())>{words}</button>
        }
    };
    view! {
        <section class="catalogue" aria-label="Labs">
            <div class="catalogue-head">
                <h2>"Labs"</h2>
                <label class="search">
                    <Glyph icon=Icon::Search />
                    <input
                        type="search"
                        aria-label="Search labs"
                        placeholder="A symptom, a product, a mistake"
                        prop:value=move || wanted.get()
                        on:input=move |event| wanted.set(event_target_value(&event))
                    />
                </label>
                <span class="found" role="status">{said}</span>
                <div class="suggestions" role="group" aria-label="Suggestions">
                    {suggestions().map(suggestion).collect_view()}
                </div>
            </div>
            <div hidden=is_searching>
                <Paths />
            </div>
            {questions().map(|family| view! { <Answers family=family found=found /> }).collect_view()}
            <div hidden=is_searching>
                <Headlines />
                <Products />
            </div>
        </section>
    }
    .into_any()
}

/// The first lab of each family.
fn questions() -> impl Iterator<Item = &'static LabListing> {
    let mut before = "";
    catalog::catalog().iter().filter(move |lab| std::mem::replace(&mut before, lab.family.id) != lab.family.id)
}

/// What one may look for: a topic of each family.
fn suggestions() -> impl Iterator<Item = &'static str> {
    questions().filter_map(|lab| lab.card.topics.first().copied())
}

/// What a family answers, and its labs.
#[component]
fn Answers(family: &'static LabListing, found: Memo<Vec<&'static str>>) -> impl IntoView {
    let labs = Memo::new(move |_| {
        let of_family = catalog::catalog().iter().filter(|lab| lab.family.id == family.family.id);
        of_family.map(|lab| lab.card.id).filter(|id| found.with(|found| found.contains(id))).collect::<Vec<_>>()
    });
    view! {
        <section class="shelf" hidden=move || labs.with(Vec::is_empty)>
            <div>
                <h3>{family.family.question}</h3>
                <p>{family.card.family}</p>
            </div>
            <ul class="cards">
                <For each=move || labs.get() key=|id| *id let:id>
                    {catalog::catalog().find(id).ok().map(|lab| view! { <Card lab=lab /> })}
                </For>
            </ul>
        </section>
    }
    .into_any()
}

/// One lab.
#[component]
fn Card(lab: &'static LabListing) -> impl IntoView {
    let router = use_router();
    let card = &lab.card;
    view! {
        <li>
            <a
                class="card"
                href=router.href(Some(card.id))
                on:click=move |event| {
                    if events::is_plain_click(&event) {
                        event.prevent_default();
                        router.navigate(Some(card.id));
                    }
                }
            >
                <Thumbnail lab=lab />
                <b>{card.title}</b>
                <span class="summary">{card.summary}</span>
                <span class="mistakes">
                    {match card.bugs { 1 => "1 faulty variant".to_owned(), bugs => format!("{bugs} faulty variants") }} {was_opened(card.id).then_some(" · opened before")}
                </span>
            </a>
        </li>
    }
    .into_any()
}

/// The lab's picture, and over it a small run of its own showcase, again and again, while it is on the screen. The lab's
/// code is fetched when the card is first seen, and not before the page itself has what it needs.
#[component]
fn Thumbnail(lab: &'static LabListing) -> impl IntoView {
    let app = use_app();
    let canvas = NodeRef::<Canvas>::new();
    // What is kept for a card goes with it, also when the lab's code comes only then.
    let picture = StoredValue::new(CardPicture::default());
    let kept = StoredValue::new(Vec::new());
    let (seen, painted) = (RwSignal::new(false), RwSignal::new(false));
    Effect::new(move |_| {
        let Some(canvas) = canvas.get() else { return };
        let is_open = app.playground.with(Option::is_some);
        let begun = Cell::new(false);
        let shown = canvas.clone();
        let watch = events::on_visibility_change(&canvas, move |now| {
            picture.update_value(|picture| picture.see(now));
            if now && !seen.get_untracked() {
                seen.set(true);
            }
            if now && is_open && !begun.replace(true) {
                let canvas = shown.clone();
                spawn_local(async move {
                    // Without its code a card stays as it is.
                    let there = app.loader.load_lab(lab).await.is_ok() && codec::load().await.is_ok();
                    // Only a network can be played here; a ring or a diagram says more as a still, where there is one.
                    let is_network = lab.entry().is_ok_and(|entry| entry.info.picture == view::Picture::Network);
                    let plays = is_network || hooks::card_picture(lab.card.id).is_none();
                    if there && plays && !picture.is_disposed() {
                        let painter = Painter::new(canvas);
                        painted.set(painter.is_some());
                        let frames = painter.and_then(|painter| perform(app, lab, painter));
                        picture.update_value(|picture| picture.play(frames));
                    }
                });
            }
        });
        let end = events::Guard::new(move || {
            picture.try_update_value(|picture| picture.play(None));
        });
        kept.set_value(vec![watch, end]);
    });
    let still = move || {
        app.theme_version.track();
        seen.get().then(|| hooks::card_picture(lab.card.id)).flatten()
    };
    view! {
        <span class="thumbnail" class:painted=move || painted.get() aria-hidden="true">
            {move || still().map(|file| view! { <img alt="" src=file /> })}
            <canvas node_ref=canvas></canvas>
        </span>
    }
    .into_any()
}

/// What moves on a card, while somebody sees it.
#[derive(Default)]
struct CardPicture {
    seen: bool,
    frames: Option<FrameLoop>,
}

impl CardPicture {
    fn see(&mut self, seen: bool) {
        self.seen = seen;
        match &self.frames {
            Some(frames) if seen => frames.start(),
            Some(frames) => frames.stop(),
            None => {}
        }
    }

    fn play(&mut self, frames: Option<FrameLoop>) {
        if let Some(before) = std::mem::replace(&mut self.frames, frames) {
            before.end();
        }
        self.see(self.seen);
    }
}

/// Draws a still of a lab's showcase; returns what plays it, where motion is welcome.
fn perform(app: AppState, lab: &'static LabListing, mut painter: Painter) -> Option<FrameLoop> {
    let entry = lab.entry().ok()?;
    let showcase = &entry.info.showcase;
    let mut session = (codec()?.showcase)(entry).ok()?.open().ok()?;
    session.seek(showcase.still_us);
    painter.draw_all(&session.stage(), showcase.still_us as f64);
    if media::prefers_reduced_motion() {
        return None;
    }
    let mut shown_us = showcase.still_us as f64;
    let mut before_ms = None;
    let mut theme = app.theme_version.get_untracked();
    Some(FrameLoop::new(move |now_ms: f64| {
        let elapsed_ms = before_ms.map_or(0.0, |before: f64| (now_ms - before).clamp(0.0, 100.0));
        before_ms = Some(now_ms);
        shown_us += elapsed_ms * 1_000.0 * showcase.speed;
        if shown_us > showcase.until_us as f64 {
            shown_us = showcase.from_us as f64;
            session.seek(showcase.from_us);
        }
        session.advance(shown_us as u64, 1_000);
        if theme != app.theme_version.get_untracked() {
            theme = app.theme_version.get_untracked();
            painter.read_theme();
        }
        painter.draw_all(&session.stage(), shown_us);
    }))
}
