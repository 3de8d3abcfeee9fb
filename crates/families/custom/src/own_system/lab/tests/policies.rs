//! Each policy, kind of component and event has its effect.

use lab::cmd;

use super::*;

fn call(policies: &str, server: &str) -> Scenario<SystemLab> {
    system(&format!("[client.C]; rate = 100; calls = [{{ to = 'S', {policies} }}]; [service.S]; {server}"))
}

#[test]
fn a_callee_goes_on_after_a_timeout() {
    let run = call("timeout = '50ms'", "takes = '100ms'").run_until_ms(5_000);
    assert_eq!((success_permille(&run, "C"), success_permille(&run, "S")), (0, 1_000));
}

#[test]
fn a_retry_goes_to_another_replica() {
    let run = call("timeout = '50ms', retries = 1", "replicas = 2").at_ms(0, cmd::crash("n1")).run_until_ms(5_000);
    assert_eq!(figures(&run, "C").failed, 0);
    assert!(run.metric("retries") > 200);
}

#[test]
fn backoff_doubles() {
    let run =
        call("retries = 3, backoff = '100ms'", "[[event]]; at = '0s'; until = '650ms'; on = 'S'; errors = '100%'")
            .run_until_ms(1_500);
    assert_eq!(figures(&run, "C").failed, 0);
    assert_near(figures(&run, "C").p99_us, 700_000, 2);
}

#[test]
fn a_budget_caps_retries() {
    let run = call("retries = 5, budget = '10%'", "errors = '100%'").run_until_ms(10_000);
    assert_near(run.metric("retries"), 10 + figures(&run, "C").received / 10, 2);
}

#[test]
fn a_breaker_opens_and_closes() {
    let scenario = call(
        "breaker = { failures = 3, open = '1s' }",
        "[[event]]; at = '0s'; until = '2500ms'; on = 'S'; errors = '100%'",
    );
    assert_eq!(figures(&scenario.run_until_ms(2_400), "S").received, 3 + 2, "three failures, then a probe each second");
    assert!(figures(&scenario.run_until_ms(5_000), "C").succeeded > 150);
}

#[test]
fn a_hedge_cuts_the_tail() {
    let p99_us = |policies| {
        figures(&call(policies, "replicas = 2; takes = { p50 = '10ms', p99 = '500ms' }").run_until_ms(30_000), "C")
            .p99_us
    };
    assert!(4 * p99_us("hedge = '20ms'") < 3 * p99_us("retries = 0"));
}

#[test]
fn least_connections_avoids_a_slow_replica() {
    let mean_us = |policies| {
        let slow = "replicas = 2; takes = '5ms'; [[event]]; at = '0s'; on = 'S'; replica = 1; takes = '500ms'";
        figures(&call(policies, slow).run_until_ms(10_000), "C").mean_us
    };
    assert!(5 * mean_us("balance = 'least-connections'") < mean_us("balance = 'round-robin'"));
}

#[test]
fn a_failed_optional_call_degrades_the_answer_all_the_way_up() {
    let run = call("retries = 0", "calls = [{ to = 'T', optional = true }]; [service.T]; errors = '100%'")
        .run_until_ms(1_000);
    let Figures { received, degraded, .. } = figures(&run, "C");
    assert!(received > 50);
    assert_eq!([degraded, run.metric("client-degraded")], [received; 2]);
}

#[test]
fn a_rate_limit_admits_its_rate_and_one_burst() {
    assert_near(figures(&call("retries = 0", "rate-limit = 20").run_until_ms(10_000), "S").succeeded, 220, 2);
}

#[test]
fn single_flight_loads_a_key_once() {
    let loads = |on| {
        let text = format!(
            "[client.C]; rate = 100; calls = ['K']; [cache.K]; keys = 1; single-flight = {on}; calls = ['D']; [database.D]; takes = '1s'"
        );
        let run = system(&text).run_until_ms(3_000);
        assert_eq!(figures(&run, "C").waiting, 0);
        figures(&run, "D").received
    };
    assert!(loads(true) == 1 && loads(false) > 70);
}

#[test]
fn a_standby_takes_over_and_stays_the_primary() {
    let text = "[client.C]; rate = 100; calls = [{ to = 'D', timeout = '10ms' }]; [database.D]; failover = '2s'";
    let run = system(text).at_ms(1_000, cmd::crash("n1")).at_ms(5_000, cmd::restart("n1")).run_until_ms(10_000);
    assert_near(figures(&run, "C").failed, 190, 15);
    assert_eq!([run.detail("n1")["standby"].clone(), run.detail("n2")["standby"].clone()], [true, false]);
}

#[test]
fn a_queue_delivers_every_acknowledged_message_after_crashes() {
    let text = "[client.C]; rate = 100; calls = [{ to = 'Q', timeout = '1s' }]; [queue.Q]; workers = 5; redeliver = '500ms'; calls = ['S']
        [service.S]; takes = '10ms'; errors = '20%'; [[event]]; at = '4s'; on = 'C'; rate = 0";
    let faults = system(text).at_ms(1_000, cmd::crash("n2")).at_ms(2_000, cmd::crash("n1"));
    let mut run = faults.at_ms(2_500, cmd::restart("n1")).at_ms(3_000, cmd::restart("n2")).run_until_ms(2_900);
    assert!(run.detail("n1")["backlog"].as_u64().unwrap() > 100);
    run.run_until_ms(30_000).assert_no_violation();
    assert_eq!(run.detail("n1")["backlog"], 0);
    assert_eq!(figures(&run, "Q").succeeded, figures(&run, "C").succeeded);
    assert!(figures(&run, "S").succeeded >= figures(&run, "C").succeeded);
}

#[test]
fn down_and_cut_events_last_for_their_period() {
    for change in ["down = true", "cut = 'C'"] {
        let scenario = || {
            call("timeout = '100ms'", &format!("takes = '5ms'; [[event]]; at = '1s'; until = '3s'; on = 'S'; {change}"))
        };
        assert_near(figures(scenario().run_until_ms(6_000).assert_no_violation(), "C").failed, 200, 15);
        assert_eq!(figures(&scenario().set("events=off").run_until_ms(6_000), "C").failed, 0);
    }
}

#[test]
fn requests_beyond_the_cap_are_rejected_visibly() {
    let scenario = system("[client.C]; rate = 5000; calls = ['S']; [service.S]; takes = '1h'");
    let Figures { waiting, failed, .. } = figures(&scenario.run_until_ms(2_500), "C");
    assert!(waiting == 10_000 && failed > 2_000);
    assert_eq!(testkit::scene::callout_title(&scenario.session_at_ms(2_500)), "C rejects requests.");
}

#[test]
fn a_failed_delivery_does_not_hold_up_the_next_message() {
    let text = "[client.C]; rate = 20; calls = ['Q']; [queue.Q]; workers = 1; calls = ['S']; [service.S]; takes = '10ms'; errors = '10%'";
    let run = system(text).run_until_ms(60_000);
    assert_near(figures(&run, "S").succeeded, figures(&run, "C").succeeded, 3);
}
