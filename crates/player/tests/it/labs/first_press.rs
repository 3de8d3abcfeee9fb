//! Tests of the first seconds after a lab's first button is pressed, with the page's playback pacing.

use netsplit_player::{CaptionSource, Event};
use render::{Arranger, Viewport};
use testkit::scene::{callout_id, callout_title, card, headline_values, values};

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
        let viewed_ms = page.watch(20_000.0, |it| callout_id(it.session()).starts_with("stale-"));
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

/// Checks that the caption has a title within eight seconds of the first press, and passes on the page at that moment.
fn check_title_follows_press(lab: &str, title: &str, check: impl Fn(&mut Page)) {
    for wait_ms in (1_000..9_000).step_by(700) {
        let mut page = Page::of_lab(entry(lab));
        page.watch(f64::from(wait_ms), |_| false);
        assert!(page.press());

        let viewed_ms = page.watch(15_000.0, |it| it.caption().title.contains(title));
        assert!(viewed_ms < 8_000.0, "{viewed_ms} ms, pressed after {wait_ms} ms: {:?}", page.caption());
        check(&mut page);
    }
}

#[test]
fn a_slow_service_gets_a_timeout_and_a_fallback_before_the_pool_fills() {
    check_title_follows_press("timeouts-and-fallbacks", "A timeout ends the wait.", |page| {
        page.wait(6_000);
        assert_eq!(values(&card(page.session(), "c1")), ["partial page"]);
        assert_eq!(headline_values(page.session())[0], "0 %");
    });
}

#[test]
fn timeouts_and_fallbacks_reaches_the_end_of_its_guide_with_a_short_timeout() {
    for pause_ms in [100, 20_000] {
        let mut page = Page::of_lab(entry("timeouts-and-fallbacks"));
        for done in 1..=page.session().run().entry.info.guide.hints.len() {
            page.watch(f64::from(pause_ms), |_| false);
            page.watch(10_000.0, |it| it.caption().source == CaptionSource::Guide);
            assert!(page.press());

            page.watch(90_000.0, |it| it.session().goal().done.len() == done);
            assert_eq!(page.session().goal().done.len(), done, "{pause_ms} ms: {:?}", page.caption());
            assert!(page.session().violation().is_none());
        }
    }
}

#[test]
fn change_data_capture_passes_the_first_delete_on() {
    check_title_follows_press("change-data-capture", "row is gone from the table", |page| {
        page.watch(7_000.0, |it| callout_id(it.session()) == "delete-copied");
        assert_eq!(callout_title(page.session()), "The copy deleted row a too.");
    });
}

#[test]
fn a_standby_soon_takes_over_from_a_crashed_region() {
    check_title_follows_press("failover", "A standby took over", |page| {
        assert_ne!(headline_values(page.session())[0], "0", "the unreplicated writes are lost");

        assert!(page.wait(4_000).press());
        page.watch(40_000.0, |it| it.session().goal().done.len() == 4);
        assert_eq!(page.session().goal().title, "The failback lost nothing.");
    });
}

#[test]
fn a_bank_soon_takes_over_from_a_crashed_coordinator() {
    check_title_follows_press("three-phase-commit", "takes over", |page| {
        page.watch(10_000.0, |it| it.caption().title.contains("aborts instead of blocking"));
        assert!(page.caption().title.contains("aborts instead of blocking"), "{:?}", page.caption());

        for done in [3, 4] {
            page.wait(4_000);
            assert!(page.press());
            page.watch(15_000.0, |it| it.session().goal().done.len() == done);
        }
        assert_eq!(headline_values(page.session())[0], "$305", "the partition splits the decision");
    });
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
    assert_eq!(page.run().status().unwrap().severity, lab::runtime::summary::Severity::Warning);
}
