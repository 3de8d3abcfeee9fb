//! Tests of what the stage shows at the key moments, of its buttons and of its layout.

use session::{BoardEffect, Session};
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, check, headline_values, key_moment, save, scene, step_to_callout,
};

use super::*;
use crate::pipeline::ENTRY;

fn watched() -> Scenario<PipelineLab> {
    Scenario::of_story(&ENTRY)
}

fn press_and_play(session: &mut Session, id: u32, play_ms: u64) {
    let BoardEffect::Commands(commands) = session.board_effect(id, 0).unwrap() else { panic!("a restart") };
    commands.iter().for_each(|command| session.execute(command).unwrap());
    session.seek(session.time_us() + play_ms * 1_000);
}

#[test]
fn backpressure_spreads_backward_whenever_stage_3_slows_down() {
    let balanced = watched().session_at_ms(250);
    save(&balanced, "opening");
    assert_eq!(callout_title(&balanced), "");
    for at_ms in [0, 70, 1_010] {
        let mut session = watched().at_ms(at_ms, cmd::set(Config::STAGE_3_MS, 60)).session_at_ms(at_ms);
        for (id, stage) in [("stage-blocked", "stage 3."), ("backpressure", "stage 1.")] {
            step_to_callout(&mut session, id, (at_ms + 300) * 1_000);
            assert!(callout_title(&session).ends_with(stage), "{at_ms}: {id}");
        }
    }
    let key = key_moment(&ENTRY);
    save(&key, "key");
    assert_eq!(callout_id(&key), "backpressure");
}

#[test]
fn only_the_buttons_of_the_bottleneck_change_the_throughput() {
    let mut session = watched().set("stage-3-ms=60").session_at_ms(610);
    assert_eq!(headline_values(&session), ["17", "7"]);
    for (id, expected) in [(1, ["17", "8"]), (5, ["33", "9"]), (0, ["33", "8"]), (4, ["17", "7"]), (4, ["17", "7"])] {
        press_and_play(&mut session, id, 600);
        assert_eq!(headline_values(&session), expected, "button {id}");
    }
}

#[test]
fn each_button_of_the_guide_leads_to_the_next_hint() {
    for scenario in [watched(), Scenario::new(&ENTRY)] {
        let mut session = scenario.session_at_ms(301);
        for (done, throughput) in [(1, "17"), (2, "17"), (3, "33")] {
            session.goal().actions[0].1.iter().for_each(|command| session.execute(command).unwrap());
            session.seek(session.time_us() + 800_000);
            assert_eq!((session.goal().done.len(), &*headline_values(&session)[0]), (done, throughput));
        }
    }
}

#[test]
fn a_crash_takes_the_histories_of_the_headlines_to_zero() {
    let session = watched().at_ms(300, cmd::crash(PROCESS)).session_at_ms(400);
    let figures: Vec<_> = scene(&session).headlines.iter().map(Headline::figure).collect();
    assert_eq!(figures, [Some(0); 2]);
}

#[test]
fn throughput_counts_items_that_finish_together() {
    let session = watched().set("workers-1=8 workers-2=8 workers-3=8").session_at_ms(300);
    assert_eq!(headline_values(&session)[0], "400");
}

#[test]
fn the_job_runs_again_with_the_current_settings() {
    let mut session = Scenario::<PipelineLab>::new(&ENTRY).set("items=101").session_at_ms(4_000);
    assert_eq!(callout_title(&session), "The job took 3030 ms.");
    press_and_play(&mut session, 3, 10);
    press_and_play(&mut session, RUN_AGAIN, 3_000);
    assert_eq!(callout_title(&session), "The job took 2040 ms.");
    assert!(session.violation().is_none());
}

#[test]
fn a_finished_job_reports_its_backlog_and_leaves_no_item_in_view() {
    let job = || Scenario::<PipelineLab>::new(&ENTRY).set("items=101");
    let callout = scene(&job().variant("unbounded").session_at_ms(4_000)).callout.unwrap();
    assert_eq!(callout.text, "Up to 66 items piled up in one channel.");
    let mut session = job().set("stage-3-ms=1").session_at_ms(2_900);
    step_to_callout(&mut session, "job-done", 4_000_000);
    assert_eq!(scene(&session).moves, []);
}

#[test]
fn the_layout_has_no_faults() {
    let add_workers = watched().set("stage-3-ms=60").at_ms(200, cmd::set(Config::WORKERS_1, 2));
    for (name, scenario) in [
        ("added", add_workers.at_ms(300, cmd::set(Config::WORKERS_3, 2))),
        ("rendezvous", watched().set("buffer=0 stage-1-ms=10 stage-2-ms=30")),
        ("empty", watched().set("items=0")),
        (
            "largest",
            watched().set("buffer=1000 workers-1=8 workers-2=8 workers-3=8 stage-3-ms=60000 service=exponential"),
        ),
        ("unbounded", watched().variant("unbounded").set("stage-3-ms=60")),
    ] {
        check(&mut scenario.session_at_ms(0), 500_000);
        save(&scenario.session_at_ms(497), name);
    }
}

#[test]
fn each_bug_has_its_callout() {
    for (variant, id) in [("repeats-last", "mean-repeated"), ("never-closes", "deadlock")] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id);
    }
}

#[test]
fn unbounded_channels_have_no_buffer_slider() {
    assert_eq!(scene(&watched().session_at_ms(100)).controls, [BUFFER, STAGE_3]);
    assert_eq!(scene(&watched().variant("unbounded").session_at_ms(100)).controls, [STAGE_3]);
}

#[test]
fn the_bottleneck_is_named() {
    let session = Scenario::<PipelineLab>::new(&ENTRY).session_at_ms(200);
    assert_eq!(scene(&session).board[0].title, "Stage 2 is the bottleneck");
}

#[test]
fn the_throughput_has_settled_when_backpressure_reaches_stage_1() {
    for at_ms in [145, 420, 1_010] {
        let mut session = watched().at_ms(at_ms, cmd::set(Config::STAGE_3_MS, 60)).session_at_ms(at_ms);
        step_to_callout(&mut session, "backpressure", 2_000_000);
        assert_eq!(headline_values(&session)[0], "17", "slowed at {at_ms} ms");
    }
}

#[test]
fn without_the_timeline_the_stages_are_the_whole_picture() {
    for settings in ["", "workers-1=2 workers-3=2", "workers-3=3", "buffer=6"] {
        let mut session = watched().set("timeline=off stage-3-ms=60").set(settings).session_at_ms(0);
        check(&mut session, 500_000);
        assert_eq!(scene(&session).board.len(), 1);
    }
}
