//! What a failover costs, and what the variants cost more.

use session::{Run, Session};

use super::*;

/// A run that has been played for so long.
fn play(seed: u64, variant: &str, settings: &str, commands: &Value, until_us: u64) -> Session {
    let mut run = Run { seed, variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_us);
    session
}

/// The sum of some metrics over runs with 20 seeds.
fn sum<const N: usize>(variant: &str, settings: &str, commands: &Value, until_us: u64, keys: [&str; N]) -> [u64; N] {
    let of_seed = |seed| {
        let metrics = play(seed, variant, settings, commands, until_us).metrics();
        keys.map(|key| metrics[key].as_u64().unwrap())
    };
    (1..=20).map(of_seed).fold([0; N], |sum, each| std::array::from_fn(|at| sum[at] + each[at]))
}

fn crash() -> Value {
    json!([{"at_us": 2_000_000, "do": "crash", "node": "n2"}])
}

#[test]
fn who_waits_longer_loses_time_and_who_does_not_loses_data() {
    // n2 is down for two seconds.
    let outage =
        json!([{"at_us": 2_000_000, "do": "crash", "node": "n2"}, {"at_us": 4_000_000, "do": "restart", "node": "n2"}]);
    let cost = |settings| sum("correct", settings, &outage, 6_000_000, ["failovers", "lost-writes", "down-ms"]);
    let [failovers, lost, down_ms] = cost("failures=2");
    assert!(failovers == 20 && lost > 40 && down_ms < 20 * 1_700, "{failovers}: {lost} writes, {down_ms} ms");
    let [failovers, lost, down_ms] = cost("failures=6");
    assert!(failovers == 0 && lost == 0 && down_ms > 20 * 1_900, "{failovers}: {lost} writes, {down_ms} ms");
}

#[test]
fn what_was_not_copied_is_lost() {
    let lost = |settings| sum("correct", settings, &crash(), 6_000_000, ["lost-writes"])[0];
    let (seldom, often) = (lost("copy-every-ms=2000"), lost("copy-every-ms=100"));
    assert!(seldom > 4 * often && often > 0, "{seldom} and {often}");
}

#[test]
fn to_go_back_costs_some_time_and_no_write() {
    let commands = json!([
        {"at_us": 2_000_000, "do": "request", "node": "n2", "op": "fails"},
        {"at_us": 5_000_000, "do": "request", "node": "n2", "op": "works"},
    ]);
    let counts =
        |until_us| sum("correct", "", &commands, until_us, ["failovers", "fail-backs", "lost-writes", "down-ms"]);
    let ([_, none, lost, down_ms], [failovers, fail_backs, lost_in_all, down_in_all_ms]) =
        (counts(5_000_000), counts(12_000_000));
    assert_eq!((none, failovers, fail_backs, lost), (0, 20, 20, lost_in_all));
    let more_ms = down_in_all_ms - down_ms;
    assert!((20 * 300..20 * 1_000).contains(&more_ms), "{more_ms} ms");
}

#[test]
fn a_shallow_check_sees_no_grey_failure() {
    let fails = json!([{"at_us": 2_000_000, "do": "request", "node": "n2", "op": "fails"}]);
    let slow = json!([{"at_us": 2_000_000, "do": "request", "node": "n2", "op": {"slow": 3_000}}]);
    for commands in [fails, slow] {
        let failovers = |settings| sum("correct", settings, &commands, 10_000_000, ["failovers"])[0];
        assert_eq!((failovers("deep-checks=off"), failovers("deep-checks=on")), (0, 20));
    }
}

#[test]
fn with_one_deadline_for_all_regions_no_read_gets_past_the_first() {
    // Until n1 gives n2 up, all reads begin there.
    let failed = |variant| {
        let session = play(1, variant, "failures=1000", &crash(), 6_000_000);
        let Block::Table(calls) = session.pane("calls", &PaneAsk::default()).unwrap().blocks.swap_remove(0) else {
            panic!("there are calls")
        };
        let region = |row: &Row| row.cells[1][0].text.clone();
        (session.metrics()["failed"].as_u64().unwrap(), calls.rows.iter().any(|row| region(row) == "n3"))
    };
    let ((few, asks_n3), (many, never)) = (failed("correct"), failed("primary-eats-deadline"));
    // Half of the requests are writes, which fail in both.
    assert!(many > few * 3 / 2 && asks_n3 && !never, "{few} and {many}");
}

#[test]
fn without_hysteresis_a_few_lost_messages_move_everybody_again_and_again() {
    let loss = json!([{"at_us": 1_000_000, "do": "link", "from": "n1", "to": "n2", "loss_ppm": 50_000}]);
    let counts = |variant| sum(variant, "", &loss, 31_000_000, ["failovers", "lost-writes"]);
    let ([few, little], [many, much]) = (counts("correct"), counts("flapping"));
    assert!(many > 10 * few.max(1) && much > 10 * little.max(1), "{few} and {many}, {little} and {much} writes");
}

#[test]
fn latency_grows_with_distance() {
    let took_ms = |settings| {
        let metrics = sum("correct", settings, &json!([]), 5_000_000, ["succeeded"])[0];
        let session = play(1, "correct", settings, &json!([]), 5_000_000);
        assert!(metrics > 0);
        let Block::Table(calls) = session.pane("calls", &PaneAsk::default()).unwrap().blocks.swap_remove(0) else {
            panic!("there are calls")
        };
        let waited = |row: &Row| row.cells[3][0].text.trim_end_matches(" ms").parse::<u64>().unwrap();
        calls.rows.iter().map(waited).min().unwrap()
    };
    // There and back between n1 and n2, 127 units apart, and 20 ms for the call.
    assert!((70..=91).contains(&took_ms("")), "{}", took_ms(""));
    assert!((30..=50).contains(&took_ms("distance-us=0")));
}
