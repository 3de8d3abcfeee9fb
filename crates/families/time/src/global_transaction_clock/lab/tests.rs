//! What a sequencer buys, and what it costs.

use lab::cmd::TimedCommand;
use session::Session;
use testkit::Scenario;

use super::*;

/// Messages take 40 ms, and there is no background load.
fn idle(commands: impl IntoIterator<Item = TimedCommand>) -> Scenario<SequencerLab> {
    Scenario::new(&ENTRY).set("latency-ms=40 transaction-every-ms=0").commands(commands)
}

/// Opens a session. Asserts that only a bug violates a check, and that the stage and the pane can be drawn.
fn checked_session(variant: &str, scenario: &Scenario<SequencerLab>, until_ms: u64) -> Session {
    let session = scenario.clone().variant(variant).session_at_ms(until_ms);
    assert_eq!(session.violation().is_none(), variant == "correct");
    assert!(session.pane("order", &PaneQuery::default()).is_some() && !session.stage().nodes.is_empty());
    session
}

fn replicas(session: &Session, field: &str) -> Vec<i64> {
    session.state().nodes[..3].iter().filter_map(|node| node.detail[field].as_i64()).collect()
}

#[test]
fn a_sequencer_orders_concurrent_transactions_and_lamport_clocks_tie() {
    let race = idle([cmd::request("n1", Op::Deposit(100)).at_ms(0), cmd::request("n2", Op::Interest(10)).at_ms(5)]);
    let [ordered, lamport] = ["correct", "lamport-as-sequencer"].map(|variant| checked_session(variant, &race, 500));
    assert_eq!([replicas(&ordered, "balance"), replicas(&ordered, "number")], [[1_210; 3], [2; 3]]);
    assert_eq!([replicas(&lamport, "balance"), replicas(&lamport, "number")], [[1_210, 1_200, 1_210], [1; 3]]);
}

#[test]
fn even_a_local_transaction_takes_a_round_trip_and_two_syncs() {
    let balance = |ms| {
        replicas(&checked_session("correct", &idle([cmd::request("n1", Op::Deposit(100)).at_ms(0)]), ms), "balance")[0]
    };
    assert_eq!([81, 82].map(balance), [1_000, 1_100]);
}

#[test]
fn nothing_is_applied_without_the_sequencer_and_nothing_is_lost() {
    let scenario = idle([
        cmd::request("n1", Op::Deposit(1)).at_ms(0),
        cmd::crash("seq").at_ms(100),
        cmd::request("n1", Op::Deposit(10)).at_ms(200),
        cmd::request("n2", Op::Deposit(100)).at_ms(200),
        cmd::crash("n2").at_ms(300),
        cmd::restart("n2").at_ms(400),
        cmd::restart("seq").at_ms(9_000),
    ]);
    assert_eq!(replicas(&checked_session("correct", &scenario, 9_000), "balance"), [1_001; 3]);
    assert_eq!(replicas(&checked_session("correct", &scenario, 9_400), "balance"), [1_111; 3]);
}

#[test]
fn a_replica_replays_what_it_missed_until_the_log_is_too_short() {
    for (missed, expected) in [(32, [32, 0]), (33, [0, 1])] {
        let mut commands = vec![cmd::crash("n3").at_ms(0)];
        commands.extend((0..missed).map(|turn| cmd::request("n1", Op::Deposit(1)).at_ms(100 * turn)));
        commands.push(cmd::restart("n3").at_ms(4_000));
        let session = checked_session("correct", &idle(commands), 4_080);
        assert_eq!(replicas(&session, "balance"), [1_000 + missed as i64; 3]);
        assert_eq!(["replayed", "snapshots"].map(|key| session.metrics()[key].as_u64().unwrap()), expected);
    }
}

#[test]
fn a_gap_holds_later_transactions_back() {
    let scenario = idle([
        cmd::cut("seq", "n3").at_ms(0),
        cmd::request("n1", Op::Withdraw(900)).at_ms(0),
        cmd::heal_all().at_ms(100),
        cmd::request("n2", Op::Withdraw(200)).at_ms(100),
    ]);
    let session = checked_session("correct", &scenario, 200);
    assert_eq!([replicas(&session, "number"), replicas(&session, "held")], [[2, 2, 0], [0, 0, 1]]);
    assert_eq!(replicas(&checked_session("correct", &scenario, 700), "balance"), [100; 3]);
}

#[test]
fn a_full_queue_and_the_sequencer_turn_requests_away() {
    let mut commands: Vec<_> = (0..10).map(|_| cmd::request("n1", Op::Deposit(1)).at_ms(0)).collect();
    commands.push(cmd::request("seq", Op::Deposit(100)).at_ms(0));
    assert_eq!(replicas(&checked_session("correct", &idle(commands), 1_000), "balance"), [1_008; 3]);
}
