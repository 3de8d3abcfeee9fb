//! Tests of servers that restart with an empty disk, in a cluster of three. The first leader is n3.

use lab::cmd;
use testkit::Scenario;

use super::{RaftLab, put};
use crate::raft::Op;
use crate::raft_log::ENTRY;

fn cluster(settings: &str) -> Scenario<RaftLab> {
    Scenario::new(&ENTRY).set("nodes=3").set(settings)
}

fn wipe(node: &'static str) -> cmd::LabCommand {
    cmd::request(node, Op::WipeDisk)
}

#[test]
fn a_wiped_disk_stays_empty_after_a_crash() {
    for node in ["n2", "n3"] {
        let run = cluster("snapshot-every=5")
            .at_ms(2_000, cmd::cut(node, "n1"))
            .at_ms(2_000, cmd::cut("n2", "n3"))
            .at_ms(2_020, wipe(node))
            .at_ms(2_040, cmd::crash(node))
            .at_ms(2_050, cmd::restart(node))
            .run_until_ms(2_060);

        let server = run.node(node).server().unwrap();
        assert_eq!((server.current_term, server.voted_for, server.log.last_index()), (0, None, 0));
        assert!(run.node("n1").server().unwrap().log.snapshot().index > 0);
    }
}

#[test]
fn a_wiped_leader_catches_up_and_keeps_its_new_log() {
    let run = cluster("snapshot-every=5")
        .at_ms(2_000, wipe("n3"))
        .at_ms(4_000, cmd::crash("n3"))
        .at_ms(4_010, cmd::restart("n3"))
        .run_until_ms(4_011);

    let [wiped, other] = ["n3", "n1"].map(|name| run.node(name).server().unwrap().log.last_index());
    assert!(wiped > 10 && wiped.abs_diff(other) <= 2, "{wiped} and {other}");
    assert!(run.assert_no_violation().suspended().is_empty());
}

#[test]
fn a_wiped_server_votes_twice_in_a_term() {
    // n1 misses n3's election for term 1, and later campaigns in the same term.
    let run = cluster("clients=0 election-timeout-ms=5000..9000")
        .at_ms(0, cmd::cut("n1", "n3"))
        .at_ms(100, cmd::request("n3", Op::TimeOut))
        .at_ms(200, cmd::cut("n2", "n3"))
        .at_ms(250, wipe("n2"))
        .at_ms(300, cmd::request("n1", Op::TimeOut))
        .run_until_ms(400);

    assert!(["n1", "n3"].into_iter().all(|name| run.node(name).is_leader()));
    assert_eq!(run.violated(), ["election-safety", "one-vote-per-term"]);
}

#[test]
fn a_leader_whose_followers_are_wiped_cannot_commit_and_the_liveness_check_is_suspended() {
    let run = cluster("clients=0")
        .at_ms(1_000, wipe("n1"))
        .at_ms(1_000, wipe("n2"))
        .at_ms(1_100, put("n3", 1))
        .run_until_ms(20_000);

    assert_eq!(run.metric("entries-committed"), 1);
    assert!(run.assert_no_violation().suspended().contains(&"eventually-a-leader"));
}
