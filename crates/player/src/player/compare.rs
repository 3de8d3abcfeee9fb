//! Opens and closes comparisons and explanations, which exclude each other, and previews branches.

use lab::InputError;
use serde_json::Value;
use session::Contrast;
use view::Picture;
use view::lens::system;

use super::Player;
use crate::branch_preview::BranchPreview;
use crate::catch_up::{Arrival, CatchUp};
use crate::comparison::{Comparison, Side, endless_run};
use crate::event::Output;
use crate::run_view::open_session;

/// The time for which two systems play before their first fault, in µs.
const LEAD_IN_US: u64 = 1_000_000;

impl Player {
    pub(super) fn compare(&mut self, contrast: Contrast) -> Result<(), InputError> {
        if self.comparison.as_ref().is_none_or(|open| open.contrast != contrast) {
            self.comparison = Some(Comparison::open(self.catalog, contrast, &self.first.session)?);
            self.close_explanation();
            self.refresh_comparison();
        }
        Ok(())
    }

    /// Makes the second run follow the first. The comparison closes if it cannot, or if undo has led back to the second's branch.
    pub(super) fn refresh_comparison(&mut self) {
        let first = &self.first.session;
        self.comparison.take_if(|comparison| comparison.contrast.branch() == Some(&first.branch()));
        if let Some(comparison) = &mut self.comparison
            && let Err(error) = comparison.follow(self.catalog, first)
        {
            self.comparison = None;
            self.outputs.push(Output::Error(error.to_string()));
        }
        self.refresh_side(Side::Second);
    }

    pub(super) fn system_contrast(&self, earlier: &str) -> Result<Contrast, InputError> {
        Ok(Contrast::of_system(&endless_run(&self.first.session).with_system(earlier)?))
    }

    /// Plays both systems from just before the first fault or scheduled event.
    pub(super) fn compare_system(&mut self, earlier: &str) -> Result<(), InputError> {
        let (contrast, session) = (self.system_contrast(earlier)?, &self.first.session);
        let first_event_us = session.ask(&system::Query).and_then(|system| system.first_event_us);
        let first_us = session.first_fault().map(|(at_us, _)| at_us).into_iter().chain(first_event_us).min();
        let start_us = first_us.unwrap_or(0).saturating_sub(LEAD_IN_US);
        self.seek(start_us.min(session.time_us()));
        self.compare(contrast)?;
        self.catch_up(CatchUp::new(start_us, Arrival::Stay { plays: true }));
        self.outputs.push(Output::RunChanged);
        Ok(())
    }

    pub(super) fn compare_without(&mut self, step: u64) -> Result<(), InputError> {
        let session = &mut self.first.session;
        let (original, Some(violation)) = (session.branch(), session.violation()) else { return Ok(()) };
        let result = session.drop_received(step).map(|()| session.seek(violation.time_us));
        let result = result.and_then(|()| self.compare(Contrast::of_branch(&original)));
        self.halt();
        self.on_run_changed();
        result
    }

    pub(super) fn compare_whole_runs(&mut self) -> Result<(), InputError> {
        let Some(comparison) = &self.comparison else { return Ok(()) };
        let run = comparison.contrast.settled_first(&self.first.session.run());
        self.replay_as_move(&run, "You compared the runs from their start.".to_owned())
    }

    /// Opens the comparison in the result of [`Player::save`], if that has one.
    pub(super) fn restore_comparison(&mut self, saved: &Value) -> Result<(), InputError> {
        if let Some(earlier) = saved["earlier_system"].as_str() {
            self.compare(self.system_contrast(earlier)?)
        } else if let Some(id) = saved["compared_branch"].as_str() {
            self.compare(Contrast::of_branch(id))
        } else if let Some(text) = saved["compare"].as_str() {
            self.compare(Contrast::parse(text, self.lab())?)
        } else {
            Ok(())
        }
    }

    pub(super) fn preview_of(&self, branch: &str) -> Option<BranchPreview> {
        let session = open_session(&self.first.session.run_of_branch(branch)?).ok()?;
        Some(BranchPreview::new(session, self.first.session.time_us()))
    }

    pub(super) fn explain(&mut self) -> Result<(), InputError> {
        let session = &self.first.session;
        let explanation = session.explain().ok_or_else(|| InputError::new("", "this run has no violation so far"))?;
        // The cards of a user's nodes show what the story is about, and their diagram is too dense to follow.
        let has_user_nodes = session.run_as_opened().is_recording() || self.lab().takes_script();
        if !has_user_nodes && !self.is_one_machine() {
            self.display.picture = Picture::SpaceTime;
        }
        (self.comparison, self.display.selected) = (None, None);
        self.seek_step(Side::First, explanation.violation.step.saturating_sub(1));
        self.explanation = Some(explanation);
        Ok(())
    }

    pub(super) fn close_explanation(&mut self) {
        if self.explanation.take().is_some() {
            self.display.picture = self.lab().opening.picture;
        }
    }
}
