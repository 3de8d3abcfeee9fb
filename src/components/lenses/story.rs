//! The story, in sentences, the oldest first: the turning points, and what lies between them in one line each; or every
//! step; or routine as well. What is told in one line unfolds. Or what somebody has done, to be changed.

use std::ops::Range;

use leptos::prelude::*;
use view::Sentence;
use view::lens::LensKind;
use view::narration::{self, Detail, SentenceKind, Weight};
use view::seconds;
use view::timeline::MarkKind;

use super::commands::CommandList;
use super::story_mode::{StoryMode, StoryModeSwitch};
use crate::components::list::For;
use crate::components::words::{NOTHING_YET, told};
use crate::platform::{focus, timers};
use crate::playground::{Event, use_playground};
use crate::reactive::{Memo, RwSignal};

use super::Frame;

/// Most steps that one line unfolds to.
const UNFOLDED_MAX: usize = 100;
/// The most lines before and after the present while only screen readers get the story. Each line takes kilobytes of memory.
const HIDDEN_PAST_MAX: usize = 40;
const HIDDEN_FUTURE_MAX: usize = 10;
/// The number of lines in fast forward, and the time between their updates in ms.
const FAST_FORWARD_LINES: usize = 14;
const FAST_FORWARD_MS: f64 = 400.0;

/// A line of the story.
#[derive(Clone, PartialEq)]
enum Line {
    /// A sentence, or several in one.
    Told(narration::Line),
    /// Routine steps between two sentences: the first and the last of them.
    Routine(u64, u64),
}

impl Line {
    fn key(&self) -> (u64, u64) {
        match self {
            // A violation comes right after the step that did it, and is told of the same one.
            Self::Told(line) => (line.sentence.step, u64::from(line.sentence.kind == SentenceKind::Violation)),
            Self::Routine(from, to) => (*from, *to + 1),
        }
    }
}

/// Where the reader is; copies share it.
#[derive(Clone, Copy)]
struct Reader {
    step: Memo<u64>,
    /// The steps at which a fault was injected.
    faults: Memo<Vec<u64>>,
    /// The line that is reached by Tab, the others from there by arrow keys.
    active: RwSignal<Option<(u64, u64)>>,
}

/// The story so far.
#[component]
pub fn Story(shown: Memo<bool>) -> impl IntoView {
    let playground = use_playground();
    let step = Memo::new(move |before: Option<&u64>| {
        playground.revision.track();
        let is_scrubbing = playground.scrubbing.get();
        match before {
            Some(&step) if is_scrubbing => step,
            _ => playground.read(|session| session.step_count()),
        }
    });
    let mode = RwSignal::new(StoryMode::DEFAULT);
    let listed = Memo::new(move |_| mode.get() == StoryMode::Commands);
    let detail = Memo::new(move |_| match mode.get() {
        StoryMode::Sentences(detail) => detail,
        StoryMode::Commands => Detail::TurningPoints,
    });
    let is_fast = playground.fast_forward;
    // In fast forward the log grows faster than anybody can read, so the list shows only its end, and less often.
    let known = Memo::new(move |before: Option<&f64>| {
        playground.log.track();
        let now_ms = timers::now_ms();
        match before {
            Some(&then_ms) if is_fast.get() && now_ms - then_ms < FAST_FORWARD_MS => then_ms,
            // The clock is coarse, and each change must give a new value.
            _ => now_ms.max(before.map_or(0.0, |then_ms| then_ms.next_up())),
        }
    });
    let lines = Memo::new(move |_| {
        known.with(|_| ());
        let names = playground.read(|session| session.subjects());
        let detail = detail.get();
        let mut told = playground.log.with_untracked(|log| narration::lines(log, &names, detail));
        if is_fast.get() {
            told.drain(..told.len().saturating_sub(FAST_FORWARD_LINES));
        }
        let mut lines = Vec::with_capacity(2 * told.len());
        for line in told {
            if let Some(Line::Told(before)) = lines.last()
                && detail == Detail::All
                && before.sentence.step + 1 < line.sentence.step
            {
                lines.push(Line::Routine(before.sentence.step + 1, line.sentence.step - 1));
            }
            lines.push(Line::Told(line));
        }
        lines
    });
    // The newest sentence at or before a step.
    let told_at = move |step: u64| {
        let told = |line: &Line| matches!(line, Line::Told(line) if line.sentence.step <= step).then(|| line.key());
        lines.with(|lines| lines.iter().rev().find_map(told))
    };
    // What has been routine since the newest sentence; it grows, so it is not one of the lines yet.
    let since = Memo::new(move |_| {
        let (newest, _) = told_at(u64::MAX).filter(|_| detail.get() == Detail::All)?;
        (step.get() > newest).then(|| (newest + 1, step.get()))
    });
    let present = Memo::new(move |_| told_at(step.get()));
    let rendered = Memo::new(move |_| {
        let present = (!shown.get()).then(|| present.get());
        lines.with(|lines| present.map_or(0..lines.len(), |present| near_present(lines, present)))
    });
    let faults = Memo::new(move |_| {
        known.with(|_| ());
        let marks = playground.read(|session| session.strip().marks);
        marks.iter().filter(|mark| mark.kind == MarkKind::Fault).filter_map(|mark| mark.step).collect()
    });
    let reader = Reader { step, faults, active: RwSignal::new(None) };
    // The line used last, or the present one.
    let stop = Memo::new(move |_| {
        if !shown.get() {
            return None;
        }
        let known = reader.active.get().filter(|key| lines.with(|lines| lines.iter().any(|line| line.key() == *key)));
        known.or_else(|| present.get()).or_else(|| lines.with(|lines| lines.last().map(Line::key)))
    });
    let tab = move |key: (u64, u64)| Signal::derive(move || if stop.get() == Some(key) { "0" } else { "-1" });
    let line = move |line: Line| {
        let key = line.key();
        match line {
            Line::Told(line) => {
                // It says more when others do the same.
                let now = Memo::new(move |before: Option<&narration::Line>| {
                    let now = lines.with(|lines| match lines.iter().find(|line| line.key() == key) {
                        Some(Line::Told(line)) => Some(line.clone()),
                        _ => None,
                    });
                    now.or_else(|| before.cloned()).unwrap_or_else(|| line.clone())
                });
                let is_present = Signal::derive(move || present.get() == Some(key));
                told_line(now, tab(key), is_present, reader, key)
            }
            Line::Routine(from, to) => view! {
                <li class:future=move || step.get() < from>
                    <Fold from=from to=to tab=tab(key) focused=move || reader.active.set(Some(key)) />
                </li>
            }
            .into_any(),
        }
    };
    let latest = move || {
        since.get().map(|(from, to)| {
            let summary = playground.read(|session| session.summary(from, to));
            view! { <p class="routine since">{summary}</p> }
        })
    };
    let tools = move || shown.get().then(|| view! { <StoryModeSwitch current=mode /> });
    let is_empty = Memo::new(move |_| lines.with(Vec::is_empty));
    view! {
        <div class="story" class:unseen=move || !shown.get()>
            <Frame kind=LensKind::Story tools=tools.into_any()>
                {move || (shown.get() && listed.get()).then(|| view! { <CommandList /> })}
                // It may be read at leisure; only the caption is announced.
                <div
                    class="lines"
                    class:away=move || listed.get()
                    role="log"
                    aria-live="off"
                    aria-label="What happened"
                    on:keydown=move |event| focus::rove(&event)
                >
                    <div>
                        {move || is_empty.get().then(|| view! { <p class="no-story">{NOTHING_YET}</p> })}
                        <ol>
                            <For
                                each=move || lines.with(|lines| lines[rendered.get()].to_vec())
                                key=move |line| (playground.story_version.get_untracked(), line.key())
                                children=line
                            />
                        </ol>
                        {latest}
                    </div>
                </div>
            </Frame>
        </div>
    }
    .into_any()
}

/// The indices of the lines around the present one.
fn near_present(lines: &[Line], present: Option<(u64, u64)>) -> Range<usize> {
    let past = lines.iter().position(|line| Some(line.key()) == present).map_or(0, |index| index + 1);
    past.saturating_sub(HIDDEN_PAST_MAX)..lines.len().min(past + HIDDEN_FUTURE_MAX)
}

/// A sentence, which leads to its step, or several in one, which unfold. It may be one of its own parts.
fn told_line(
    line: Memo<narration::Line>,
    tab: Signal<&'static str>,
    present: Signal<bool>,
    reader: Reader,
    key: (u64, u64),
) -> AnyView {
    let playground = use_playground();
    let open = RwSignal::new(false);
    let folds = Memo::new(move |_| line.with(|line| !line.parts.is_empty()));
    let (at, faults) = (key.0, reader.faults);
    let click = move |_| {
        if folds.get_untracked() {
            open.update(|open| *open = !*open);
        } else {
            playground.send(Event::SeekStep(at));
        }
    };
    // Made anew when more of the kind happens: whoever reads them has them open for a moment.
    let parts = move || {
        (open.get() && folds.get()).then(|| {
            let part = |part: narration::Line| {
                let key = (part.sentence.step, 0);
                let line = Memo::new(move |_| part.clone());
                told_line(line, Signal::stored("-1"), Signal::stored(false), reader, key)
            };
            view! { <ol class="unfolded">{line.get().parts.into_iter().map(part).collect_view()}</ol> }
        })
    };
    view! {
        <li
            class:milestone=move || line.with(|line| line.sentence.weight == Weight::Milestone)
            class:bad=move || line.with(|line| line.sentence.kind == SentenceKind::Violation || faults.with(|steps| steps.contains(&line.sentence.step)))
            class:present=move || present.get()
            class:future=move || reader.step.get() < at
        >
            <button
                class="moment"
                class:folded=move || folds.get()
                data-rove=""
                tabindex=move || tab.get()
                aria-current=move || present.get().then_some("step")
                aria-expanded=move || folds.get().then(|| open.get().to_string())
                on:focus=move |_| reader.active.set(Some(key))
                on:click=click
            >
                <span class="when">{move || line.with(|line| seconds(line.sentence.time_us))}</span>
                <span>{move || line.with(|line| told(&line.sentence.statement))}</span>
            </button>
            {parts}
        </li>
    }
    .into_any()
}

/// Routine steps in one line, and when it is unfolded, each in its own.
#[component]
fn Fold(from: u64, to: u64, tab: Signal<&'static str>, focused: impl Fn() + 'static) -> impl IntoView {
    let playground = use_playground();
    let open = RwSignal::new(false);
    let summary = playground.read(|session| session.summary(from, to));
    let steps = move || {
        open.get().then(|| {
            let told: Vec<Sentence> = playground
                .read(|session| (from..=to).take(UNFOLDED_MAX).filter_map(|step| session.sentence(step)).collect());
            let line = move |sentence: Sentence| {
                let step = sentence.step;
                view! {
                    <li>
                        <button class="moment" data-rove="" tabindex="-1" on:click=move |_| playground.send(Event::SeekStep(step))>
                            <span class="when">{seconds(sentence.time_us)}</span>
                            <span>{sentence.text}</span>
                        </button>
                    </li>
                }
            };
            view! { <ol class="unfolded">{told.into_iter().map(line).collect_view()}</ol> }
        })
    };
    view! {
        <button
            class="routine"
            data-rove=""
            tabindex=tab
            aria-expanded=move || open.get().to_string()
            on:focus=move |_| focused()
            on:click=move |_| open.update(|open| *open = !*open)
        >
            {summary}
        </button>
        {steps}
    }
    .into_any()
}
