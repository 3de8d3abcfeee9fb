//! The scene at its key moments.

use lab::prelude::{CellState, Content};
use session::Session;
use testkit::scene::{
    callout_id, callout_title, card, headline_values, key_moment, message_labels, problems, save, scene,
    step_to_callout, values,
};

use super::*;

/// The opening run, with the first button pressed.
fn stalled_at(at_ms: u64) -> Scenario<GatewayLab> {
    Scenario::opening(&ENTRY).commands(stall_one_call().into_iter().map(|command| command.at_ms(at_ms)))
}

fn count_tiles(session: &Session, state: CellState) -> usize {
    let Content::Graph(graph) = scene(session).board.remove(0).content else { panic!("the page is a grid") };
    graph.tiles.iter().filter(|tile| tile.state == state).count()
}

/// Plays until the callout has this id, for at most ten seconds at the lab's speed.
fn play_to(session: &mut Session, id: &str) {
    let limit_us = session.time_us() + 350_000;
    step_to_callout(session, id, limit_us);
}

#[test]
fn one_straggler_holds_up_the_page() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_title(&session), "One straggler holds up the page.");
    assert_eq!([CellState::Plain, CellState::AtRisk].map(|state| count_tiles(&session, state)), [11, 1]);
    assert_eq!(card(&session, "n2").status.unwrap().text, "Straggling");
    assert!(scene(&session).headlines.iter().all(|headline| headline.warning), "a waiting page counts");
}

#[test]
fn the_first_button_works_whenever_it_is_pressed() {
    for at_ms in [490, 600, 777, 1_300, 2_400] {
        let mut session = stalled_at(at_ms).session_at_ms(at_ms);
        // Chance may add a second straggler.
        play_to(&mut session, "stragglers");
        play_to(&mut session, "slowest-part");
        assert!(scene(&session).cards.iter().all(|card| card.status.is_none()), "a finished page has no straggler");
    }
}

#[test]
fn the_opening_fits_every_window() {
    save(&stalled_at(600).session_at_ms(555), "filling");
    assert_eq!(problems(&mut stalled_at(600).session_at_ms(490), 1_100_000, 12), [""; 0]);
}

#[test]
fn a_hedged_request_fills_the_late_tile() {
    let mut session = stalled_at(1).set("hedge-ms=65").session_at_ms(1);
    play_to(&mut session, "hedging");
    session.seek(session.time_us() + 10_000);
    save(&session, "hedging");
    assert!(message_labels(&session).contains(&"hedge".into()));
    play_to(&mut session, "hedge-won");
    save(&session, "hedged");
    assert_eq!([CellState::Plain, CellState::Done].map(|state| count_tiles(&session, state)), [11, 1]);
    assert_ne!(values(&card(&session, "n1"))[1], "0.0 %");
    assert_eq!(problems(&mut session, 300_000, 6), [""; 0]);
}

#[test]
fn a_timeout_leaves_gaps_or_wastes_the_page() {
    for (variant, id, kept) in [("correct", "partial-page", 8), ("all-or-nothing", "page-failed", 0)] {
        let slow = scenario().variant(variant).set("timeout-ms=150 slow-percent=0");
        let mut session = slow.at_ms(0, cmd::request("n4", Op::Slow)).session_at_ms(500);
        play_to(&mut session, id);
        save(&session, variant);
        assert_eq!([CellState::Plain, CellState::AtRisk].map(|state| count_tiles(&session, state)), [kept, 4]);
        assert!(scene(&session).board[0].title.ends_with("150 ms timeout"), "{}", scene(&session).board[0].title);
        assert_eq!(problems(&mut session, 1_000_000, 4), [""; 0]);
    }
}

#[test]
fn an_outage_does_not_look_healthy() {
    let mut session = scenario().at_ms(500, cmd::crash("n1")).session_at_ms(3_000);
    assert_eq!(callout_id(&session), "gateway-down");
    assert_eq!(headline_values(&session)[0], "100 %");
    assert_eq!(count_tiles(&session, CellState::Hollow), 12);
    assert_eq!(problems(&mut session, 3_100_000, 1), [""; 0]);
}

#[test]
fn a_silent_service_is_named_if_pages_need_it() {
    for fault in [cmd::crash("n4"), cmd::pause("n4"), cmd::cut("n4", "n1").one_way()] {
        let run = scenario().at_ms(500, fault);
        assert_eq!(callout_title(&run.session_at_ms(700)), "Every new page waits for Ratings.");
        assert!(scene(&run.set("parts=2 slow-percent=0").session_at_ms(700)).callout.is_none());
    }
}

#[test]
fn an_empty_page_counts_as_failed_but_a_partial_one_does_not() {
    let ratings_down = scenario().set("timeout-ms=150").at_ms(0, cmd::crash("n4"));
    assert_eq!(headline_values(&ratings_down.session_at_ms(1_000))[0], "0 %");
    let mut session = ratings_down.at_ms(0, cmd::crash("n2")).at_ms(0, cmd::crash("n3")).session_at_ms(1_000);
    assert_eq!(headline_values(&session)[0], "100 %");
    play_to(&mut session, "empty-page");
    assert_eq!(problems(&mut session, 1_500_000, 2), [""; 0]);
}

#[test]
fn every_fan_out_fits() {
    for parts in [1, 13, 100] {
        let mut session = stalled_at(1).set(&format!("parts={parts}")).session_at_ms(250);
        save(&session, &format!("parts-{parts}"));
        assert_eq!(problems(&mut session, 600_000, 3), [""; 0], "{parts} parts");
    }
}
