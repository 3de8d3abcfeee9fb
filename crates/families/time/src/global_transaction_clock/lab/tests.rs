//! What a sequencer buys, and what it costs.

use session::{Run, Session};

use super::*;

/// Messages take 40 ms, and there is no background load.
fn play(variant: &str, commands: &[Value], until_ms: u64) -> Session {
    let mut run = Run { variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in [("latency-ms", "40"), ("transaction-every-ms", "0")] {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    run.set_commands(&json!(commands)).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_ms * 1_000);
    assert_eq!(session.violation().is_none(), variant == "correct");
    assert!(session.pane("order", &PaneAsk::default()).is_some() && !session.stage().nodes.is_empty());
    session
}

fn ask(ms: u64, node: &str, op: &str, value: i64) -> Value {
    json!({"at_us": ms * 1_000, "do": "request", "node": node, "op": {op: value}})
}

fn fault(ms: u64, what: &str, node: &str) -> Value {
    json!({"at_us": ms * 1_000, "do": what, "node": node})
}

fn replicas(session: &Session, field: &str) -> Vec<i64> {
    session.state().nodes[..3].iter().filter_map(|node| node.detail[field].as_i64()).collect()
}

#[test]
fn a_sequencer_orders_concurrent_transactions_and_lamport_clocks_tie() {
    let race = [ask(0, "n1", "deposit", 100), ask(5, "n2", "interest", 10)];
    let [ordered, lamport] = ["correct", "lamport-as-sequencer"].map(|variant| play(variant, &race, 500));
    assert_eq!([replicas(&ordered, "balance"), replicas(&ordered, "number")], [[1_210; 3], [2; 3]]);
    assert_eq!([replicas(&lamport, "balance"), replicas(&lamport, "number")], [[1_210, 1_200, 1_210], [1; 3]]);
}

#[test]
fn even_a_local_transaction_takes_a_round_trip_and_two_syncs() {
    let balance = |ms| replicas(&play("correct", &[ask(0, "n1", "deposit", 100)], ms), "balance")[0];
    assert_eq!([81, 82].map(balance), [1_000, 1_100]);
}

#[test]
fn nothing_is_applied_without_the_sequencer_and_nothing_is_lost() {
    let commands = [
        ask(0, "n1", "deposit", 1),
        fault(100, "crash", "seq"),
        ask(200, "n1", "deposit", 10),
        ask(200, "n2", "deposit", 100),
        fault(300, "crash", "n2"),
        fault(400, "restart", "n2"),
        fault(9_000, "restart", "seq"),
    ];
    assert_eq!(replicas(&play("correct", &commands, 9_000), "balance"), [1_001; 3]);
    assert_eq!(replicas(&play("correct", &commands, 9_400), "balance"), [1_111; 3]);
}

#[test]
fn a_replica_replays_what_it_missed_until_the_log_is_too_short() {
    for (missed, expected) in [(32, [32, 0]), (33, [0, 1])] {
        let mut commands = vec![fault(0, "crash", "n3")];
        commands.extend((0..missed).map(|turn| ask(100 * turn, "n1", "deposit", 1)));
        commands.push(fault(4_000, "restart", "n3"));
        let session = play("correct", &commands, 4_080);
        assert_eq!(replicas(&session, "balance"), [1_000 + missed as i64; 3]);
        assert_eq!(["replayed", "snapshots"].map(|key| session.metrics()[key].as_u64().unwrap()), expected);
    }
}

#[test]
fn a_gap_holds_later_transactions_back() {
    let commands = [
        json!({"at_us": 0, "do": "cut", "from": "seq", "to": "n3"}),
        ask(0, "n1", "withdraw", 900),
        json!({"at_us": 100_000, "do": "heal-all"}),
        ask(100, "n2", "withdraw", 200),
    ];
    let session = play("correct", &commands, 200);
    assert_eq!([replicas(&session, "number"), replicas(&session, "held")], [[2, 2, 0], [0, 0, 1]]);
    assert_eq!(replicas(&play("correct", &commands, 700), "balance"), [100; 3]);
}

#[test]
fn a_full_queue_and_the_sequencer_turn_requests_away() {
    let mut commands = vec![ask(0, "n1", "deposit", 1); 10];
    commands.push(ask(0, "seq", "deposit", 100));
    assert_eq!(replicas(&play("correct", &commands, 1_000), "balance"), [1_008; 3]);
}
