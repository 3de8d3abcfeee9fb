//! The clock, and how often views refresh.

use netsplit_player::{Event, Output, Side, StageChange};
use serde_json::json;

use crate::page::Page;

#[test]
fn time_passes_at_its_speed_and_stands_while_paused() {
    let mut page = Page::raft();
    assert_eq!(page.send(Event::SetSpeed(Some(0.5))).play().wait(1_000).time_us(), 1_500_000);
    assert_eq!(page.send(Event::TogglePlay).wait(1_000).time_us(), 1_500_000);
    assert_eq!(page.session().state_hash(), Page::raft().send(Event::Seek(1_500_000)).session().state_hash());
}

#[test]
fn a_stalled_page_does_not_jump_ahead() {
    let mut page = Page::raft();
    page.play().host.now_ms += 60_000.0;
    assert_eq!(page.send(Event::Frame).time_us(), 1_100_000);
}

#[test]
fn a_hidden_stage_simulates_nothing_and_then_continues() {
    let mut page = Page::raft();
    page.play().send(Event::SetVisible(false)).wait(500);
    assert_eq!((page.time_us(), page.is_playing(), page.player.wants_frames()), (1_000_000, true, false));
    assert_eq!(page.send(Event::SetVisible(true)).wait(120).time_us(), 1_100_000);
}

#[test]
fn a_stop_pauses_exactly_and_only_once() {
    let mut page = Page::raft();
    page.send(Event::StopAt(Some(1_234_567))).play().wait(500);
    assert_eq!((page.time_us(), page.is_playing()), (1_234_567, false));
    assert_eq!(page.send(Event::Seek(1_000_000)).play().wait(500).time_us(), 1_500_000);
}

#[test]
fn a_stop_in_the_past_waits_for_a_rewind() {
    let mut page = Page::raft();
    assert_eq!(page.send(Event::StopAt(Some(900_000))).play().wait(100).time_us(), 1_100_000);
    assert_eq!(page.send(Event::Seek(800_000)).play().wait(500).time_us(), 900_000);
}

#[test]
fn stepping_pauses_and_can_be_reversed() {
    let mut page = Page::raft();
    let (step, digest) = (page.session().step_count(), page.session().state_hash());
    page.play().send(Event::Step(2));
    assert_eq!((page.session().step_count(), page.is_playing()), (step + 2, false));
    assert_eq!(page.send(Event::StepBack).send(Event::StepBack).session().state_hash(), digest);
}

#[test]
fn labels_refresh_ten_times_a_second_and_fast_forward_draws_only_the_canvas_between() {
    let mut page = Page::raft();
    assert!(page.play().player.is_fast_forward());
    let (labeled, others): (Vec<_>, Vec<_>) = (0..50).map(|_| page.frame().first).partition(|it| it.labels);
    assert_eq!(labeled.len(), 10);
    assert!(labeled.iter().all(|changes| changes.stage == StageChange::Everything));
    assert!(others.iter().all(|changes| changes.stage == StageChange::Motion));
}

#[test]
fn the_story_waits_until_a_scrub_ends() {
    let mut page = Page::raft();
    page.send(crate::page::crash("n3")).wait(200).send(Event::Seek(0));
    let before = page.story();
    page.wait(100).send(Event::Seek(3_000_000)).wait(100).send(Event::Seek(4_000_000)).wait(100);
    assert!(page.player.run(Side::First).is_scrubbing());
    assert_eq!(page.story(), before);
    assert!(!page.wait(60).player.run(Side::First).is_scrubbing());
    assert!(page.story().len() > before.len());
}

#[test]
fn a_distant_seek_runs_in_slices_unless_the_user_goes_elsewhere() {
    const FAR_US: u64 = 3_600_000_000;
    let mut page = Page::raft();
    assert!(page.send(Event::SeekInSlices(FAR_US)).time_us() < FAR_US);
    assert_eq!(page.wait(400).time_us(), FAR_US);
    assert_eq!(page.send(Event::SeekInSlices(2 * FAR_US)).send(Event::Seek(5)).wait(400).time_us(), 5);
}

#[test]
fn notes_are_reported_on_request_and_not_for_seeks() {
    let notes = |page: &Page| page.outputs.iter().filter(|output| matches!(output, Output::Note(_))).count();
    let mut page = Page::open(&json!({"lab": "raft-election"}));
    page.send(Event::Seek(0)).send(Event::Step(50));
    page.host.wants_notes = true;
    assert_eq!(notes(page.send(Event::Seek(2_000_000)).send(Event::Seek(0))), 0);
    page.send(Event::Step(50));
    let written: usize = (1..=page.session().step_count()).map(|step| page.session().notes(step).len()).sum();
    assert!(written > 0);
    assert_eq!(notes(&page), written);
}

#[test]
fn one_event_reports_only_the_newest_thousand_notes() {
    let mut page = Page::open(&json!({"lab": "raft-log", "set": {"write-every-ms": 5, "clients": 4}}));
    page.send(Event::Seek(0)).host.wants_notes = true;
    page.send(Event::Step(20_000)).outputs.retain(|output| matches!(output, Output::Note(_)));
    assert_eq!(page.outputs.len(), 1_000);
    assert!(matches!(page.outputs.last(), Some(Output::Note(note)) if note.step > 19_900));
}

#[test]
fn a_drag_slows_the_labels_and_the_story_catches_up_at_its_end() {
    let label_count = |page: &mut Page| (0..120).filter(|_| page.frame().first.labels).count();
    let [mut plain, mut dragged] = [Page::raft(), Page::raft()];
    for page in [&mut plain, &mut dragged] {
        page.send(Event::SetSpeed(Some(0.5))).play().wait(200);
    }
    let story = dragged.story();
    dragged.send(Event::DragNode { node: "n2".into(), spot: dragged.center("n2") });

    let (usual, slowed) = (label_count(&mut plain), label_count(&mut dragged));
    assert!(slowed > 0 && 2 * slowed < usual, "{slowed} of {usual}");
    assert_ne!(plain.story(), story);
    assert_eq!(dragged.story(), story);

    dragged.send(Event::CancelDrag).wait(200).send(Event::Step(1));
    assert_eq!(dragged.story(), plain.wait(200).send(Event::Step(1)).story());
}

#[test]
fn a_bug_is_being_shown_until_its_recording_ends_or_the_reader_moves() {
    let recording = crate::page::buggy_run();
    let end_us = recording["end"]["time_us"].as_u64().unwrap();
    let watch = || {
        let mut page = Page::open(&recording);
        assert!(!page.send(Event::Seek(0)).player.is_showing_bug(), "a link to the same run is no showing");
        assert!(page.send(Event::StopAt(Some(end_us))).play().player.is_showing_bug());
        page
    };

    assert!(watch().wait(100).send(Event::Pause).player.is_showing_bug());
    assert!(!watch().send(Event::SetSpeed(Some(1.0))).wait(5_000).player.is_showing_bug());
    assert!(!watch().send(crate::page::crash("n4")).player.is_showing_bug());
}
