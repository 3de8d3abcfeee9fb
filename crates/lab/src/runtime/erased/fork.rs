//! A private copy of a run, which an experiment plays ahead and then drops.

use sim::{Driver, Observer, Protocol, Stamped};

use super::observers::{Observers, Vocabulary};
use crate::definition::Lab;
use crate::facts::Facts;

/// A copy of a run that only moves forward. It shares nothing with the run that is shown.
pub trait Fork {
    /// Executes the next step if it is due at or before `time_us`. Otherwise advances the clock to that time, and returns false.
    fn step_until(&mut self, time_us: u64) -> bool;
    fn step_count(&self) -> u64;
    /// See [`sim::Observer::extra_work`].
    fn extra_work(&self) -> u64;
    fn facts(&self, names: Vocabulary<'_>) -> Facts;
}

pub(super) struct TypedFork<L: Lab> {
    pub driver: Driver<L::Protocol, Observers<L>>,
    pub commands: Vec<Stamped<<L::Protocol as Protocol>::Op>>,
}

impl<L: Lab> Fork for TypedFork<L> {
    fn step_until(&mut self, time_us: u64) -> bool {
        let has_stepped = self.driver.step(&self.commands, time_us);
        if !has_stepped && time_us > self.driver.world.time_us() {
            self.driver.world.idle_until(time_us);
        }
        has_stepped
    }

    fn step_count(&self) -> u64 {
        self.driver.world.step_count()
    }

    fn extra_work(&self) -> u64 {
        self.driver.observer.extra_work()
    }

    fn facts(&self, names: Vocabulary<'_>) -> Facts {
        self.driver.observer.facts(&self.driver.world, names)
    }
}
