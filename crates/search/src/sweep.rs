//! Seed sweeps for the CLI: runs one seed at a time and reports a hit as a run.

pub use crate::Hit;
use session::run::Run;

pub use lab::runtime::erased::sweeps::Sweep;
use lab::runtime::erased::sweeps::{SeedOptions, SweepOutcome};

/// The step limit of a seed with random settings. A combination such as 200 nodes that gossip every 10 ms would
/// otherwise take as long as thousands of other seeds.
const STEPS_MAX: u64 = 100_000;

/// The most messages and timers that such a seed may have pending. A step gets slower as they pile up.
const PENDING_EVENTS_MAX: usize = 5_000;

/// The result of one seed.
#[derive(Clone, Debug)]
pub struct SeedResult {
    /// Steps executed, not counting shrinking.
    pub steps: u64,
    /// Whether a run with random settings reached a limit on its size before the end of its plan.
    pub is_cut_short: bool,
    /// The first violation.
    pub hit: Option<Hit>,
    /// The ids of the `Sometimes` properties that were observed.
    pub seen: Vec<&'static str>,
}

/// Plays `original` under `seed` and that seed's fault plan.
#[must_use]
pub fn sweep_seed(original: &Run, seed: u64, sweep: Sweep) -> SeedResult {
    let original = &crate::for_search(original);
    let base = if sweep.random_settings { &crate::with_random_settings(original, seed) } else { original };
    let extra_commands = &crate::operations::draw(base, seed);
    let mut options = SeedOptions { extra_commands, ..SeedOptions::DEFAULT };
    if sweep.random_settings {
        options.steps_max = STEPS_MAX;
        options.pending_events_max = PENDING_EVENTS_MAX;
    }

    let SweepOutcome { steps, is_cut_short, hit, seen } = (original.entry.sweep_seed)(base.config(), seed, options);
    let hit = hit.map(|(verdict, commands, end)| {
        let run = Run { seed, commands, end: Some(end), ..base.clone() };
        let hit = Hit { verdict, run };
        if sweep.shrink { hit.shrunk(original) } else { hit }
    });
    SeedResult { steps, is_cut_short, hit, seen }
}
