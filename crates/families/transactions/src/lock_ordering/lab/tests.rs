//! What is said of each strategy, held against the lab.

use serde_json::{Value, json};
use session::Run;

use super::ENTRY;

/// One transfer per client: finished, deadlocks and victims after ten seconds, and how Deadlock Freedom stands.
fn play(settings: &[(&str, &str)], commands: &[Value]) -> ([u64; 3], &'static str) {
    let mut run = Run::of_entry(&ENTRY);
    for (key, value) in settings.iter().chain(&[("transfer-every-ms", "60000")]) {
        run.settings.set(ENTRY.info.params, key, value).unwrap();
    }
    run.set_commands(&json!(commands)).unwrap();
    let mut session = run.open().unwrap();
    session.seek(10_000_000);
    (
        ["finished", "deadlocks", "victims"].map(|key| session.metrics()[key].as_u64().unwrap()),
        session.verdicts()[0].status,
    )
}

#[test]
fn ordering_prevents_a_cycle_of_any_length_and_detection_costs_one_victim() {
    for clients in 2..=4_u64 {
        let with = |strategy| play(&[("strategy", strategy), ("clients", &clients.to_string())], &[]);
        assert_eq!(with("none"), ([0, 1, 0], "violated"));
        assert_eq!(with("ordered"), ([clients, 0, 0], "met"));
        assert_eq!(with("detect"), ([clients, 1, 1], "met"));
    }
    assert_eq!(play(&[("strategy", "timeout")], &[]), ([2, 1, 1], "met"));
}

#[test]
fn a_timeout_also_aborts_transfers_that_are_only_waiting_for_a_slow_one() {
    let slow = [json!({"at_us": 500_000, "do": "pause", "node": "c2"})];
    let ([finished, deadlocks, victims], _) = play(&[("strategy", "timeout")], &slow);
    assert!((finished, deadlocks) == (1, 0) && victims > 0);
    assert_eq!(play(&[("strategy", "detect")], &slow).0, [1, 0, 0]);
}

#[test]
fn switching_to_ordering_clears_a_deadlock() {
    let sort = json!({"at_us": 1_000_000, "do": "set", "key": "strategy", "value": "ordered"});
    assert_eq!(play(&[("strategy", "none")], &[sort]), ([2, 1, 1], "met"));
}

#[test]
fn a_self_transfer_finishes_and_an_unknown_account_is_refused() {
    let to = |to| json!({"at_us": 3_000_000, "do": "request", "node": "c1", "op": {"transfer": ["A", to, 10]}});
    assert_eq!(play(&[], &[to("A"), to("D")]), ([3, 0, 0], "met"));
}
