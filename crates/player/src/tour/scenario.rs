//! Plays a scenario's steps one after the other.

use tours::{StepKind, StepStatus};

use super::Handler;
use super::event::StepPlayback;
use crate::event::Event;

impl Handler<'_> {
    /// Whether *Play* means the whole scenario. A talk and a figure of one step stop after each.
    pub(super) fn is_continuous(&self) -> bool {
        self.tour.reader.kind() == StepKind::Scenario && !self.host.is_presenting && !self.host.is_one_step_figure
    }

    pub(super) fn toggle_play(&mut self) {
        if self.is_playing() {
            self.send(Event::Pause);
        } else if self.host.is_one_step_figure {
            self.enter(self.index());
        } else {
            self.play_through();
        }
    }

    /// Plays to the scenario's end. From there, it starts over.
    pub(super) fn play_through(&mut self) {
        self.poll();
        match self.tour.status {
            StepStatus::Reached if self.is_last_step() => self.open_step(0, StepPlayback::Through),
            StepStatus::Reached => self.open_step(self.index() + 1, StepPlayback::Through),
            _ => self.resume(),
        }
    }

    pub(super) fn resume(&mut self) {
        self.tour.plays_through = true;
        self.send(Event::Play);
    }

    /// Whether playback has arrived at the next step. A pause, a seek or the reader's own move ends playing through.
    pub(super) fn is_next_step_due(&mut self, status: StepStatus) -> bool {
        if !self.tour.plays_through || status == StepStatus::Waiting && self.is_playing() {
            return false;
        }
        self.tour.plays_through = false;
        status == StepStatus::Reached && self.session().time_us() == self.end_us() && !self.is_last_step()
    }
}
