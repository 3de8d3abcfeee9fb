//! The status and the stage tell the truth in the labs on consensus, transactions, consistency and replication.

use lab::runtime::summary::Severity;
use serde_json::{Value, json};
use session::{Run, Session};
use testkit::scene::{callout_id, callout_title, card, headline_values, play_ms, scene, step_until};
use view::scene::{CellState, Content};

use crate::sweeps::base;
use crate::systems::entry;

fn opening(lab: &str) -> Session {
    Run::of_opening(entry(lab)).unwrap().open().unwrap()
}

fn seeded(lab: &str, seed: u64) -> Session {
    Run { seed, ..base(lab, "correct") }.open().unwrap()
}

fn apply_after_ms(session: &mut Session, ms: u64, command: &Value) {
    play_ms(session, ms);
    session.apply(command).unwrap();
}

/// Presses the guide's first button.
fn press_after_ms(session: &mut Session, ms: u64) {
    play_ms(session, ms);
    let (_, commands) = session.goal().actions.remove(0);
    session.execute_all(&commands).unwrap();
}

#[track_caller]
fn assert_steady_warning(session: &mut Session, ending: &str) {
    play_ms(session, 5_000);
    for _ in 0..60 {
        play_ms(session, 170);
        let line = session.checks_summary().service.unwrap();
        assert!(
            line.severity == Severity::Warning && line.text.ends_with(ending),
            "{line:?} at {} µs",
            session.time_us()
        );
    }
}

#[test]
fn a_slow_bank_keeps_the_status_amber() {
    let mut session = seeded("two-phase-commit", 7_000_779);
    apply_after_ms(&mut session, 2_000, &json!({"do": "link", "latency_us": 1_500_000, "from": "n1", "to": "n2"}));
    assert_steady_warning(&mut session, "is slow");
}

#[test]
fn a_crashed_replica_is_named_steadily() {
    let mut session = seeded("single-leader", 7_000_382);
    apply_after_ms(&mut session, 2_000, &json!({"do": "crash", "node": "n2"}));
    assert_steady_warning(&mut session, "2 is down");
}

#[test]
fn a_crashed_lock_store_is_named_steadily() {
    let mut session = opening("distributed-lock");
    press_after_ms(&mut session, 1_000);
    apply_after_ms(&mut session, 500, &json!({"do": "crash", "node": "n1"}));
    assert_steady_warning(&mut session, "is down");
}

#[test]
fn a_leader_that_hears_no_majority_is_the_cause() {
    let deaf = [("n1", "n3"), ("n2", "n3"), ("n4", "n3"), ("n5", "n3")];
    let star = [("n2", "n3"), ("n2", "n4"), ("n2", "n5"), ("n3", "n4"), ("n3", "n5"), ("n4", "n5")];
    for (links, both) in [(&deaf[..], false), (&star[..], true)] {
        let mut session = seeded("raft-log", 1);
        play_ms(&mut session, 2_000);
        for (from, to) in links {
            session.apply(&json!({"do": "cut", "from": from, "to": to, "both": both})).unwrap();
        }
        assert_steady_warning(
            &mut session,
            "cut, so the leader hears no majority, and needs check-quorum to step down",
        );
    }
}

#[test]
fn a_deadlock_is_not_green() {
    let mut session = opening("lock-ordering");
    press_after_ms(&mut session, 500);
    let is_deadlocked = |it: &Session| card(it, "c1").status.is_some_and(|status| status.text == "Deadlocked");
    assert!(step_until(&mut session, 10_000_000, is_deadlocked));
    assert_ne!(session.checks_summary().service.unwrap().severity, Severity::Ok);
}

#[test]
fn a_chain_is_amber_until_it_serves_again() {
    let mut session = opening("chain");
    press_after_ms(&mut session, 500);
    play_ms(&mut session, 330);
    let line = session.checks_summary().service.unwrap();
    assert!(line.severity == Severity::Warning && line.text.ends_with("is down"), "{line:?}");
    play_ms(&mut session, 5_000);
    assert_eq!(session.checks_summary().service.unwrap().severity, Severity::Ok);
}

#[test]
fn a_repaired_disk_leaves_the_status_of_cap() {
    let mut session = seeded("cap", 1);
    apply_after_ms(&mut session, 100, &json!({"do": "disk", "node": "n1", "mode": "full"}));
    play_ms(&mut session, 4_000);
    assert!(session.checks_summary().safety.unwrap().text.contains("too slow or unreliable"));
    session.apply(&json!({"do": "disk", "node": "n1", "mode": "normal"})).unwrap();
    play_ms(&mut session, 20_000);
    let line = session.checks_summary().safety.unwrap();
    assert_eq!(line.severity, Severity::Ok, "{line:?}");
}

#[test]
fn write_skew_is_not_blamed_on_a_later_isolation_level() {
    let mut session = opening("mvcc");
    press_after_ms(&mut session, 10);
    play_ms(&mut session, 200);
    assert_eq!(
        ["c1", "c2"].map(|doctor| card(&session, doctor).rows.remove(0).value),
        ["bob: on call", "alice: on call"]
    );
    assert_eq!(session.checks_summary().safety.unwrap().brief, "1 write skew");
    session.apply(&json!({"do": "set", "key": "isolation", "value": "serializable"})).unwrap();
    assert_eq!(session.checks_summary().safety.unwrap().brief, "1 write skew under the earlier isolation level");
}

#[test]
fn gossip_rounds_leave_out_the_time_for_which_the_rumor_was_dead() {
    let mut run = Run::of_opening(entry("gossip")).unwrap();
    for (key, value) in [("quiet-start", "off"), ("gossip-every-ms", "600"), ("latency-ms", "260..290")] {
        run.set(key, value).unwrap();
    }
    let mut session = run.open().unwrap();
    play_ms(&mut session, 90_000);
    assert_eq!(callout_title(&session), "The rumor died out.");
    let rounds = |session: &Session| headline_values(session)[1].parse::<u64>().unwrap();
    let before = rounds(&session);
    session.apply(&json!({"do": "set", "key": "anti-entropy-every-ms", "value": 2_000})).unwrap();
    play_ms(&mut session, 12_000);
    assert_eq!(callout_title(&session), "The rumor reached every node.");
    assert!((before + 1..=before + 20).contains(&rounds(&session)));
}

#[test]
fn the_quorums_and_the_headline_agree_with_a_stale_read() {
    let mut session = opening("quorum");
    for key in ["r", "w"] {
        apply_after_ms(&mut session, 100, &json!({"do": "set", "key": key, "value": 2}));
    }
    let mut stale_moments = 0;
    for _ in 0..1_000 {
        play_ms(&mut session, 10);
        let headlines = headline_values(&session);
        assert_eq!(headlines[1], session.metrics()["stale-reads"].to_string());
        if callout_id(&session) == "stale-no-overlap" {
            assert_eq!(headlines[0], "0");
            stale_moments += 1;
        }
    }
    assert!(stale_moments > 0);
}

#[test]
fn a_write_conflict_is_in_the_headline() {
    let mut session = opening("multi-leader");
    press_after_ms(&mut session, 100);
    play_ms(&mut session, 3_000);
    assert_eq!(headline_values(&session), ["0".to_owned(), scene(&session).cards.len().to_string()]);
}

#[test]
fn each_failed_ballot_stays_on_the_stage() {
    let mut session = opening("paxos");
    assert!(step_until(&mut session, 1_000_000, |it| headline_values(it)[0] == "4"));
    let cells = scene(&session).shelves.into_iter().flat_map(|shelf| shelf.cells);
    assert_eq!(cells.filter(|cell| cell.state == CellState::Lost).count(), 4);
}

#[test]
fn an_aborted_order_leaves_a_numbered_trail_and_a_warning() {
    let mut session = opening("saga");
    press_after_ms(&mut session, 400);
    assert!(step_until(&mut session, 3_000_000, |it| scene(it).groups[0].label.ends_with("aborted")));
    let Content::Strips(trail) = scene(&session).board.remove(0).content else { panic!("no trail") };
    let texts: Vec<_> = trail.rows.into_iter().flat_map(|row| row.cells).map(|cell| cell.text).collect();
    assert_eq!(texts, ["1. charged", "2. reserved", "3. declined", "5. refunded", "4. released", ""]);
    assert_eq!(session.checks_summary().service.unwrap().brief, "1 order failed");
}

#[test]
fn work_on_hold_names_the_fault() {
    for (lab, start) in [("distributed-lock", "Nobody can take the lock:"), ("crdt", "“")] {
        let mut session = opening(lab);
        apply_after_ms(&mut session, 0, &json!({"do": "crash", "node": "n1"}));
        play_ms(&mut session, 1);
        let text = session.checks_summary().service.unwrap().text;
        assert!(text.starts_with(start) && text.ends_with(": n1 is down"), "{text}");
    }
}
