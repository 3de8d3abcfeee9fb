//! Sweeps as the command line runs them: one seed at a time, hits as runs.

pub use crate::Hit;
use session::run::Run;

pub use lab::erased::sweeps::Sweep;
use lab::erased::sweeps::Swept;

/// What one seed came to.
#[derive(Clone, Debug)]
pub struct SeedResult {
    /// Steps executed, shrinking not counted.
    pub steps: u64,
    /// The first violation.
    pub hit: Option<Hit>,
    /// Identifiers of the `Sometimes` properties that were seen.
    pub seen: Vec<&'static str>,
}

/// Runs another seed of the run under the fault plan that the seed makes.
#[must_use]
pub fn sweep_seed(original: &Run, seed: u64, sweep: Sweep) -> SeedResult {
    let base = if sweep.random_settings { &crate::with_random_settings(original, seed) } else { original };
    let Swept { steps, hit, seen } = (original.entry.sweep_seed)(base.config(), seed);
    let hit = hit.map(|(verdict, commands, end)| {
        let run = Run { seed, commands, end: Some(end), ..base.clone() };
        let hit = Hit { verdict, run };
        if sweep.shrink { hit.shrunk(original) } else { hit }
    });
    SeedResult { steps, hit, seen }
}
