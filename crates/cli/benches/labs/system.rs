//! The speed of a user's system: the shop against real time, and at ten times the load.

use session::Run;

use crate::measure::{best_of, cpu_ms, row};

const SIMULATED_MS: u64 = 300_000;
const ROUNDS: usize = 3;

pub fn bench() {
    let case = "300 s of the shop";
    let [low_ms, usual_ms, high_ms] = ["25", "100", "250"].map(time_ms);
    row(case, "speed against real time", SIMULATED_MS as f64 / usual_ms, "×", "");
    row(case, "25 % of its traffic", low_ms, "ms", "");
    row(case, "250 % of its traffic", high_ms, "ms", "25 % of its traffic");
}

fn time_ms(traffic_percent: &str) -> f64 {
    let mut run = Run::of_lab(catalog::catalog(), "own-system").expect("a listed lab");
    run.settings.set(run.entry.info.params, "traffic", traffic_percent).expect("a valid setting");
    best_of(ROUNDS, || cpu_ms(|| crate::open(&run).seek(SIMULATED_MS * 1_000)))
}
