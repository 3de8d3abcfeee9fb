//! Runs one seed of a sweep.

use check::sweep::run_plan;
use check::sweep_plan::{Cluster, SweepPlan};
use serde_json::Value;
use sim::random::{Domain, Stream};
use sim::simulation::Simulation;
use sim::{Command, Stamped};

use super::checked_run::CheckedRun;
use super::operations::{draw_planned, read_ops, write_ops};
use crate::commands::{self, ADDED_MAX};
use crate::definition::RunConfig;
use crate::input::names::Names;
use crate::runtime::state::{End, VerdictState, digest_text};
use crate::runtime::typed::MakeSetup;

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
pub(crate) fn planned_ops(make_setup: MakeSetup, run: RunConfig<'_>) -> Vec<Value> {
    let setup = make_setup(run);
    let names = Names::from(setup.names().clone()).with_added(ADDED_MAX);
    let mut random = Stream::new(0, Domain::Workload, 0);

    let mut samples = Vec::new();
    for generator in 0..setup.generator_count() {
        for _ in 0..SAMPLES {
            if let Some(Command::Request { op, .. }) = setup.generate(generator, &mut random) {
                samples.push(op.to_json(&names));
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
pub(crate) fn seed(make_setup: MakeSetup, run: RunConfig<'_>, seed: u64, options: SeedOptions<'_>) -> SweepOutcome {
    let SeedOptions { observed, steps_max, pending_events_max, extra_commands } = options;
    let setup = make_setup(run);
    let initial = Names::from(setup.names().clone());

    let mut requests = draw_planned(run, &*setup, seed);
    let known = initial.with_added(commands::added(extra_commands, initial.len()));
    let extra_commands = read_ops(extra_commands, &known, run.info.ops, setup.op_parser());
    requests.extend(extra_commands.expect("the extra commands are valid"));
    let cluster = Cluster::of(setup.names());
    let SweepPlan { commands: mut plan, horizon_us } =
        setup.fault_model().sweep_plan_with_lasting_faults(seed, &cluster, requests, setup.limits().detection_us());

    let boots = setup.node_count();
    let mut checked = CheckedRun::new(run, setup, seed);
    checked.checks.simplify_for_sweep(observed == Observed::All);
    for _ in 0..boots {
        checked.step(&[], 0);
    }

    let mut is_cut_short = false;
    let result = run_plan(checked, &mut plan, horizon_us, |checked| {
        let net = checked.net();
        is_cut_short = net.step_count() >= steps_max || net.queue_len() >= pending_events_max;
        !is_cut_short
    });
    let Some(finding) = result.finding else {
        return SweepOutcome { steps: result.steps, is_cut_short, hit: None, seen: result.seen };
    };

    // Commands after the violation cannot have caused it.
    let commands: Vec<_> = plan.into_iter().filter(|stamped| stamped.at_us <= finding.time_us).collect();
    let end = End { step: finding.step, time_us: finding.time_us, digest: digest_text(finding.digest) };
    let commands = write_ops(&commands, &initial.with_added(ADDED_MAX));
    let hit = Some((finding.verdict.into(), commands, end));
    SweepOutcome { steps: result.steps, is_cut_short, hit, seen: result.seen }
}
