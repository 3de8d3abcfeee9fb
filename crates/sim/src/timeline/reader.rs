//! Recomputes the records of steps that have already been simulated.

use std::collections::VecDeque;

use super::BranchId;
use crate::command::Stamped;
use crate::simulation::Replay;

/// The number of records that a [`Reader`] keeps.
pub(super) const RECORDS_MAX: usize = 4_096;

/// A replay of a part of a branch, which caches its most recent records.
pub(super) struct Reader<R: Replay> {
    pub branch: BranchId,
    replay: R,
    /// The first step to cache.
    from: u64,
    /// The records up to the replay's latest step.
    records: VecDeque<R::Record>,
}

impl<R: Replay> Reader<R> {
    /// Creates a reader that caches the records from step `from` on.
    pub const fn new(branch: BranchId, replay: R, from: u64) -> Self {
        Self { branch, replay, from, records: VecDeque::new() }
    }

    /// The step that the replay has reached.
    pub fn step(&self) -> u64 {
        self.replay.net().step_count()
    }

    pub fn cached_count(&self) -> usize {
        self.records.len()
    }

    /// Returns the record of a step, if it is cached.
    pub fn get(&self, step: u64) -> Option<&R::Record> {
        let age = usize::try_from(self.step().checked_sub(step)?).ok()?;
        self.records.get(self.records.len().checked_sub(age + 1)?)
    }

    /// Replays up to a step.
    pub fn read_to(&mut self, step: u64, commands: &[Stamped<R::Op>]) {
        for next in self.step() + 1..=step {
            if !self.replay.step(commands, u64::MAX) {
                return;
            }
            if next >= self.from {
                if self.records.len() == RECORDS_MAX {
                    self.records.pop_front();
                }
                self.records.push_back(self.replay.latest_record());
            }
        }
    }
}
