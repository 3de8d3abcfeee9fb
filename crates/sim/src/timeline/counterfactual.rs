//! Finds the steps of a run that another configuration would have executed differently.

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::rc::Rc;

use super::{RecordCache, Timeline};
use crate::command::Command;
use crate::driver::Driver;
use crate::protocol::Protocol;
use crate::world::record::{Observer, Record};

impl<P: Protocol, O: Observer<P>> Timeline<P, O> {
    /// Executes each of `steps` again, from the same state but under `config`. Returns the new records of the steps that
    /// then have other effects, or leave their node in another state.
    ///
    /// `config` replaces the configuration at time 0, and the run's commands change it in the same way. Steps that have not
    /// been simulated are skipped. The protocol's handlers must accept the states that the run's own configuration leads to.
    #[must_use]
    pub fn counterfactuals(&self, mut config: P::Config, steps: RangeInclusive<u64>) -> Vec<Rc<Record<P>>> {
        let branch = self.current_branch();
        let first = *steps.start();
        let last = branch.explored_step.min(*steps.end());
        let cache = || RecordCache { from: first, records: VecDeque::new() };
        let mut found = Vec::new();

        let booted = &branch.keyframes[0].world;
        if first <= booted.step_count() {
            let other = Driver::new(booted.seed(), config.clone(), booted.cluster().clone(), cache());
            for record in other.observer.records {
                if let Some(boot) = self.boots.get(record.step).filter(|boot| boot.step <= last)
                    && booted.step_fingerprint(boot) != other.world.step_fingerprint(&record)
                {
                    found.push(record);
                }
            }
        }

        let position = branch.keyframes.partition_point(|keyframe| keyframe.world.step_count() < first);
        let keyframe = &branch.keyframes[position.saturating_sub(1)];
        let mut actual = Driver::resume(keyframe.world.clone(), cache(), keyframe.applied());
        while actual.world.step_count() + 1 < first.min(last) && actual.step(&branch.commands, u64::MAX) {}

        let mut cluster = booted.cluster().clone();
        for stamped in &branch.commands[..actual.applied()] {
            if let Command::Set { key, value } = stamped.command
                && !cluster.set(key, value)
            {
                P::set(&mut config, &mut cluster.link, key, value);
            }
        }

        // The two worlds stay equal until a step differs, so only such a step needs a new copy.
        let mut other = Driver::resume(actual.world.with_config(config), cache(), actual.applied());
        while actual.world.step_count() < last && actual.step(&branch.commands, u64::MAX) {
            other.step(&branch.commands, u64::MAX);
            if let Some(record) = actual.observer.records.pop_back()
                && let Some(other_record) = other.observer.records.pop_back()
                && actual.world.step_fingerprint(&record) != other.world.step_fingerprint(&other_record)
            {
                found.push(other_record);
                other.world = actual.world.with_config(other.world.config().clone());
            }
        }
        found
    }
}
