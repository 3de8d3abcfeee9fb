//! The scene at the key moments of each variant.

use lab::cmd;
use lab::prelude::{CallOutcome, CellState};
use session::Session;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, press_first_button, save, scene,
    step_until, values,
};

use super::{Config, ENTRY, PagesLab, SLOW_REVIEWS, pages, set_n4};
use crate::services::Service;

/// Returns the run that the page opens with, in which Reviews slows down after a second.
fn slowdown() -> Scenario<PagesLab> {
    Scenario::of_story(&ENTRY).at_ms(1_000, set_n4(SLOW_REVIEWS))
}

fn free_threads(session: &Session) -> usize {
    scene(session).shelves[0].cells.iter().filter(|cell| cell.state == CellState::Hollow).count()
}

#[test]
fn the_opening_is_healthy_and_unprotected() {
    let session = Scenario::<PagesLab>::of_story(&ENTRY).session_at_ms(2_000);
    save(&session, "opening");
    assert_eq!((callout_title(&session).as_str(), headline_values(&session)[0].as_str()), ("", "0 %"));
    assert!(free_threads(&session) >= 5);
    assert_eq!(values(&card(&session, "c1")), ["full page"]);
    assert_eq!(values(&card(&session, "n4")), ["0 queued", "off"]);
}

#[test]
fn the_key_moment_ends_with_a_full_pool() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!((callout_id(&session), free_threads(&session)), ("threads-exhausted", 0));
    assert_eq!(values(&card(&session, "n1")), ["8/8 busy", "Reviews"]);
}

#[test]
fn the_pool_fills_within_ten_seconds_of_playback() {
    for press_ms in [0, 1_050, 1_150, 4_000] {
        let run = Scenario::<PagesLab>::of_story(&ENTRY).at_ms(press_ms, set_n4(SLOW_REVIEWS));
        assert_eq!(callout_id(&run.session_at_ms(press_ms + 2_200)), "threads-exhausted", "{press_ms}");
    }
}

#[test]
fn a_bulkhead_keeps_threads_free_and_a_breaker_frees_the_rest() {
    let capped = slowdown().set("bulkhead=on fallback=on").session_at_ms(2_800);
    save(&capped, "bulkhead");
    assert_eq!(callout_id(&capped), "bulkhead-full");
    assert_eq!(headline_values(&capped)[0], "0 %");
    assert!(free_threads(&capped) > 0);

    let open = slowdown().set("bulkhead=on fallback=on deadline=on breaker=on").session_at_ms(5_400);
    save(&open, "breaker");
    assert_eq!(callout_title(&open), "The breaker for Reviews is open.");
    assert_eq!(values(&card(&open, "c1")), ["partial page"]);
    assert!(free_threads(&open) >= 5);
}

#[test]
fn the_fallback_callout_ends_when_full_pages_return() {
    let run = pages().set("breaker=off bulkhead=off").at_ms(1_000, set_n4(Service::Fails));
    let mut session = run.at_ms(3_000, set_n4(Service::Works)).session_at_ms(2_990);
    assert_eq!(callout_id(&session), "fallback");
    session.seek(3_700_000);
    assert_eq!(callout_title(&session), "");
}

#[test]
fn a_sample_of_the_pool_does_not_end_at_the_pool_limit() {
    for (settings, label) in [("threads=10", "pool limit"), ("threads=24", "sampled")] {
        let cursor = scene(&pages().set(settings).session_at_ms(0)).shelves.remove(0).cursors.remove(0);
        assert_eq!((cursor.label, cursor.before), (label, 11));
    }
}

#[test]
fn playback_slows_only_at_the_first_rejection() {
    let mut session = slowdown().session_at_ms(1_000);
    assert!(step_until(&mut session, 3_200_000, |session| scene(session).key_moment));
    assert_eq!(callout_id(&session), "threads-exhausted");
    session.seek(session.time_us() + 250_000);
    assert!(!scene(&session).key_moment);
}

#[test]
fn the_guide_reaches_its_end_for_quick_and_slow_readers() {
    for pause_us in [1_000, 10_000_000] {
        let mut session = Scenario::<PagesLab>::of_story(&ENTRY).session_at_ms(300);
        for done in 1..=ENTRY.info.guide.hints.len() {
            session.seek(session.time_us() + pause_us);
            press_first_button(&mut session);
            let limit_us = session.goal_deadline_us();
            assert!(step_until(&mut session, limit_us, |it| it.goal().done.len() == done), "{pause_us}: hint {done}");
            assert!(session.violation().is_none());
        }
    }
}

#[test]
fn lost_and_stuck_requests_count_as_failures() {
    let down = pages().at_ms(1_000, cmd::crash("n1")).session_at_ms(5_000);
    assert_eq!(headline_values(&down)[0], "100 %");
    assert!(card(&down, "c1").outcomes.unwrap().contains(&CallOutcome::TimedOut));

    let hang = pages().variant("no-timeout").set("threads=200").at_ms(0, set_n4(Service::Slow(60_000)));
    assert_eq!(headline_values(&hang.session_at_ms(5_250)), ["100 %", "5 s"]);
}

#[test]
fn each_bug_run_ends_with_its_explanation() {
    for (variant, id) in [("no-timeout", "threads-exhausted"), ("retry-storm", "retry-storm")] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, 1_000_000);
        session.seek(end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id);
    }
}

#[test]
fn the_layout_holds() {
    let protected = slowdown().at_ms(3_000, cmd::set(Config::BREAKER, true)).at_ms(4_500, cmd::crash("n1"));
    check(&mut protected.session_at_ms(0), 5_000_000);
    for settings in ["threads=1 queue=0", "threads=200 page-every-ms=50"] {
        check(&mut slowdown().set(settings).session_at_ms(1_000), 2_000_000);
    }
}
