//! A run with its checks, and nothing for displays.

use check::Verdict;
use check::sweep::Checked;
use sim::simulation::Simulation;
use sim::{Net, Stamped};

use crate::definition::RunConfig;
use crate::runtime::checks::Checks;
use crate::runtime::typed::{AnyLab, AnyOp, AnySetup, StepKind, StepSummary};

#[derive(Clone)]
pub(super) struct CheckedRun {
    pub lab: Box<dyn AnyLab>,
    pub checks: Checks,
    /// The lab's own count, kept here because a sweep reads it at every step.
    applied: usize,
}

impl CheckedRun {
    /// Creates a run whose first steps boot its nodes.
    pub fn new(run: RunConfig<'_>, setup: Box<dyn AnySetup>, seed: u64) -> Self {
        let names = setup.names().clone();
        let lab = setup.start(seed);
        Self { checks: Checks::new(run, names, &*lab), lab, applied: 0 }
    }

    /// Executes and checks the next step, if it is due at or before `horizon_us`.
    #[inline]
    pub fn checked_step(&mut self, commands: &[Stamped<AnyOp>], horizon_us: u64) -> Option<StepSummary> {
        if !self.lab.step(commands, horizon_us) {
            return None;
        }

        let step = self.checks.observe(&mut *self.lab);
        self.applied += usize::from(step.kind == StepKind::Command);
        Some(step)
    }
}

impl Simulation for CheckedRun {
    type Op = AnyOp;

    fn net(&self) -> &Net {
        self.lab.net()
    }

    fn applied(&self) -> usize {
        self.applied
    }

    fn next_event_us(&mut self) -> Option<u64> {
        self.lab.cluster_mut().next_us()
    }

    #[inline]
    fn step(&mut self, commands: &[Stamped<AnyOp>], horizon_us: u64) -> bool {
        self.checked_step(commands, horizon_us).is_some()
    }

    fn idle_until(&mut self, time_us: u64) {
        self.lab.cluster_mut().idle(time_us);
    }
}

impl Checked for CheckedRun {
    #[inline]
    fn violated(&self) -> bool {
        self.checks.violated(&*self.lab)
    }

    fn finish(&mut self) {
        self.checks.finish(&*self.lab);
    }

    fn verdicts(&self) -> Vec<Verdict> {
        self.checks.verdicts(&*self.lab)
    }

    fn digest(&self) -> u64 {
        self.lab.cluster().digest()
    }
}
