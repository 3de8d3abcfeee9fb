//! A private copy of a run, which an experiment plays ahead and then drops.

use sim::Stamped;
use sim::simulation::{Seekable, Simulation};

use super::shown_run::{ShownRun, Vocabulary};
use crate::facts::Facts;
use crate::runtime::typed::AnyOp;

/// A copy of a run that only moves forward. It shares nothing with the run that is shown.
pub struct Fork {
    pub(super) run: ShownRun,
    pub(super) commands: Vec<Stamped<AnyOp>>,
}

impl Fork {
    /// Executes the next step if it is due at or before `time_us`. Otherwise advances the clock to that time, and returns false.
    pub fn step_until(&mut self, time_us: u64) -> bool {
        let has_stepped = self.run.step(&self.commands, time_us);
        if !has_stepped && time_us > self.run.net().time_us() {
            self.run.idle_until(time_us);
        }
        has_stepped
    }

    #[must_use]
    pub fn step_count(&self) -> u64 {
        self.run.net().step_count()
    }

    /// See [`sim::Observer::extra_work`].
    #[must_use]
    pub fn extra_work(&self) -> u64 {
        self.run.extra_work()
    }

    #[must_use]
    pub fn facts(&self, names: Vocabulary<'_>) -> Facts {
        self.run.facts(names)
    }
}
