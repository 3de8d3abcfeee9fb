//! What "Paxos Made Simple" says of whole clusters.

use session::Run;

use super::*;

/// The metrics of a run at this moment. No check may have failed.
fn play(settings: &str, commands: &[Value], until_ms: u64) -> [u64; 5] {
    let mut run = Run::of_entry(&ENTRY);
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    run.set_commands(&json!(commands)).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_ms * 1_000);
    assert!(session.violation().is_none());
    METRICS.map(|key| session.metrics()[key].as_u64().unwrap())
}

fn propose(ms: u64, node: &str, value: i64) -> Value {
    json!({"at_us": ms * 1_000, "do": "request", "node": node, "op": {"propose": value}})
}

fn crash(ms: u64, node: &str) -> Value {
    json!({"at_us": ms * 1_000, "do": "crash", "node": node})
}

#[test]
fn two_proposers_duel_until_one_stops_or_backs_off() {
    let [chosen, ballots, ..] = play("", &[], 10_000);
    assert_eq!((chosen, ballots), (0, 444));
    assert_eq!(play("", &[crash(1_000, "p2")], 1_100)[0], 1);
    assert_eq!(play("backoff=on", &[], 500)[0], 1);
}

#[test]
fn a_majority_is_enough_and_a_minority_is_not() {
    let commands = [crash(0, "n5"), crash(0, "n4"), crash(0, "n3"), propose(1, "n1", 7)];
    assert_eq!(play("nodes=5 duel=off", &commands[1..], 3_000)[0], 1);
    assert_eq!(play("nodes=5 duel=off", &commands, 3_000)[0], 0);
}

#[test]
fn a_leader_needs_one_round_trip_for_each_further_value() {
    let commands = [1, 2, 3].map(|value| propose(0, "p1", value));
    let at = |ms| play("duel=off multi=on disk-sync-ms=0", &commands, ms);
    assert_eq!([29, 31, 49, 51, 69, 71].map(|ms| at(ms)[0]), [0, 1, 1, 2, 2, 3]);
    assert_eq!(at(100), [3, 1, 0, 0, 2]);
    assert_eq!(play("duel=off", &commands, 1_000)[0], 1);
}

#[test]
fn a_new_leader_finishes_the_open_slot_first() {
    let commands = [propose(0, "p1", 1), crash(45, "p1"), propose(100, "p2", 2)];
    assert_eq!(play("duel=off multi=on", &commands, 500), [2, 2, 0, 1, 1]);
}

#[test]
fn rivals_get_each_value_into_the_log_once() {
    let commands: Vec<Value> =
        (1..).zip(["p1", "p2", "p3"].repeat(6)).map(|(value, node)| propose(0, node, value)).collect();
    assert_eq!(play("duel=off multi=on proposers=3 latency-ms=1..30", &commands, 20_000)[0], 18);
}
