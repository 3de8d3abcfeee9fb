//! Tests of the scene at the lab's key moments.

use session::{Run, Session};
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, message_labels, save, step_until,
    values,
};

use super::super::ENTRY;
use super::*;

/// A scenario without drift or queueing, and with a latency of 10 ms.
fn exact() -> Scenario<PhysicalClocksLab> {
    Scenario::<PhysicalClocksLab>::new(&ENTRY).set("drift-ppm=0 wait-us=0 latency-ms=10")
}

fn opening() -> Session {
    let mut session = Run::of_opening(&ENTRY).unwrap().open().unwrap();
    session.seek(session.opening_us());
    session
}

#[test]
fn the_opening_shows_errors_that_the_clients_cannot_see() {
    let mut session = opening();
    assert_eq!(callout_id(&session), "unmeasured");
    assert_eq!(headline_values(&session), ["60.0 ms", "unknown"]);

    session.seek(session.time_us() + 50_000);
    assert!(message_labels(&session).contains(&"Time?".to_owned()));
    save(&session, "opening");
    check(&mut session, 1_500_000);
}

#[test]
fn slowing_one_direction_at_any_time_misleads_a_client() {
    for wait_us in [0, 300_000, 900_000, 2_000_000, 5_250_000] {
        let mut session = opening();
        session.seek(session.time_us() + wait_us);
        session.apply(&json!({"do": "set", "key": "towards-ms", "value": 50})).unwrap();

        let limit_us = session.time_us() + 1_300_000;
        let is_surprising = |session: &Session| callout_title(session) == "Synchronized, and still wrong.";
        assert!(step_until(&mut session, limit_us, is_surprising), "after {wait_us} µs");
        assert!(testkit::scene::scene(&session).key_moment);
    }
}

#[test]
fn an_asymmetric_path_shows_as_a_true_error_with_no_estimated_error() {
    let scenario = exact().at_ms(2_500, cmd::set(TOWARDS.id(), 50));
    assert_eq!(callout_id(&scenario.session_at_ms(1_000)), "slewing");
    assert_eq!(callout_id(&scenario.session_at_ms(2_400)), "");
    assert_eq!(callout_id(&scenario.session_at_ms(3_000)), "asymmetric-path");

    let session = scenario.session_at_ms(8_000);
    assert_eq!(values(&card(&session, "n1")), ["60 ms", "10 ms"]);
    assert_eq!(values(&card(&session, "n2")), ["0.0 ms"]);
    let row = ruler_of(&session).rows.remove(1);
    assert_eq!([row.text, row.note], ["+25 ms", "bound ±35.0 ms"]);
    assert_eq!(headline_values(&session), ["25.0 ms", "0.0 ms"]);
    let text = testkit::scene::scene(&session).callout.unwrap().text;
    assert_eq!(text, "The delays in and out are unequal, which puts Client A 25.0 ms ahead of the server.");

    let mut session = key_moment(&ENTRY);
    assert_eq!(callout_title(&session), "Synchronized, and still wrong.");
    save(&session, "key");
    check(&mut session, 4_000_000);
}

#[test]
fn berkeley_moves_the_server_away_from_true_time() {
    let session = exact().set("scheme=berkeley").session_at_ms(4_400);
    assert_eq!(callout_id(&session), "average-wrong");
    assert_eq!(ruler_of(&session).rows[0].text, "+7.5 ms");
}

#[test]
fn a_crashed_server_and_a_cut_link_each_get_a_callout() {
    let crashed = exact().at_ms(2_000, cmd::crash("n1")).session_at_ms(2_100);
    assert_eq!(callout_id(&crashed), "server-down");

    let mut session = exact().session_at_ms(2_000);
    session.apply(&json!({"do": "cut", "from": "n1", "to": "n2"})).unwrap();
    session.seek(4_500_000);
    assert_eq!(callout_id(&session), "unanswered");
}

#[test]
fn each_bug_is_explained() {
    for (variant, id) in [("ignores-delay", "delay-ignored"), ("steps-backwards", "stepped-back")] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        session.seek(end_us);
        assert_eq!(callout_id(&session), id);
        save(&session, variant);
    }
}

#[test]
fn the_layout_stays_valid_with_the_smallest_and_largest_settings() {
    for settings in ["nodes=2 scheme=berkeley", "nodes=7 scheme=ptp-like skew-ms=10000 towards-ms=200"] {
        check(&mut Scenario::<PhysicalClocksLab>::new(&ENTRY).set(settings).session_at_ms(0), 1_000_000);
    }
}

fn ruler_of(session: &Session) -> Ruler {
    let Content::Ruler(ruler) = testkit::scene::scene(session).board.remove(0).content else {
        panic!("expected a ruler")
    };
    ruler
}

#[test]
fn a_misled_clock_is_marked_wrong_but_its_bound_covers_true_time() {
    let row = ruler_of(&exact().at_ms(2_500, cmd::set(TOWARDS.id(), 50)).session_at_ms(8_000)).rows.remove(1);
    assert_eq!((row.error_us, row.is_wrong), (Some(25_000), true));
    assert_eq!(row.bounds_us.map(|(low_us, high_us)| (low_us / 1_000, high_us / 1_000)), Some((-10, 60)));
}

#[test]
fn a_dragged_clock_lands_where_it_is_dropped_and_syncs_again() {
    for error_ms in [-80, 70] {
        let mut session = exact().set("scheme=cristian serve-us=0").session_at_ms(3_000);
        let position = ruler_of(&session).reach_ms.saturating_add_signed(error_ms);
        let session::BoardEffect::Commands(commands) = session.board_effect(2, position).unwrap() else {
            panic!("expected commands, found a restart")
        };

        session.execute(&commands[0]).unwrap();
        assert_eq!(ruler_of(&session).rows[2].error_us, Some(error_ms * 1_000));

        session.seek(8_000_000);
        assert_eq!(ruler_of(&session).rows[2].text, "0.0 ms");
        assert!(session.violation().is_none());
    }
}

#[test]
fn wrong_but_unaware_is_measured_against_true_time() {
    let scenario = exact().set("scheme=cristian serve-us=0").at_ms(3_000, cmd::clock("n1", -50_000, 0));
    let status = |session: &Session| card(session, "n2").status.map(|status| status.text.to_string());

    let session = scenario.session_at_ms(3_001);
    assert_eq!((status(&session), callout_id(&session)), (None, "server-wrong"));

    let session = scenario.session_at_ms(8_000);
    assert_eq!((status(&session).as_deref(), callout_id(&session)), (Some("Wrong but unaware"), "server-wrong"));
}

#[test]
fn a_clock_that_heads_for_berkeleys_average_is_not_misled() {
    let scenario = exact().set("scheme=berkeley").at_ms(4_000, cmd::clock("n1", -50_000, 0));
    let mut session = scenario.at_ms(8_000, cmd::clock("n2", 60_000, 0)).session_at_ms(9_100);
    assert!(!step_until(&mut session, 12_000_000, |session| callout_id(session) == MISLED));
}

#[test]
fn asking_for_the_time_gets_a_time() {
    let session = exact().at_ms(3_000, cmd::request("n2", super::super::Op::Poll)).session_at_ms(3_100);
    let title = callout_title(&session);
    assert!(title.starts_with("Time server said ") && title.contains("03.01"), "{title}");
}
