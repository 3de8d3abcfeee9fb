//! The numbers that the lab's text quotes, and what starts and ends a retry storm.

mod oracle;
mod scene;

use testkit::Scenario;
use view::pane::Block;

use super::*;

fn pages() -> Scenario<PagesLab> {
    Scenario::new(&ENTRY)
}

fn set_n4(mode: Service) -> cmd::LabCommand {
    cmd::request("n4", Op::SetMode(mode))
}

/// A single page whose parts take five seconds each.
fn one_page(variant: &str, settings: &str) -> Scenario<PagesLab> {
    let scenario = pages().variant(variant).set("page-every-ms=0 service-ms=5000 latency-ms=0").set(settings);
    scenario.at_ms(0, cmd::request("c1", Op::Page))
}

#[test]
fn a_page_takes_the_sum_of_its_parts_or_the_longest_or_until_its_deadline() {
    let play = |variant, settings| one_page(variant, settings).run_until_ms(20_000).metrics(["complete", "slowest-ms"]);
    let patient = "deadline=off timeout-ms=60000";
    assert_eq!(play("sequential", patient), [1, 15_000]);
    assert_eq!(play("correct", patient), [1, 5_000]);
    assert_eq!(play("correct", ""), [0, 2_000]);
    // Timeouts of single calls add up.
    assert_eq!(play("sequential", "deadline=off retries=0"), [0, 6_000]);
    assert_eq!(play("sequential", ""), [0, 2_000]);
}

#[test]
fn a_trace_shows_work_that_goes_on_for_nobody() {
    let spans = |settings: &str| {
        let session = one_page("correct", settings).session_at_ms(20_000);
        let Block::Lanes(lanes) = session.pane("trace", &PaneQuery::default()).unwrap().blocks.swap_remove(0) else {
            panic!("a trace is lanes")
        };
        assert_eq!((lanes.lanes.len(), lanes.until), (7, 5_000_000));
        [0, 1, 2].map(|lane| lanes.lanes[lane].spans.last().unwrap().until.unwrap() / 1_000)
    };
    // The page, its call to n2, and what n2 does.
    assert_eq!(spans("retries=0 deadline=off"), [2_000, 2_000, 5_000]);
    let run = one_page("correct", "").run_until_ms(20_000);
    assert_eq!(run.metric("calls-for-nobody"), 0, "services know the deadline");
}

/// When no thread is free any more while n4 hangs from the start, in ms; 0 if one always is.
fn exhausted_ms(variant: &str, settings: &str) -> u64 {
    let hang = pages().variant(variant).set("latency-ms=0").set(settings).at_ms(0, set_n4(Service::Slow(60_000)));
    hang.run_until_ms(30_000).metric("exhausted-at-ms")
}

#[test]
fn threads_are_exhausted_after_their_number_by_the_rate() {
    for threads in [8, 16, 100] {
        assert_eq!(exhausted_ms("no-timeout", &format!("threads={threads}")), threads * 200);
    }
    // With a timeout it takes no more threads than come in that time, even if nothing else helps.
    let bare = "breaker=off bulkhead=off";
    assert!(exhausted_ms("correct", &format!("threads=8 {bare}")) > 0);
    assert_eq!(exhausted_ms("correct", &format!("threads=12 {bare}")), 0);
    assert_eq!(exhausted_ms("correct", ""), 0);
}

#[test]
fn one_call_after_the_other_costs_nearly_three_times_as_much() {
    let slowest_ms = |variant| pages().variant(variant).run_until_ms(5_000).metric("slowest-ms");
    assert!(slowest_ms("sequential") > slowest_ms("correct") * 5 / 2);
}

/// How many of the last 20 pages are complete 6, 11 and 16 s after n4 was slow for two seconds, if nothing limited retries at
/// first, and this was switched on after the first look.
fn after_a_short_trouble(switch: Option<sim::ParamSpec>) -> [u64; 3] {
    let mut run = pages()
        .variant("retry-storm")
        .at_ms(1_000, set_n4(Service::Slow(1_000)))
        .at_ms(3_000, set_n4(Service::Works))
        .commands(switch.map(|switch| cmd::set(switch, true).at_ms(9_000)))
        .start();
    [9_000, 14_000, 19_000].map(|time_ms| run.run_until_ms(time_ms).metric("complete-of-last-20"))
}

#[test]
fn a_retry_storm_outlives_its_cause_until_any_limit_ends_it() {
    assert_eq!(after_a_short_trouble(None), [0; 3]);
    for switch in [Config::BUDGET, Config::BREAKER, Config::BULKHEAD, Config::DEADLINE] {
        let [before, _, after] = after_a_short_trouble(Some(switch));
        assert_eq!((before, after), (0, 20), "{}", switch.key);
    }
}
