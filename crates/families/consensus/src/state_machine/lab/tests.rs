//! What is said about order, determinism and replay, checked against the lab.

use serde_json::{Value, json};
use session::{Run, Session};

use super::ENTRY;

fn play(variant: &str, settings: &[(&str, &str)], commands: &[Value], until_ms: u64) -> Session {
    let mut run = Run { variant: ENTRY.info.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings {
        run.settings.set(ENTRY.info.params, key, value).unwrap();
    }
    run.set_commands(&json!(commands)).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_ms * 1_000);
    session
}

fn fault(ms: u64, what: &str, node: &str) -> Value {
    json!({"at_us": ms * 1_000, "do": what, "node": node})
}

fn link(ms: u64, what: &str, from: &str, to: &str) -> Value {
    json!({"at_us": ms * 1_000, "do": what, "from": from, "to": to, "both": false})
}

fn request(ms: u64, node: &str, op: &str) -> Value {
    json!({"at_us": ms * 1_000, "do": "request", "node": node, "op": op})
}

fn metrics<const N: usize>(session: &Session, keys: [&str; N]) -> [u64; N] {
    keys.map(|key| session.metrics()[key].as_u64().unwrap())
}

const QUIET: (&str, &str) = ("command-every-ms", "0");

fn field(session: &Session, name: &str) -> [Value; 3] {
    [0, 1, 2].map(|replica| session.state().nodes[replica].detail[name].clone())
}

#[test]
fn one_clock_read_forks_replicas_with_the_same_log_and_perfect_clocks() {
    let commands = [request(100, "n1", "start"), request(600, "n1", "stop")];
    assert_eq!(field(&play("correct", &[QUIET], &commands, 1_000), "ran_ms"), [500; 3]);
    for (variant, local) in [("reads-the-clock", "off"), ("correct", "on")] {
        let session = play(variant, &[QUIET, ("local-clock", local)], &commands, 1_000);
        let [a, b, c] = field(&session, "ran_ms");
        assert!(a != b && b != c && a != c);
        assert_eq!((session.verdicts()[0].status, session.verdicts()[1].status), ("violated", "holds"));
    }
}

#[test]
fn a_race_ends_the_same_everywhere_only_in_log_order() {
    let race = [request(100, "n1", "start"), request(101, "n2", "stop")];
    let states = |variant| field(&play(variant, &[QUIET, ("latency-ms", "50..50")], &race, 1_000), "state");
    assert_eq!(states("correct"), ["STOPPED"; 3]);
    assert_eq!(states("own-order"), ["STOPPED", "STARTED", "STOPPED"]);
}

#[test]
fn a_replica_fills_a_gap_before_it_moves_on() {
    let commands = [
        link(0, "cut", "log", "n2"),
        request(10, "n1", "start"),
        link(250, "heal", "log", "n2"),
        request(260, "n1", "stop"),
    ];
    assert_eq!(field(&play("correct", &[QUIET], &commands, 690), "ran_ms"), [250; 3]);
}

#[test]
fn a_retry_is_logged_once_even_across_compaction_and_a_restart_of_the_log() {
    let mut commands = vec![link(0, "cut", "log", "n1"), request(10, "n1", "start")];
    commands.extend((1..=20).map(|turn| request(200 * turn, "n2", "ping")));
    commands.extend([fault(5_000, "crash", "log"), fault(5_100, "restart", "log"), link(6_000, "heal", "log", "n1")]);
    let session = play("correct", &[QUIET], &commands, 8_000);
    assert_eq!(metrics(&session, ["commands", "snapshots-restored", "mismatches"]), [21, 1, 0]);
    assert_eq!(field(&session, "index"), [21; 3]);
    assert_eq!(field(&session, "pending"), [0; 3]);
}

#[test]
fn a_restarted_replica_replays_its_way_to_the_same_state() {
    for (back_ms, snapshots) in [(4_400, 0), (24_400, 1)] {
        let commands = [fault(2_000, "crash", "n2"), fault(back_ms, "restart", "n2")];
        let session = play("correct", &[], &commands, back_ms + 300);
        assert_eq!(metrics(&session, ["replays", "snapshots-restored", "mismatches"]), [1, snapshots, 0]);
        assert_eq!(session.state().nodes[1].detail, session.state().nodes[0].detail);
    }
}
