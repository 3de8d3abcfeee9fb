//! Measurement and reporting helpers for the benchmarks. `xtask/src/bench/table.rs` parses the printed rows.

use std::hint::black_box;

use cpu_time::ThreadTime;

/// Returns the CPU time that `work` takes, in ms. CPU time is less sensitive to other processes than wall time is.
pub fn cpu_ms<T>(work: impl FnOnce() -> T) -> f64 {
    let start = ThreadTime::now();
    black_box(work());
    start.elapsed().as_secs_f64() * 1e3
}

/// Returns the lowest of several measurements, because noise only adds time.
pub fn best_of(rounds: usize, measure: impl FnMut() -> f64) -> f64 {
    std::iter::repeat_with(measure).take(rounds).fold(f64::INFINITY, f64::min)
}

/// Prints a result. `baseline` is the name of another row of the same case to compare with, or is empty.
pub fn row(case: &str, name: &str, value: f64, unit: &str, baseline: &str) {
    println!("row\t{case}\t{name}\t{value}\t{unit}\t{baseline}");
}
