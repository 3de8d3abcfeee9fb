//! The figures of the scenarios, and what the variants do.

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

#[test]
fn what_comes_at_once_is_accepted_as_far_as_there_is_room() {
    let facts = [("payment", [8, 2, 300]), ("shipping", [5, 10, 1_500]), ("priorities", [18, 12, 1_500])];
    for (scenario, wanted) in facts {
        for seed in 1..=20 {
            let metrics = play("correct", &format!("scenario={scenario}"), seed, json!([]), 3_000_000);
            assert_eq!(["accepted", "rejected", "done-at-ms"].map(|key| metrics[key].as_u64().unwrap()), wanted);
        }
    }
}

/// What payments suffer from while shipping is slow: how many are lost, and how long the slowest one takes, in ms.
fn payments(variant: &str) -> (u64, u64) {
    let slow = json!([{"at_us": 500_000, "do": "request", "node": "n3", "op": {"slow": 1_000}}]);
    let metrics = play(variant, "", 1, slow, 10_000_000);
    assert!(metrics["rejected"].as_u64() > Some(20), "shipping is overloaded");
    (metrics["payments-lost"].as_u64().unwrap(), metrics["slowest-payment-ms"].as_u64().unwrap())
}

#[test]
fn payments_do_not_notice_that_shipping_is_slow_unless_they_share_its_pool() {
    let (lost, slowest_ms) = payments("correct");
    assert!(lost == 0 && slowest_ms < 300, "{lost} lost, {slowest_ms} ms");
    let (lost, slowest_ms) = payments("shared-pool");
    assert!(lost > 20 && slowest_ms > 1_000, "{lost} lost, {slowest_ms} ms");
}

#[test]
fn workers_that_work_for_nobody_are_missed_by_others() {
    let slow = json!([{"at_us": 0, "do": "request", "node": "n3", "op": {"slow": 3_000}}]);
    let accepted = |variant| play(variant, "patience-ms=500", 1, slow.clone(), 10_000_000)["accepted"].as_u64();
    assert!(accepted("correct") > accepted("zombie-work").map(|accepted| accepted + 20));
}
