//! Tests of what the stage shows at the key moments, of its controls and of its layout.

use session::BoardEffect;
use testkit::Scenario;
use testkit::scene::{bug_run, callout_title, check, headline_values, save, scene, still};

use super::*;
use crate::race::ENTRY;

fn opening() -> Scenario<RaceLab> {
    Scenario::opening(&ENTRY)
}

#[test]
fn a_stale_register_overwrites_the_counter() {
    save(&opening().session_at_ms(0), "opening");
    let mut session = still(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_title(&session), "Thread 1’s register is stale.");
    // The tour asks what it will store.
    assert_eq!(
        scene(&session).callout.unwrap().text,
        "It loaded 0 before the counter changed, and its result builds on that."
    );
    assert_eq!(headline_values(&session), ["2 of 6", "0"]);
    session.seek(9_400);
    save(&session, "lost");
    assert_eq!(callout_title(&session), "Thread 1 overwrote another’s update.");
    assert_eq!(headline_values(&session), ["1 of 6", "2"]);
}

#[test]
fn each_bar_plays_an_interleaving_that_ends_at_its_value() {
    for value in 2..=6 {
        let effect = opening().set("scheduler=random").session_at_ms(5).board_effect(FIRST_COLUMN + value, 0).unwrap();
        let BoardEffect::Restart(run) = effect else { panic!("{effect:?}") };
        let mut session = run.open().unwrap();
        session.seek(30_000);
        assert_eq!(session.metrics()["final"], value);
        assert!(callout_title(&session).starts_with(&format!("The counter ends at {value}")));
    }
}

#[test]
fn step_takes_over_from_the_scheduler() {
    let mut session = opening().set("scheduler=random").session_at_ms(2);
    let BoardEffect::Commands(commands) = session.board_effect(1, 0).unwrap() else { panic!("a restart") };
    commands.iter().for_each(|command| session.execute(command).unwrap());
    session.seek(30_000);
    assert_eq!(session.metrics()["instructions"], 3);
}

#[test]
fn the_layout_has_no_faults() {
    for (name, settings) in [
        ("one", "threads=1 guard=atomic"),
        ("five", "increments=5"),
        ("mutex", "threads=3 increments=2 guard=mutex"),
        ("ten", "threads=10 increments=1000"),
    ] {
        let scenario = opening().set("scheduler=random").set(settings);
        check(&mut scenario.session_at_ms(0), 40_000);
        save(&scenario.session_at_ms(17), name);
    }
    for variant in ["no-lock", "lock-per-thread", "read-lock-for-write", "two-permits"] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        assert_ne!(callout_title(&session), "", "{variant}");
    }
}
