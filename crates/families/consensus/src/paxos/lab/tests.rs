//! What "Paxos Made Simple" says of whole clusters.

use lab::cmd::TimedCommand;
use testkit::Scenario;

use super::*;

fn paxos(settings: &str) -> Scenario<PaxosLab> {
    Scenario::new(&ENTRY).set(settings)
}

/// The metrics at this time. No property may be violated.
fn metrics_at(scenario: &Scenario<PaxosLab>, time_ms: u64) -> PaxosMetrics {
    scenario.run_until_ms(time_ms).assert_no_violation().oracle().metrics()
}

fn propose(time_ms: u64, node: &str, value: i64) -> TimedCommand {
    cmd::request(node, Op::Propose(value)).at_ms(time_ms)
}

#[test]
fn two_proposers_duel_until_one_stops_or_backs_off() {
    let duel = metrics_at(&paxos(""), 10_000);
    assert_eq!((duel.chosen, duel.ballots), (0, 444));
    assert_eq!(metrics_at(&paxos("").at_ms(1_000, cmd::crash("p2")), 1_100).chosen, 1);
    assert_eq!(metrics_at(&paxos("backoff=on"), 500).chosen, 1);
}

#[test]
fn a_majority_is_enough_and_a_minority_is_not() {
    let two_down =
        paxos("nodes=5 duel=off").commands([cmd::crash("n4").at_ms(0), cmd::crash("n3").at_ms(0), propose(1, "n1", 7)]);
    assert_eq!(metrics_at(&two_down, 3_000).chosen, 1);
    assert_eq!(metrics_at(&two_down.at_ms(0, cmd::crash("n5")), 3_000).chosen, 0);
}

#[test]
fn a_leader_needs_one_round_trip_for_each_further_value() {
    let three_values = |settings| paxos(settings).commands([1, 2, 3].map(|value| propose(0, "p1", value)));
    let multi = three_values("duel=off multi=on disk-sync-ms=0");
    assert_eq!([29, 31, 49, 51, 69, 71].map(|ms| metrics_at(&multi, ms).chosen), [0, 1, 1, 2, 2, 3]);
    let expected = PaxosMetrics { chosen: 3, ballots: 1, preemptions: 0, adoptions: 0, prepares_skipped: 2 };
    assert_eq!(metrics_at(&multi, 100), expected);
    assert_eq!(metrics_at(&three_values("duel=off"), 1_000).chosen, 1);
}

#[test]
fn a_new_leader_finishes_the_open_slot_first() {
    let scenario =
        paxos("duel=off multi=on").commands([propose(0, "p1", 1), cmd::crash("p1").at_ms(45), propose(100, "p2", 2)]);
    let expected = PaxosMetrics { chosen: 2, ballots: 2, preemptions: 0, adoptions: 1, prepares_skipped: 1 };
    assert_eq!(metrics_at(&scenario, 500), expected);
}

#[test]
fn rivals_get_each_value_into_the_log_once() {
    let requests = (1..).zip(["p1", "p2", "p3"].repeat(6)).map(|(value, node)| propose(0, node, value));
    let scenario = paxos("duel=off multi=on proposers=3 latency-ms=1..30").commands(requests);
    assert_eq!(metrics_at(&scenario, 20_000).chosen, 18);
}
