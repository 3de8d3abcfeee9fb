//! The card beside the cluster: what to try, and, once somebody has, what has just happened. What there is to say is the
//! lab's ([`lab::hints`]); it follows the run, also back in time.

use catalog::address::Chrome;
use lab::command::NamedCommand;
use lab::{Goal, VariantKind};
use leptos::prelude::*;
use session::Session;

use crate::app::{use_app, use_router};
use crate::components::icons::{Glyph, Icon};
use crate::components::ring::use_ring;
use crate::platform::focus;
use crate::playground::use_playground;
use crate::reactive::Memo;

/// The id of the card's title and text, which take the focus after *Try again*.
const HINT_ID: &str = "hint";

/// What to try, and what has come of it; in a wrong variant, what is wrong with it, and a way to see it break.
#[component]
pub fn Invitation() -> impl IntoView {
    let playground = use_playground();
    let ring = use_ring();
    let still = use_router().chrome != Chrome::Full;
    let goal = Memo::new(move |_| {
        playground.revision.track();
        let (lab, variant) = (playground.lab.get(), playground.variant.get());
        let words = |(title, text): (&str, &str)| Goal { title: title.into(), text: text.into(), ..Goal::default() };
        if variant.kind != VariantKind::Correct {
            return words((variant.title, variant.summary));
        }
        let goal = playground.read(|session| session.goal());
        if still {
            // An article tells the rest. What the invitation asks for still has its button.
            return if goal.done.is_empty() { goal } else { words(lab.prompt) };
        }
        let instead = ring.ring.with(|ring| ring.as_ref().and_then(|ring| ring.prompt()));
        instead.filter(|_| goal.done.is_empty()).map_or(goal, words)
    });
    let steps = move || {
        let (done, count) = goal.with(|goal| (goal.done.clone(), goal.count));
        (!done.is_empty()).then(|| {
            let now = format!("{} of {count}", done.len() + 1);
            let step = |title: String| view! { <li><Glyph icon=Icon::Check />{title}</li> };
            view! {
                <span class="at">{now}</span>
                <ol class="done" aria-label="Done">{done.into_iter().map(step).collect_view()}</ol>
            }
        })
    };
    let act = |(label, commands)| view! { <ActButton label=label commands=commands /> };
    let acts = move || {
        let (acts, tour) = goal.with(|goal| (goal.actions.clone(), goal.tour));
        let tour = (!tour.is_empty()).then(|| view! { <TourButton id=tour /> });
        view! {
            {acts.into_iter().map(act).collect_view()}
            {tour}
        }
    };
    view! {
        <div class="invitation" class:under-way=move || goal.with(|goal| !goal.done.is_empty())>
            {steps}
            <div id=HINT_ID class="now" tabindex="-1" aria-live="polite">
                <h1>{move || goal.with(|goal| goal.title.clone())}</h1>
                <p>{move || goal.with(|goal| goal.text.clone())}</p>
            </div>
            <div class="acts">
                <TryAgain goal=goal />
                {acts}
                <Demonstrate />
            </div>
        </div>
    }
    .into_any()
}

/// Restarts the run once the card has waited in vain. The style sheet hides disabled buttons beside it.
#[component]
fn TryAgain(goal: Memo<Goal>) -> impl IntoView {
    let (app, playground) = (use_app(), use_playground());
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
            app.open_lab(playground.lab.get_untracked().id);
        } else {
            playground.reset();
        }
    };
    move || missed.get().then(|| view! { <button class="try-again" on:click=restart>"Try again"</button> })
}

/// Gives the commands that belong to a beat.
#[component]
fn ActButton(label: &'static str, commands: Vec<NamedCommand>) -> impl IntoView {
    let playground = use_playground();
    let tried = commands.clone();
    view! {
        <button
            disabled=move || !tried.iter().any(|command| playground.has_effect(command))
            on:click=move |_| playground.execute_all(&commands)
        >
            {label}
        </button>
    }
    .into_any()
}

/// Starts the tour that goes on from here.
#[component]
fn TourButton(id: &'static str) -> impl IntoView {
    let tours = use_router().tours();
    view! { <button class="primary" on:click=move |_| tours.choose(id)>"Take the tour"</button> }.into_any()
}

/// Plays the recorded run in which a mistake shows.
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
