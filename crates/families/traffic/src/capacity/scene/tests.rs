//! Checks the scene at the key moments of whole runs.

use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, save, scene, step_until, values,
};

use super::*;
use crate::capacity::{ENTRY, Op};

fn opening() -> Scenario<CapacityLab> {
    Scenario::opening(&ENTRY)
}

fn curve(session: &session::Session) -> Curve {
    let Content::Curve(curve) = scene(session).board.remove(0).content else { panic!("the curve comes first") };
    curve
}

fn dot(session: &session::Session) -> String {
    curve(session).current.unwrap().1
}

/// The first headline, in µs.
fn latency_us(session: &session::Session) -> u64 {
    *scene(session).headlines[0].history.last().unwrap()
}

#[test]
fn the_opening_is_calm() {
    let mut session = opening().session_at_ms(10_750);
    save(&session, "opening");
    assert_eq!((dot(&session), callout_title(&session)), ("70 %".into(), String::new()));
    assert!(scene(&session).headlines.iter().all(|headline| !headline.warning));
    check(&mut session, 12_000_000);
}

#[test]
fn the_dot_follows_the_load_at_once_and_leaves_a_measurement_behind() {
    let session = opening().at_ms(3_000, cmd::set(Config::ARRIVALS_PER_S, 90)).session_at_ms(3_001);
    assert_eq!(curve(&session).current, Some(((900_000, 100_000), "90 %".into())));
    let series = curve(&session).series;
    assert!(series[0].points.contains(&(500_000, 20_000)), "{:?}", series[0]);
    assert!(matches!(series[1].points[..], [(700_000, 15_000..60_000)]), "{:?}", series[1]);
}

#[test]
fn the_key_moment_ends_with_a_long_queue_on_the_steep_part() {
    let mut session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_id(&session), "steep-curve");
    assert!(scene(&session).shelves[0].cells.len() >= 8);
    let measured = curve(&session).series.remove(1).points;
    assert!(matches!(measured[..], [(700_000, ..45_000), (900_000, 65_000..)]), "{measured:?}");
    check(&mut session, 15_000_000);
}

#[test]
fn the_callout_explains_a_measurement_that_is_far_from_theory() {
    let session = opening().at_ms(13_400, cmd::set(Config::ARRIVALS_PER_S, 90)).session_at_ms(23_400);
    let text = scene(&session).callout.unwrap().text;
    assert_eq!(text, "At 90 %, theory gives 100 ms in the long run. A few seconds can be far from that.");
}

#[test]
fn an_overload_leaves_a_backlog() {
    let set = |rate| cmd::set(Config::ARRIVALS_PER_S, rate);
    let mut session = opening().at_ms(500, set(150)).at_ms(2_500, set(50)).session_at_ms(500);
    assert!(step_until(&mut session, 2_000_000, |session| scene(session).key_moment));
    session.seek(2_400_000);
    save(&session, "overload");
    assert_eq!(dot(&session), "150 %: overload");
    assert_eq!(callout_id(&session), "overload");
    assert!(!scene(&session).key_moment && scene(&session).headlines.iter().all(|headline| headline.warning));
    session.seek(2_600_000);
    assert_eq!(callout_id(&session), "backlog");
    check(&mut session, 8_000_000);
    assert_eq!(callout_title(&session), "");
}

#[test]
fn lost_requests_raise_the_latency_until_the_server_has_recovered() {
    let mut session = opening().at_ms(1_000, cmd::crash("n1")).at_ms(4_000, cmd::restart("n1")).session_at_ms(3_900);
    save(&session, "crash");
    assert_eq!(callout_id(&session), "server-down");
    assert!(latency_us(&session) > 1_000_000);
    check(&mut session, 9_000_000);
    assert!(latency_us(&session) < 100_000);
    assert!(headline_values(&session)[1].parse::<u64>().unwrap() > 150);
}

#[test]
fn a_late_clock_marks_the_reported_latency_as_wrong() {
    let (mut session, end_us) = bug_run(&ENTRY, "late-clock");
    check(&mut session, end_us);
    assert_eq!(callout_id(&session), "latency-underreported");
    let session = opening().variant("late-clock").set("arrivals-per-s=90").session_at_ms(8_000);
    save(&session, "late-clock");
    let server = card(&session, "n1");
    assert_eq!((values(&server)[0], server.rows[0].mark), ("10 ms", Mark::Wrong));
    assert!(curve(&session).series[1].points[0].1 > 40_000);
}

#[test]
fn own_queues_show_requests_waiting_beside_an_idle_worker() {
    for (workers, rate) in [(4, 320), (8, 720)] {
        let settings = format!("servers={workers} arrivals-per-s={rate}");
        let mut session = opening().variant("own-queues").set(&settings).session_at_ms(1_000);
        save(&session, &format!("own-queues-{workers}"));
        assert_eq!(callout_id(&session), "stranded-requests");
        check(&mut session, 1_200_000);
    }
}

#[test]
fn without_a_formula_the_dot_is_the_measurement() {
    let session = opening().set("arrivals=constant service=constant arrivals-per-s=90").session_at_ms(1_000);
    assert_eq!((dot(&session), callout_title(&session)), ("90 %".into(), String::new()));
    assert_eq!(curve(&session).current.unwrap().0, (900_000, 10_000));
    assert!(curve(&session).series[0].points.is_empty());
}

#[test]
fn faults_have_their_own_callouts() {
    let id = |scenario: Scenario<CapacityLab>| callout_id(&scenario.session_at_ms(200));
    assert_eq!(id(opening().at_ms(100, cmd::pause("n1"))), "server-paused");
    assert_eq!(id(opening().at_ms(100, cmd::crash("c2"))), "load-missing");
    assert_eq!(id(opening().at_ms(100, cmd::cut("n1", "c2").one_way())), "responses-lost");
    let bursts = (0..11).map(|_| cmd::request("c1", Op::Burst(1_000)).at_ms(100));
    assert_eq!(id(opening().commands(bursts)), "queue-full");
}

#[test]
fn nodes_can_be_added_and_removed() {
    let commands =
        [cmd::add_node("n2").at_ms(100), cmd::remove_node("c1").at_ms(200), cmd::remove_node("n1").at_ms(400)];
    let mut session = opening().commands(commands).session_at_ms(0);
    check(&mut session, 300_000);
    assert_eq!(callout_id(&session), "load-missing");
    check(&mut session, 600_000);
}

#[test]
fn extreme_settings_fit() {
    for (settings, until_us) in [
        ("arrivals-per-s=1 service-ms=1", 3_000_000),
        ("arrivals-per-s=100000 service-ms=60000", 10_000),
        ("arrivals-per-s=99000 servers=1000", 15_000),
    ] {
        check(&mut opening().set(settings).session_at_ms(0), until_us);
    }
}
