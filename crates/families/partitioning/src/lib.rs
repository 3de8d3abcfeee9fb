//! Partitioning: one folder a system.
//!
//! Each line below is a system of the catalogue, in the order in which the systems are shown; a blank line between them keeps that
//! order. What several systems share is a private module.

mod words;

pub mod hash_ring;

pub mod chord;

pub mod sharding;

#[test]
fn recorded_runs_replay() {
    testkit::check_family(&[&hash_ring::ENTRY, &chord::ENTRY, &sharding::ENTRY]);
}
