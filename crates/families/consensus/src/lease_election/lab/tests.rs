//! What is said about sessions, the queue and fencing, checked against the lab.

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

fn leaders(session: &Session) -> Vec<String> {
    session.stage().nodes.into_iter().filter(|node| node.in_charge).map(|node| node.id).collect()
}

#[test]
fn the_old_leader_wakes_up_and_writes_and_only_fencing_stops_it() {
    let pause = [fault(1_000, "pause", "n1"), fault(4_000, "resume", "n1")];
    for (fencing, applied, status) in [("on", 0, "holds"), ("off", 1, "violated")] {
        let mut session = play("correct", &[("fencing", fencing)], &pause, 3_900);
        assert_eq!(leaders(&session), ["n1", "n2"]);
        session.seek(6_000_000);
        assert_eq!(metrics(&session, ["stale-writes-applied", "stale-writes-rejected"]), [applied, 1 - applied]);
        assert_eq!((session.verdicts()[0].status, session.verdicts()[1].status), (status, "holds"));
        assert_eq!(session.state().nodes[3].detail["queue"], json!(["n2", "n3", "n1"]));
    }
}

#[test]
fn resigning_takes_two_round_trips_and_a_crash_most_of_a_ttl() {
    assert_eq!(leaders(&play("correct", &[], &[request(1_000, "n1", "resign")], 1_205)), ["n2"]);
    let after_crash = |ms| leaders(&play("correct", &[], &[fault(1_000, "crash", "n1")], ms)).concat();
    assert_eq!([2_690, 2_900].map(after_crash), ["", "n2"]);
}

#[test]
fn watching_the_predecessor_wakes_one_node_instead_of_all() {
    for (all, wakeups) in [("off", 1), ("on", 3)] {
        let session = play("correct", &[("nodes", "4"), ("watch-all", all)], &[request(500, "n1", "resign")], 1_000);
        assert_eq!(metrics(&session, ["wakeups", "elections"]), [wakeups, 2]);
    }
}

#[test]
fn leaving_the_middle_of_the_queue_elects_nobody() {
    let session = play("correct", &[], &[request(500, "n2", "resign")], 1_000);
    assert_eq!(metrics(&session, ["wakeups", "elections"]), [1, 1]);
    assert_eq!(session.state().nodes[2].detail["behind"], "n1");
}

#[test]
fn a_candidate_that_hears_nothing_does_not_block_the_queue() {
    let commands = [link(500, "cut", "reg", "n2"), request(600, "n1", "resign")];
    assert_eq!(leaders(&play("correct", &[], &commands, 3_000)), ["n3"]);
}

#[test]
fn sessions_survive_a_short_registry_outage_but_not_a_long_one() {
    for (back_ms, leader) in [(1_000, "n1"), (9_000, "")] {
        let session = play("correct", &[], &[fault(500, "crash", "reg"), fault(back_ms, "restart", "reg")], 6_000);
        assert_eq!((leaders(&session).concat(), metrics(&session, ["elections"])), (leader.into(), [1]));
    }
}

#[test]
fn drift_beyond_the_margin_breaks_the_lease_but_not_the_fence() {
    for (ppm, status) in [(-50_000, "holds"), (-400_000, "pending")] {
        let slow = json!({"at_us": 0, "do": "clock", "node": "n1", "offset_us": 0, "drift_ppm": ppm});
        let verdicts = play("correct", &[], &[slow, link(500, "cut", "n1", "reg")], 5_000).verdicts();
        assert_eq!((verdicts[0].status, verdicts[1].status), ("holds", status));
    }
}

#[test]
fn a_leader_that_ignores_session_loss_leads_forever() {
    let commands = [link(500, "cut", "n1", "reg"), link(3_000, "heal", "n1", "reg")];
    assert_eq!(leaders(&play("ignores-session-loss", &[], &commands, 30_000)), ["n1", "n2"]);
}
