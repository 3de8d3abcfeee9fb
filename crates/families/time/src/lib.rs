//! Time and order: one folder a system.
//!
//! Each line below is a system of the catalogue, in the order in which the systems are shown; a blank line between them keeps that
//! order. What several systems share is a private module.

mod common;
mod reliable;
mod stamp;

pub mod clocks;

pub mod vector_clocks;

pub mod physical_clocks;

pub mod global_transaction_clock;

pub mod broadcast;

pub mod snapshot;

pub mod true_time;

#[test]
fn recorded_runs_replay() {
    testkit::check_family(&[
        &clocks::ENTRY,
        &vector_clocks::ENTRY,
        &physical_clocks::ENTRY,
        &global_transaction_clock::ENTRY,
        &broadcast::ENTRY,
        &snapshot::ENTRY,
        &true_time::ENTRY,
    ]);
}
