//! The cost of a failover, and the extra cost of each variant.

mod oracle;
mod scene;

use sim::LinkChange;
use testkit::Scenario;
use view::pane::{Block, Row};

use super::*;
use crate::common::testing::sum_over_seeds;

const SEEDS: u64 = 20;

fn failover() -> Scenario<FailoverLab> {
    Scenario::new(&ENTRY)
}

fn set_n2(mode: Service) -> cmd::LabCommand {
    cmd::request("n2", Op::SetMode(mode))
}

/// Returns the rows of the calls pane.
fn recent_calls(scenario: &Scenario<FailoverLab>, time_ms: u64) -> Vec<Row> {
    let mut pane = scenario.session_at_ms(time_ms).pane("calls", &PaneQuery::default()).unwrap();
    let Block::Table(calls) = pane.blocks.swap_remove(0) else { panic!("the pane is a table") };
    calls.rows
}

#[test]
fn a_quick_failover_loses_data_and_a_slow_one_loses_time() {
    let outage = failover().at_ms(2_000, cmd::crash("n2")).at_ms(4_000, cmd::restart("n2"));
    let cost =
        |settings| sum_over_seeds(&outage.clone().set(settings), SEEDS, 6_000, ["failovers", "lost-writes", "down-ms"]);
    let [failovers, lost, down_ms] = cost("failures=2");
    assert!(failovers == 20 && lost > 40 && down_ms < 20 * 1_700, "{failovers}: {lost} writes, {down_ms} ms");
    let [failovers, lost, down_ms] = cost("failures=6");
    assert!(failovers == 0 && lost == 0 && down_ms > 20 * 1_900, "{failovers}: {lost} writes, {down_ms} ms");
}

#[test]
fn writes_that_were_not_replicated_are_lost() {
    let crash = failover().at_ms(2_000, cmd::crash("n2"));
    let lost = |settings| sum_over_seeds(&crash.clone().set(settings), SEEDS, 6_000, ["lost-writes"])[0];
    let (seldom, often) = (lost("copy-every-ms=2000"), lost("copy-every-ms=100"));
    assert!(seldom > 4 * often && often > 0, "{seldom} and {often}");
}

#[test]
fn replication_lag_adds_to_the_loss_but_not_to_that_of_a_failback() {
    let outage = failover().at_ms(3_000, cmd::crash("n2")).at_ms(5_000, cmd::restart("n2"));
    let counts =
        |settings, until_ms| sum_over_seeds(&outage.clone().set(settings), 5, until_ms, ["lost-writes", "fail-backs"]);
    let ([prompt, _], [lagging, _]) = (counts("lag-ms=0", 5_000), counts("lag-ms=1000", 5_000));
    // Clients make about ten writes a second.
    assert!((35..=65).contains(&(lagging - prompt)), "{prompt} and {lagging}");
    assert_eq!(counts("lag-ms=1000", 11_000), [lagging, 5]);
}

#[test]
fn a_failback_costs_some_time_and_no_write() {
    let outage = failover().at_ms(2_000, set_n2(Service::Fails)).at_ms(5_000, set_n2(Service::Works));
    let counts =
        |until_ms| sum_over_seeds(&outage, SEEDS, until_ms, ["failovers", "fail-backs", "lost-writes", "down-ms"]);
    let [_, fail_backs_before, lost_before, down_before_ms] = counts(5_000);
    let [failovers, fail_backs, lost, down_ms] = counts(12_000);
    assert_eq!((fail_backs_before, failovers, fail_backs, lost), (0, 20, 20, lost_before));
    let extra_ms = down_ms - down_before_ms;
    assert!((20 * 300..20 * 1_000).contains(&extra_ms), "{extra_ms} ms");
}

#[test]
fn a_shallow_check_misses_a_gray_failure() {
    for mode in [Service::Fails, Service::Slow(3_000)] {
        let gray = failover().at_ms(2_000, set_n2(mode));
        let failovers = |settings| sum_over_seeds(&gray.clone().set(settings), SEEDS, 10_000, ["failovers"])[0];
        assert_eq!((failovers("deep-checks=off"), failovers("deep-checks=on")), (0, 20));
    }
}

#[test]
fn with_one_deadline_for_all_regions_no_read_gets_past_the_first() {
    // Without a failover, every read starts at n2.
    let failed = |variant| {
        let crash = failover().variant(variant).set("failures=1000").at_ms(2_000, cmd::crash("n2"));
        let asks_n3 = recent_calls(&crash, 6_000).iter().any(|row| row.cells[1][0].text == "n3");
        (crash.run_until_ms(6_000).metric("failed"), asks_n3)
    };
    let ((few, correct_asks_n3), (many, bug_asks_n3)) = (failed("correct"), failed("primary-eats-deadline"));
    // Half of the requests are writes, which fail in both variants.
    assert!(many > few * 3 / 2 && correct_asks_n3 && !bug_asks_n3, "{few} and {many}");
}

#[test]
fn without_hysteresis_a_few_lost_messages_cause_repeated_failovers() {
    let lossy =
        failover().at_ms(1_000, cmd::link("n1", "n2", LinkChange { loss_ppm: Some(50_000), ..LinkChange::default() }));
    let counts = |variant| sum_over_seeds(&lossy.clone().variant(variant), SEEDS, 31_000, ["failovers", "lost-writes"]);
    let ([few, little], [many, much]) = (counts("correct"), counts("flapping"));
    assert!(many > 10 * few.max(1) && much > 10 * little.max(1), "{few} and {many}, {little} and {much} writes");
}

#[test]
fn latency_grows_with_distance() {
    let fastest_ms = |settings| {
        let scenario = failover().set(settings);
        assert!(sum_over_seeds(&scenario, SEEDS, 5_000, ["succeeded"])[0] > 0);
        let waited_ms = |row: &Row| row.cells[3][0].text.trim_end_matches(" ms").parse::<u64>().unwrap();
        recent_calls(&scenario, 5_000).iter().map(waited_ms).min().unwrap()
    };
    // A round trip between n1 and n2, which are 127 units apart, plus 20 ms for the call.
    assert!((70..=91).contains(&fastest_ms("")), "{}", fastest_ms(""));
    assert!((30..=50).contains(&fastest_ms("distance-us=0")));
}
