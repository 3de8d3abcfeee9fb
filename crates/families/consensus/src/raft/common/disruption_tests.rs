//! Tests of unusual configurations and partial partitions, in the lab's cluster. The first leader is n3.

use lab::cmd;
use sim::NodeId;
use testkit::Scenario;

use super::RaftLab;
use crate::raft::Op;
use crate::raft_log::ENTRY;

fn cluster(settings: &str) -> Scenario<RaftLab> {
    Scenario::new(&ENTRY).set(settings)
}

#[test]
fn members_that_do_not_exist_count_as_down() {
    for members in [&[7, 8][..], &[2, 7, 8]] {
        let change = Op::ChangeMembers(members.iter().copied().map(NodeId).collect());
        let run = cluster("nodes=3").at_ms(1_000, cmd::request("n3", change)).run_until_ms(10_000);
        assert_eq!(run.assert_no_violation().suspended(), ["eventually-a-leader"], "{members:?}");
    }
}

#[test]
fn a_late_reply_from_a_removed_server_does_not_depose_the_leader() {
    let run = cluster("nodes=3")
        .at_ms(1_000, cmd::hold("n3", "n1").one_way())
        .at_ms(1_100, cmd::request("n3", Op::RemoveServer(NodeId(0))))
        .at_ms(3_000, cmd::release("n3", "n1").one_way())
        .run_until_ms(5_000);

    let [removed, leader] = ["n1", "n3"].map(|name| run.node(name).server().unwrap());
    assert!(leader.is_leader() && leader.current_term < removed.current_term);
    assert_eq!(run.assert_no_violation().metric("leaders"), 1);
}

#[test]
fn a_leader_that_keeps_one_follower_blocks_the_majority_unless_it_checks_its_quorum() {
    let commits = |settings| {
        let mut run = cluster(settings)
            .at_ms(1_000, cmd::partition(&[&["n5"], &["n1", "n2", "n3", "n4"]]))
            .at_ms(1_000, cmd::cut("n3", "n1"))
            .at_ms(1_000, cmd::cut("n3", "n2"))
            .run_until_ms(2_000);
        let before = run.metric("entries-committed");
        run.run_until_ms(10_000).assert_no_violation().metric("entries-committed") - before
    };

    assert_eq!(commits(""), 0);
    assert!(commits("check-quorum=on pre-vote=on") > 20);
}

#[test]
fn a_link_that_could_spoil_the_next_election_suspends_the_liveness_check() {
    let delays = |peers: &[&str], latency_ms| {
        let commands = peers.iter().map(|&peer| cmd::delay(peer, "n3", latency_ms).one_way().at_ms(1_000));
        cluster("clients=0").commands(commands).run_until_ms(3_000).assert_no_violation().suspended().len()
    };

    assert_eq!(delays(&["n1"], 10), 0);
    assert_eq!(delays(&["n1"], 5_000), 1, "the leader still serves, but n1 is only partly connected");
    assert_eq!(delays(&["n1", "n2", "n4"], 5_000), 1, "the followers hear the leader, but it hears no majority");
}

#[test]
fn a_leader_that_hands_over_does_not_claim_to_be_no_leader() {
    let mut session = cluster("write-every-ms=0")
        .at_ms(1_000, cmd::crash("n1"))
        .at_ms(1_000, cmd::request("n3", Op::Transfer(NodeId(0))))
        .at_ms(1_000, super::put("c1", 7))
        .session_at_ms(1_000);
    let first_step = session.step_count();
    session.seek(1_290_000);

    let story: Vec<String> =
        (first_step..session.step_count()).map(|step| session.sentence(step).unwrap().text).collect();
    assert!(story.iter().any(|line| line.contains("n3 tells c1 that it is transferring leadership")), "{story:?}");
}
