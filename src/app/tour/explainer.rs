//! The ways in which an explainer plays differently from other tours: it has no playback controls and no menus.

use render::gesture_hint::GestureHint;
use tours::{StepKind, StepStatus};
use view::lens::space_time::Relation;

use super::{StepAction, Tours};
use crate::platform::media;
use crate::playground::{Event, Playground, Selection};

/// With reduced motion, a move that the step did not ask for skips this many seconds of playback.
const SKIP_S: f64 = 10.0;

impl Tours {
    /// Whether an explainer or a scenario is running. Tracked.
    pub fn is_explainer(self) -> bool {
        self.kind().is_some_and(|kind| kind != StepKind::Card)
    }

    /// Whether an explainer has handed its run to the reader. Tracked.
    pub fn is_free_play(self) -> bool {
        self.kind() == Some(StepKind::FreePlay)
    }

    /// Whether a tap in free play gives a command, in place of opening a node's actions. Tracked.
    pub fn keeps_taps(self) -> bool {
        self.step.with(|step| step.as_ref().is_some_and(|step| step.keeps_taps))
    }

    /// Reports the relation of the two messages that the diagram compares.
    pub fn set_relation(self, relation: Option<Relation>) {
        self.player.update_value(|player| {
            if let Some(player) = player {
                player.set_relation(relation);
            }
        });
        self.update();
    }

    /// Whether the lab's callouts describe the run, because an explainer has no words for the reader's move. Tracked.
    pub fn needs_callouts(self) -> bool {
        self.is_explainer()
            && self.standing.get() == StepStatus::Away
            && self.progress.with(|it| it.other_answer.is_none())
    }

    /// The gesture that the reader is being asked for. Tracked.
    pub fn pending_gesture(self) -> Option<GestureHint> {
        if self.standing.get() != StepStatus::Inviting {
            return None;
        }
        self.step.with(|step| step.as_ref()?.gesture.clone())
    }

    pub(super) fn follow_selection(self) {
        let Some(playground) = self.app.playground.get() else { return };
        let Some(selection) = playground.selected.get() else { return };
        let Some(step) = self.step.get_untracked() else { return };
        match step.kind {
            StepKind::Guided => self.tap(playground, selection, step.gesture),
            StepKind::FreePlay
                if step.keeps_taps
                    && let Selection::Node(node) = &selection =>
            {
                playground.send(Event::Select(None));
                self.execute_tap(playground, node);
            }
            // The next step would close the menu.
            StepKind::Scenario if self.plays_through.get_value() => playground.send(Event::Pause),
            _ => {}
        }
    }

    /// Turns a selection into a tap. Before free play there is no menu that it could open.
    fn tap(self, playground: Playground, selection: Selection, gesture: Option<GestureHint>) {
        playground.send(Event::Select(None));
        let (Selection::Node(node), Some(GestureHint::Tap(requested))) = (selection, gesture) else { return };
        match self.standing.get_untracked() {
            StepStatus::Inviting | StepStatus::Away if node == requested => self.perform(StepAction::Attempt),
            StepStatus::Inviting => self.execute_tap(playground, &node),
            _ => {}
        }
    }

    fn execute_tap(self, playground: Playground, node: &str) {
        let commands = self.player.with_value(|player| Some(player.as_ref()?.commands_for_tap(node)));
        for command in commands.into_iter().flatten() {
            playground.send(Event::ExecuteJson(command));
        }
    }
}

/// Shows what comes of a move that the step did not ask for.
pub(super) fn play_other_move(playground: Playground) {
    playground.send(Event::StopAt(None));
    playground.send(Event::SetSpeed(None));
    if media::prefers_reduced_motion() {
        let skip_us = (SKIP_S * playground.speed.get_untracked() * 1e6) as u64;
        playground.send(Event::Seek(playground.time_us.get_untracked() + skip_us));
    } else {
        playground.send(Event::Play);
    }
}
