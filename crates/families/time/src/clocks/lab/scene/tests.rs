//! Tests of the scene at the lab's key moments.

use lab::prelude::*;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, save, scene, values,
};

use crate::clocks::Op;
use crate::clocks::lab::{ClocksLab, ENTRY, N2};

const REPLY_FIRST: &str = "Bob’s reply sorts before the question.";

/// n1 asks n2 at 100 ms, without background load.
fn question() -> Scenario<ClocksLab> {
    Scenario::new(&ENTRY).set("act-every-ms=0 latency-ms=20").at_ms(100, cmd::request("n1", Op::Send(N2)))
}

#[test]
fn skew_misorders_the_question_but_not_the_answer() {
    assert!(scene(&question().session_at_ms(110)).key_moment);

    let session = question().session_at_ms(150);
    let callout = scene(&session).callout.unwrap();
    assert_eq!(callout.key.id, "reversed");
    assert_eq!(callout.text, "Alice sent @160, Bob received @60. Lamport clocks had it right: 1 < 2.");
    assert_eq!(headline_values(&session), ["1", "0"]);
    assert!(!scene(&session).key_moment);

    let diagram = session::picture::stage(&session, 150_000.0, view::Theme::Light);
    assert!(diagram.contains("ask @160") && diagram.contains("answer @60"));
    assert_eq!(values(&card(&session, "n2")), ["@60"]);
    save(&session, "key");

    let later = question().session_at_ms(2_000);
    assert_eq!(callout_id(&later), "reversed", "the diagram still shows this message");
    assert_eq!(headline_values(&later), ["1", "0"]);
}

#[test]
fn skew_below_the_delay_keeps_the_order() {
    let session = question().set("skew-ms=5").session_at_ms(150);
    assert_eq!(callout_id(&session), "in-order");
    assert_eq!(headline_values(&session), ["0", "0"]);
}

#[test]
fn local_events_show_concurrency_and_the_hybrid_clock() {
    let concurrent = question().at_ms(160, cmd::request("n1", Op::Local)).at_ms(165, cmd::request("n3", Op::Local));
    assert_eq!(
        scene(&concurrent.session_at_ms(170)).callout.unwrap().text,
        "No chain of messages links Alice @220 (Lamport 5) and Carol @195 (Lamport 1)."
    );

    let caught_up = question().at_ms(300, cmd::request("n2", Op::Local)).session_at_ms(310);
    assert_eq!(callout_id(&caught_up), "caught-up");
}

#[test]
fn the_opening_and_the_key_moment_show_a_reversal() {
    assert_eq!(callout_title(&Scenario::<ClocksLab>::opening(&ENTRY).session_at_ms(450)), REPLY_FIRST);
    assert_eq!(callout_title(&key_moment(&ENTRY)), REPLY_FIRST);
}

#[test]
fn the_users_question_gets_the_callout_under_load() {
    for at_ms in (450..2_000).step_by(170) {
        let scenario = Scenario::<ClocksLab>::new(&ENTRY).at_ms(at_ms, cmd::request("n1", Op::Send(N2)));
        let text = scene(&scenario.session_at_ms(at_ms + 100)).callout.unwrap().text;
        assert!(text.starts_with(&format!("Alice sent @{}, Bob received", at_ms + 60)), "{text}");
    }
}

#[test]
fn each_bug_has_its_callout() {
    for (variant, id) in [
        ("no-tick-on-receive", "not-advanced"),
        ("merge-without-max", "history-forgotten"),
        ("wall-clock-order", "effect-first"),
        ("equal-is-before", "duplicate"),
        ("concurrent-unless-before", "false-conflict"),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        session.seek(end_us);
        assert_eq!(callout_id(&session), id, "{variant}");
        save(&session, variant);
        check(&mut session, end_us + 500_000);
    }
}

#[test]
fn the_layout_stays_valid_in_small_and_large_clusters_across_a_restart() {
    for settings in ["nodes=2 skew-ms=0", "nodes=3", "nodes=8 skew-ms=10000"] {
        let scenario = Scenario::<ClocksLab>::new(&ENTRY).set(settings);
        let scenario = scenario.at_ms(400, cmd::crash("n2")).at_ms(700, cmd::restart("n2"));
        check(&mut scenario.session_at_ms(0), 1_500_000);
    }
}
