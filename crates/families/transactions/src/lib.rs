//! Transactions and coordination: one folder a system.
//!
//! Each line below is a system of the catalogue, in the order in which the systems are shown; a blank line between them keeps that
//! order. What several systems share is a private module.

mod commitment;
mod deadlines;
mod outages;

pub mod two_phase_commit;

pub mod three_phase_commit;

pub mod saga;

pub mod idempotency;

pub mod distributed_lock;

pub mod lock_ordering;

#[test]
fn recorded_runs_replay() {
    testkit::check_family(&[
        &two_phase_commit::ENTRY,
        &three_phase_commit::ENTRY,
        &saga::ENTRY,
        &idempotency::ENTRY,
        &distributed_lock::ENTRY,
        &lock_ordering::ENTRY,
    ]);
}
