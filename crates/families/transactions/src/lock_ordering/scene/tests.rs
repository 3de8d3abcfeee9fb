//! Tests of what the stage shows at the key moments, and of its layout.

use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, headline_values, key_moment, problems, save, scene, title, values,
};

use super::*;
use crate::lock_ordering::{Config, ENTRY, Op, Strategy};

fn opening(settings: &str) -> Scenario<BankLab> {
    Scenario::opening(&ENTRY).set(settings)
}

/// Returns the scene at a time, and saves its picture under `name`.
fn scene_at(scenario: &Scenario<BankLab>, time_ms: u64, name: &str) -> Scene {
    let session = scenario.session_at_ms(time_ms);
    save(&session, name);
    scene(&session)
}

fn graph(scene: &Scene) -> &Graph {
    let Content::Graph(graph) = &scene.board[0].content else { panic!("the board shows a graph") };
    graph
}

/// The red arrows, as pairs of tiles.
fn cycle(scene: &Scene) -> Vec<(usize, usize)> {
    let red = graph(scene).arrows.iter().filter(|arrow| arrow.state == CellState::AtRisk);
    let mut arrows: Vec<_> = red.map(|arrow| (arrow.from, arrow.to)).collect();
    arrows.sort_unstable();
    arrows
}

#[test]
fn the_key_moment_ends_in_a_closed_red_loop() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    let scene = scene(&session);
    let texts: Vec<_> = graph(&scene).tiles.iter().map(|tile| tile.text.as_str()).collect();
    assert_eq!(texts, ["held by Alice", "held by Bob", "waits for B", "waits for A", ""]);
    assert_eq!(cycle(&scene), [(0, 2), (1, 3), (2, 1), (3, 0)]);
    assert_eq!(scene.callout.unwrap().text, "Alice holds A and needs B. Bob holds B and needs A.");
    assert_eq!(values(&card(&session, "c2")), ["B to A", "B, then A"]);
    assert!(scene.headlines.iter().all(|headline| headline.warning));
}

#[test]
fn with_ordering_the_waiter_holds_nothing_and_both_commit() {
    let scene = scene_at(&opening(""), 850, "ordered");
    assert_eq!(title(&scene), "Bob found A locked and had to wait.");
    assert!(cycle(&scene).is_empty() && !scene.key_moment);
    assert_eq!(headline_values(&opening("").session_at_ms(1_850)), ["2", "0 ms"]);
}

#[test]
fn a_victim_shows_as_a_failed_attempt_that_is_still_pending() {
    let detect = opening("strategy=detect");
    assert!(scene(&detect.session_at_ms(820)).key_moment);
    let scene = scene_at(&detect, 1_350, "victim");
    assert_eq!(title(&scene), "Bob’s transaction was aborted.");
    assert_eq!(scene.card(2).unwrap().outcomes, Some(vec![CallOutcome::Failed, CallOutcome::Waiting]));
    assert_eq!((scene.headlines[1].value.as_str(), scene.key_moment), ("950 ms", false));
}

#[test]
fn a_longer_cycle_runs_through_every_tile() {
    for clients in [3, 4] {
        let scenario = opening(&format!("strategy=none clients={clients}"));
        let scene = scene_at(&scenario, 1_000, &format!("cycle-of-{clients}"));
        assert_eq!(title(&scene), format!("Deadlock: {clients} transfers wait in a cycle."));
        assert_eq!(cycle(&scene).len(), 2 * clients);
    }
}

#[test]
fn each_bug_ends_in_its_deadlock() {
    for (variant, expected) in [
        ("no-order", "Deadlock: each waits for the other."),
        ("self-transfer", "Deadlock: one transfer locks A twice."),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        assert_eq!(problems(&mut session, end_us, 4), [""; 0]);
        save(&session, variant);
        assert_eq!(callout_title(&session), expected);
    }
}

#[test]
fn crashes_are_told_apart_from_deadlocks() {
    let client = opening("").at_ms(600, cmd::crash("c1"));
    assert_eq!(title(&scene_at(&client, 1_000, "crashed")), "Alice has stopped but still holds A.");
    let database = scene(&opening("").at_ms(1_200, cmd::crash("n1")).session_at_ms(1_300));
    assert_eq!(database.callout.as_ref().unwrap().key.id, "database-down");
    assert_eq!(graph(&database).tiles[0].title, "Account A: $90");
}

#[test]
fn the_layout_holds_for_every_number_of_clients() {
    for settings in ["", "strategy=detect", "strategy=timeout clients=3", "strategy=detect clients=4"] {
        assert_eq!(problems(&mut opening(settings).session_at_ms(0), 2_400_000, 12), [""; 0], "{settings}");
    }
}

#[test]
fn the_first_button_leads_to_a_deadlock_within_ten_seconds_of_playback() {
    for pressed_ms in (300..1_900).step_by(110) {
        let scenario = opening("").at_ms(pressed_ms, cmd::set(Config::STRATEGY, Strategy::None));
        let id = callout_id(&scenario.session_at_ms(pressed_ms + 2_000));
        assert_eq!(id, "deadlock", "pressed at {pressed_ms} ms");
    }
}

#[test]
fn an_added_client_waits_behind_the_cycle_without_being_on_it() {
    let pay = cmd::request("n9", Op::Transfer("A".into(), "B".into(), 10));
    let scenario = opening("strategy=none").at_ms(100, cmd::add_node("n9")).at_ms(900, pay);
    let scene = scene_at(&scenario, 1_200, "added");
    let added = graph(&scene).tiles.last().unwrap();
    assert_eq!((added.text.as_str(), added.state), ("waits for A", CellState::Waiting));
    assert_eq!((graph(&scene).tiles.len(), cycle(&scene).len()), (5, 4));
    assert_eq!(problems(&mut scenario.session_at_ms(200), 1_200_000, 4), [""; 0]);
}
