//! Runs of the lab, and mutants for the checks that no bug variant violates.

use check::Status;
use testkit::Scenario;

use super::*;
use crate::hash_ring::{ACKNOWLEDGED_WRITES, DISTINCT_REPLICAS, HAND_OFF_COMPLETES, KeyOp};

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

/// The first server that joins the opening's ring. Ids 4 and 5 are the client and the administrator.
const N5: NodeId = NodeId(6);

/// The opening: four servers, one replica, stored sample keys, and a client that gives up.
fn plain_ring() -> Scenario<HashRingLab> {
    Scenario::opening(&ENTRY)
}

#[test]
fn a_client_that_gives_up_fails_no_request_during_a_healthy_change() {
    for (seed, replicas) in (1..=20).zip([1, 3].into_iter().cycle()) {
        let changes = [Change::Vnodes(8), Change::Remove(N2), Change::Add(N2)];
        let commands = (1..).zip(changes).map(|(number, change)| change_ring(change).at_ms(number * 700));
        let run = plain_ring().set(&format!("replicas={replicas}")).seed(seed).commands(commands).run_until_ms(4_000);
        assert_eq!(run.metrics(["changes", "client-failed"]), [3, 0], "seed {seed}");
    }
}

#[test]
fn a_forced_removal_loses_exactly_the_keys_without_another_copy() {
    for (replicas, lost) in [(1, 13), (3, 0)] {
        let run = plain_ring()
            .set(&format!("replicas={replicas}"))
            .at_ms(2_000, cmd::crash("n2"))
            .at_ms(2_100, change_ring(Change::Remove(N2)))
            .at_ms(2_200, change_ring(Change::ForceRemove(N2)))
            .at_ms(5_000, cmd::restart("n2"))
            .at_ms(6_000, change_ring(Change::Add(N2)))
            .run_until_ms(30_000);

        run.assert_no_violation();
        assert_eq!(run.metrics(["changes", "client-lost-writes"]), [2, lost]);
        assert_eq!(run.suspension(&ACKNOWLEDGED_WRITES).is_some(), lost > 0);
        assert_eq!(run.oracle().stale_results(), 0);
    }
}

#[test]
fn forcing_out_a_dead_newcomer_leaves_the_keys_where_they_were() {
    let run = plain_ring()
        .at_ms(600, cmd::add_node(N5))
        .at_ms(600, change_ring(Change::Add(N5)))
        .at_ms(645, cmd::crash(N5))
        .at_ms(3_000, change_ring(Change::ForceRemove(N5)))
        .run_until_ms(20_000);

    run.assert_no_violation();
    assert_eq!(run.detail("a1")["members"], json!({"n1": 1, "n2": 1, "n3": 1, "n4": 1}));
    assert_eq!((run.metrics(["changes", "client-lost-writes"]), run.suspended()), ([1, 0], vec![]));
}

#[test]
fn requests_that_always_time_out_are_not_blamed_on_the_protocol() {
    for fault in
        [cmd::set(LATENCY, 200..=200), cmd::partition(&[&["n3"][..], &["n1", "n2", "n4", "c1"]]), cmd::crash("n2")]
    {
        let run = plain_ring().at_ms(500, fault).run_until_ms(120_000);
        assert!(run.metric("client-failed") > 0 && !run.service().is_violated(), "{}", run.service_text());
    }
}

#[test]
fn clients_that_eject_servers_all_keep_the_same_ring() {
    let changes = [Change::Remove(N2), Change::ForceRemove(N2), Change::Weight(N2, 3), Change::Vnodes(1)];
    for change in changes {
        let run = idle_ring()
            .set("clients=2 client-ejection=on")
            .at_ms(0, change_ring(change.clone()))
            .at_ms(1_000, cmd::crash("c1"))
            .at_ms(1_100, cmd::restart("c1"))
            .run_until_ms(3_000);

        let view_of = |name| &run.node(name).client().unwrap().view;
        assert_eq!(view_of("c1"), view_of("c2"), "{change:?}");
        assert_eq!((run.metric("changes"), view_of("c1").epoch), (1, 2), "{change:?}");
    }
}

#[test]
fn a_change_of_the_ring_does_not_delete_a_write_that_is_being_acknowledged_to_an_ejecting_client() {
    let put = Op::Key(KeyOp::Put { key: "k4".into(), value: 689 });
    let owner = |run: &testkit::Trial<HashRingLab>| {
        ["n1", "n2", "n3", "n4"].into_iter().find(|name| run.detail(name)["map"]["k4"] == 689)
    };
    let mut run = idle_ring().set("client-ejection=on").at_ms(0, cmd::request("c1", put)).start();
    run.run_until(100, |run| owner(run).is_some());
    let server = owner(&run).unwrap();

    let removal = change_ring(Change::Remove(run.id(server)));
    run.apply(cmd::hold(server, "c1")).apply(removal).run_until_ms(150);
    run.apply(cmd::release(server, "c1")).run_until_ms(1_000).assert_no_violation();
    assert_eq!(run.metrics(["operations-answered", "changes"]), [1, 1]);
    assert_eq!(run.detail(server)["map"]["k4"], 689);
}

#[test]
fn a_client_that_gives_up_before_a_reply_can_cross_the_sites_is_not_promised_service() {
    let run = Scenario::<HashRingLab>::new(&ENTRY)
        .set("nodes=1 clients=1 retry-ms=28 give-up=on")
        .adjust(|setup| setup.config.topology = sim::Topology::new(&[0, 1, 0], 2, &|_, _| 40_000))
        .run_until_ms(20_000);

    assert!(run.service_text().ends_with("replies take longer than clients wait"), "{}", run.service_text());
    assert!(!run.service().is_violated());
}
