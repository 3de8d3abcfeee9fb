//! Tests of whole runs.

use lab::prelude::*;
use testkit::Scenario;

use super::super::Op;
use super::super::oracle::MONOTONIC;
use super::{CounterLab, ENTRY};

fn n1_adds_1000() -> Scenario<CounterLab> {
    Scenario::new(&ENTRY).at_ms(10, cmd::request("n1", Op::Add(1_000)))
}

#[test]
fn an_addition_reaches_every_replica() {
    let run = n1_adds_1000().run_until_ms(5_000);
    run.assert_no_violation();
    for name in ["n1", "n2", "n3"] {
        assert!(run.node(name).value > 1_000, "{name}");
    }
}

#[test]
fn violates_monotonic_when_the_last_message_wins() {
    let run = n1_adds_1000().variant("last-message-wins").run_until_ms(5_000);
    assert_eq!(run.violated(), [MONOTONIC.id]);
}

#[test]
fn the_callout_reports_a_value_that_went_back() {
    let mut session = n1_adds_1000().variant("last-message-wins").session_at_ms(0);
    testkit::scene::step_to_callout(&mut session, "went-back", 5_000_000);
}

#[test]
fn the_scene_shows_the_values_without_overlap() {
    for nodes in ["nodes=2", "nodes=9"] {
        let mut session = Scenario::<CounterLab>::new(&ENTRY).set(nodes).session_at_ms(0);
        testkit::scene::check(&mut session, 2_000_000);
    }
    let session = n1_adds_1000().session_at_ms(20);
    assert_eq!(session.stage().scene.unwrap().spoken_node(0), ["Value: 1000"]);
    testkit::scene::save(&session, "added");
}

#[test]
fn recorded_runs_replay_and_buttons_are_valid() {
    testkit::check_family(&[&ENTRY]);
}
