//! Tests of the first seconds after a lab's first button is pressed, with the page's playback pacing.

use render::pace::Pacer;
use render::{Arranger, Viewport};
use session::{Run, Session};
use testkit::scene::callout_title;

const FRAME_MS: f64 = 20.0;

/// Opens a lab as the page does, and presses its first button `wait_us` of simulated time later.
fn press_after(lab: &str, wait_us: u64) -> Session {
    let entry = catalog::catalog().find(lab).unwrap().entry().unwrap();
    let mut session = Run::of_opening(entry).unwrap().open().unwrap();
    session.seek(session.opening_us() + wait_us);
    session.execute_all(&session.goal().actions[0].1).unwrap();
    session
}

/// Plays until `done` holds or `limit_ms` of viewing time is over, and returns the viewing time, in ms.
fn watch(session: &mut Session, limit_ms: f64, done: impl Fn(&Session) -> bool) -> f64 {
    let speed = session.run().entry.info.speed;
    let (mut pacer, mut shown_us, mut viewed_ms) = (Pacer::default(), session.time_us() as f64, 0.0);
    pacer.restart(&session.stage());
    while viewed_ms < limit_ms && !done(session) {
        let frame_us = FRAME_MS * 1_000.0 * speed;
        let paced_us = frame_us * pacer.factor(&session.stage(), shown_us, speed, FRAME_MS);
        let until_next_us = session.next_event_us().map_or(f64::MAX, |next_us| next_us as f64 - shown_us);
        shown_us += paced_us.min(until_next_us.max(frame_us));
        session.seek(shown_us as u64);
        viewed_ms += FRAME_MS;
    }
    viewed_ms
}

#[test]
fn quorum_shows_a_stale_read_well_within_ten_seconds() {
    for wait_us in (0..1_500_000).step_by(37_000) {
        let mut session = press_after("quorum", wait_us);
        let viewed_ms = watch(&mut session, 20_000.0, |it| callout_title(it).starts_with("Stale read"));
        assert!(viewed_ms < 8_000.0, "{viewed_ms} ms, pressed after {wait_us} µs");
    }
}

#[test]
fn fan_out_fan_in_explains_the_full_window_after_ten_seconds() {
    for wait_us in [0, 300_000, 3_000_000] {
        let mut session = press_after("fan-out-fan-in", wait_us);
        watch(&mut session, 10_000.0, |_| false);
        assert_eq!(callout_title(&session), "Empty slot 1 holds back 3 results.", "pressed after {wait_us} µs");
    }
}

#[test]
fn retry_backoff_shows_its_whole_tree_on_a_phone() {
    let mut session = press_after("retry-backoff", 0);
    assert!(watch(&mut session, 10_000.0, |it| callout_title(it) == "One request became 27 calls.") < 10_000.0);
    let phone = Viewport::page(390.0, 412.0);
    let layout = Arranger::default().arrange(&mut session.stage(), phone).unwrap();
    assert!(layout.shows_part(0) && layout.height_px() <= phone.height);
}

#[test]
fn raft_opens_before_the_vote_and_soon_offers_its_button() {
    let entry = catalog::catalog().find("raft-election").unwrap().entry().unwrap();
    let mut session = Run::of_opening(entry).unwrap().open().unwrap();
    session.go_to_opening();
    assert!(session.stage().nodes.iter().all(|node| !node.in_charge && !node.contends));
    let viewed_ms = watch(&mut session, 10_000.0, |it| !it.goal().actions.is_empty());
    assert!((1_000.0..5_000.0).contains(&viewed_ms), "{viewed_ms} ms");
}
