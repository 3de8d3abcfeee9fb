//! The buttons beside the caption. Those of the guide's step stay while the caption shows an answer.

use lab::commands::NamedCommand;
use lab::{Goal, VariantKind};
use leptos::prelude::*;
use player::Player;
use session::Session;

use super::CAPTION_ID;
use crate::app::{AppState, Router, use_app, use_router};
use crate::components::list::For;
use crate::platform::focus;
use crate::playground::{Event, Playground, Selection, use_playground};
use crate::reactive::Memo;

const BUTTONS_MAX: usize = 2;

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Action {
    /// Restarts the run once the next hint is overdue.
    TryAgain,
    /// Opens the lab with its own settings, because the run's disable the step's buttons.
    ResetSettings,
    /// Applies the commands of the step's action with this label.
    Step(&'static str),
    /// Takes the step with this label that an answer offers.
    Next(&'static str),
    Tour(&'static str),
    /// Plays a bug variant's recorded failure.
    ShowBug,
    BackToGuide,
}

/// A button keeps its element for as long as it is offered, so it loses neither the focus nor a press.
#[component]
pub fn Actions() -> impl IntoView {
    let playground = use_playground();
    let offered = Memo::new(move |_| offered(playground));
    view! { <For each=move || offered.get() key=|action| *action children=move |action| button(action, offered) /> }
}

fn button(action: Action, offered: Memo<Vec<Action>>) -> AnyView {
    let (app, router, playground) = (use_app(), use_router(), use_playground());
    let label = move || match action {
        Action::TryAgain => "Try again".to_owned(),
        Action::ResetSettings => "Reset the settings".to_owned(),
        Action::Step(label) | Action::Next(label) => playground.renamed(label),
        Action::Tour(_) => "Take the tour".to_owned(),
        Action::ShowBug => "Watch it break".to_owned(),
        Action::BackToGuide => "Back to the guide".to_owned(),
    };
    let leads_on = move |action: &Action| match action {
        // After a press, only a later button leads on.
        Action::Step(label) => playground.guide_step.with(|step| {
            let position = |wanted| step.goal.actions.iter().position(|(label, _)| *label == wanted);
            position(*label) > position(step.goal.pressed)
        }),
        Action::BackToGuide | Action::ResetSettings => false,
        Action::TryAgain | Action::Next(_) | Action::Tour(_) | Action::ShowBug => true,
    };
    view! {
        <button
            class:primary=move || offered.get().into_iter().find(leads_on) == Some(action)
            class:demonstrate=action == Action::ShowBug
            disabled=move || matches!(action, Action::Step(label) if !has_effect(playground, &commands(playground, label)))
            on:click=move |_| untrack(|| perform(action, app, router, playground))
        >
            {label}
        </button>
    }
    .into_any()
}

fn offered(playground: Playground) -> Vec<Action> {
    let step = playground.guide_step.get();
    let is_missed = !step.is_free_play
        && playground.time_us.get() >= playground.read(Session::goal_deadline_us)
        && step.goal.can_stall(|commands| has_effect(playground, commands));
    let next = playground.caption.with(|caption| caption.next_step.as_ref().map(|step| Action::Next(step.label)));
    let mut actions = Vec::from_iter(next.or(is_missed.then_some(Action::TryAgain)));
    // In free play, one place is kept for the way back to the guide.
    let has_room = !step.is_free_play || actions.is_empty();
    let step_actions = if has_room { &step.goal.actions[..] } else { &[] };
    for (label, commands) in step_actions {
        // A disabled button is worth its room only while it is the next thing to do.
        if step.is_pending && !is_missed || step.underway != Some(*label) && has_effect(playground, commands) {
            actions.push(Action::Step(label));
        }
    }
    actions.extend((step.is_blocked_by_settings && !is_missed).then_some(Action::ResetSettings));
    actions.extend(tour_after(&step.goal, playground.lab.get().id).map(Action::Tour));
    playground.revision.track();
    playground.playing.track();
    if playground.variant.get().kind == VariantKind::Bug && !playground.query(Player::is_showing_bug) {
        actions.push(Action::ShowBug);
    }
    actions.extend(step.is_free_play.then_some(Action::BackToGuide));
    actions.truncate(BUTTONS_MAX);
    actions
}

fn perform(action: Action, app: AppState, router: Router, playground: Playground) {
    let lab = playground.lab.get().id;
    // Without a command to take back, only the run's settings can be in the way.
    let is_blocked = playground.guide_step.get().is_blocked_by_settings || playground.read(Session::applied) == 0;
    match action {
        Action::TryAgain if !is_blocked => playground.send(Event::Reset),
        Action::TryAgain | Action::ResetSettings => app.open_lab(lab),
        Action::Step(label) => playground.send(Event::ExecuteAll(commands(playground, label))),
        Action::Next(_) => playground.send(Event::TakeNextStep),
        Action::Tour(id) => router.tours().choose(id),
        Action::ShowBug => app.show_bug(lab, playground.variant.get().id, || {}),
        Action::BackToGuide => playground.send(Event::ReturnToGuide),
    }
    // These buttons disappear once their run has loaded.
    let loads_run = matches!(action, Action::TryAgain | Action::ResetSettings | Action::ShowBug);
    if loads_run || !offered(playground).contains(&action) {
        focus::by_id(CAPTION_ID);
    }
}

/// An action's commands, which may be for the selected node.
fn commands(playground: Playground, label: &str) -> Vec<NamedCommand> {
    playground.guide_step.track();
    let selected = if let Some(Selection::Node(id)) = playground.selected.get() { Some(id) } else { None };
    let actions = playground.read(|session| session.goal_with_selection(selected.as_deref())).actions;
    actions.into_iter().find(|(offered, _)| *offered == label).map(|(_, commands)| commands).unwrap_or_default()
}

fn has_effect(playground: Playground, commands: &[NamedCommand]) -> bool {
    commands.iter().any(|command| playground.has_effect(command))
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
