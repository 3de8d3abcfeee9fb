//! Common questions about the running tour. Each tracks the signals that its answer depends on, unless it says otherwise.

use leptos::prelude::untrack;
use render::layout::gesture_hint::GestureHint;
use tours::{StepKind, StepStatus};

use super::{StepAction, Tours};

impl Tours {
    /// The id of the running tour. Untracked.
    pub fn id(self) -> Option<String> {
        self.control.with_value(|control| Some(control.reader()?.tour().id.clone()))
    }

    /// The text of the latest tour. Untracked.
    pub fn text(self) -> String {
        self.text.get_value()
    }

    /// The time at which a step ends, in µs. Untracked.
    pub fn step_end_us(self, index: usize) -> Option<u64> {
        self.control.with_value(|control| Some(control.reader()?.plan().stops.get(index)?.end_us))
    }

    /// Whether a scenario is running, and not as a figure of one step. Untracked.
    pub fn plays_whole_scenario(self) -> bool {
        !self.is_one_step_figure && untrack(|| self.is_scenario())
    }

    pub fn is_running(self) -> bool {
        self.step.with(Option::is_some)
    }

    /// Whether the card is shown, with a step or with the ending.
    pub fn has_card(self) -> bool {
        self.is_running() || self.ending.with(Option::is_some)
    }

    /// The kind of the current step.
    pub fn kind(self) -> Option<StepKind> {
        self.step.with(|step| Some(step.as_ref()?.kind))
    }

    /// Whether an explainer or a scenario is running.
    pub fn is_explainer(self) -> bool {
        self.kind().is_some_and(|kind| kind != StepKind::Card)
    }

    pub fn is_scenario(self) -> bool {
        self.kind() == Some(StepKind::Scenario)
    }

    /// Whether an explainer has handed its run to the reader.
    pub fn is_free_play(self) -> bool {
        self.kind() == Some(StepKind::FreePlay)
    }

    /// Whether a tap in free play gives a command, in place of opening a node's actions.
    pub fn keeps_taps(self) -> bool {
        self.step.with(|step| step.as_ref().is_some_and(|step| step.keeps_taps))
    }

    /// Whether the last step has played to its end.
    pub fn is_over(self) -> bool {
        self.standing.get() == StepStatus::Reached
            && self.step.with(|step| step.as_ref().is_none_or(|step| step.index + 1 == step.count))
    }

    /// Whether the run is playing.
    pub fn is_playing(self) -> bool {
        self.app.playground.get().is_some_and(|playground| playground.playing.get())
    }

    /// The action that the step offers.
    pub fn action(self) -> Option<StepAction> {
        StepAction::offered(self.standing.get(), self.is_playing())
    }

    /// Whether the lab's callouts describe the run, because an explainer has no words for the reader's move.
    pub fn needs_callouts(self) -> bool {
        self.is_explainer()
            && self.standing.get() == StepStatus::Away
            && self.progress.with(|it| it.other_answer.is_none())
    }

    /// The gesture that the reader is being asked for.
    pub fn pending_gesture(self) -> Option<GestureHint> {
        if self.standing.get() != StepStatus::Inviting {
            return None;
        }
        self.step.with(|step| step.as_ref()?.gesture.clone())
    }
}
