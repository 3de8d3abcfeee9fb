//! Tests of what the stage shows at the key moments, of its gestures and of its layout.

use session::BoardEffect;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, check, headline_values, key_moment, press_first_button, save, scene,
};

use super::*;
use crate::cancellation::ENTRY;

fn opening() -> Scenario<CancellationLab> {
    Scenario::opening(&ENTRY)
}

#[test]
fn tasks_run_past_the_deadline_until_their_next_check() {
    assert_eq!(callout_title(&opening().session_at_ms(440)), "");
    let key = key_moment(&ENTRY);
    save(&key, "key");
    assert_eq!(callout_id(&key), "past-deadline");
    assert_eq!(headline_values(&key), ["3", "1440 ms"]);
    assert_eq!(callout_title(&opening().session_at_ms(900)), "Stopping took 350 ms.");
}

#[test]
fn dragging_the_deadline_restarts_the_run_with_the_other_settings_kept() {
    let session = opening().at_ms(100, cmd::crash("n1")).at_ms(200, cmd::restart("n1")).session_at_ms(300);
    for (id, value, title) in [
        (DEADLINE, 500_000, "Stopping took 100 ms."),
        (DEADLINE, 600_000, "No task ran past the cancellation."),
        (DEADLINE, 1_250_000, "Every task finished in time."),
        (board::RUN_AGAIN, 0, "Stopping took 350 ms."),
    ] {
        let BoardEffect::Restart(run) = session.board_effect(id, value).unwrap() else { panic!("no restart") };
        let mut restarted = run.open().unwrap();
        restarted.seek(2_000_000);
        assert_eq!(callout_title(&restarted), title);
    }
}

#[test]
fn a_task_is_done_only_in_its_last_block() {
    let scene = scene(&opening().set("workload=steps check-every-ms=100").session_at_ms(350));
    let Content::Lanes(chart) = &scene.board[board::BARS].content else { panic!("no chart") };
    assert_eq!(chart.lanes[3].spans.iter().map(|span| &span.text).collect::<Vec<_>>(), ["", "", "done"]);
}

#[test]
fn the_button_cancels_the_request() {
    let mut session = opening().session_at_ms(150);
    let BoardEffect::Commands(commands) = session.board_effect(CANCEL, 0).unwrap() else { panic!("a restart") };
    session.execute(&commands[0]).unwrap();
    session.seek(200_000);
    assert_eq!(callout_id(&session), "caller-gave-up");
}

#[test]
fn the_layout_has_no_faults() {
    for (name, scenario, at_ms) in [
        ("signal", opening(), 475),
        ("error", opening().set("fail-item=3 check-every-ms=200"), 600),
        ("orphans", opening().variant("ignores-cancel"), 780),
        ("smallest", opening().set("items=1 deadline-ms=0 check-every-ms=0"), 100),
        ("largest", opening().set("items=50 deadline-ms=60000 check-every-ms=60000 workload=random"), 500),
        ("crashed", opening().at_ms(500, cmd::crash("n1")), 600),
    ] {
        check(&mut scenario.session_at_ms(0), 1_100_000);
        save(&scenario.session_at_ms(at_ms), name);
    }
}

#[test]
fn each_bug_has_its_callout() {
    for (variant, id) in [("ignores-cancel", "tasks-run-on"), ("error-lost-in-select", "error-lost")] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id, "{variant}");
    }
}

#[test]
fn the_prompt_reruns_the_request_with_an_error() {
    assert_eq!(opening().session_at_ms(0).goal().actions.len(), 1);
    let mut session = opening().session_at_ms(5_000);
    press_first_button(&mut session);
    session.seek(5_200_000);
    assert_eq!(session.goal().title, "The first error also cancels the group.");
    assert_eq!(callout_id(&session), "task-failed");
}

#[test]
fn the_signal_reaches_only_tasks_that_watch_the_context() {
    // With a deadline of 0, the first two tasks finish before their first check.
    for (variant, deadline_ms, signals) in [("correct", 50, 5), ("correct", 0, 3), ("ignores-cancel", 50, 0)] {
        let settings = format!("workload=steps items=5 check-every-ms=250 deadline-ms={deadline_ms}");
        let scene = scene(&opening().variant(variant).set(&settings).session_at_ms(deadline_ms + 10));
        let Content::Graph(tree) = &scene.board[1].content else { panic!("no tree") };
        let arrows = tree.arrows.iter().filter(|arrow| arrow.state == CellState::Waiting).count();
        assert_eq!((scene.moves.len(), arrows), (signals, signals), "{variant} {settings}");
    }
}
