//! Runs one seed of a sweep with a lab's concrete types.

use check::sweep::run_seed_while;
use check::sweep_plan::{Cluster, SweepPlan};
use serde_json::Value;
use sim::random::{Domain, Stream};
use sim::{Command, Stamped, World};

use super::operations::{draw_planned, read_ops, write_ops};
use super::records::write_command;
use crate::commands::{self, ADDED_MAX};
use crate::definition::{Lab, RunConfig, Setup};
use crate::input::names::Names;
use crate::runtime::checks::Checks;
use crate::runtime::state::{End, VerdictState, digest_text};

#[derive(Clone, Copy, Debug, Default)]
pub struct Sweep {
    /// Whether to shrink a failing run to the commands that the violation needs.
    pub shrink: bool,
    /// Whether each seed draws its own random settings.
    pub random_settings: bool,
}

/// The result of one seed.
#[derive(Clone, Debug)]
pub struct SweepOutcome {
    /// Steps executed.
    pub steps: u64,
    /// Whether the run reached one of its limits before the end of its plan.
    pub is_cut_short: bool,
    /// The first violation, with the commands and end point that reproduce it.
    pub hit: Option<(VerdictState, Vec<Stamped<Value>>, End)>,
    /// Identifiers of the `Sometimes` properties that were seen.
    pub seen: Vec<&'static str>,
}

/// The checks that a sweep runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Observed {
    All,
    /// The lab's oracle alone, as the baseline for the ledger's cost.
    WithoutLedger,
}

#[derive(Clone, Copy, Debug)]
pub struct SeedOptions<'a> {
    pub observed: Observed,
    /// The step at which the run stops, even if its plan has not ended.
    pub steps_max: u64,
    /// The number of scheduled events at which it stops too.
    pub pending_events_max: usize,
    /// Commands that join the lab's own requests in the plan.
    pub extra_commands: &'a [Stamped<Value>],
}

impl SeedOptions<'_> {
    /// All checks, over the whole plan, with only the lab's own requests.
    pub const DEFAULT: Self =
        Self { observed: Observed::All, steps_max: u64::MAX, pending_events_max: usize::MAX, extra_commands: &[] };
}

/// The number of draws from each generator that [`planned_ops`] looks at.
const SAMPLES: usize = 48;

/// Returns a sample of the operations that the lab plans itself.
pub fn planned_ops<L: Lab>(run: RunConfig<'_>) -> Vec<Value> {
    let setup = Setup::<L>::of(run);
    let names = Names::from(setup.names).with_added(ADDED_MAX);
    let mut random = Stream::new(0, Domain::Workload, 0);

    let mut samples = Vec::new();
    for generator in &setup.planned_ops {
        for _ in 0..SAMPLES {
            if let Some(command) = (generator.next)(&mut random, setup.cluster.nodes)
                && let Command::Request { op, .. } = write_command::<L>(&command, &names)
            {
                samples.push(op);
            }
        }
    }
    samples
}

/// Runs one seed under the fault plan generated from it.
///
/// # Panics
///
/// If an extra command is not valid in the lab.
pub fn seed<L: Lab>(run: RunConfig<'_>, seed: u64, options: SeedOptions<'_>) -> SweepOutcome {
    let SeedOptions { observed, steps_max, pending_events_max, extra_commands } = options;
    let setup = Setup::<L>::of(run);
    let detection_us = setup.service_limits().detection_us();
    let initial = Names::from(setup.names.clone());

    let mut requests = draw_planned(run, &setup, seed);
    let known = initial.with_added(commands::added(extra_commands, initial.len()));
    requests.extend(read_ops::<L>(extra_commands, &known, run.info.ops).expect("the extra commands are valid"));
    let Setup { config, cluster, oracle, names, fault_model, .. } = setup;
    let SweepPlan { commands: mut plan, horizon_us } =
        fault_model.sweep_plan_with_lasting_faults(seed, &Cluster::of(&names), requests, detection_us);

    let checks = Checks::<L>::new(run, oracle, names, &config, &cluster).for_sweep(observed == Observed::All);
    let mut is_cut_short = false;
    let result = run_seed_while(seed, config, cluster, checks, &mut plan, horizon_us, |world: &World<_>| {
        is_cut_short = world.step_count() >= steps_max || world.queue_len() >= pending_events_max;
        !is_cut_short
    });
    let Some(finding) = result.finding else {
        return SweepOutcome { steps: result.steps, is_cut_short, hit: None, seen: result.seen };
    };

    // Commands after the violation cannot have caused it.
    let commands: Vec<_> = plan.into_iter().filter(|stamped| stamped.at_us <= finding.time_us).collect();
    let end = End { step: finding.step, time_us: finding.time_us, digest: digest_text(finding.digest) };
    let commands = write_ops::<L>(&commands, &initial.with_added(ADDED_MAX));
    let hit = Some((finding.verdict.into(), commands, end));
    SweepOutcome { steps: result.steps, is_cut_short, hit, seen: result.seen }
}
