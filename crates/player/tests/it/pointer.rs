//! Catching a message in flight.

use netsplit_player::gesture::MESSAGE_REACH;
use netsplit_player::{Event, Selection, Side};
use view::Message;
use view::geometry::Spot;
use view::shapes::message_position;

use crate::page::Page;

/// Raft, paused while a heartbeat is at this share of its way.
fn in_flight(share: f64) -> (Page, Message, Spot) {
    let mut page = Page::raft();
    let message = page.stage().messages[0].clone();
    let time_us = message.sent_us + ((message.due_us - message.sent_us) as f64 * share) as u64;
    page.send(Event::Seek(time_us)).send(Event::SetSpeed(Some(0.1)));
    let spot = message_position(page.stage(), &message, time_us as f64);
    (page, message, spot)
}

#[test]
fn playback_slows_near_a_message_and_recovers_when_the_pointer_leaves() {
    let (mut page, _, spot) = in_flight(0.35);
    assert!(page.send(Event::Hover(Some(spot))).player.hovered_message().unwrap().text.contains("lands in"));
    let start_us = page.time_us();
    assert!(page.play().wait(20).player.is_slowed());
    assert!(page.time_us() - start_us < 1_000, "2,000 at full speed");
    let recovered_us = page.send(Event::Hover(None)).wait(200).time_us();
    assert_eq!(page.wait(100).time_us() - recovered_us, 10_000);
}

#[test]
fn an_idle_pointer_slows_nothing() {
    let (mut page, _, spot) = in_flight(0.35);
    assert!(!page.send(Event::Hover(Some(spot))).wait(4_000).play().player.is_slowed());
}

#[test]
fn a_late_click_rewinds_to_a_message_that_has_just_arrived() {
    let (mut page, message, spot) = in_flight(0.35);
    page.play();
    while page.time_us() <= message.due_us {
        page.frame();
    }
    let before = (page.time_us(), page.session().digest());
    page.send(Event::AimAtMessage { spot, reach: MESSAGE_REACH });
    assert_eq!((page.time_us(), page.session().digest()), before, "aiming leaves the run alone");
    page.send(Event::CatchMessage);
    assert_eq!(page.player.display().selected, Some(Selection::Message(message.id)));
    assert!(!page.is_playing() && page.time_us() < message.due_us && page.commands().is_empty());
}

#[test]
fn the_second_stage_catches_nothing() {
    let (mut page, _, spot) = in_flight(0.35);
    page.send(Event::CompareWith("forgets-vote".into()));
    for (side, catches) in [(Side::First, true), (Side::Second, false)] {
        page.handle(side, Event::AimAtMessage { spot, reach: MESSAGE_REACH });
        assert_eq!(page.player.has_aimed_message(), catches);
    }
}
