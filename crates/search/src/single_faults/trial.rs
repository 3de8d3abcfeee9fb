//! One fault under one seed: its run, and the questions that all phases ask about it.

use lab::InputError;
use lab::runtime::state::End;
use serde_json::Value;
use session::Run;

use super::baseline::{Baseline, with_margin};
use super::faults::Fault;
use super::recording::{Recording, SECOND_US};

pub(super) struct Trial<'a> {
    pub fault: &'a Fault,
    pub baseline: &'a Baseline,
    pub recording: Recording,
    /// The run with the commands so far.
    pub run: Run,
    commands: Vec<Value>,
    repaired_s: Option<usize>,
    /// The end of the first second in which the fault broke an objective.
    pub first_harm: Option<End>,
}

impl<'a> Trial<'a> {
    /// Plays up to the fault, and injects it.
    pub fn start(run: Run, fault: &'a Fault, baseline: &'a Baseline) -> Result<Self, InputError> {
        let recording = Recording::open(&run)?;
        let mut trial =
            Self { fault, baseline, recording, run, commands: Vec::new(), repaired_s: None, first_harm: None };
        trial.schedule(&fault.inject, baseline.hold.from_s)?;
        trial.recording.play_until(baseline.hold.from_s);
        Ok(trial)
    }

    pub fn repair(&mut self) -> Result<(), InputError> {
        self.repaired_s = Some(self.recording.now_s());
        self.schedule(&self.fault.repair, self.recording.now_s())
    }

    fn schedule(&mut self, commands: &[Value], time_s: usize) -> Result<(), InputError> {
        for mut command in commands.iter().cloned() {
            command["at_us"] = (time_s as u64 * SECOND_US).into();
            self.commands.push(command);
        }
        self.run.set_commands(&self.commands.clone().into())?;
        self.recording.probe.set_commands(&self.run.commands)
    }

    pub fn play_second(&mut self) {
        let before_s = self.recording.now_s();
        self.recording.play_until(before_s + 1);
        if self.first_harm.is_none() && self.last_break_s(before_s).is_some() {
            self.first_harm = Some(self.recording.probe.end());
        }
    }

    pub fn name(&self, component: usize) -> &str {
        &self.recording.component(component).name
    }

    /// The end of the latest window after a time in which an objective was missed by more than it is without a fault.
    pub fn last_break_of_s(&self, objective: usize, after_s: usize) -> Option<usize> {
        // Without a fault, every miss of the user's objectives counts.
        let is_strict = self.fault.is_none() && !self.recording.objectives[objective].is_assumed;
        let peak = if is_strict { 0 } else { self.baseline.noise[objective] };
        let is_clear = |bad| peak == 0 || bad > with_margin(peak);

        // Around the repair of a fault that has clearly broken the objective, a miss needs no margin.
        let is_aftermath = |time_s: usize| {
            self.repaired_s.is_some_and(|repaired_s| time_s.abs_diff(repaired_s) <= 2 * self.baseline.settled_s)
                && self.recording.misses(objective, self.baseline.hold.from_s).any(|(_, bad)| is_clear(bad))
        };
        let mut misses = self.recording.misses(objective, after_s);
        misses.rfind(|&(time_s, bad)| is_clear(bad) || bad > peak && is_aftermath(time_s)).map(|(time_s, _)| time_s)
    }

    /// The same for any objective.
    pub fn last_break_s(&self, after_s: usize) -> Option<usize> {
        self.recording.objective_indices().filter_map(|index| self.last_break_of_s(index, after_s)).max()
    }

    /// Whether an objective has been broken since the fault began.
    pub fn has_broken(&self, objective: usize) -> bool {
        self.last_break_of_s(objective, self.baseline.hold.from_s).is_some()
    }

    pub fn is_congested(&self, component: usize) -> bool {
        self.recording.load_now(component).queued > self.baseline.queued_max[component]
    }
}
