//! Reordering, and brokers that stay down or lose their disks.

use testkit::scene::callout_id;

use super::*;
use crate::pub_sub::oracle::{ACKNOWLEDGED_KEPT, EVERY_GROUP_GETS_ALL};

#[test]
fn acks_0_loses_nothing_without_a_fault() {
    let burst = (1_000..1_010).map(|at_ms| publish("a", 1).at_ms(at_ms));
    let run = scenario("acks=0 publish-every-ms=0").commands(burst).run_until_ms(5_000);
    assert_eq!(run.assert_no_violation().metrics(["delivered", "lost"]), [10, 0]);
}

#[test]
fn removing_the_last_copy_loses_every_acknowledged_message() {
    let scenario = scenario("replicas=3 publish-every-ms=4")
        .at_ms(5_000, cmd::crash("n3"))
        .commands(["n1", "n2"].map(|node| cmd::remove_node(node).at_ms(5_000)))
        .at_ms(6_000, cmd::remove_node("n3"));
    let mut run = scenario.run_until_ms(5_900);
    assert_eq!((run.metric("lost"), run.suspension(&ACKNOWLEDGED_KEPT)), (0, None));
    let [acknowledged, lost] = run.run_until_ms(7_000).assert_no_violation().metrics(["acknowledged", "lost"]);
    assert!(lost == acknowledged && lost > 1_000, "{lost} of {acknowledged}");
    assert_eq!(run.suspension(&ACKNOWLEDGED_KEPT), Some("the last disk with a copy is gone"));
    assert_eq!(callout_id(&scenario.session_at_ms(6_100)), "stored-orders-gone");
}

#[test]
fn one_absent_broker_of_three_does_not_excuse_skipped_messages() {
    let isolate = cmd::partition(&[&["n3"], &["n1", "n2", "n4", "p1", "c1", "c2"]]);
    for fault in [cmd::crash("n3"), cmd::crash("n1"), cmd::pause("n3"), isolate] {
        let scenario = quiet("replicas=3 work-ms=400")
            .at_ms(500, fault)
            .at_ms(4_000, publish("finn", 4))
            .at_ms(4_600, cmd::crash("c1"));
        assert_eq!(scenario.run_until_ms(20_000).assert_no_violation().metric("delivered"), 4);
        let run = scenario.variant("commits-before-work").run_until_ms(20_000);
        assert_eq!((run.metric("skipped"), run.violated()), (3, vec![EVERY_GROUP_GETS_ALL.id]));
    }
}

#[test]
fn two_brokers_that_stay_down_raise_no_false_alarm() {
    for settings in ["replicas=2", "replicas=3", "replicas=3 min-in-sync=2", "replicas=4 min-in-sync=2"] {
        for (first, second) in [("n1", "n2"), ("n2", "n1")] {
            for second_ms in [2_000, 3_300, 3_505, 4_005] {
                let crashes = [cmd::crash(first).at_ms(2_000), cmd::crash(second).at_ms(second_ms)];
                scenario(settings).commands(crashes).run_until_ms(18_000).assert_no_violation();
            }
        }
    }
    let offline = last_in_sync_replica_fails().set("work-ms=2000").run_until_ms(60_000);
    assert_eq!(offline.suspension(&EVERY_GROUP_GETS_ALL), Some("no in-sync replica is available"));
}

#[test]
fn the_deadline_waits_for_writes_that_a_slow_disk_has_queued() {
    let slow = sim::Command::<Op>::Disk {
        node: sim::NodeId(0),
        mode: sim::DiskMode::Slow,
        sync_us: Some((10_000_000, 10_000_000)),
    };
    let scenario = quiet("").at_ms(900, slow).at_ms(1_000, publish("finn", 1));
    let run = scenario.at_ms(1_100, cmd::disk("n1", sim::DiskMode::Normal)).run_until_ms(20_000);
    assert_eq!((run.assert_no_violation().metric("delivered"), run.suspended()), (1, vec![]));
}

#[test]
fn a_leader_with_too_few_replicas_in_sync_refuses_until_one_is_back() {
    let scenario = quiet("replicas=3 min-in-sync=2")
        .commands(["n2", "n3"].map(|node| cmd::crash(node).at_ms(500)))
        .at_ms(5_000, publish("finn", 3))
        .at_ms(6_000, cmd::restart("n2"))
        .at_ms(9_000, publish("finn", 1));
    let mut run = scenario.run_until_ms(5_100);
    assert_eq!(run.metrics(["rejected", "client-failed", "client-waiting"]), [3, 3, 0]);
    assert_eq!(callout_id(&scenario.session_at_ms(5_100)), "writes-refused");
    testkit::scene::check(&mut scenario.session_at_ms(4_900), 5_100_000);

    let figures = run.run_until_ms(20_000).assert_no_violation().metrics(["rejected", "acknowledged", "delivered"]);
    assert_eq!(figures, [3, 1, 1]);
}

#[test]
fn consumers_get_nothing_new_while_too_few_replicas_are_in_sync_whatever_the_acks() {
    for acks in ["0", "1"] {
        let scenario = quiet(&format!("replicas=3 min-in-sync=2 acks={acks}"))
            .commands(["n2", "n3"].map(|node| cmd::crash(node).at_ms(500)))
            .at_ms(5_000, publish("finn", 3))
            .at_ms(30_000, cmd::restart("n2"));
        let mut run = scenario.run_until_ms(29_000);
        assert_eq!(run.assert_no_violation().metrics(["rejected", "delivered"]), [0, 0], "acks={acks}");
        assert_eq!(callout_id(&scenario.session_at_ms(9_000)), "reads-held");
        assert_eq!(run.run_until_ms(40_000).assert_no_violation().metric("delivered"), 3, "acks={acks}");
    }
}

#[test]
fn a_batch_that_was_appended_before_the_replicas_fell_behind_is_rejected_but_delivered_later() {
    let scenario = quiet("replicas=3 min-in-sync=2")
        .commands(["n2", "n3"].map(|node| cmd::crash(node).at_ms(500)))
        .at_ms(600, publish("finn", 1))
        .at_ms(6_000, cmd::restart("n2"));
    let ids = ["rejected", "client-waiting", "acknowledged", "delivered"];
    let mut run = scenario.run_until_ms(5_000);
    assert_eq!(run.metrics(ids), [1, 0, 0, 0]);
    assert_eq!(run.run_until_ms(20_000).assert_no_violation().metrics(ids), [1, 0, 0, 1]);
}
