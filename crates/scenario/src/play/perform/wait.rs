//! Waits for a claim, or acts before one comes true.

use super::{Next, Performer};
use crate::play::caption;
use crate::play::judge::Judge;
use crate::play::playhead::{Bookmark, Playhead};
use crate::play::remark::{Remark, Remedy};
use crate::problem::Problem;
use crate::story::action::Action;
use crate::story::claim::Claim;
use crate::words::is_listed;

/// A brief pause lasts this fraction of a second on screen.
const BRIEF_DIVISOR: u64 = 20;

impl Performer {
    /// A wait that never ends is a false claim. The story goes on once the run is calm.
    pub(super) fn wait_for(&mut self, written: &Claim) -> Result<(), Problem> {
        self.came_true = None;
        let claim = self.playhead.bind(written)?;
        Judge::for_wait(&self.playhead).check_subjects(&claim)?;

        let start = self.playhead.bookmark();
        if self.playhead.play_patiently(|it| Judge::for_wait(it).holds(&claim))? {
            self.waited_us = self.playhead.now_us() - start.time_us;
            self.descriptions.push(caption::of_claim(&claim, &self.playhead));
            self.claimed_failures.extend(Judge::for_wait(&self.playhead).claimed_failures(&claim));
            self.came_true = Some((claim.clone(), self.playhead.now_us()));
            // The same line again waits for another such event.
            if matches!(self.next.kind(), Next::Claim(next) if next == written) {
                self.playhead.history.forget_notes();
            }
            return Ok(());
        }

        let evidence = Judge::for_wait(&self.playhead).evidence(&claim);
        let remedy = Judge::for_expect(&self.playhead).holds(&claim).then_some(Remedy::SoFar);
        self.remarks.push(Remark::NeverTrue { patience_us: self.playhead.patience_us(), evidence, remedy });
        self.descriptions.push("Time passes.".to_owned());
        self.playhead.go_back(start);
        self.playhead.play_until_calm()
    }

    /// The moment that a step describes if it has just ended with a wait, in µs: now, unless the claim is false again or
    /// marks the end of a phase.
    pub fn moment_of_wait(&mut self, action: &Action) -> Option<u64> {
        let (claim, true_us) = self.came_true.take()?;
        if !matches!(action.parts().last(), Some(Action::WaitFor(_))) {
            return None;
        }
        if let Claim::Event(event, _) = claim
            && is_listed(self.playhead.info().scenario.phase_ends, event.meaning)
        {
            return Some(true_us);
        }
        Some(if Judge::for_wait(&self.playhead).holds(&claim) { self.playhead.now_us() } else { true_us })
    }

    /// Plays until the run is calm. It stops earlier if the next line waits for a transient state that would not recur.
    pub(super) fn play_repair(&mut self) -> Result<(), Problem> {
        let start = self.playhead.bookmark();
        self.playhead.play_until_calm()?;
        let Next::Claim(claim) = self.next.kind() else { return Ok(()) };
        let Some(claim) = self.playhead.judgeable(claim) else { return Ok(()) };
        let holds = |playhead: &Playhead| Judge::for_wait(playhead).holds(&claim);

        let calm = self.playhead.bookmark();
        let length_us = calm.time_us - start.time_us;
        if holds(&self.playhead) || !self.playhead.go_back(start) {
            return Ok(());
        }
        let middle = self.playhead.play_within(length_us, holds)?.then(|| self.playhead.bookmark());
        self.playhead.go_back(calm.clone());

        if let Some(middle) = middle {
            let recurs = self.playhead.play_until(holds)?;
            self.playhead.go_back(if recurs { calm } else { middle });
        }
        Ok(())
    }

    /// Plays for a moment, unless the next action would then come too late.
    pub(super) fn play_briefly(&mut self) -> Result<(), Problem> {
        let start = self.playhead.bookmark();
        self.playhead.play_for(self.playhead.second_us() / BRIEF_DIVISOR)?;
        self.go_back_if_late(start);
        Ok(())
    }

    /// Returns to a moment if the next action would now come too late, and returns whether it did.
    pub(super) fn go_back_if_late(&mut self, start: Bookmark) -> bool {
        matches!(self.next, Next::Before(_)) && self.playhead.is_late() && self.playhead.go_back(start)
    }

    pub(super) fn perform_before(&mut self, action: &Action, claim: &Claim) -> Result<(), Problem> {
        let claim = self.playhead.bind(claim)?;
        Judge::for_wait(&self.playhead).check_subjects(&claim)?;

        // The previous line goes on for a moment, if that keeps the order.
        let start = self.playhead.bookmark();
        let second_us = self.playhead.second_us();
        if !self.playhead.is_late() {
            self.playhead.play_for(if Next::of(action) == Next::Other {
                second_us
            } else {
                second_us / BRIEF_DIVISOR
            })?;
            if self.playhead.is_late() {
                self.playhead.go_back(start);
            }
        }
        self.remarks.extend(self.playhead.end_deadline(&claim).map(Remark::TooLate));
        self.perform(action)
    }
}
