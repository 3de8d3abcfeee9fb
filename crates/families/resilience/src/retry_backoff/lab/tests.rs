//! The figures of the article, and what the layers and variants do.

mod model;

use session::Run;

use super::*;

/// A run that has been played for so long, as its metrics.
fn play(variant: &str, settings: &str, seed: u64, commands: Value, until_us: u64) -> Map<String, Value> {
    let mut run = Run { seed, variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    run.set_commands(&commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_us);
    session.metrics()
}

/// How many calls n1 gets for one that a client makes while n1 fails.
fn calls(settings: &str) -> u64 {
    let one = json!([
        {"at_us": 0, "do": "request", "node": "n1", "op": "fails"},
        {"at_us": 1_000, "do": "request", "node": "c1", "op": "call"},
    ]);
    let metrics = play("correct", &format!("call-every-ms=0 {settings}"), 1, one, 20_000_000);
    assert_eq!((&metrics["requests"], &metrics["failed"]), (&json!(1), &json!(1)));
    metrics["calls"].as_u64().unwrap()
}

#[test]
fn three_layers_of_three_tries_are_27_calls() {
    assert_eq!([1, 2, 3].map(|layers| calls(&format!("budget-reserve=1000 layers={layers}"))), [3, 9, 27]);
    assert!(calls("budget-reserve=2") <= 9, "each layer has two retries in reserve");
}

/// For so many clients that update one row: calls, and when they are done on average and at last, in ms, as means of
/// 20 runs.
fn row(clients: u32, jitter: &str) -> [u64; 3] {
    let each = (1..=20).map(|seed| {
        let metrics =
            play("correct", &format!("scenario=row clients={clients} jitter={jitter}"), seed, json!([]), 600_000_000);
        assert_eq!(metrics["succeeded"], clients);
        ["calls", "completion-ms", "last-ms"].map(|key| metrics[key].as_u64().unwrap())
    });
    each.fold([0; 3], |sum, run| [0, 1, 2].map(|at| sum[at] + run[at])).map(|sum| sum / 20)
}

#[test]
fn updates_of_a_row_cost_what_they_do_in_the_articles_simulation() {
    for jitter in ["none", "full", "equal", "decorrelated"] {
        let runs: Vec<_> = (0..100).map(|seed| model::contend(50, jitter, seed)).collect();
        let wanted = [0, 1, 2].map(|at| runs.iter().map(|run| run[at]).sum::<u64>() / 100);
        let found = row(50, jitter);
        for (found, wanted) in found.into_iter().zip(wanted) {
            assert!(found.abs_diff(wanted) * 10 < wanted, "{jitter}: {found} for {wanted}");
        }
    }
}

#[test]
fn jitter_saves_more_than_half_of_the_calls_of_a_hundred_clients() {
    assert!(row(100, "full")[0] * 2 < row(100, "none")[0]);
}
