//! Exhaustive search as the command line runs it: one scope after the other, with a violation as a run.

pub use check::exhaustive::{Bounds, Coverage, Cut, Fault, Limits, Network};

use crate::sweep::{Hit, Sweep};
pub use lab::erased::scopes::Scopes;
use lab::erased::scopes::Searched;
use lab::error::InputError;
use session::run::Run;

/// The search decides when messages arrive and what a crash leaves on disk, so these cannot be set.
const FIXED: [(&str, &str); 3] = [("latency-ms", "1"), ("disk-sync-ms", "0"), ("distance-us", "0")];

/// The result of searching one scope.
#[derive(Clone, Debug)]
pub struct ScopeResult {
    /// The scope's name.
    pub name: &'static str,
    /// The settings that were searched, as a run without commands.
    pub base: Run,
    /// How many client operations the scope has.
    pub requests: usize,
    /// What could go wrong.
    pub bounds: Bounds,
    /// How far the search got.
    pub coverage: Coverage,
    /// The violation that stopped it.
    pub hit: Option<Hit>,
}

/// The run with a scope's settings, except for those that it sets itself.
pub fn in_scope(original: &Run, set: &str) -> Result<Run, InputError> {
    let (params, mut run) = (original.entry.info.params, original.clone());
    let given = original.settings.to_json(params);
    if let Some((key, _)) = FIXED.iter().find(|(key, _)| given.get(key).is_some()) {
        let problem = "cannot be set in an exhaustive search, which controls messages and disks itself";
        return Err(InputError::new(format!("set.{key}"), problem));
    }
    for (key, value) in set.split(' ').filter_map(|pair| pair.split_once('=')).chain(FIXED) {
        if given.get(key).is_none() {
            run.settings.set(params, key, value)?;
        }
    }
    Ok(run)
}

/// Searches the lab's scopes up to the first violation. They share the limit on states.
pub fn search(original: &Run, mut limits: Limits, sweep: Sweep) -> Result<Vec<ScopeResult>, InputError> {
    let scopes = original.entry.scopes.ok_or_else(|| InputError::new("lab", "has no scope to search"))?;
    let mut results = Vec::new();
    for (index, (name, set)) in (scopes.list)().into_iter().enumerate() {
        let base = in_scope(original, set)?;
        let Searched { requests, bounds, coverage, hit } =
            (scopes.search)(index, base.config(), base.seed, limits, sweep);
        limits.states -= coverage.states.len() as u64;
        let hit = hit.map(|(verdict, commands, end)| {
            let run = Run { commands, end: Some(end), ..base.clone() };
            Hit { verdict, run }
        });
        let violated = hit.is_some();
        results.push(ScopeResult { name, base, requests, bounds, coverage, hit });
        if violated {
            break;
        }
    }
    Ok(results)
}
