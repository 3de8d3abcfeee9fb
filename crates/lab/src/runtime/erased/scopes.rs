//! Exhaustive search for a lab's concrete types. It is compiled only for labs whose entry refers to it.

use check::exhaustive::{Bounds, Coverage, Limits, Searchable, Space};
use check::{run_seed, shrink};
use serde_json::Value;
use sim::Stamped;

use super::operations::write_ops;
use super::sweeps::Sweep;
use crate::definition::{Lab, RunConfig, Setup};
use crate::input::names::Names;
use crate::runtime::state::{End, VerdictState, digest_text};
use crate::runtime::typed::AnyOp;

/// A lab's type-erased search scopes.
#[derive(Clone, Copy, Debug)]
pub struct Scopes {
    /// Returns the name and settings of each scope.
    pub list: fn() -> Vec<(&'static str, &'static str)>,
    /// Searches the scope with the given index.
    pub search: fn(usize, RunConfig<'_>, u64, Limits, Sweep) -> Searched,
}

impl Scopes {
    /// Creates the scopes for a lab's entry.
    #[must_use]
    pub const fn of<L: Lab<Oracle: Searchable<L::Protocol>>>() -> Self {
        Self { list: || L::Oracle::SCOPES.iter().map(|scope| (scope.name, scope.set)).collect(), search: search::<L> }
    }
}

pub struct Searched {
    pub requests: usize,
    pub bounds: Bounds,
    pub coverage: Coverage,
    pub hit: Option<(VerdictState, Vec<Stamped<Value>>, End)>,
}

fn search<L>(index: usize, run_config: RunConfig<'_>, seed: u64, limits: Limits, sweep: Sweep) -> Searched
where
    L: Lab<Oracle: Searchable<L::Protocol>>,
{
    let Setup { config, cluster, oracle, names, .. } = Setup::<L>::of(run_config);
    let scope = &L::Oracle::SCOPES[index];
    let requests = (scope.requests)(&config).len();
    let bounds = (scope.bounds)(&config);
    let (coverage, path) = Space::new(scope, seed, config.clone(), cluster.clone(), oracle.clone()).search(limits);

    let run = |commands: &[Stamped<_>]| {
        let commands = &mut commands.to_vec();
        run_seed(seed, config.clone(), cluster.clone(), oracle.clone(), commands, bounds.horizon_us).finding
    };
    let hit = path.map(|mut commands| {
        let mut finding = run(&commands).expect("the same commands give the same run");
        if sweep.shrink {
            let property = finding.verdict.property;
            commands = shrink(&commands, |kept| run(kept).is_some_and(|found| found.verdict.property == property));
            finding = run(&commands).expect("shrinking keeps the violation");
        }
        let end = End { step: finding.step, time_us: finding.time_us, digest: digest_text(finding.digest) };
        let commands: Vec<_> = commands.iter().map(|stamped| stamped.map_op(&AnyOp::of)).collect();
        (finding.verdict.into(), write_ops(&commands, &Names::from(names)), end)
    });

    Searched { requests, bounds, coverage, hit }
}
