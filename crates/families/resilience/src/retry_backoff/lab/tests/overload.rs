//! The metastable failure, and its two cures.

use lab::cmd;
use testkit::Scenario;

use super::{RetryLab, fail_service, retry, set_mode, slowdown, watched};
use crate::retry_backoff::Config;
use crate::retry_backoff::oracle::{BUDGET, RECOVERY};
use crate::services::Service;

/// Returns how many of the ten requests in the four seconds before `until_ms` succeed.
fn goodput(scenario: &Scenario<RetryLab>, until_ms: u64) -> u64 {
    let mut run = scenario.run_until_ms(until_ms - 4_000);
    let before = run.metric("succeeded");
    run.run_until_ms(until_ms).metric("succeeded") - before
}

#[test]
fn violates_recovery_when_a_retry_storm_outlasts_its_trigger() {
    let _proof = testkit::must_violate("recovery");
    assert_eq!(goodput(&watched(), 30_000), 10, "the same load is harmless without the trigger");
    assert_eq!(goodput(&slowdown(), 30_000), 0);
    let run = slowdown().run_until_ms(30_000);
    assert_eq!(run.violated(), [RECOVERY.id]);
    assert!((990..=1_000).contains(&run.metric("queued")), "the queue has reached its bound");
}

#[test]
fn the_same_trigger_passes_without_retries_or_without_a_capacity_limit() {
    for settings in ["tries=1", "capacity=0"] {
        let scenario = slowdown().set(settings);
        assert_eq!(goodput(&scenario, 16_000), 10, "{settings}");
        scenario.run_until_ms(16_000).assert_no_violation();
    }
}

#[test]
fn load_shedding_prevents_the_storm_and_ends_one() {
    for seed in 1..=3 {
        let prevented = slowdown().seed(seed).set("shedding=on");
        assert_eq!(goodput(&prevented, 20_000), 10);
        prevented.run_until_ms(20_000).assert_no_violation();
        let ended = slowdown().seed(seed).at_ms(9_000, cmd::set(Config::SHEDDING, true));
        assert_eq!(goodput(&ended, 25_000), 10);
    }
}

#[test]
fn a_small_retry_budget_lets_the_backlog_drain() {
    let scenario = slowdown().set("budget=on budget-reserve=2");
    assert_eq!(goodput(&scenario, 60_000), 10);
}

#[test]
fn a_backlog_is_excused_while_it_has_another_cause() {
    let slow = watched().at_ms(0, set_mode(Service::Slow(1_000))).run_until_ms(10_000);
    assert_eq!(slow.assert_no_violation().suspension(&RECOVERY), Some("the database is failing or slow"));
    let busy = watched().set("call-every-ms=100").run_until_ms(6_000);
    assert!(busy.assert_no_violation().suspension(&RECOVERY).unwrap().starts_with("the clients alone"));
}

#[test]
fn a_short_queue_is_no_recovery_while_excess_requests_are_shed() {
    let scenario = watched().set("call-every-ms=100 shedding=on").at_ms(6_000, cmd::set(Config::CAPACITY, 50_u64));
    let mut run = scenario.run_until_ms(5_000);
    assert!(run.metric("failed") > 0);
    assert!(run.suspension(&RECOVERY).unwrap().starts_with("the clients alone"));
    assert_eq!(run.run_until_ms(12_000).assert_no_violation().suspension(&RECOVERY), None);
}

#[test]
fn recovery_is_suspended_when_no_call_can_finish_in_time() {
    for settings in ["shedding=on", "shedding=on call-every-ms=3000", "call-every-ms=3000 tries=1"] {
        let run = retry().set("capacity=1").set(settings).run_until_ms(10_000);
        assert_eq!(run.metric("succeeded"), 0, "{settings}");
        assert!(run.assert_no_violation().suspension(&RECOVERY).unwrap().starts_with("the capacity"), "{settings}");
    }
    let unlimited = retry().set("timeout-ms=5").run_until_ms(2_000);
    assert_eq!(unlimited.suspension(&RECOVERY), None, "the check applies only to a limited capacity");
}

#[test]
fn retries_made_without_a_budget_do_not_count_once_it_is_on() {
    let run = watched().at_ms(0, fail_service()).at_ms(3_000, cmd::set(Config::BUDGET, true)).run_until_ms(8_000);
    assert_eq!(run.assert_no_violation().suspension(&BUDGET), Some("the retry budget was turned off"));
}

#[test]
fn load_shedding_restores_success_on_a_slow_network() {
    for settings in [
        "latency-ms=90..90",
        "latency-ms=60..120",
        "latency-ms=145..145",
        "latency-ms=90..90 budget=off",
        "layers=1 latency-ms=300..300",
    ] {
        let scenario = retry()
            .set("capacity=12 shedding=on")
            .set(settings)
            .at_ms(2_000, set_mode(Service::Slow(1_000)))
            .at_ms(5_000, set_mode(Service::Works));
        let mut run = scenario.run_until_ms(20_000);
        let before = run.metric("succeeded");
        let succeeded = run.run_until_ms(30_000).assert_no_violation().metric("succeeded") - before;
        assert!(succeeded >= 98, "{settings}: {succeeded} of 100");
    }
}
