//! Leases under restarts and disk faults.

use lab::cmd;
use sim::DiskMode;
use testkit::scene::{callout_id, callout_title, problems};

use super::{publish, quiet};
use crate::work_queue::{BROKER, Op};

#[test]
fn a_restarted_consumer_gets_work_at_once() {
    let crashed = quiet("consumers=1").at_ms(1_000, publish(3)).at_ms(1_050, cmd::crash("c1"));
    let restarted = crashed.at_ms(1_200, cmd::restart("c1"));
    let run = restarted.run_until_ms(2_000);
    assert_eq!(run.assert_no_violation().metrics(["processed", "deliveries", "done-at-ms"]), [3, 4, 500]);
    let mut session = restarted.session_at_ms(1_250);
    assert_eq!(callout_title(&session), "Job 1 came back after a restart.");
    assert_eq!(problems(&mut session, 1_500_000, 2), [""; 0]);
}

#[test]
fn a_delivery_that_waits_for_a_full_disk_keeps_its_lease_and_its_attempt() {
    for limit in [1, 5] {
        let scenario = quiet(&format!("ack-timeout-ms=1000 max-deliveries={limit} latency-ms=5..15"))
            .at_ms(1_000, cmd::disk("n1", DiskMode::Full))
            .at_ms(2_000, publish(10))
            .at_ms(40_000, cmd::disk("n1", DiskMode::Normal));
        assert_eq!(callout_id(&scenario.session_at_ms(10_000)), "disk-full");
        let run = scenario.run_until_ms(60_000);
        assert_eq!(run.assert_no_violation().metrics(["processed", "deliveries", "dead-letters"]), [10, 10, 0]);
    }
}

#[test]
fn a_lease_that_started_over_still_expires() {
    let run = quiet("consumers=2 ack-timeout-ms=500")
        .at_ms(500, cmd::disk("n1", DiskMode::Full))
        .at_ms(500, cmd::crash("c1"))
        .at_ms(1_000, publish(1))
        .at_ms(5_000, cmd::disk("n1", DiskMode::Normal))
        .run_until_ms(6_000);
    assert_eq!(run.assert_no_violation().metrics(["deliveries", "done-at-ms"]), [2, 4_600]);
}

#[test]
fn the_deadline_waits_for_queued_writes() {
    let slow = sim::Command::<Op>::Disk { node: BROKER, mode: DiskMode::Slow, sync_us: Some((10_000_000, 10_000_000)) };
    let base = quiet("ack-timeout-ms=200 max-deliveries=1").at_ms(1_000, publish(3));
    let recovering = base.clone().at_ms(500, slow).at_ms(2_000, cmd::disk("n1", DiskMode::Normal));
    for scenario in [recovering, base.set("disk-sync-ms=5000..5000")] {
        assert_eq!(scenario.run_until_ms(60_000).assert_no_violation().metrics(["processed", "dead-letters"]), [3, 0]);
    }
}
