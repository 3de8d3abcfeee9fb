//! The reader's moves in an explainer, which has no playback controls and no menus.

use render::layout::gesture_hint::GestureHint;
use tours::{StepKind, StepStatus};

use super::Handler;
use super::views::StepAction;
use crate::display::Selection;
use crate::event::Event;

/// With reduced motion, a move that the step did not ask for skips this many seconds of playback.
const SKIP_S: f64 = 10.0;

impl Handler<'_> {
    pub(super) fn on_selection(&mut self) {
        let player = self.player;
        let Some(selection) = &player.display().selected else { return };

        match (self.tour.reader.kind(), selection) {
            // Before free play there is no menu that a selection could open.
            (StepKind::Guided, _) => {
                self.send(Event::Select(None));
                if let Selection::Node(node) = selection {
                    self.on_guided_tap(node);
                }
            }
            (StepKind::FreePlay, Selection::Node(node)) if self.tour.reader.step().free_play.tap.is_some() => {
                self.send(Event::Select(None));
                self.execute_tap(node);
            }
            // The next step would close the menu.
            (StepKind::Scenario, _) if self.tour.plays_through => self.send(Event::Pause),
            _ => {}
        }
    }

    fn on_guided_tap(&mut self, node: &str) {
        let gesture = self.tour.reader.step().attempt.as_ref().and_then(|attempt| attempt.gesture.as_ref());
        let Some(GestureHint::Tap(requested)) = gesture else { return };
        let is_requested = node == requested;

        match self.tour.status {
            StepStatus::Inviting | StepStatus::Away if is_requested => self.perform(StepAction::Attempt),
            StepStatus::Inviting => self.execute_tap(node),
            _ => {}
        }
    }

    fn execute_tap(&mut self, node: &str) {
        for command in self.tour.reader.commands_for_tap(node) {
            self.send(Event::ExecuteJson(command));
        }
    }

    /// Shows the result of a move that the step did not ask for, at the lab's own speed.
    pub(super) fn play_other_move(&mut self) {
        self.send(Event::StopAt(None));
        self.send(Event::SetSpeed(None));
        if !self.host.prefers_reduced_motion {
            return self.send(Event::Play);
        }

        let session = self.session();
        let skip_us = (SKIP_S * session.run_as_opened().entry.info.opening.speed * 1e6) as u64;
        self.send(Event::Seek(session.time_us() + skip_us));
    }
}
