//! Delivery by hand. After each move the run plays until it is at rest, and then pauses.

use lab::InputError;
use lab::commands::NamedCommand;
use lab::input::given::GivenField;
use view::Picture;

use super::Player;
use crate::caption::remark;
use crate::event::Event;

/// The most rounds of replies that one press of *Deliver all* delivers. Some protocols never fall silent.
const ROUNDS_MAX: u32 = 40;
/// The time in which most of the way to the rest is played, in real ms.
const EASING_MS: f64 = 220.0;

impl Player {
    /// Whether an event is a move that is made by hand, or that starts delivery by hand.
    pub(super) fn is_hand_move(&self, event: &Event) -> bool {
        match event {
            Event::Execute(NamedCommand::ByHand) => true,
            Event::Execute(_)
            | Event::ExecuteAll(_)
            | Event::AddServer
            | Event::ChangeSide(_)
            | Event::DeliverAll
            | Event::TakeNextStep
            | Event::ToggleLink(..)
            | Event::ActOnBoard { .. }
            | Event::ChangeSetting { .. } => self.first.session.is_by_hand(),
            _ => false,
        }
    }

    /// Ends the animation of the previous move, so that a run does not depend on how fast the user clicks.
    pub(super) fn begin_hand_move(&mut self) {
        self.stop_delivering();
        if !self.first.session.is_in_the_past() {
            self.first.session.come_to_rest();
        }
    }

    pub(super) fn end_hand_move(&mut self) {
        if self.first.session.is_by_hand() && self.display.picture != Picture::Network {
            self.display.picture = Picture::Network;
        }
        self.playback.play();
    }

    pub(super) fn stop_delivering(&mut self) {
        self.rounds_left = 0;
        self.first.captions.answers.press_step = None;
    }

    pub(super) fn execute_by_hand(&mut self, commands: &[NamedCommand]) -> Result<(), InputError> {
        let from_step = self.first.session.step_count();
        let result = self.first.session.execute_by_hand(commands);
        self.report_notes(from_step);
        self.on_run_changed();
        result
    }

    /// Delivers all that waits, and then the replies, one round at a time.
    pub(super) fn deliver_all(&mut self) -> Result<(), InputError> {
        self.rounds_left = ROUNDS_MAX;
        self.first.captions.answers.press_step = Some(self.first.session.step_count() + 1);
        self.execute_by_hand(&self.first.session.deliver_waiting())
    }

    /// The time at which playback comes to rest. A tour's own stop comes first.
    pub(super) fn rest_us(&mut self) -> Option<f64> {
        if self.playback.limit_us().is_finite() {
            return None;
        }
        self.first.session.rest_us().map(|us| us as f64)
    }

    /// The simulated time that a frame covers on the way to the rest.
    pub(super) fn hand_frame_length_us(&self, rest_us: f64, elapsed_ms: f64) -> f64 {
        let left_us = (rest_us - self.playback.shown_us()).max(0.0);
        if self.host.prefers_reduced_motion {
            return left_us;
        }
        (left_us * elapsed_ms / EASING_MS).max(elapsed_ms * 1_000.0 * self.lab().opening.speed).min(left_us)
    }

    /// Pauses a run that is at rest, unless *Deliver all* has another round to deliver.
    pub(super) fn rest_if_due(&mut self) {
        if self.rest_us().is_none_or(|rest_us| self.playback.shown_us() < rest_us) {
            return;
        }
        let commands = self.first.session.deliver_waiting();
        self.rounds_left = self.rounds_left.saturating_sub(1);
        if self.rounds_left == 0 || commands.is_empty() || self.execute_by_hand(&commands).is_err() {
            self.rounds_left = 0;
            self.playback.pause();
        }
    }

    /// A run at rest has nothing to play, so asking for playback ends delivery by hand.
    pub(super) fn resume_automatically(&mut self) -> Result<(), InputError> {
        if self.rest_us().is_some() {
            self.stop_delivering();
            self.execute(&NamedCommand::Automatic)?;
            self.playback.play();
        }
        Ok(())
    }

    /// Starts the run over, by hand, with other given state for one node.
    pub(super) fn give_state(&mut self, node: &str, texts: &[(&'static GivenField, String)]) -> Result<(), InputError> {
        let run = self.first.session.restarted_with_given(node, texts)?;
        self.restart_as_move(&run, self.is_changed(), "You changed the starting state.".to_owned())?;
        self.seek(0);
        self.remark(remark::restarted_by_hand(self.first.session.prompt_by_hand()));
        self.end_hand_move();
        Ok(())
    }
}
