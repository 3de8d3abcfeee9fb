//! Tests of what the stage shows at the key moments, of its controls and of its layout.

use session::BoardEffect;
use testkit::Scenario;
use testkit::scene::{bug_run, callout_id, callout_title, check, headline_values, key_moment, save};

use super::*;
use crate::dining_philosophers::ENTRY;

fn opening() -> Scenario<DinnerLab> {
    Scenario::opening(&ENTRY)
}

#[test]
fn the_wait_for_graph_closes_into_a_cycle() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_id(&session), "deadlock");
    assert_eq!(headline_values(&session), ["0", "5 of 5"]);
    let Content::Graph(table) = &session.stage().scene.unwrap().board[0].content else { panic!("no table") };
    let waits: Vec<_> = table.arrows.iter().map(|arrow| (arrow.from / 2, arrow.to / 2)).collect();
    assert_eq!(waits, [(0, 1), (1, 2), (2, 3), (3, 4), (4, 0)]);
}

#[test]
fn each_strategy_is_explained() {
    for (strategy, time_ms, title) in [
        ("ordered", 4, "Laozi waits with empty hands."),
        ("arbiter", 6, "Laozi has to wait for a seat."),
        ("try-lock", 27, "Livelock: all are busy, and nobody eats."),
    ] {
        let session = opening().set(&format!("strategy={strategy} scheduler=round-robin")).session_at_ms(time_ms);
        save(&session, strategy);
        assert_eq!(callout_title(&session), title);
    }
}

#[test]
fn each_bar_plays_an_interleaving_with_its_result() {
    for (id, deadlocked) in [(ALL_EAT, 0), (DEADLOCK, 1)] {
        let BoardEffect::Restart(run) = opening().session_at_ms(5).board_effect(id, 0).unwrap() else { panic!() };
        let mut session = run.open().unwrap();
        session.seek(30_000);
        assert_eq!(
            [&session.metrics()["deadlocked"], &session.metrics()["meals-eaten"]],
            [deadlocked, 5 - 5 * deadlocked]
        );
    }
}

#[test]
fn the_layout_has_no_faults() {
    for count in [2, 5, 6, 10] {
        let scenario = opening().set(&format!("strategy=ordered scheduler=random meals=0 philosophers={count}"));
        save(&scenario.session_at_ms(17), &format!("table-{count}"));
        check(&mut scenario.session_at_ms(0), 40_000);
    }
    for variant in ["all-left-first", "polite-retry", "arbiter-seats-all"] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        assert!(matches!(callout_id(&session), "deadlock" | "livelock"), "{variant}");
    }
}

#[test]
fn a_step_is_named_by_its_philosopher_and_fork() {
    let session = opening().at_ms(2, crate::threads::common::step(2, 1)).session_at_ms(10);
    assert_eq!(session.name_move(&session.latest_move().unwrap()), "You stepped Kant, who takes fork 2.");
}
