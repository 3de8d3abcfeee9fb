//! The keys of a running tour. Each function returns whether it used the key.

use tours::{StepKind, StepStatus};

use super::Handler;
use crate::event::Event;

impl Handler<'_> {
    pub(super) fn on_key(&mut self, key: &str) -> bool {
        if self.tour.reader.kind() == StepKind::Scenario {
            return self.on_scenario_key(key);
        }

        // In a talk, the page passes the slide keys on after it has looked for its own.
        let has_slide_keys = self.is_explainer() && !self.host.is_presenting;
        match key {
            " " | "ArrowRight" | "ArrowLeft" if !has_slide_keys => return false,
            "n" | "N" | "PageDown" => self.forward(),
            "p" | "P" | "PageUp" => _ = self.back(),
            "Escape" if !self.can_deselect() => self.leave(),
            _ => return self.on_slide_key(key),
        }
        true
    }

    pub(super) fn on_slide_key(&mut self, key: &str) -> bool {
        if self.tour.reader.kind() == StepKind::Scenario {
            return self.on_scenario_key(key);
        }

        match key {
            "1" | "2" | "3" | "4" if self.tour.status == StepStatus::Asking => {
                self.choose_answer(usize::from(key.as_bytes()[0] - b'1'));
            }
            " " | "ArrowRight" => self.forward(),
            "ArrowLeft" => _ = self.back(),
            "Escape" if self.can_deselect() => self.send(Event::Select(None)),
            _ => return false,
        }
        true
    }

    /// No key leaves a scenario.
    fn on_scenario_key(&mut self, key: &str) -> bool {
        match key {
            " " if !self.host.is_presenting => self.toggle_play(),
            " " | "ArrowRight" | "n" | "N" | "PageDown" => {
                if !self.is_last_step() {
                    self.forward();
                }
            }
            "ArrowLeft" | "p" | "P" | "PageUp" => _ = self.back(),
            "Escape" if self.can_deselect() => self.send(Event::Select(None)),
            _ => return false,
        }
        true
    }

    /// Whether Escape closes a selection's actions.
    fn can_deselect(&self) -> bool {
        matches!(self.tour.reader.kind(), StepKind::FreePlay | StepKind::Scenario)
            && self.player.display().selected.is_some()
    }
}
