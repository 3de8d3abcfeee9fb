//! Seed sweeps for the CLI: runs one seed at a time and reports a hit as a run.

pub use crate::Hit;
use session::run::Run;

use crate::operations::ExtraRequests;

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
    sweeper(original, sweep)(seed)
}

/// Returns [`sweep_seed`] as a function of the seed. It prepares once what all seeds share.
pub fn sweeper(original: &Run, sweep: Sweep) -> impl Fn(u64) -> SeedResult + use<> {
    let original = crate::for_search(original);
    let shared_requests = (!sweep.random_settings).then(|| ExtraRequests::of(&original));
    move |seed| match &shared_requests {
        Some(requests) => play(&original, &original, requests, seed, sweep),
        None => {
            let base = crate::with_random_settings(&original, seed);
            play(&original, &base, &ExtraRequests::of(&base), seed, sweep)
        }
    }
}

/// Plays one seed of `base`, which is `original` with the seed's settings.
fn play(original: &Run, base: &Run, requests: &ExtraRequests, seed: u64, sweep: Sweep) -> SeedResult {
    let extra_commands = &requests.draw(seed);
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
