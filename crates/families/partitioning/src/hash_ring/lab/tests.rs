//! Runs of the lab, and mutants for the checks that no bug variant violates.

use check::Status;
use testkit::Scenario;

use super::*;
use crate::hash_ring::{DISTINCT_REPLICAS, HAND_OFF_COMPLETES, KeyOp};

/// Four servers, the administrator, and a client that sends nothing on its own.
fn idle_ring() -> Scenario<HashRingLab> {
    Scenario::new(&ENTRY).set("nodes=4 clients=1 write-every-ms=0 latency-ms=5")
}

#[test]
fn a_server_that_leaves_hands_its_keys_over() {
    let put = Op::Key(KeyOp::Put { key: "x".into(), value: 5 });
    let mut run = idle_ring().at_ms(0, cmd::request("c1", put)).run_until_ms(100);
    let holder = ["n1", "n2"]
        .into_iter()
        .find(|name| run.detail(name)["map"]["x"] == 5)
        .expect("three of the four servers store x");

    run.apply(change_ring(Change::Remove(run.id(holder)))).run_until_ms(2_000).assert_no_violation();

    assert_eq!(run.detail(holder)["map"], json!({}));
    assert_eq!(run.metrics(["operations-answered", "changes"]), [1, 1]);
    assert!(run.metric("keys-moved") > 0);
}

#[test]
fn violates_distinct_replicas_when_the_ring_places_too_few() {
    let _proof = testkit::must_violate("distinct-replicas");
    let status = |replicas| {
        // Four servers cannot hold five distinct replicas.
        let get = cmd::request("c1", Op::Key(KeyOp::Get { key: "x".into() }));
        idle_ring().start().apply(cmd::set(Config::REPLICAS, replicas)).apply(get).status(&DISTINCT_REPLICAS)
    };
    assert_eq!([3, 5].map(status), [Status::Holds, Status::Violated]);
}

#[test]
fn violates_hand_off_completes_when_servers_never_report() {
    let _proof = testkit::must_violate("hand-off-completes");
    let scenario = idle_ring().at_ms(0, change_ring(Change::Remove(N2)));
    assert_eq!(scenario.run_until_ms(10_000).status(&HAND_OFF_COMPLETES), Status::Met);

    let mut unreported = scenario.run_until_ms(0);
    for server in ["n1", "n2", "n3", "n4"] {
        unreported.apply_unobserved(cmd::cut(server, "a1").one_way());
    }
    assert_eq!(unreported.run_until_ms(10_000).status(&HAND_OFF_COMPLETES), Status::Violated);
}
