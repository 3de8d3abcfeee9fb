//! The captions and pictures of the core labs' guides teach the right lesson, whenever their buttons are pressed.

use testkit::scene::{card, scene, values};
use view::scene::Target;

use super::entry;
use crate::page::Page;

fn open_and_press(lab: &str, wait_ms: u32) -> Page {
    let mut page = Page::of_lab(entry(lab));
    page.watch(f64::from(wait_ms), |_| false);
    assert!(page.press());
    page
}

#[track_caller]
fn watch_until(page: &mut Page, title: &str, limit_ms: f64) {
    page.watch(limit_ms, |it| it.caption().title == title);
    assert_eq!(page.caption().title, title);
}

#[test]
fn cap_turns_away_only_londons_customers() {
    for wait_ms in (0..12_000).step_by(500) {
        let mut page = open_and_press("cap", wait_ms);
        watch_until(&mut page, "London turned a customer away.", 12_000.0);
        page.watch(12_000.0, |it| {
            assert_eq!(it.caption().node(), Some(0), "pressed after {wait_ms} ms: {:?}", it.caption());
            false
        });
    }
}

#[test]
fn mvcc_points_at_the_last_doctors_row() {
    let mut page = open_and_press("mvcc", 1_500);
    page.watch(10_000.0, |_| false);
    let caption = page.caption();
    assert!(caption.title.contains("nobody") && matches!(caption.subject, Some(Target::Board(_))), "{caption:?}");
}

#[test]
fn raft_never_calls_the_minoritys_write_committed() {
    for heal_ms in (3_000..12_000).step_by(1_000) {
        let mut page = open_and_press("raft-election", 5_000);
        watch_until(&mut page, "Two leaders.", 15_000.0);
        assert!(page.press());
        watch_until(&mut page, "Tokyo still takes writes, but cannot commit them.", 3_000.0);
        page.watch(f64::from(heal_ms), |_| false);
        assert!(page.press());
        page.watch(25_000.0, |it| {
            for card in scene(it.session()).cards {
                let text = card.tally.map_or_else(|| card.rows[0].value.clone(), |tally| tally.text);
                assert!(!text.starts_with("x=7 committed"), "healed after {heal_ms} ms");
            }
            false
        });
        assert_eq!(card(page.session(), "c2").status.unwrap().text, "Lost");
        assert!(page.press());
        watch_until(&mut page, "Bob's x=7 was lost, and had to be sent again.", 25_000.0);
        let bob = card(page.session(), "c2");
        assert_eq!(bob.rows[0].label, "Retry");
        assert_eq!(values(&bob), ["x=7"]);
    }
}

#[test]
fn the_ring_points_at_the_server_that_joined() {
    let mut page = open_and_press("hash-ring", 1_500);
    watch_until(&mut page, "A server joined, and only its keys moved.", 10_000.0);
    assert_eq!(page.run().stage().name(page.caption().node().unwrap()), "Rome");
}
