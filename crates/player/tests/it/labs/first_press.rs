//! Tests of the first seconds after a lab's first button is pressed, with the page's playback pacing.

use netsplit_player::Event;
use render::{Arranger, Viewport};
use testkit::scene::callout_title;

use super::entry;
use crate::page::Page;

/// Opens a lab, and presses its first button `wait_us` of simulated time later.
fn press_after(lab: &str, wait_us: u64) -> Page {
    let mut page = Page::of_lab(entry(lab));
    page.send(Event::Seek(page.session().time_us() + wait_us));
    page.send(Event::Play);
    assert!(page.press());
    page
}

#[test]
fn quorum_shows_a_stale_read_well_within_ten_seconds() {
    for wait_us in (0..1_500_000).step_by(37_000) {
        let mut page = press_after("quorum", wait_us);
        let viewed_ms = page.watch(20_000.0, |it| callout_title(it.session()).starts_with("Stale read"));
        assert!(viewed_ms < 8_000.0, "{viewed_ms} ms, pressed after {wait_us} µs");
    }
}

#[test]
fn fan_out_fan_in_explains_the_full_window_after_ten_seconds() {
    for wait_us in [0, 300_000, 3_000_000] {
        let mut page = press_after("fan-out-fan-in", wait_us);
        page.watch(10_000.0, |_| false);
        assert_eq!(callout_title(page.session()), "Empty slot 1 holds back 3 results.", "pressed after {wait_us} µs");
    }
}

#[test]
fn retry_backoff_shows_its_whole_timeline_on_a_phone() {
    let mut page = press_after("retry-backoff", 0);
    assert!(page.watch(10_000.0, |it| it.caption().title == "Instant retries all failed.") < 10_000.0);
    let phone = Viewport::page(390.0, 412.0);
    let layout = Arranger::default().arrange(&mut page.session().stage(), phone).unwrap();
    assert!(layout.shows_part(0) && layout.height_px() <= phone.height);
}

#[test]
fn raft_opens_before_the_vote_and_soon_offers_its_button() {
    let mut page = Page::of_lab(entry("raft-election"));
    assert!(page.session().stage().nodes.iter().all(|node| !node.in_charge && !node.contends));
    let viewed_ms = page.watch(10_000.0, |it| !it.session().goal().actions.is_empty());
    assert!((1_000.0..5_000.0).contains(&viewed_ms), "{viewed_ms} ms");
}

#[test]
fn the_status_is_amber_while_the_database_behind_a_dead_cache_is_overloaded() {
    let mut page = press_after("cache", 0);
    page.wait(8_000);
    assert_eq!(page.run().status().unwrap().severity, lab::summary::Severity::Warning);
}
