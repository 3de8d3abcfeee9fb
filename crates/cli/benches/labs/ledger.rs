//! The cost of the client ledger in a sweep: the same seeds and fault plans, with and without it.

use lab::runtime::erased::sweeps::{Observed, SeedOptions};
use session::Run;

use crate::measure::{cpu_ms, row};

/// Each lab gets seeds until they have taken this long without the ledger, in ms.
const LAB_MS: f64 = 150.0;
const ROUNDS: usize = 3;
const BASELINE: &str = "oracle alone";

pub fn bench() {
    let mut ratios = Vec::new();
    for lab in catalog::catalog().iter() {
        let run = Run::of_lab(catalog::catalog(), lab.card.id).expect("a listed lab");
        if run.entry.has_workload() {
            let [without_ms, with_ms] = measure(&run);
            let case = format!("sweep of {}", lab.card.id);
            row(&case, BASELINE, without_ms, "ms", "");
            row(&case, "with the ledger", with_ms, "ms", BASELINE);
            ratios.push(with_ms / without_ms);
        }
    }
    let mean = ratios.iter().sum::<f64>() / ratios.len() as f64;
    row("sweeps of all labs", "mean cost of the ledger", 100.0 * (mean - 1.0), "%", "");
}

/// The two sides take turns on each seed, so that a busy moment affects both.
fn measure(run: &Run) -> [f64; 2] {
    let (mut total_ms, mut seed) = ([0.0; 2], 0);
    while total_ms[0] < LAB_MS {
        let mut best_ms = [f64::MAX; 2];
        for _ in 0..ROUNDS {
            for (best_ms, observed) in best_ms.iter_mut().zip([Observed::WithoutLedger, Observed::All]) {
                *best_ms = best_ms.min(cpu_ms(|| {
                    (run.entry.sweep_seed)(run.config(), seed, SeedOptions { observed, ..SeedOptions::DEFAULT })
                }));
            }
        }
        (total_ms, seed) = ([total_ms[0] + best_ms[0], total_ms[1] + best_ms[1]], seed + 1);
    }
    total_ms
}
