//! The guide's step as the page shows it.

use lab::commands::NamedCommand;
use lab::info::predicate::Predicate;
use lab::{Goal, VariantKind};
use session::Session;
use view::Stage;
use view::lens::ring::Ring;

/// The lab's prompt or hint, a variant's summary, or the faults of a run that has left the guide.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GuideStep {
    pub goal: Goal,
    pub is_free_play: bool,
    /// Whether it offers an action that the reader has yet to take.
    pub is_pending: bool,
    /// Whether its buttons would only give settings the values that the run began with. No wait and no *Reset* enables them.
    pub is_blocked_by_settings: bool,
    /// The label of its only button, from the press until the next hint is due. A second press would do the same thing again.
    pub underway: Option<&'static str>,
    /// The step of the run at which it appeared.
    pub(super) shown_step: u64,
    /// The fact that its conclusion rests on.
    pub(super) evidence: Option<Predicate>,
    /// Whether the latest command was only part of a button, so that the step may assume what has not happened.
    pub(super) is_press_partial: bool,
    /// Whether more steps may follow from the run's events.
    pub(super) has_hints: bool,
    /// The text under the name of a move that it has asked for.
    pub(super) after_move: String,
}

impl GuideStep {
    /// An embed stays on the opening prompt, because its host tells the rest, unless it shows a recorded run.
    pub(super) fn of(session: &Session, stage: &Stage, ring: Option<&Ring>, is_embedded: bool) -> Self {
        let run = session.run_as_opened();
        let keeps_prompt = is_embedded && run.commands.is_empty();
        let is_free_play = session.is_free_play() && !keeps_prompt;
        let words = |(title, text): (&str, &str)| Self {
            goal: Goal { title: title.into(), text: text.into(), ..Goal::default() },
            is_free_play,
            ..Self::default()
        };

        if run.variant.kind != VariantKind::Correct {
            let title = lab::narration::commands::capital(run.variant.title);
            let is_pending = run.variant.kind == VariantKind::Bug && !session.can_undo();
            return Self { is_pending, ..words((&title, run.variant.summary)) };
        }
        if is_free_play {
            let faults = view::faults::describe(stage);
            let mut step = words(match &faults {
                Some(faults) => split_first_sentence(faults),
                None => (run.entry.info.title, run.entry.info.listing.summary),
            });
            step.goal.actions = pending_actions(session);
            return step;
        }

        let goal = session.goal();
        if keeps_prompt && !goal.done.is_empty() {
            return words(run.entry.info.guide.prompt);
        }
        let progress = session.progress();
        let has_hints = progress.has_hints() && !is_embedded && run.settings.source.is_none();
        if let Some(prompt) = ring.and_then(Ring::prompt)
            && goal.done.is_empty()
        {
            return Self { has_hints, ..words(prompt) };
        }

        // The prompt's button may be waiting for a leader.
        let has_button = !goal.actions.is_empty()
            || goal.count > 0 && goal.done.is_empty() && !run.entry.info.guide.actions.is_empty();
        let is_pending = has_button && goal.pressed.is_empty() && !session.is_free_play();
        // A step with two buttons still has the other to explain. Otherwise its text would ask for what was just done.
        let is_text_current = session.has_watch_text() || goal.actions.len() > 1 && !goal.pressed.is_empty();
        let is_underway = goal.actions.len() == 1
            && !goal.pressed.is_empty()
            && goal.done.len() + 1 < goal.count
            && session.time_us() < session.goal_deadline_us();
        Self {
            is_blocked_by_settings: is_pending && !is_embedded && only_repeats_settings(&goal, session),
            underway: is_underway.then_some(goal.pressed),
            after_move: if is_text_current { goal.text.clone() } else { String::new() },
            goal,
            is_free_play,
            is_pending,
            shown_step: progress.shown_step,
            evidence: progress.evidence().map(with_margin),
            is_press_partial: progress.is_press_partial,
            has_hints,
        }
    }
}

fn only_repeats_settings(goal: &Goal, session: &Session) -> bool {
    let is_repeat = |command| matches!(command, &NamedCommand::Set { .. }) && !session.has_effect(command);
    !goal.actions.is_empty() && goal.actions.iter().flat_map(|(_, commands)| commands).all(is_repeat)
}

fn split_first_sentence(text: &str) -> (&str, &str) {
    let (first, rest) = text.split_at(text.find(". ").map_or(text.len(), |end| end + 1));
    (first, rest.trim_start())
}

/// The first button of the step at which the reader has left the guide, unless they have pressed it.
fn pending_actions(session: &Session) -> Vec<(&'static str, Vec<NamedCommand>)> {
    let progress = session.progress();
    let goal = session.goal();
    let is_same_step = progress.departure.is_some_and(|departure| progress.shown_step < departure.first_step);
    if is_same_step && goal.pressed.is_empty() { goal.actions.into_iter().take(1).collect() } else { Vec::new() }
}

/// Widens a figure's range by a quarter. A noisy figure often falls back just after it has crossed a threshold, and the
/// conclusion would flicker.
const fn with_margin(evidence: Predicate) -> Predicate {
    match evidence {
        Predicate::Figure { headline, least, most } => {
            Predicate::Figure { headline, least: least - least / 4, most: most.saturating_add(most / 4) }
        }
        other => other,
    }
}
