//! Tests of what the stage shows at the key moments, and of its layout.

use lab::prelude::CallOutcome::{Failed, Ok, Waiting};
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, check, headline_values, key_moment, press_first_button, save, title, values,
};

use super::*;
use crate::commitment::Transfer;
use crate::three_phase_commit::ENTRY;

type Banks = Scenario<CommitLab<Node>>;

/// Alice pays Bob and Carol $10 each. The prepares arrive at 11 ms, the pre-commits at 32 ms and the commits at 54 ms.
fn one_transfer() -> Banks {
    let transfer = Transfer { from: NodeId(1), to: vec![NodeId(2), NodeId(3)], amount: 10 };
    Scenario::new(&ENTRY).set("participants=3 latency-ms=10 transfer-every-ms=0").at_ms(0, cmd::request("n1", transfer))
}

/// Returns the scene at a time, after checking the layout up to it, and saves its picture under `name`.
fn scene_at(scenario: &Banks, time_ms: u64, name: &str) -> Scene {
    let mut session = scenario.session_at_ms(0);
    assert_eq!(testkit::scene::problems(&mut session, time_ms * 1_000, 4), [""; 0]);
    save(&session, name);
    session.stage().scene.unwrap()
}

fn track(card: &Card) -> &[CallOutcome] {
    card.outcomes.as_deref().unwrap()
}

#[test]
fn the_track_follows_the_three_phases() {
    for (time_ms, name, rows, marks, is_locked) in [
        (17, "voted", ["voted yes", "$100"], [Ok, Waiting, Waiting], true),
        (38, "pre-committed", ["pre-commit", "$100"], [Ok, Ok, Waiting], true),
        (70, "committed", ["committed", "$80"], [Ok, Ok, Ok], false),
    ] {
        let scene = scene_at(&one_transfer(), time_ms, name);
        let alice = &scene.cards[1];
        assert_eq!(alice.rows[0].label, format!("Phase {}/3", marks.iter().filter(|&&mark| mark == Ok).count()));
        assert_eq!((values(alice), track(alice), alice.token.is_some()), (rows.to_vec(), &marks[..], is_locked));
        assert_eq!((scene.headlines[0].value.as_str(), title(&scene)), ("$300", ""));
    }
}

#[test]
fn after_a_crash_before_the_pre_commit_a_bank_takes_over_and_aborts() {
    let scenario = one_transfer().set("stall=on").at_ms(40, cmd::crash("n1"));
    assert_eq!(scene_at(&scenario, 28, "stalled").callout.unwrap().key.id, "votes-in");
    assert_eq!(scene_at(&scenario, 100, "down").callout.unwrap().key.id, "coordinator-down");
    let polling = scene_at(&scenario, 187, "takes-over");
    assert_eq!(title(&polling), "Alice’s bank takes over as coordinator.");
    assert_eq!(polling.cards[1].token.as_ref().unwrap().kind, TokenKind::Crown);
    assert!(polling.key_moment);
    let done = scene_at(&scenario, 230, "aborted");
    assert_eq!(title(&done), "Alice’s bank aborts without the coordinator.");
    assert_eq!((track(&done.cards[3]), done.headlines[1].value.as_str()), (&[Ok, Failed][..], "0 of 3"));
    let later = scenario.session_at_ms(5_000).stage().scene.unwrap();
    assert!(later.callout.unwrap().text.contains("pre-commit"));
}

#[test]
fn after_a_crash_that_follows_the_pre_commit_the_banks_commit() {
    let scene = scene_at(&one_transfer().at_ms(35, cmd::crash("n1")), 230, "commits-alone");
    assert_eq!(title(&scene), "Alice’s bank commits without the coordinator.");
    assert_eq!((values(&scene.cards[3]), scene.cards[0].rows[0].mark), (vec!["committed", "$110"], Mark::Stale));
}

#[test]
fn after_a_total_failure_the_banks_wait_for_every_node() {
    let mut scenario = one_transfer();
    for (node, restart_ms) in [("n1", 200), ("n2", 50), ("n3", 50), ("n4", 50)] {
        scenario = scenario.at_ms(18, cmd::crash(node)).at_ms(restart_ms, cmd::restart(node));
    }
    assert_eq!(title(&scene_at(&scenario, 100, "recovered")), "Alice’s bank restarted in doubt.");
    assert_eq!(scene_at(&scenario, 240, "total-failure").callout.unwrap().key.id, "total-failure");
}

#[test]
fn the_key_moment_shows_a_split_decision() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    let scene = session.stage().scene.unwrap();
    assert_eq!(scene.callout.as_ref().unwrap().key.id, "split-decision");
    assert_eq!(
        scene.cards[1..4].iter().map(|it| values(it)[0]).collect::<Vec<_>>(),
        ["aborted", "aborted", "committed"]
    );
    assert_eq!([1, 2, 3].map(|bank| values(&scene.cards[bank])[1]), ["$100", "$100", "$110"]);
    assert!(scene.headlines[0].warning);
    assert_eq!(scene.callout.unwrap().text, "The partition looked like a crash, so $10 has appeared from nowhere.");
}

#[test]
fn a_split_without_a_partition_is_not_blamed_on_one() {
    let scenario = one_transfer().at_ms(15, cmd::delay("n1", "n2", 900));
    let scenario = scenario.at_ms(15, cmd::delay("n3", "n2", 900)).at_ms(15, cmd::delay("n4", "n2", 900));
    let text = scene_at(&scenario, 300, "late").callout.unwrap().text;
    assert_eq!(text, "A late or lost message looked like a crash, so $20 has appeared from nowhere.");
}

#[test]
fn the_bug_run_ends_at_the_split() {
    let (mut session, end_us) = bug_run(&ENTRY, "partition");
    check(&mut session, end_us);
    save(&session, "bug");
    assert_eq!(callout_id(&session), "split-decision");
}

#[test]
fn the_guide_leads_to_the_split_whenever_its_first_button_is_pressed() {
    let patience_us = (10_000_000.0 * ENTRY.info.opening.speed) as u64;
    let opening_ms = Banks::opening(&ENTRY).session_at_ms(0).opening_us().div_ceil(1_000);
    for pressed_ms in (opening_ms..1_500).step_by(23) {
        let mut session = Banks::opening(&ENTRY).session_at_ms(pressed_ms);
        for hints_done in [2, 3, 4] {
            press_first_button(&mut session);
            session.advance(session.time_us() + patience_us, u32::MAX);
            assert_eq!(session.goal().done.len(), hints_done, "{pressed_ms} ms");
        }
        assert_eq!((callout_id(&session), headline_values(&session)[0].as_str()), ("split-decision", "$305"));
    }
}

#[test]
fn the_layout_holds_for_any_number_of_banks() {
    for banks in [2, 3, 4, 8] {
        let scenario = Banks::opening(&ENTRY).set(&format!("participants={banks} stall=off"));
        let scenario = scenario.at_ms(300, cmd::set(Config::STALL, true)).at_ms(520, cmd::crash("n1"));
        let mut session = scenario.at_ms(800, cmd::restart("n1")).session_at_opening();
        save(&session, &format!("opening-{banks}"));
        check(&mut session, 1_000_000);
        save(&session, &format!("banks-{banks}"));
    }
}

#[test]
fn nodes_can_be_added_and_removed() {
    let scenario =
        Banks::opening(&ENTRY).set("stall=off").at_ms(10, cmd::add_node("n5")).at_ms(10, cmd::remove_node("n3"));
    let mut session = scenario.clone().session_at_ms(20);
    check(&mut session, 600_000);
    assert_eq!(values(&session.stage().scene.unwrap().cards[3]), ["", "$100"]);
    let headless = scenario.at_ms(300, cmd::remove_node("n1")).session_at_ms(600);
    assert_eq!(headless.stage().scene.unwrap().cards.len(), 3);
}
