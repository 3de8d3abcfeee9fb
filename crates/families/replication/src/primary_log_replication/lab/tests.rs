//! What is said of a majority, held against the lab.

use lab::cmd;
use testkit::Scenario;

use super::super::ENTRY;
use crate::single_leader::lab::ReplicationLab;

fn majority() -> Scenario<ReplicationLab> {
    Scenario::new(&ENTRY)
}

#[test]
fn two_of_five_may_be_down_and_a_third_one_stops_it() {
    let posts = |crashed: usize| {
        let crashes = ["n5", "n4", "n3"].into_iter().take(crashed).map(|node| cmd::crash(node).at_ms(2_000));
        let mut run = majority().commands(crashes).run_until_ms(2_100);
        let before = run.metric("acknowledged");
        run.run_until_ms(8_000).metric("acknowledged") - before
    };
    assert!(posts(2) > 20);
    assert_eq!(posts(3), 0);
}

#[test]
fn whoever_lacks_what_the_log_has_forgotten_gets_a_snapshot() {
    let copied = |back_ms: u64| {
        let scenario = majority().at_ms(1_000, cmd::crash("n5")).at_ms(back_ms, cmd::restart("n5"));
        let mut session = scenario.session_at_ms(back_ms);
        let mut copied = false;
        while session.time_us() < (back_ms + 500) * 1_000 {
            session.step();
            copied |= session.state().in_flight.iter().any(|message| message.kind == "copy");
        }
        let ends = |node: usize| session.state().nodes[node].detail["ends"].as_u64().unwrap();
        assert!(ends(4) + 3 >= ends(0), "{} {}", ends(4), ends(0));
        copied
    };
    assert!(!copied(1_300) && copied(6_000));
}

#[test]
fn what_is_committed_when_appended_goes_with_the_primary() {
    let cuts = ["n2", "n3", "n4", "n5"].map(|other| cmd::cut("n1", other).at_ms(1_000));
    let scenario = majority().commands(cuts).at_ms(1_500, cmd::crash("n1"));
    for (variant, violated) in [("correct", false), ("commits-on-append", true)] {
        let run = scenario.clone().variant(variant).run_until_ms(4_000);
        assert_eq!(run.metric("lost-after-failover") > 0, violated, "{variant}");
        assert_eq!(run.violated().contains(&"durability"), violated, "{variant}");
    }
}

#[test]
fn scripts() {
    testkit::check_folder(&testkit::OfLab::<ReplicationLab>::new(&ENTRY), "src/primary_log_replication/scripts");
}
