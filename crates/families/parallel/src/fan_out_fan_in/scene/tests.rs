//! Tests of what the stage shows at the key moments, of its buttons and of its layout.

use session::BoardEffect;
use testkit::Scenario;
use testkit::scene::{bug_run, callout_id, callout_title, check, headline_values, key_moment, save, scene};

use super::*;
use crate::fan_out_fan_in::ENTRY;

fn opening() -> Scenario<FanLab> {
    Scenario::opening(&ENTRY)
}

#[test]
fn one_empty_slot_holds_back_the_full_ones() {
    let key = key_moment(&ENTRY);
    save(&key, "key");
    assert_eq!(callout_title(&key), "Empty slot 1 holds back 15 results.");
    assert_eq!(headline_values(&key), ["15", "0"]);
}

#[test]
fn items_that_are_assigned_together_leave_the_input_in_turn() {
    let scene = scene(&opening().session_at_ms(210));
    let from_input = scene.moves.iter().filter(|it| it.from == Place::new(INPUT, 0, 0));
    let starts: Vec<_> = from_input.map(|it| (it.text.as_str(), it.at_us)).collect();
    assert_eq!(starts, [("8", 200_000), ("9", 217_500), ("10", 235_000)]);
}

#[test]
fn the_output_shows_all_twenty_results() {
    let scene = scene(&opening().session_at_ms(5_000));
    let Content::Strips(output) = &scene.board[board::OUTPUT].content else { panic!("no output") };
    assert_eq!((output.columns, output.rows[0].first, output.rows[0].follow), (20, 0, Some(19)));
}

#[test]
fn the_button_runs_the_job_again() {
    let mut session = opening().session_at_ms(5_000);
    assert_eq!(headline_values(&session), ["0", "20"]);
    let BoardEffect::Commands(commands) = session.board_effect(0, 0).unwrap() else { panic!("a restart") };
    commands.iter().for_each(|command| session.execute(command).unwrap());
    session.seek(5_150_000);
    assert_eq!(headline_values(&session), ["3", "0"]);
}

#[test]
fn the_hints_advance_whenever_their_buttons_are_pressed() {
    for at_ms in [1, 300, 5_000] {
        let mut session = opening().session_at_ms(at_ms);
        for done in 1..=2 {
            session.goal().actions[0].1.iter().for_each(|command| session.execute(command).unwrap());
            session.seek(session.time_us() + 150_000);
            assert_eq!(session.goal().done.len(), done, "{at_ms}");
        }
    }
}

#[test]
fn each_scene_has_its_callout_and_a_clean_layout() {
    for (name, settings, at_ms, title) in [
        ("opening", "items=20", 50, ""),
        ("window", "window=4", 800, "Empty slot 1 holds back 3 results."),
        ("done", "window=4", 1_500, "The job took 1400 ms."),
        ("unordered", "merge=unordered", 480, "Results pass empty slot 1."),
        ("error", "fail-item=9", 500, "Item 9 failed."),
        ("empty", "items=0 workers=1", 100, "There are no items."),
        ("largest", "items=1000 workers=20", 480, "Empty slot 1 holds back 76 results."),
    ] {
        let session = opening().set(settings).session_at_ms(at_ms);
        save(&session, name);
        assert_eq!(callout_title(&session), title);
        check(&mut opening().set(settings).session_at_ms(0), 1_500_000);
    }
}

#[test]
fn each_bug_has_its_callout() {
    for (variant, id) in [("racy-sum", "sums-overwritten"), ("closes-early", "closed-early")] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id);
    }
}
