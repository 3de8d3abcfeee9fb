//! Finds the steps of a run that another configuration would have executed differently.

use std::ops::RangeInclusive;

use super::{RecordOf, TimelineOf};
use crate::command::Command;
use crate::simulation::{Replay, Seekable, Simulation};

impl<S: Seekable> TimelineOf<S> {
    /// Executes each of `steps` again, from the same state but under another configuration. Returns the new records of the
    /// steps that then have other effects, or leave their node in another state.
    ///
    /// `configured` is this run before its first boot, under that configuration. The run's commands change both
    /// configurations in the same way. Steps that have not been simulated are skipped. The protocol's handlers must accept
    /// the states that the run's own configuration leads to.
    #[must_use]
    pub fn differing_steps(&self, mut configured: S::Replay, steps: RangeInclusive<u64>) -> Vec<RecordOf<S>> {
        let branch = self.current_branch();
        let commands = &branch.commands;
        let first = *steps.start();
        let last = branch.explored_step.min(*steps.end());

        let keyframe = branch.keyframe(|keyframe| keyframe.step < first);
        let mut actual = keyframe.run.replay();
        if first <= keyframe.step {
            // No keyframe precedes the boots.
            let booted = std::mem::replace(&mut actual, configured.clone());
            actual.take_config(&booted);
        }
        while actual.net().step_count() + 1 < first.min(last) && actual.step(commands, u64::MAX) {}

        let mut cluster = self.initial_net().cluster().clone();
        for stamped in &commands[..actual.applied()] {
            if let Command::Set { key, value } = stamped.command
                && !cluster.set(key, value)
            {
                configured.set_config(key, value, &mut cluster.link);
            }
        }

        // The two runs stay equal until a step differs, so only such a step needs a new copy.
        let mut other = copy_with_config(&actual, &configured);
        let mut found = Vec::new();
        while actual.net().step_count() < last && actual.step(commands, u64::MAX) {
            let has_stepped = other.step(commands, u64::MAX);
            if has_stepped
                && actual.net().step_count() >= first
                && actual.step_fingerprint() != other.step_fingerprint()
            {
                found.push(other.latest_record());
                other = copy_with_config(&actual, &other);
            }
        }
        found
    }
}

fn copy_with_config<R: Replay>(run: &R, configured: &R) -> R {
    let mut copy = run.clone();
    copy.take_config(configured);
    copy
}
