//! The scene at the key moments of each variant.

use lab::cmd;
use lab::prelude::{CellState, Content, Scene, Strip};
use session::{Run, Session};
use testkit::Scenario;
use testkit::scene::{
    act_on_board, callout_id, card, check, headline_values, key_moment, save, scene, step_to_callout, step_until,
};

use super::{ENTRY, QueueLab, poison, publish, slow};

/// Returns the run that the page opens with.
fn watched() -> Scenario<QueueLab> {
    Scenario::of_story(&ENTRY).set("buffer=5")
}

fn row(scene: &Scene, label: &str) -> Strip {
    let Content::Strips(strips) = &scene.board[0].content else { panic!("the board has no strips") };
    strips.rows.iter().find(|row| row.label == label).unwrap().clone()
}

#[test]
fn the_key_moment_ends_with_a_redelivery() {
    let mut session = key_moment(&ENTRY);
    save(&session, "key");
    for time_us in [3_320_000, 3_600_000] {
        session.seek(time_us);
        assert_eq!(callout_id(&session), "lease-expired");
    }
}

#[test]
fn a_crash_brings_a_job_back_within_ten_seconds_of_viewing() {
    for press_ms in (400..2_400).step_by(170) {
        let mut session = watched().at_ms(press_ms, cmd::crash("c1")).session_at_ms(press_ms);
        let orphaned = step_to_callout(&mut session, "job-orphaned", 15_000_000);
        if press_ms == 740 {
            save(&session, "orphan");
        }
        assert!(matches!(row(&orphaned, "In progress").cells[0].state, CellState::Leased { .. }));
        assert!(step_to_callout(&mut session, "lease-expired", 15_000_000).key_moment);
        assert!((session.time_us() - press_ms * 1_000) as f64 / ENTRY.info.opening.speed < 8e6);
    }
}

#[test]
fn the_buttons_show_a_dead_letter_and_backpressure() {
    let mut session = watched().session_at_ms(2_000);
    save(&session, "opening");
    assert_eq!(scene(&session).callout, None);
    let press = |session: &mut Session, text| {
        let id = scene(session).board[0].buttons.iter().find(|button| button.text == text).unwrap().press.id;
        act_on_board(session, id, 0);
    };
    press(&mut session, "Poison");
    let buried = step_to_callout(&mut session, "dead-letter", 15_000_000);
    let callout = buried.callout.as_ref().unwrap();
    assert_eq!(callout.title, format!("Job {} became a dead letter.", row(&buried, "Dead letters").cells[0].text));
    assert!(callout.text.starts_with("Delivery 3 was its last."), "{}", callout.text);
    session.seek(session.time_us() + 400_000);
    save(&session, "dead-letter");
    press(&mut session, "+10");
    let blocked = step_to_callout(&mut session, "backpressure", 15_000_000);
    save(&session, "backpressure");
    assert_eq!(blocked.card(1).unwrap().status.as_ref().unwrap().text, "Blocked");
    assert_eq!(row(&blocked, "Waiting").capacity, Some(5));
}

#[test]
fn each_variant_has_a_callout_that_the_correct_queue_never_gets() {
    for (variant, scenario, id) in [
        ("auto-ack", watched().at_ms(1_000, cmd::crash("c1")), "job-lost"),
        ("requeues-forever", watched().at_ms(100, poison()), "poison-job"),
        ("greedy-prefetch", watched().set("ack-timeout-ms=60000").at_ms(100, slow("c2", 10)), "hoarding"),
        ("unbounded-buffer", watched().at_ms(500, publish(40)), "unbounded-backlog"),
    ] {
        let mut session = scenario.clone().variant(variant).session_at_ms(0);
        step_to_callout(&mut session, id, 15_000_000);
        save(&session, variant);
        check(&mut session, 6_000_000);
        let mut correct = scenario.session_at_ms(0);
        assert!(!step_until(&mut correct, 6_000_000, |it| callout_id(it) == id), "{variant}");
    }
}

#[test]
fn a_crashed_broker_shows_the_jobs_on_its_disk() {
    let mut session = watched().at_ms(100, publish(5)).at_ms(300, cmd::crash("n1")).session_at_ms(0);
    assert_eq!(row(&step_to_callout(&mut session, "broker-down", 15_000_000), "Waiting").cells.len(), 5);
    save(&session, "broker-down");
}

#[test]
fn the_scene_fits_every_window() {
    for (name, scenario) in [
        ("usual", watched()),
        ("smallest", watched().set("consumers=1 buffer=0 when-full=reject")),
        ("largest", watched().set("consumers=8 buffer=2000 prefetch=20").at_ms(200, publish(300))),
    ] {
        let eventful = scenario.at_ms(100, poison()).at_ms(1_000, cmd::crash("c1")).at_ms(2_000, publish(20));
        let mut session = eventful.session_at_ms(0);
        check(&mut session, 5_000_000);
        save(&session, name);
    }
}

/// The first row of each consumer's card.
fn consumer_rows(session: &Session) -> [String; 3] {
    ["c1", "c2", "c3"].map(|node| {
        let row = card(session, node).rows.remove(0);
        format!("{}: {}", row.label, row.value)
    })
}

#[test]
fn the_guide_shares_a_batch_among_the_consumers_before_anything_fails() {
    let mut session = Run::of_opening(&ENTRY).unwrap().into_plain().unwrap().open().unwrap();
    session.seek(1_000_000);
    session.execute_all(&session.goal().actions[0].1).unwrap();
    session.seek(1_550_000);
    save(&session, "shared");
    assert_eq!(consumer_rows(&session), ["Job 1: 60 %", "Job 2: 60 %", "Job 3: 60 %"]);
    assert_eq!(row(&scene(&session), "Waiting").cells.len(), 5);

    check(&mut session, 5_000_000);
    assert_eq!(consumer_rows(&session), ["Done: 3 jobs", "Done: 3 jobs", "Done: 2 jobs"]);
    for (hints, jobs_done) in [(2, "11"), (3, "11"), (4, "31")] {
        session.execute_all(&session.goal().actions[0].1).unwrap();
        session.seek(session.time_us() + 12_000_000);
        assert_eq!((session.goal().done.len(), &*headline_values(&session)[0]), (hints, jobs_done));
    }
}
