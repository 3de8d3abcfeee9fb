//! Exhaustive search for the CLI: searches each scope in turn and reports a violation as a run.

pub use check::exhaustive::{Bounds, Coverage, Cut, Fault, Limits, Network};

use crate::sweep::{Hit, Sweep};
use lab::InputError;
pub use lab::runtime::erased::scopes::Scopes;
use lab::runtime::erased::scopes::Searched;
use session::run::Run;

/// Settings that the user cannot change, because the search itself decides when messages arrive and
/// what a crash leaves on disk.
const FIXED_SETTINGS: [(&str, &str); 3] = [("latency-ms", "1"), ("disk-sync-ms", "0"), ("distance-us", "0")];

/// The result of searching one scope.
#[derive(Clone, Debug)]
pub struct ScopeResult {
    /// The scope's name.
    pub name: &'static str,
    /// The settings that were searched, as a run without commands.
    pub base: Run,
    /// The number of client operations in the scope.
    pub requests: usize,
    /// The bounds on faults and network behavior.
    pub bounds: Bounds,
    /// The part of the state space that was explored.
    pub coverage: Coverage,
    /// The violation that ended the search, if any.
    pub hit: Option<Hit>,
}

/// Applies a scope's settings to the run. Settings that the run already has take precedence.
pub fn in_scope(original: &Run, set: &str) -> Result<Run, InputError> {
    let (params, mut run) = (original.entry.info.params, original.clone());
    let given = original.settings.to_json(params);
    if let Some((key, _)) = FIXED_SETTINGS.iter().find(|(key, _)| given.get(key).is_some()) {
        let problem = "cannot be set in an exhaustive search, which controls messages and disks itself";
        return Err(InputError::new(format!("set.{key}"), problem));
    }
    // A lab on one machine has no network settings.
    let offered = FIXED_SETTINGS.into_iter().filter(|(key, _)| params.iter().any(|param| param.key == *key));
    for (key, value) in set.split(' ').filter_map(|pair| pair.split_once('=')).chain(offered) {
        if given.get(key).is_none() {
            run.settings.set(params, key, value)?;
        }
    }
    Ok(run)
}

/// Searches the lab's scopes until the first violation. All scopes share one state limit.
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
