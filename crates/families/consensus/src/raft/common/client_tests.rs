//! Tests of the clients' search for the leader, in the lab's cluster.

use lab::cmd;
use testkit::Scenario;

use super::RaftLab;
use crate::raft_log::ENTRY;

#[test]
fn clients_find_the_majority_whichever_follower_stays_with_the_old_leader() {
    let followers = ["n1", "n2", "n4", "n5"];
    for follower in followers {
        let majority: Vec<_> = followers.into_iter().filter(|&other| other != follower).collect();
        let scenario = Scenario::<RaftLab>::new(&ENTRY).at_ms(1_000, cmd::partition(&[&["n3", follower], &majority]));
        let operations_started = |time_ms, node: usize| {
            scenario.session_at_ms(time_ms).state().nodes[node].detail["number"].as_u64().unwrap()
        };

        for client in [5, 6] {
            assert!(
                operations_started(4_000, client) >= operations_started(1_000, client) + 10,
                "client {client}, with {follower}"
            );
        }
    }
}
