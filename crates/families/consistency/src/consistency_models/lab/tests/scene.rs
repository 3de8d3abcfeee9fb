//! The scene at the key moments of each store and bug.

use lab::prelude::Mark;
use session::Session;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, save, scene, step_to_callout, values,
};

use super::super::INFO;
use super::*;
use crate::consistency_models::Op;

/// The latency of the slow link from Alice's replica to Carol's.
const SLOW_LINK_MS: u64 = 800;

const OUT_OF_ORDER: &str = "Carol sees an answer, but no question.";

/// The opening run with a single question, at its start.
fn one_question(settings: &str) -> Scenario<TalkLab> {
    Scenario::opening(&ENTRY).set("thread-every-ms=0").set(settings).at_ms(0, cmd::request("c1", Op::Write))
}

fn slow_link(settings: &str) -> Scenario<TalkLab> {
    one_question(settings).at_ms(0, cmd::delay("n1", "n3", SLOW_LINK_MS).one_way())
}

#[track_caller]
fn assert_window(session: &Session, client: &str, lines: [&str; 3]) {
    assert_eq!(values(&card(session, client)), lines);
}

#[test]
fn every_window_keeps_the_finished_conversation() {
    let session = one_question("store=eventual").session_at_ms(1_500);
    save(&session, "finished");
    for client in ["c1", "c2", "c3"] {
        assert_window(&session, client, ["Lunch today?", "Yes, at noon!", "Count me in."]);
    }
    assert_eq!((callout_title(&session).as_str(), headline_values(&session)[0].as_str()), ("", "0"));
}

#[test]
fn the_threads_pane_says_that_a_client_has_moved_on() {
    let pane = json!(one_question("store=eventual").session_at_ms(1_500).pane("threads", &view::PaneQuery::default()));
    let bob = &pane["blocks"][0]["rows"][4];
    assert_eq!([&bob["head"]["text"], &bob["cells"][0][0]["text"]], ["c2", "done reading"]);
}

#[test]
fn the_key_moment_ends_on_an_answer_without_its_question() {
    let mut session = key_moment(&ENTRY);
    save(&session, "key");
    assert_window(&session, "c2", ["Lunch today?", "Yes, at noon!", ""]);
    assert_window(&session, "c3", ["no question", "Yes, at noon!", ""]);
    assert_eq!(card(&session, "c3").rows[0].mark, Mark::Wrong);
    assert!(scene(&session).headlines[0].warning);
    session.seek(700_000);
    assert_eq!(callout_title(&session), OUT_OF_ORDER);
}

#[test]
fn the_first_button_shows_the_anomaly_within_ten_seconds() {
    let ten_seconds_ms = (10_000.0 * INFO.opening.speed) as u64;
    for press_ms in (0..4_000).step_by(130) {
        let commands = (INFO.guide.actions[0].commands)().into_iter().map(|command| command.at_ms(press_ms));
        let run = Scenario::<TalkLab>::opening(&ENTRY).commands(commands).run_until_ms(press_ms + ten_seconds_ms);
        assert!(run.metric("replies-without-comment") > 0, "pressed at {press_ms} ms");
    }
}

#[test]
fn each_step_of_the_guide_stays_on_the_stage_whenever_it_is_begun() {
    for press_ms in (2_000..5_000).step_by(230) {
        let mut session = Scenario::<TalkLab>::opening(&ENTRY).session_at_ms(press_ms);
        for (done, title) in [(1, OUT_OF_ORDER), (2, ""), (3, "Replica C holds a message back.")] {
            session.execute_all(&session.goal().actions[0].1).unwrap();
            session.advance(session.time_us() + 3_000_000, u32::MAX);
            assert_eq!((session.goal().done.len(), callout_title(&session).as_str()), (done, title), "{press_ms} ms");
        }
    }
}

#[test]
fn a_causal_replica_holds_the_answer_and_then_shows_both() {
    let mut session = slow_link("store=causal").session_at_ms(600);
    save(&session, "causal");
    assert_eq!(callout_title(&session), "Replica C holds a message back.");
    assert_window(&session, "c3", ["", "", ""]);
    session.seek(1_500_000);
    assert_window(&session, "c3", ["Lunch today?", "Yes, at noon!", "Count me in."]);
    assert_eq!((card(&session, "n3").status, headline_values(&session)[0].as_str()), (None, "0"));
}

#[test]
fn a_client_that_cannot_reach_the_primary_waits_and_the_headline_counts_it() {
    let split = cmd::partition(&[&["n1", "n2", "c1", "c2"], &["n3", "c3"]]);
    let session = one_question("store=strong").at_ms(120, split).session_at_ms(1_000);
    save(&session, "strong");
    assert_eq!(callout_title(&session), "Carol has to wait.");
    assert!(scene(&session).headlines[1].warning && card(&session, "n1").token.is_some());
}

#[test]
fn a_client_that_is_tied_to_a_crashed_replica_is_told_so() {
    for store in ["sequential", "causal", "eventual"] {
        let run = one_question(&format!("store={store}")).at_ms(0, cmd::crash("n3"));
        let callout = scene(&run.session_at_ms(1_500)).callout.unwrap();

        assert_eq!(callout.title, "Carol has to wait.", "{store}");
        assert!(callout.text.contains("only to the nearby replica"), "{store}: {}", callout.text);
    }
}

#[test]
fn the_causal_store_takes_answers_on_both_sides_of_a_partition() {
    let split = cmd::partition(&[&["n1", "n2", "c1", "c2"], &["n3", "c3"]]);
    let session = one_question("store=causal").at_ms(120, split).session_at_ms(900);
    save(&session, "causal-partition");
    assert_window(&session, "c2", ["Lunch today?", "Yes, at noon!", ""]);
    assert_window(&session, "c3", ["Lunch today?", "", "Count me in."]);
    assert_eq!(callout_id(&session), "behind");
}

#[test]
fn without_sticky_sessions_a_message_can_vanish() {
    let mut session = slow_link("sticky=off thread-every-ms=1200").session_at_ms(0);
    step_to_callout(&mut session, "message-vanished", 8_000_000);
    save(&session, "vanish");
}

#[test]
fn each_bug_is_explained() {
    for (variant, event) in [("reply-before-comment", "answer-first"), ("one-by-one-is-strong", "stale-read")] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), event, "{variant}");
    }
}

#[test]
fn the_scene_fits_with_switches_faults_and_extreme_settings() {
    save(&Scenario::<TalkLab>::opening(&ENTRY).session_at_ms(0), "opening");
    let eventful = slow_link("thread-every-ms=700")
        .at_ms(1_500, cmd::set(Config::STORE, Store::Causal))
        .at_ms(3_000, cmd::set(Config::STORE, Store::Strong))
        .at_ms(3_500, cmd::crash("n1"))
        .at_ms(4_000, cmd::crash("c2"));
    let crowded = slow_link("thread-every-ms=700").at_ms(0, cmd::add_node("n4"));
    for scenario in [
        eventful,
        crowded,
        slow_link("sticky=off latency-ms=0 copy-after-ms=0"),
        slow_link("store=sequential latency-ms=10000"),
    ] {
        check(&mut scenario.session_at_ms(0), 5_000_000);
    }
}

#[test]
fn wires_leave_the_primary_once_a_strong_read_does() {
    for (variant, replica) in [("correct", 0), ("one-by-one-is-strong", 2)] {
        let session = one_question("store=strong").variant(variant).session_at_ms(1_000);
        assert!(scene(&session).wire(card(&session, "c3").node, replica).is_some(), "{variant}");
    }
}

#[test]
fn a_replica_behind_a_cut_link_is_behind_until_it_has_caught_up() {
    let run = one_question("store=sequential").at_ms(0, cmd::cut("n1", "n3")).at_ms(1_000, cmd::heal_all());
    let mut session = run.session_at_ms(900);
    let callout = scene(&session).callout.unwrap();
    assert_eq!(callout.title, "Replica C is behind.");
    assert_eq!(callout.text, "It still lacks “Lunch today?” from Replica A. Carol reads there, and gets stale data.");

    session.seek(1_400_000);
    assert_eq!(callout_title(&session), "Replica C has caught up.");
}

#[test]
fn the_usual_replication_lag_is_not_reported() {
    let mut session = Scenario::<TalkLab>::opening(&ENTRY).session_at_ms(0);
    for time_us in (0..10_000_000).step_by(50_000) {
        session.seek(time_us);
        assert!(!["behind", "caught-up"].contains(&callout_id(&session)), "at {time_us} µs");
    }
}

#[test]
fn a_window_names_its_source_if_the_nearby_replica_lacks_its_messages() {
    let session = one_question("store=strong").at_ms(0, cmd::cut("n1", "n3")).session_at_ms(1_500);
    assert_eq!(card(&session, "c3").status.unwrap().text, "Read from Replica A");
    assert_eq!(card(&session, "n3").status.unwrap().text, "Behind");
}

#[test]
fn a_client_has_a_wire_to_each_replica_that_it_may_ask() {
    for (settings, replicas) in
        [("sticky=on", &[2][..]), ("sticky=off", &[0, 1, 2]), ("store=sequential", &[0, 2]), ("store=strong", &[0])]
    {
        let session = one_question(settings).session_at_ms(500);
        let carol = card(&session, "c3").node;
        let wired: Vec<usize> = (0..3).filter(|&replica| scene(&session).wire(carol, replica).is_some()).collect();
        assert_eq!(wired, replicas, "{settings}");
    }
}

#[test]
fn a_random_read_that_times_out_names_its_replica() {
    let mut session = one_question("sticky=off").at_ms(300, cmd::crash("n1")).session_at_ms(300);
    let text = step_to_callout(&mut session, "waiting", 5_000_000).callout.unwrap().text;
    assert!(text.contains("Replica A did not respond"), "{text}");
}

#[test]
fn an_answer_that_the_user_forces_is_not_blamed_on_the_store() {
    let run = Scenario::<TalkLab>::opening(&ENTRY).set("thread-every-ms=0").at_ms(0, cmd::request("c2", Op::Write));
    assert_eq!(callout_id(&run.session_at_ms(600)), "blind-answer");
}

#[test]
fn a_violation_quotes_the_message_on_the_stage() {
    for variant in ["reply-before-comment", "one-by-one-is-strong"] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        session.seek(end_us);
        let reason = session.violation().unwrap().reason;
        assert!(reason.contains("“Lunch today?”") && !reason.contains("step"), "{reason}");
    }
}
