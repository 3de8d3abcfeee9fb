//! Consensus and leadership: one folder a system.
//!
//! Each line below is a system of the catalogue, in the order in which the systems are shown; a blank line between them keeps that
//! order. What several systems share is a private module.

pub mod raft;

pub mod raft_election;

pub mod raft_log;

pub mod paxos;

pub mod lease_election;

pub mod state_machine;

pub mod classic_election;

pub mod pbft;

mod words;

#[test]
fn recorded_runs_replay() {
    testkit::check_family(&[
        &raft_election::ENTRY,
        &raft_log::ENTRY,
        &paxos::ENTRY,
        &lease_election::ENTRY,
        &state_machine::ENTRY,
        &classic_election::ENTRY,
        &pbft::ENTRY,
    ]);
}
