//! A queue that is a database table.

use lab::cmd;
use sim::Event;
use testkit::Scenario;
use testkit::scene::{callout_id, check, save, step_to_callout, step_until};

use super::{ENTRY, QueueLab, poison, publish, quiet};
use crate::work_queue::oracle::{EXCLUSIVE_CLAIM, NO_LOSS, SETTLED, leases};
use crate::work_queue::{BROKER, Timer};

const BUG: &str = "claims-without-transaction";

/// Returns a quiet run whose consumers all poll every 250 ms, at the same moments.
fn table(settings: &str) -> Scenario<QueueLab> {
    quiet("source=table").set(settings)
}

fn watched() -> Scenario<QueueLab> {
    Scenario::of_story(&ENTRY).set("buffer=5").set("source=table")
}

#[test]
fn a_row_goes_from_created_to_processing_to_finished() {
    let mut run = table("consumers=1").at_ms(10, publish(1)).start();
    for (time_ms, created, processing) in [(200, 1, 0), (300, 0, 1), (400, 0, 0)] {
        let counts = run.run_until_ms(time_ms).detail("n1");
        assert_eq!(counts, serde_json::json!({"created": created, "processing": processing}), "{time_ms} ms");
    }
    assert_eq!(run.assert_no_violation().metrics(["processed", "done-at-ms"]), [1, 340]);
}

#[test]
fn empty_scans_grow_with_the_consumers_and_the_poll_rate() {
    let scans = |settings| table(settings).run_until_ms(9_990).metric("empty-scans");
    assert_eq!(["consumers=1", "consumers=4", "consumers=4 poll-every-ms=50"].map(scans), [40, 160, 800]);
}

#[test]
fn a_crash_strands_a_row_until_its_lease_ends() {
    let scenario = table("consumers=2 ack-timeout-ms=2000").at_ms(10, publish(1)).at_ms(300, cmd::crash("c1"));
    let mut run = scenario.at_ms(400, cmd::restart("c1")).start();
    assert_eq!(run.run_until_ms(2_240).metrics(["deliveries", "processed"]), [1, 0]);
    assert_eq!(run.run_until_ms(2_400).assert_no_violation().metrics(["deliveries", "processed"]), [2, 1]);
}

#[test]
fn a_claim_survives_a_restart_of_the_database() {
    let scenario = table("work-ms=3000").at_ms(10, publish(1)).at_ms(300, cmd::crash("n1"));
    let mut run = scenario.at_ms(400, cmd::restart("n1")).run_until_ms(3_000);
    assert_eq!(leases(run.world()), [(run.id("c1"), 1)]);
    assert_eq!(run.run_until_ms(4_000).assert_no_violation().metrics(["deliveries", "processed"]), [1, 1]);
}

#[test]
fn restarting_a_running_database_does_not_extend_a_lease() {
    let scenario = table("ack-timeout-ms=1000").at_ms(10, publish(1)).at_ms(300, cmd::crash("c1"));
    let run = scenario.at_ms(1_000, cmd::restart("n1")).run_until_ms(1_700);
    assert_eq!(run.assert_no_violation().metrics(["deliveries", "processed"]), [2, 1]);
}

#[test]
fn a_poll_that_is_repeated_claims_one_row() {
    let run = table("consumers=1 latency-ms=1500..1500").at_ms(0, publish(3)).run_until_ms(30_000);
    assert_eq!(run.assert_no_violation().metrics(["deliveries", "processed"]), [3, 3]);
}

#[test]
fn a_poison_row_fails_after_its_last_attempt() {
    let poisoned = table("max-deliveries=3").at_ms(10, poison());
    let run = poisoned.run_until_ms(3_000);
    assert_eq!(run.assert_no_violation().metrics(["deliveries", "dead-letters", "client-failed"]), [3, 1, 1]);
    assert_eq!(poisoned.clone().variant("requeues-forever").run_until_ms(3_000).violated(), [SETTLED.id]);
    assert_eq!(poisoned.variant("auto-ack").run_until_ms(3_000).violated(), [NO_LOSS.id]);
}

#[test]
fn a_table_without_a_buffer_still_takes_one_row_at_a_time() {
    let run = table("buffer=0").at_ms(10, publish(5)).run_until_ms(3_000);
    assert_eq!(run.assert_no_violation().metrics(["processed", "most-waiting"]), [5, 1]);
}

#[test]
fn violates_exclusive_claim_when_two_consumers_read_before_either_writes() {
    let _proof = testkit::must_violate("exclusive-claim");
    let race = table("consumers=2 latency-ms=10..10").at_ms(100, publish(1));
    assert_eq!(race.run_until_ms(1_000).assert_no_violation().metrics(["processed", "duplicates"]), [1, 0]);
    let run = race.variant(BUG).run_until_ms(1_000);
    assert_eq!((run.violated(), run.metrics(["processed", "duplicates"])), (vec![EXCLUSIVE_CLAIM.id], [1, 1]));
}

#[test]
fn a_lone_consumer_needs_no_transaction() {
    let run = table("consumers=1").variant(BUG).at_ms(10, publish(5)).run_until_ms(2_000);
    assert_eq!(run.assert_no_violation().metrics(["processed", "duplicates"]), [5, 0]);
}

#[test]
fn violates_settled_when_nobody_polls() {
    let _proof = testkit::must_violate("settled");
    let mut trace = table("ack-timeout-ms=500").at_ms(10, publish(1)).run_until_ms(100).into_trace();
    trace.at_ms(60_000).step(Event::Timer { node: BROKER, timer: Timer::Ping }, Vec::new());
    assert_eq!(trace.violated(), [SETTLED.id]);
}

#[test]
fn the_scene_explains_a_stranded_row() {
    let mut session = watched().at_ms(1_200, cmd::crash("c1")).session_at_ms(0);
    step_to_callout(&mut session, "job-stuck", 15_000_000);
    session.seek(2_000_000);
    save(&session, "table-stranded");
    assert!(step_to_callout(&mut session, "lease-expired", 15_000_000).key_moment);
}

#[test]
fn the_scene_explains_empty_scans() {
    let mut session = watched().set("publish-every-ms=0").session_at_ms(0);
    step_to_callout(&mut session, "empty-polls", 15_000_000);
    save(&session, "table-idle");
}

#[test]
fn only_the_bug_shows_a_double_claim() {
    let mut session = watched().variant(BUG).session_at_ms(0);
    assert!(step_to_callout(&mut session, "double-claim", 15_000_000).key_moment);
    session.seek(session.time_us() + 200_000);
    save(&session, "table-double-claim");
    check(&mut session, 4_000_000);
    assert!(!step_until(&mut watched().session_at_ms(0), 6_000_000, |it| callout_id(it) == "double-claim"));
}

#[test]
fn the_table_fits_every_window() {
    for settings in ["consumers=3", "consumers=1 buffer=0 when-full=reject", "consumers=8 buffer=2000"] {
        let eventful = watched().set(settings).at_ms(100, poison()).at_ms(1_200, cmd::crash("c1"));
        let eventful = eventful.at_ms(2_000, publish(20)).at_ms(4_500, cmd::crash("n1"));
        check(&mut eventful.session_at_ms(0), 5_000_000);
    }
}
