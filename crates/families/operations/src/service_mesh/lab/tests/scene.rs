//! The scene at the key moments of each variant.

use lab::cmd;
use lab::prelude::Content;
use session::Session;
use testkit::Scenario;
use testkit::scene::{
    act_on_board, callout_id, callout_title, card, check, headline_values, key_moment, press_first_button, save, scene,
    step_to_callout, step_until, values,
};

use super::{ALL, ENTRY, MeshLab, drain_and_restore, failing};
use crate::service_mesh::Config;

/// Returns the run that the page opens with.
fn opening() -> Scenario<MeshLab> {
    Scenario::opening(&ENTRY)
}

/// Saves a picture a moment later, when messages have left their senders.
fn save_soon(session: &mut Session, name: &str) {
    session.seek(session.time_us() + 55_000);
    save(session, name);
}

#[test]
fn the_key_moment_ends_with_traffic_and_no_control_plane() {
    let mut session = key_moment(&ENTRY);
    save(&session, "key");
    for time_us in [2_675_000, 3_200_000] {
        session.seek(time_us);
        assert_eq!(callout_id(&session), "control-plane-down");
        assert_eq!(headline_values(&session), ["100 %", "1.0"]);
    }
}

#[test]
fn the_surprise_comes_soon_after_the_crash() {
    for press_ms in (240..1_500).step_by(170) {
        let mut session = opening().at_ms(press_ms, cmd::crash("m1")).session_at_ms(press_ms);
        assert!(scene(&session).key_moment);
        step_to_callout(&mut session, "control-plane-down", (press_ms + 300) * 1_000);
        assert!(session.time_us() < (press_ms + 300) * 1_000);
    }
}

#[test]
fn the_buttons_roll_out_a_route() {
    let mut session = opening().session_at_ms(1_560);
    save(&session, "opening");
    assert_eq!(scene(&session).callout, None);
    assert_eq!(scene(&session).board[0].buttons[0].text, "Drain Instance 3");
    for (button, version, status) in [(0, "config v2", Some("Drained")), (1, "config v3", None)] {
        let press = scene(&session).board[0].buttons[button].press.clone();
        assert!(press.enabled);
        act_on_board(&mut session, press.id, 0);
        let limit_us = session.time_us() + 6_000_000;
        step_to_callout(&mut session, "config-spreading", limit_us);
        save_soon(&mut session, "rollout");
        step_to_callout(&mut session, "config-applied", limit_us);
        let n3 = card(&session, "n3");
        assert_eq!((values(&n3), n3.status.as_ref().map(|it| it.text.as_str())), (vec![version], status));
    }
}

#[test]
fn an_ejected_instance_is_marked() {
    let mut session = failing(opening(), &["n2"]).session_at_ms(1_000);
    step_to_callout(&mut session, "errors", 7_000_000);
    assert!(step_to_callout(&mut session, "instance-ejected", 7_000_000).key_moment);
    assert!(callout_title(&session).contains("Instance 2"));
    assert_eq!(card(&session, "n2").status.unwrap().text, "Ejected for 8 s");
    save_soon(&mut session, "ejected");
}

#[test]
fn the_board_shows_all_nine_calls() {
    let mut session = failing(opening().set("eject-after=0").variant("retries-twice"), ALL).session_at_ms(1_000);
    let scene = step_to_callout(&mut session, "amplified", 7_000_000);
    assert!(callout_title(&session).contains("9 calls"));
    let Content::Strips(strips) = &scene.board[0].content else { panic!("the board has no strips") };
    assert_eq!((strips.rows[0].label.as_str(), strips.rows[0].cells.len()), ("Instance", 9));
    assert!(strips.rows[0].cells.iter().all(|cell| ["1", "2", "3"].contains(&cell.text.as_str())));
    save_soon(&mut session, "retries-twice");
    check(&mut session, 4_000_000);
}

#[test]
fn each_bug_has_a_callout_that_the_correct_mesh_never_gets() {
    for (variant, scenario, id) in [
        ("fails-closed", opening().at_ms(1_000, cmd::crash("m1")), "config-discarded"),
        ("route-before-endpoints", drain_and_restore(opening().set("request-every-ms=70")), "no-endpoint"),
    ] {
        let mut session = scenario.clone().variant(variant).session_at_ms(1_000);
        step_to_callout(&mut session, id, 7_000_000);
        save(&session, variant);
        check(&mut session, 4_000_000);
        assert!(!step_until(&mut scenario.session_at_ms(1_000), 3_000_000, |it| callout_id(it) == id));
    }
}

#[test]
fn the_hints_lead_through_the_opening_run() {
    for press_ms in [240, 730, 1_900] {
        let mut session = opening().session_at_ms(press_ms);
        for done in 1..=ENTRY.info.guide.hints.len() {
            press_first_button(&mut session);
            let deadline_us = session.time_us() + 3_000_000;
            assert!(step_until(&mut session, deadline_us, |it| it.goal().done.len() == done), "hint {done}");
            session.seek(session.time_us() + 600_000);
        }
        assert!(session.violation().is_none());
        let limit_us = session.time_us() + 6_000_000;
        let is_ninefold = |it: &Session| callout_id(it) == "amplified" && callout_title(it).contains(" 9 ");
        assert!(step_until(&mut session, limit_us, is_ninefold));
    }
}

#[test]
fn other_situations_are_explained() {
    let stuck = opening().at_ms(500, cmd::crash("m1")).at_ms(900, cmd::set(Config::MESH_TRIES, 3));
    for (scenario, id) in [
        (opening().at_ms(900, cmd::cut("m1", "c1")), "control-plane-lost"),
        (stuck, "change-stuck"),
        (failing(opening(), ALL), "all-ejected"),
        (failing(opening().set("mesh-tries=2"), &["n1"]), "failure-hidden"),
        (failing(opening().set("mesh-tries=3 eject-after=0 retry-budget-percent=10"), ALL), "budget-spent"),
        (opening().at_ms(1_000, cmd::crash("n1")), "timeouts"),
    ] {
        let callout = step_to_callout(&mut scenario.session_at_ms(1_000), id, 7_000_000).callout.unwrap();
        assert!(callout.title.chars().count() <= 45 && callout.text.chars().count() <= 90);
    }
}

#[test]
fn the_scene_fits_every_window() {
    for (name, scenario) in [
        ("usual", opening()),
        ("smallest", opening().set("mesh=off")),
        ("largest", opening().set("app-tries=20 mesh-tries=20 eject-after=100 eject-ms=600000 latency-ms=10..10")),
    ] {
        let eventful = failing(drain_and_restore(scenario), ALL).at_ms(2_500, cmd::crash("m1"));
        let mut session = eventful.session_at_ms(0);
        check(&mut session, 4_000_000);
        save(&session, name);
    }
}
