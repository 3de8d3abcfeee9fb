//! The guide's hint: what just happened and what to try next. The lab supplies the text ([`lab::hints`]), which follows the run
//! forward and back in time.

use catalog::address::Chrome;
use lab::command::NamedCommand;
use lab::{Goal, VariantKind};
use leptos::prelude::*;
use session::Session;

use crate::app::{use_app, use_router};
use crate::components::icons::{Glyph, Icon};
use crate::components::ring::use_ring;
use crate::platform::focus;
use crate::playground::{Event, Selection, use_playground};
use crate::reactive::Memo;

/// The id of the hint's title and text, which take the focus after *Try again*.
pub const HINT_ID: &str = "hint";

/// The current hint. A faulty variant shows its summary instead, with a button that plays its recorded failure.
#[component]
pub fn Hint() -> impl IntoView {
    let playground = use_playground();
    let ring = use_ring();
    let is_embedded = use_router().chrome != Chrome::Full;
    // The host page tells the rest, so an embed stays on the opening prompt, unless it shows a recorded run.
    let keeps_prompt = move || is_embedded && playground.read(|session| session.run_as_opened().commands.is_empty());
    let is_free_play = Memo::new(move |_| {
        playground.revision.track();
        !keeps_prompt() && playground.read(Session::is_free_play)
    });
    let goal = Memo::new(move |_| {
        playground.revision.track();
        let (lab, variant) = (playground.lab.get(), playground.variant.get());
        let words = |(title, text): (&str, &str)| Goal { title: title.into(), text: text.into(), ..Goal::default() };
        if variant.kind != VariantKind::Correct {
            return words((variant.title, variant.summary));
        }
        let selected = if let Some(Selection::Node(id)) = playground.selected.get() { Some(id) } else { None };
        let goal = playground.read(|session| session.goal_with_selection(selected.as_deref()));
        if keeps_prompt() {
            return if goal.done.is_empty() { goal } else { words(lab.prompt) };
        }
        if is_free_play.get() {
            let text = playground.stage.with(|stage| playground.read(|session| session.free_play_text(stage)));
            return words(("Free play", &text.unwrap_or_default()));
        }
        let instead = ring.ring.with(|ring| ring.as_ref().and_then(|ring| ring.prompt()));
        instead.filter(|_| goal.done.is_empty()).map_or(goal, words)
    });
    let done = move || {
        let done = goal.with(|goal| goal.done.clone());
        let item = |title: String| view! { <li>{title}</li> };
        (!done.is_empty())
            .then(|| view! { <ol class="unseen" aria-label="Done">{done.into_iter().map(item).collect_view()}</ol> })
    };
    // The buttons keep their elements, and so the focus, when only the text changes.
    let buttons =
        Memo::new(move |_| goal.with(|goal| (goal.actions.clone(), tour_after(goal, playground.lab.get().id))));
    let act = move |(label, commands)| view! { <ActButton label commands goal /> };
    let acts = move || {
        let (acts, tour) = buttons.get();
        let tour = tour.map(|id| view! { <TourButton id=id /> });
        view! {
            {acts.into_iter().map(act).collect_view()}
            {tour}
        }
    };
    // A variant's summary may be long enough to scroll, and then the keyboard must reach it.
    let tabindex = move || if playground.variant.get().kind == VariantKind::Correct { "-1" } else { "0" };
    view! {
        <div class="invitation">
            {done}
            <div id=HINT_ID class="now" tabindex=tabindex aria-live="polite">
                <h1>{move || goal.with(|goal| goal.title.clone())}</h1>
                <p>{move || goal.with(|goal| goal.text.clone())}</p>
            </div>
            <div class="acts">
                <TryAgain goal=goal />
                {acts}
                {move || is_free_play.get().then(BackToGuide)}
                <Demonstrate />
            </div>
        </div>
    }
    .into_any()
}

/// The tour to offer at a step: the one that the hint names, or at the last hint the lab's first tour.
fn tour_after(goal: &Goal, lab: &str) -> Option<&'static str> {
    if !goal.tour.is_empty() {
        return Some(goal.tour);
    }
    if goal.done.is_empty() || goal.done.len() + 1 < goal.count {
        return None;
    }
    catalog::catalog().tours_of(lab).next().map(|tour| tour.id)
}

/// Restarts the run once the next hint is overdue. The style sheet hides disabled buttons beside it.
#[component]
fn TryAgain(goal: Memo<Goal>) -> impl IntoView {
    let (app, playground) = (use_app(), use_playground());
    let is_plain = !use_router().embedded;
    let missed = Memo::new(move |_| {
        playground.revision.track();
        let is_enabled = |commands: &[NamedCommand]| commands.iter().any(|command| playground.has_effect(command));
        playground.time_us.get() >= playground.read(Session::goal_deadline_us)
            && goal.with(|goal| goal.can_stall(is_enabled))
    });
    let restart = move |_| {
        focus::by_id(HINT_ID);
        // Without a command to take back, the run's settings are in the way.
        if playground.read(Session::applied) == 0 {
            app.open_lab(playground.lab.get_untracked().id, is_plain);
        } else {
            playground.send(Event::Reset);
        }
    };
    move || missed.get().then(|| view! { <button class="try-again" on:click=restart>"Try again"</button> })
}

/// Leaves free play.
#[component]
fn BackToGuide() -> impl IntoView {
    let playground = use_playground();
    let go_back = move |_| {
        focus::by_id(HINT_ID);
        playground.send(Event::ReturnToGuide);
    };
    view! { <button class="secondary" title="Rewinds to where you left it" on:click=go_back>"Back to the guide"</button> }.into_any()
}

/// Applies the commands of one of the hint's actions.
#[component]
fn ActButton(label: &'static str, commands: Vec<NamedCommand>, goal: Memo<Goal>) -> impl IntoView {
    let playground = use_playground();
    let tried = commands.clone();
    view! {
        <button
            class:secondary=move || goal.with(|goal| !goal.pressed.is_empty())
            disabled=move || !tried.iter().any(|command| playground.has_effect(command))
            on:click=move |_| playground.send(Event::ExecuteAll(commands.clone()))
        >
            {move || playground.renamed(label)}
        </button>
    }
    .into_any()
}

/// Starts a tour.
#[component]
fn TourButton(id: &'static str) -> impl IntoView {
    let tours = use_router().tours();
    view! { <button class="primary" on:click=move |_| tours.choose(id)>"Take the tour"</button> }.into_any()
}

/// Plays a bug variant's recorded failure.
#[component]
fn Demonstrate() -> impl IntoView {
    let (app, playground) = (use_app(), use_playground());
    move || {
        let (lab, variant) = (playground.lab.get(), playground.variant.get());
        (variant.kind == VariantKind::Bug).then(|| {
            let show = move |_| app.show_bug(lab.id, variant.id, || {});
            view! {
                <button class="demonstrate" on:click=show>
                    <Glyph icon=Icon::Play />
                    <span>"Watch it break"</span>
                </button>
            }
        })
    }
}
