//! Expands a seed's fault plan into a run.

use check::sweep_plan::{Cluster, SweepPlan};
use lab::InputError;
use serde_json::Value;
use session::Run;
use sim::Stamped;

use crate::replay::{RunOutcome, replay};

/// Returns `run` under another seed, with that seed's fault plan written out as commands.
#[cfg(not(target_family = "wasm"))]
#[must_use]
pub fn planned(run: &Run, seed: u64) -> Run {
    whole_plan(run, seed).0
}

/// Plays `run` under another seed and its fault plan, up to the first violation.
#[cfg(not(target_family = "wasm"))]
pub fn try_seed(run: &Run, seed: u64) -> Result<RunOutcome, InputError> {
    let (run, horizon_us) = whole_plan(run, seed);
    replay(&run, horizon_us)
}

/// Plays a seed's faults with only the requests that the lab plans itself, as guided search does.
pub(crate) fn try_own_plan(run: &Run, seed: u64) -> Result<RunOutcome, InputError> {
    let (run, horizon_us) = plan_with(crate::for_search(run), seed, Vec::new());
    replay(&run, horizon_us)
}

#[cfg(not(target_family = "wasm"))]
fn whole_plan(run: &Run, seed: u64) -> (Run, u64) {
    let run = crate::for_search(run);
    let extra_commands = crate::operations::ExtraRequests::of(&run).draw(seed);
    plan_with(run, seed, extra_commands)
}

/// Returns the run with its plan, and the time at which the plan ends.
fn plan_with(run: Run, seed: u64, extra_commands: Vec<Stamped<Value>>) -> (Run, u64) {
    let (model, _, mut requests) = (run.entry.workload)(run.config(), seed);
    requests.extend(extra_commands);

    let cluster = Cluster::of(&(run.entry.names)(run.config()));
    let detection_us = (run.entry.service_limits)(run.config()).detection_us();
    let SweepPlan { commands, horizon_us } =
        model.sweep_plan_with_lasting_faults(seed, &cluster, requests, detection_us);
    (Run { seed, commands, ..run }, horizon_us)
}
