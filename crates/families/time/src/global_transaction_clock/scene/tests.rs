//! The scene at its key moments.

use lab::cmd;
use lab::prelude::CellState;
use session::Session;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, headline_values, key_moment, press_first_button, problems, save, scene,
    step_until, values,
};

use crate::global_transaction_clock::lab::SequencerLab;
use crate::global_transaction_clock::{ENTRY, Op};

fn opening() -> Scenario<SequencerLab> {
    Scenario::opening(&ENTRY)
}

#[track_caller]
fn check(session: &mut Session, until_us: u64) {
    assert_eq!(problems(session, until_us, 8), [""; 0]);
}

/// The texts of the cells in this state. Shelf 0 is the sequencer's.
fn cells(session: &Session, shelf: usize, state: CellState) -> Vec<String> {
    let cells = scene(session).shelves.remove(shelf).cells;
    cells.into_iter().filter(|cell| cell.state == state).map(|cell| cell.text).collect()
}

#[test]
fn the_lab_opens_with_transactions_on_every_tape() {
    let mut session = opening().session_at_opening();
    save(&session, "opening");
    assert!(scene(&session).shelves.iter().all(|shelf| shelf.cells.len() >= 3));
    assert_eq!(callout_id(&session), "");
    testkit::scene::check(&mut session, 4_000_000);
}

#[test]
fn a_gap_blocks_a_replica_until_the_replay_arrives() {
    let mut session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_title(&session), "Replica 3 is blocked by a gap.");
    assert_eq!(cells(&session, 3, CellState::AtRisk), ["#4"]);
    assert_eq!(cells(&session, 3, CellState::Waiting), ["+100", "-500"]);
    assert_eq!(values(&card(&session, "n1")), ["$810"]);
    assert_eq!(values(&card(&session, "n3")), ["$1100"]);
    assert_eq!(headline_values(&session), ["3", "0"]);
    assert!(step_until(&mut session, 2_000_000, |it| scene(it).key_moment));
    session.seek(session.time_us() + 40_000);
    save(&session, "replay");
    assert!(step_until(&mut session, 2_000_000, |it| !scene(it).key_moment));
    save(&session, "replayed");
    assert_eq!(callout_title(&session), "Replica 3 replayed what it missed.");
    assert_eq!(values(&card(&session, "n3")), ["$810"]);
    check(&mut key_moment(&ENTRY), 2_000_000);
}

#[test]
fn writes_pile_up_while_the_sequencer_is_down() {
    let deposits = (0..10).map(|_| cmd::request("n1", Op::Deposit(1)).at_ms(10));
    let scenario = opening().set("transaction-every-ms=0").at_ms(0, cmd::crash("seq")).commands(deposits);
    let mut session = scenario.session_at_ms(400);
    save(&session, "outage");
    assert_eq!(callout_id(&session), "sequencer-down");
    assert_eq!(headline_values(&session), ["0", "10"]);
    assert_eq!(card(&session, "n1").status.unwrap().text, "Rejecting writes");
    check(&mut session, 1_000_000);
}

#[test]
fn each_bug_is_explained() {
    for (variant, title) in [
        ("lamport-as-sequencer", "The replicas disagree on the order."),
        ("sends-before-fsync", "Two transactions got #1."),
        ("skips-gaps", "Replica 3 skipped a gap."),
        ("renumbers-retries", "#2 repeats an earlier transaction."),
        ("no-replay", "Replica 3 is blocked by a gap."),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_title(&session), title);
    }
}

#[test]
fn the_smallest_and_largest_clusters_fit_with_a_long_gap() {
    for replicas in [2, 5] {
        let scenario = opening()
            .set(&format!("replicas={replicas} transaction-every-ms=300"))
            .at_ms(500, cmd::cut("seq", "n2"))
            .at_ms(2_000, cmd::heal_all());
        save(&scenario.session_at_ms(2_300), &format!("replicas-{replicas}"));
        check(&mut scenario.session_at_ms(0), 3_000_000);
    }
}

#[test]
fn nodes_can_be_added_and_removed() {
    let scenario = opening().at_ms(100, cmd::add_node("n4")).at_ms(900, cmd::remove_node("n2"));
    let mut session = scenario.at_ms(1_200, cmd::remove_node("seq")).session_at_ms(0);
    check(&mut session, 1_600_000);
    assert_eq!(scene(&session).shelves.len(), 2);
    assert_eq!(card(&session, "n4").status.unwrap().text, "Unused");
}

#[test]
fn the_guide_leads_to_a_gap_whenever_its_buttons_are_pressed() {
    for pause_us in (0..12).map(|turn| 1_000 + turn * 370_000) {
        let mut session = opening().session_at_ms(1_340);
        for (hint, title) in [(1, "Replica 3 cannot hear the sequencer."), (2, "Replica 3 is blocked by a gap.")] {
            session.seek(session.time_us() + pause_us);
            press_first_button(&mut session);
            let limit_us = session.time_us() + 1_000_000;
            assert!(step_until(&mut session, limit_us, |it| it.goal().done.len() == hint), "{pause_us} µs");
            assert_eq!(callout_title(&session), title, "{pause_us} µs");
        }
    }
}
