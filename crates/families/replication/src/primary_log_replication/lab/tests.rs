//! What is said of a majority, held against the lab.

use serde_json::{Value, json};
use session::{Run, Session};

use super::super::ENTRY;
use crate::single_leader::lab::ReplicationLab;

fn play(variant: &str, commands: &Value, until_us: u64) -> Session {
    let mut run = Run { variant: ENTRY.info.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_us);
    session
}

fn crash(at_ms: u64, node: &str) -> Value {
    json!({"at_us": at_ms * 1_000, "do": "crash", "node": node})
}

#[test]
fn two_of_five_may_be_down_and_a_third_one_stops_it() {
    let posts = |crashed: usize| {
        let crashes = ["n5", "n4", "n3"].iter().take(crashed).map(|node| crash(2_000, node));
        let mut session = play("correct", &crashes.collect(), 2_100_000);
        let before = session.metrics()["acknowledged"].as_u64().unwrap();
        session.seek(8_000_000);
        session.metrics()["acknowledged"].as_u64().unwrap() - before
    };
    assert!(posts(2) > 20);
    assert_eq!(posts(3), 0);
}

#[test]
fn whoever_lacks_what_the_log_has_forgotten_gets_a_snapshot() {
    let copied = |back_ms: u64| {
        let restart = json!({"at_us": back_ms * 1_000, "do": "restart", "node": "n5"});
        let mut session = play("correct", &json!([crash(1_000, "n5"), restart]), back_ms * 1_000);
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
    let cut = ["n2", "n3", "n4", "n5"].map(|other| json!({"at_us": 1_000_000, "do": "cut", "from": "n1", "to": other}));
    let commands: Vec<Value> = cut.into_iter().chain([crash(1_500, "n1")]).collect();
    for (variant, violated) in [("correct", false), ("commits-on-append", true)] {
        let session = play(variant, &json!(commands), 4_000_000);
        assert_eq!(session.metrics()["lost-after-failover"].as_u64().unwrap() > 0, violated, "{variant}");
        assert_eq!(session.verdicts()[0].status == "violated", violated, "{variant}");
    }
}

#[test]
fn scripts() {
    testkit::check_folder(&testkit::OfLab::<ReplicationLab>::new(&ENTRY), "src/primary_log_replication/scripts");
}
