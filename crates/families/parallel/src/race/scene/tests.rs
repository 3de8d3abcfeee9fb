//! Tests of what the stage shows at the key moments, of its controls and of its layout.

use session::BoardEffect;
use testkit::Scenario;
use testkit::scene::{bug_run, callout_title, check, headline_values, key_moment, save, scene};

use super::*;
use crate::race::ENTRY;

fn opening() -> Scenario<RaceLab> {
    Scenario::opening(&ENTRY)
}

#[test]
fn a_stale_register_overwrites_the_counter() {
    save(&opening().session_at_ms(0), "opening");
    let mut session = key_moment(&ENTRY);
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

/// The answer to the latest move, as of the session's present time.
fn answer(session: &session::Session) -> session::answer::Answer {
    let latest = session.latest_move().unwrap();
    let effects = session::answer::Experiment::start(session, &latest).finish(session);
    session.answer_move(&latest, Some(&effects), &session.facts(), session::answer::Pacing::Steady)
}

#[test]
fn a_step_is_answered_with_its_thread_and_instruction() {
    let answer = answer(&opening().at_ms(2, crate::threads::common::step(2, 1)).session_at_ms(10));
    assert_eq!(answer.title, "Thread 2 loads 0.");
    assert_eq!(answer.text, "You ran “r = counter” in Thread 2. Its next instruction is “r = r + 1”.");
}

#[test]
fn the_guide_does_not_stop_at_a_stale_register_while_a_scheduler_runs() {
    let from_start = opening().set("scheduler=round-robin").session_at_ms(30);
    assert_eq!(from_start.goal().title, "Can the threads lose an update?");
    let shown = opening().at_ms(1, cmd::set_text("scheduler", "round-robin")).session_at_ms(30);
    assert_eq!(shown.goal().title, "An update is lost.");
}
