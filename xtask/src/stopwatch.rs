//! Records how long the steps of the page's build take, for the table at the end of `cargo xtask test`.

use std::sync::{Mutex, PoisonError};
use std::time::Instant;

static STEPS: Mutex<Vec<(&'static str, f64)>> = Mutex::new(Vec::new());

/// Runs a step and records its duration.
pub fn time<T>(name: &'static str, step: impl FnOnce() -> T) -> T {
    let started = Instant::now();
    let result = step();
    STEPS.lock().unwrap_or_else(PoisonError::into_inner).push((name, started.elapsed().as_secs_f64()));
    result
}

/// The steps so far, with their durations in seconds.
pub fn steps() -> Vec<(&'static str, f64)> {
    STEPS.lock().unwrap_or_else(PoisonError::into_inner).clone()
}
