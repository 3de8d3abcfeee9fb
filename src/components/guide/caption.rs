//! Draws the caption. The player chooses it, and announces it to screen readers.

use leptos::prelude::*;
use player::{Caption, CaptionSource};
use view::shapes::palette_index;

use super::actions::Actions;
use super::causes::{Causes, CompareButton};
use crate::playground::use_playground;
use crate::reactive::Memo;

/// The id of the caption's words, which take the focus when a button beside them disappears.
pub const CAPTION_ID: &str = "caption";

/// An answer with a longer title may take two lines, so it is set more tightly.
const SHORT_TITLE_CHARS_MAX: usize = 46;

/// A sentence, a smaller line and at most two buttons.
#[component]
pub fn CaptionView(has_actions: bool) -> impl IntoView {
    let playground = use_playground();
    // Above two runs, only the guide's step is about both.
    let caption = Memo::new(move |_| {
        if playground.contrast.with(Option::is_none) {
            return playground.caption.get();
        }
        let goal = playground.guide_step.get().goal;
        Caption { title: goal.title, text: goal.text, ..Caption::default() }
    });
    let source = Memo::new(move |_| caption.with(|caption| caption.source));
    let is_violation =
        Memo::new(move |_| matches!(source.get(), CaptionSource::Violation | CaptionSource::ViolationAhead));
    let buttons = move || {
        if is_violation.get() {
            view! { <Causes /><CompareButton /> }.into_any()
        } else {
            view! { <Actions /> }.into_any()
        }
    };
    let text = Memo::new(move |_| caption.with(|caption| caption.text.clone()));
    let is_long = Memo::new(move |_| {
        matches!(source.get(), CaptionSource::Answer | CaptionSource::Selection)
            && caption.with(|caption| caption.title.chars().count() > SHORT_TITLE_CHARS_MAX)
    });
    view! {
        <section class="caption" class:long=move || is_long.get() aria-label="Caption" data-source=move || source_name(source.get())>
            <EarlierSteps />
            // A long text scrolls, so the keyboard must reach it.
            <div id=CAPTION_ID class="caption-words" tabindex="0">
                <Title caption />
                <p>{move || text.get()}</p>
            </div>
            {has_actions.then(|| view! { <div class="acts">{buttons}</div> })}
        </section>
    }
    .into_any()
}

/// A violation in one line, above the words of a tour or a challenge.
#[component]
pub fn ViolationLine() -> impl IntoView {
    let playground = use_playground();
    // Beside a second run, each stage reports its own.
    let is_shown =
        Memo::new(move |_| playground.violation.with(Option::is_some) && playground.contrast.with(Option::is_none));
    move || {
        is_shown.get().then(|| {
            view! {
                <div class="violation-line" data-source=move || source_name(playground.caption.with(|it| it.source))>
                    <b>{move || playground.caption.get().title}</b>
                    <Causes />
                </div>
            }
        })
    }
}

const fn source_name(source: CaptionSource) -> &'static str {
    match source {
        CaptionSource::Guide => "guide",
        CaptionSource::Callout => "callout",
        CaptionSource::Answer => "answer",
        CaptionSource::Selection => "selection",
        CaptionSource::Violation => "violation",
        CaptionSource::ViolationAhead => "violation-ahead",
    }
}

/// The sentence, with the subject's name in the subject's color. Without one, the page's heading is the lab's title.
#[component]
fn Title(caption: Memo<Caption>) -> impl IntoView {
    let playground = use_playground();
    let parts = Memo::new(move |_| {
        let caption = caption.get();
        playground.stage.with(|stage| {
            let hue = caption.node().and_then(|node| stage.nodes.get(node)?.hue);
            (caption.name_range(stage), hue.map(palette_index), caption.title)
        })
    });
    let content = move || match parts.get() {
        (Some(name), hue, title) => {
            let [before, name, after] =
                [&title[..name.start], &title[name.clone()], &title[name.end..]].map(str::to_owned);
            let color = hue.map(|hue| format!("var(--hue-{hue})"));
            view! { {before}<b style=("--subject", color)>{name}</b>{after} }.into_any()
        }
        (.., title) if title.is_empty() => {
            view! { <span class="unseen">{playground.lab.get().title}</span> }.into_any()
        }
        (.., title) => title.into_any(),
    };
    view! { <h1>{content}</h1> }
}

/// The titles of the guide's earlier steps, for screen readers.
#[component]
fn EarlierSteps() -> impl IntoView {
    let playground = use_playground();
    move || {
        let done = playground.guide_step.with(|step| step.goal.done.clone());
        let item = |title: String| view! { <li>{title}</li> };
        (!done.is_empty())
            .then(|| view! { <ol class="unseen" aria-label="Done">{done.into_iter().map(item).collect_view()}</ol> })
    }
}
