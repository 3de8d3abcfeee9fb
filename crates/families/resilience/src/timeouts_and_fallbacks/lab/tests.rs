//! The figures of the catalogue, how a storm of retries stays, and what ends it.

use session::{Run, Session};

use super::*;

/// A run that has been played for so long.
fn play(variant: &str, settings: &str, commands: &Value, until_us: u64) -> Session {
    let mut run = Run { seed: 1, variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_us);
    session
}

fn numbers<const N: usize>(session: &Session, metrics: [&str; N]) -> [u64; N] {
    let all = session.metrics();
    metrics.map(|metric| all[metric].as_u64().unwrap_or_else(|| panic!("{metric}")))
}

/// One page, whose parts take five seconds each: whether it is complete, and how long it takes, in ms.
fn one_page(variant: &str, settings: &str) -> ([u64; 2], Session) {
    let ask = json!([{"at_us": 0, "do": "request", "node": "c1", "op": "page"}]);
    let settings = format!("page-every-ms=0 service-ms=5000 latency-ms=0 {settings}");
    let session = play(variant, &settings, &ask, 20_000_000);
    (numbers(&session, ["complete", "slowest-ms"]), session)
}

#[test]
fn a_page_takes_the_sum_of_its_parts_or_the_longest_or_until_its_deadline() {
    let patient = "deadline=off timeout-ms=60000";
    assert_eq!(one_page("sequential", patient).0, [1, 15_000]);
    assert_eq!(one_page("correct", patient).0, [1, 5_000]);
    assert_eq!(one_page("correct", "").0, [0, 2_000]);
    // Timeouts of single calls add up.
    assert_eq!(one_page("sequential", "deadline=off retries=0").0, [0, 6_000]);
    assert_eq!(one_page("sequential", "").0, [0, 2_000]);
}

#[test]
fn a_trace_shows_work_that_goes_on_for_nobody() {
    let spans = |settings: &str| {
        let (_, session) = one_page("correct", settings);
        let Block::Lanes(lanes) = session.pane("trace", &PaneAsk::default()).unwrap().blocks.swap_remove(0) else {
            panic!("a trace is lanes")
        };
        assert_eq!((lanes.lanes.len(), lanes.until), (7, 5_000_000));
        [0, 1, 2].map(|lane| lanes.lanes[lane].spans.last().unwrap().until.unwrap() / 1_000)
    };
    // The page, its call to n2, and what n2 does.
    assert_eq!(spans("retries=0 deadline=off"), [2_000, 2_000, 5_000]);
    let (_, session) = one_page("correct", "");
    assert_eq!(numbers(&session, ["calls-for-nobody"]), [0], "services know the deadline");
}

/// When no thread is free any more while n4 hangs from the start, in ms; 0 if one always is.
fn exhausted_ms(variant: &str, settings: &str) -> u64 {
    let hang = json!([{"at_us": 0, "do": "request", "node": "n4", "op": {"slow": 60_000}}]);
    numbers(&play(variant, &format!("latency-ms=0 {settings}"), &hang, 30_000_000), ["exhausted-at-ms"])[0]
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
    let slowest_ms = |variant| numbers(&play(variant, "", &json!([]), 5_000_000), ["slowest-ms"])[0];
    assert!(slowest_ms("sequential") > slowest_ms("correct") * 5 / 2);
}

/// How many of the last 20 pages are complete 6, 11 and 16 s after n4 was slow for two seconds, if nothing limited retries at
/// first, and this was switched on after the first look.
fn after_a_short_trouble(switch: Option<&str>) -> [u64; 3] {
    let mut commands = vec![
        json!({"at_us": 1_000_000, "do": "request", "node": "n4", "op": {"slow": 1_000}}),
        json!({"at_us": 3_000_000, "do": "request", "node": "n4", "op": "works"}),
    ];
    commands.extend(switch.map(|key| json!({"at_us": 9_000_000, "do": "set", "key": key, "value": "on"})));
    let mut session = play("retry-storm", "", &Value::Array(commands), 0);
    [9, 14, 19].map(|second| {
        session.seek(second * 1_000_000);
        numbers(&session, ["complete-of-last-20"])[0]
    })
}

#[test]
fn a_retry_storm_outlives_its_cause_until_any_limit_ends_it() {
    assert_eq!(after_a_short_trouble(None), [0; 3]);
    for switch in ["budget", "breaker", "bulkhead", "deadline"] {
        let [before, _, after] = after_a_short_trouble(Some(switch));
        assert_eq!((before, after), (0, 20), "{switch}");
    }
}
