//! The stage in the key scenarios.

use lab::cmd;
use lab::prelude::Content;
use testkit::Scenario;
use testkit::scene::{act_on_board, callout_title, check, save, scene, step_to_callout};

use super::super::{DeliveryLab, ENTRY, crash_under};
use super::burst;
use crate::delivery_guarantees::{CrashPoint, Guarantee, PROCESSOR};

fn opening() -> Scenario<DeliveryLab> {
    Scenario::opening(&ENTRY)
}

/// Presses a button after two events have gone through.
fn crashing(guarantee: Guarantee, point: CrashPoint) -> Scenario<DeliveryLab> {
    opening().commands(crash_under(guarantee, point).into_iter().map(|command| command.at_ms(7_300)))
}

#[track_caller]
fn assert_callout(scenario: &Scenario<DeliveryLab>, time_ms: u64, name: &str, title: &str) {
    let session = scenario.session_at_ms(time_ms);
    save(&session, name);
    assert_eq!(callout_title(&session), title);
}

#[test]
fn the_callout_follows_an_event_from_the_crash_to_its_outcome() {
    save(&opening().session_at_ms(3_520), "opening");
    let doubled = crashing(Guarantee::AtLeastOnce, CrashPoint::AfterEffect);
    assert_callout(&doubled, 8_200, "crashed", "The worker crashed after the effect.");
    assert_callout(&doubled, 8_900, "retried", "Event 3 was delivered again.");
    assert_callout(&doubled, 9_180, "key", "Event 3 was charged twice.");
    assert!(scene(&doubled.session_at_ms(9_180)).key_moment);
    let lost = crashing(Guarantee::AtMostOnce, CrashPoint::BeforeEffect);
    assert_callout(&lost, 8_200, "lost", "Event 3 is lost.");
    for guarantee in [Guarantee::Transactional, Guarantee::Deduplicated] {
        let once = crashing(guarantee, CrashPoint::AfterEffect);
        assert_callout(&once, 9_600, "once", "Event 3 was retried, but charged once.");
    }
}

#[test]
fn the_job_and_the_crash_markers_make_sense_without_labels() {
    let scenario = crashing(Guarantee::AtLeastOnce, CrashPoint::AfterEffect);
    let job = |time_ms| scene(&scenario.session_at_ms(time_ms)).card(PROCESSOR.index()).unwrap().rows[0].value.clone();
    assert_eq!([job(0), job(9_180)], ["idle", "event #3"]);
    let scene = scene(&scenario.session_at_ms(9_180));
    let Content::Strips(strips) = &scene.board[0].content else { panic!("the board has no strips") };
    let markers: Vec<_> = strips.rows.iter().flat_map(|row| &row.cursors).collect();
    assert_eq!(markers[0].label, "worker crashed");
    assert_ne!(markers[0].hue, markers[markers.len() - 1].hue);
}

#[test]
fn the_key_moment_ends_with_the_double_charge() {
    let mut session = testkit::scene::key_moment(&ENTRY);
    for time_us in [4_800_000, 5_000_000] {
        testkit::scene::check(&mut session, time_us);
        assert_eq!(testkit::scene::callout_title(&session), "Event 3 was charged twice.");
    }
}

#[test]
fn nothing_overlaps_or_moves() {
    check(&mut crashing(Guarantee::AtLeastOnce, CrashPoint::AfterEffect).session_at_ms(2_900), 12_000_000);
    check(&mut burst(200, "shards=16 crash-at=after-store latency-ms=5..15").session_at_ms(0), 4_000_000);
}

#[test]
fn no_wire_bends_into_the_narrow_gap_between_tiers() {
    let scene = scene(&opening().session_at_ms(3_520));
    let tier = |node| scene.card(node).unwrap().tier;
    assert!(scene.wires.iter().all(|wire| tier(wire.from).abs_diff(tier(wire.to)) == 1));
}

#[test]
fn each_bug_is_visible() {
    let crashes = |point| burst(3, &format!("crash-at={point} crash-every=2 latency-ms=50..50"));
    for (variant, scenario, id, title) in [
        ("ack-before-enqueue", burst(1, "").at_ms(1_100, cmd::crash("n1")), "event-lost", "Event 1 is lost."),
        ("dequeue-before-work", crashes("before-effect"), "event-lost", "Event 2 is lost."),
        ("lost-processing-lease", crashes("before-effect"), "event-stuck", "Event 2 is stuck."),
        ("dedup-by-result", crashes("after-effect"), "charged-again", "Event 2 was charged twice."),
    ] {
        let scenario = scenario.variant(variant);
        let mut session = scenario.session_at_ms(1_000);
        step_to_callout(&mut session, id, 4_500_000);
        assert_eq!(callout_title(&session), title, "{variant}");
        save(&session, variant);
        check(&mut scenario.session_at_ms(1_000), 5_000_000);
    }
}

#[test]
fn dragging_the_crash_into_a_gap_sends_an_event_that_crashes_there() {
    // The button and the cursor of the table.
    let (send, crash) = (1, 2);
    for (id, position, effects, deliveries) in [(send, 0, 1, 1), (crash, 2, 1, 2), (crash, 3, 2, 2), (crash, 5, 1, 1)] {
        let scenario = Scenario::<DeliveryLab>::new(&ENTRY).set("send-every-ms=0 guarantee=at-least-once");
        let mut session = scenario.session_at_ms(1_000);
        act_on_board(&mut session, id, position);
        session.advance(5_000_000, u32::MAX);
        let metrics = session.metrics();
        assert_eq!([&metrics["effects"], &metrics["deliveries"]], [effects, deliveries], "at {position}");
    }
}

#[test]
fn the_results_card_says_when_its_disk_is_full() {
    let full = burst(1, "").at_ms(1_100, cmd::disk("n5", sim::DiskMode::Full));
    let status = |time_ms| scene(&full.session_at_ms(time_ms)).cards.pop().unwrap().status.map(|it| it.text);
    assert_eq!([status(1_050), status(1_150)], [None, Some("Cannot write".into())]);
}

#[test]
fn another_crash_does_not_replace_a_double_charge() {
    let mut session = crashing(Guarantee::AtLeastOnce, CrashPoint::AfterEffect).session_at_ms(2_900);
    step_to_callout(&mut session, "charged-again", 12_000_000);
    assert!(callout_title(&session).ends_with("twice."));
    for _ in 0..100 {
        session.seek(session.time_us() + 100_000);
        let title = callout_title(&session);
        assert!(title.is_empty() || title.ends_with("charged twice."), "{title}");
    }
}
