//! Plays a run with and without a move, and samples the facts of both.

use lab::facts::Facts;
use lab::runtime::erased::{Fork, Vocabulary};

use super::LatestMove;
use super::effects::{Effects, Sample};
use crate::Session;

/// The number of samples at short intervals, and then at long ones. Together they cover 50 s on screen at the lab's speed.
const EARLY_SAMPLES: u64 = 40;
const LATE_SAMPLES: u64 = 40;
/// The number of early samples in a second on screen. The late ones are a second apart.
const EARLY_SAMPLES_PER_SECOND: u64 = 4;
/// The most steps of both copies together. An experiment that reaches it ends with the samples that it has.
const STEPS_MAX: u64 = 400_000;

/// A comparison in progress.
pub struct Experiment {
    latest: LatestMove,
    real: Fork,
    twin: Fork,
    /// A second on screen, in simulated µs.
    second_us: u64,
    before: Option<Facts>,
    samples: Vec<Sample>,
    /// The steps and the extra work since the move.
    work: u64,
}

impl Experiment {
    /// Starts the comparison for a move of a session's current branch.
    #[must_use]
    pub fn start(session: &Session, latest: &LatestMove) -> Self {
        Self {
            latest: latest.clone(),
            real: session.core().copy_before(latest.commands.start, latest.older_end),
            twin: session.copy_without(latest),
            second_us: session.second_us(),
            before: None,
            samples: Vec::new(),
            work: 0,
        }
    }

    /// The facts just before the move, once the twin has got there.
    #[must_use]
    pub const fn before(&self) -> Option<&Facts> {
        self.before.as_ref()
    }

    /// Simulates at most `steps` steps, and takes at most one sample. Returns the result once it is complete. It is the same for
    /// any size of slices.
    pub fn run_slice(&mut self, session: &Session, steps: u64) -> Option<Effects> {
        let names = session.vocabulary();
        let mut budget = steps;
        if self.before.is_none() {
            self.reach_move(names, &mut budget);
            return None;
        }

        let time_us = self.sample_time_us(self.samples.len() as u64);
        let has_arrived = advance(&mut self.real, time_us, &mut budget, &mut self.work)
            && advance(&mut self.twin, time_us, &mut budget, &mut self.work);
        let is_exhausted = self.work >= STEPS_MAX;
        if has_arrived && !is_exhausted {
            self.samples.push(Sample { real: self.real.facts(names), twin: self.twin.facts(names) });
        }

        if !is_exhausted && (self.samples.len() as u64) < EARLY_SAMPLES + LATE_SAMPLES {
            return None;
        }
        Some(Effects::new(self.latest.time_us, self.second_us, self.before.take()?, &self.samples))
    }

    /// Runs the experiment to its end.
    #[must_use]
    pub fn finish(mut self, session: &Session) -> Effects {
        loop {
            if let Some(effects) = self.run_slice(session, STEPS_MAX) {
                return effects;
            }
        }
    }

    /// Replays both copies from their keyframe to the step before the move.
    fn reach_move(&mut self, names: Vocabulary<'_>, budget: &mut u64) {
        let LatestMove { step, time_us, .. } = self.latest;
        for copy in [&mut self.real, &mut self.twin] {
            while copy.step_count() + 1 < step && copy.step_until(time_us) {
                *budget = budget.saturating_sub(1);
                if *budget == 0 {
                    return;
                }
            }
        }

        // No event is left before that instant, so this only moves the clock.
        if let Some(just_before_us) = time_us.checked_sub(1) {
            self.twin.step_until(just_before_us);
        }
        self.before = Some(self.twin.facts(names));
    }

    fn sample_time_us(&self, index: u64) -> u64 {
        let early = (index + 1).min(EARLY_SAMPLES);
        let late = index + 1 - early;
        self.latest.time_us + early * self.second_us / EARLY_SAMPLES_PER_SECOND + late * self.second_us
    }
}

impl Session {
    /// Plays a copy of the run toward a later time, for a bounded number of steps, and returns its facts there.
    #[must_use]
    pub fn facts_ahead(&self, time_us: u64) -> Facts {
        let mut copy = self.core().copy_before(self.applied(), self.command_times_us().len());
        let mut budget = STEPS_MAX / 2;
        advance(&mut copy, time_us, &mut budget, &mut 0);
        copy.facts(self.vocabulary())
    }
}

/// Advances a copy toward a time, and returns whether it got there before the budget ran out.
fn advance(copy: &mut Fork, time_us: u64, budget: &mut u64, work: &mut u64) -> bool {
    while *budget > 0 {
        let extra_before = copy.extra_work();
        if !copy.step_until(time_us) {
            return true;
        }
        let cost = 1 + copy.extra_work().saturating_sub(extra_before);
        *budget = budget.saturating_sub(cost);
        *work += cost;
    }
    false
}
