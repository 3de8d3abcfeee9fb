//! Traffic: one folder a system.
//!
//! Each line below is a system of the catalogue, in the order in which the systems are shown; a blank line between them keeps that
//! order. What several systems share is a private module.

mod serving;

pub mod service_discovery;

pub mod load_balancing;

pub mod rpc;

pub mod capacity;

pub mod cache;

pub mod gateway;

pub mod canary;

#[test]
fn recorded_runs_replay() {
    testkit::check_family(&[
        &service_discovery::ENTRY,
        &load_balancing::ENTRY,
        &rpc::ENTRY,
        &capacity::ENTRY,
        &cache::ENTRY,
        &gateway::ENTRY,
        &canary::ENTRY,
    ]);
}
