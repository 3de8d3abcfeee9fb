//! Tests of the linearizability checkers: textbook examples, differential tests against each other and against brute
//! force, and bounds on the number of states that they explore.

mod brute_force;
mod budgets;
mod cross_check;
mod events;
mod examples;
mod random;
mod store;

/// A budget that is enough for every random history in these tests.
const AMPLE_STATES: u64 = 5_000_000;
