//! The scene at the key moments of each variant.

use lab::cmd;
use lab::prelude::CallOutcome::{Failed, Ok, TimedOut, Waiting};
use lab::prelude::{CallOutcome, Gate, GateState, Scene};
use session::Session;
use testkit::Scenario;
use testkit::scene::{callout_id, check, save, scene, step_to_callout};

use super::{BreakerLab, ENTRY, breaker, set_n2};
use crate::services::Service;

const GATEWAY: usize = 0;
const PAYMENTS: usize = 1;
const SEARCH: usize = 2;
const BUYER: usize = 3;
const VISITOR: usize = 4;

const HANG: Service = Service::Slow(60_000);

/// Returns the run that the page opens with.
fn shop() -> Scenario<BreakerLab> {
    Scenario::of_story(&ENTRY).set("open-ms=1500 probes=2")
}

fn gate(scene: &Scene, service: usize) -> &Gate {
    scene.wire(GATEWAY, service).unwrap().gate.as_ref().unwrap()
}

fn outcomes(scene: &Scene, client: usize) -> &[CallOutcome] {
    scene.card(client).unwrap().outcomes.as_ref().unwrap()
}

fn values(scene: &Scene, node: usize) -> Vec<&str> {
    scene.card(node).unwrap().rows.iter().map(|row| row.value.as_str()).collect()
}

fn wait_ms(scene: &Scene) -> u64 {
    scene.headlines[1].history.last().unwrap() / 1_000
}

fn labels(session: &Session) -> Vec<String> {
    session.stage().messages.into_iter().filter_map(|message| Some(message.label?.text)).collect()
}

#[test]
fn the_key_moment_has_an_open_breaker_beside_a_closed_one() {
    let mut session = testkit::scene::key_moment(&ENTRY);
    session.seek(3_860_000);
    save(&session, "key");
    let scene = scene(&session);
    assert_eq!(scene.callout.as_ref().unwrap().title, "3 failures in a row opened the breaker.");
    assert_eq!([PAYMENTS, SEARCH].map(|service| gate(&scene, service).state), [GateState::Open, GateState::Closed]);
    assert!(gate(&scene, PAYMENTS).bounce.is_some() && gate(&scene, SEARCH).bounce.is_none());
    assert!(outcomes(&scene, BUYER).contains(&TimedOut) && outcomes(&scene, BUYER).contains(&Failed));
    assert!(outcomes(&scene, VISITOR).iter().all(|outcome| matches!(outcome, Ok | Waiting)));
}

#[test]
fn a_hang_trips_the_breaker_within_ten_seconds_of_viewing() {
    for press_ms in (0..3_000).step_by(130) {
        let mut session = shop().at_ms(press_ms, set_n2(HANG)).session_at_ms(press_ms);
        assert!(!scene(&session).key_moment);
        assert!(step_to_callout(&mut session, "opened", 10_000_000).key_moment);
        assert!((session.time_us() - press_ms * 1_000) as f64 / ENTRY.info.opening.speed < 8e6);
    }
}

#[test]
fn the_wait_rises_with_a_hang_and_falls_once_calls_fail_fast() {
    let mut session = shop().set("open-ms=2000").at_ms(2_000, set_n2(HANG)).session_at_ms(1_950);
    save(&session, "healthy");
    let healthy = scene(&session);
    assert_eq!(healthy.headlines[0].value, "5/s");
    assert!((400..440).contains(&wait_ms(&healthy)), "four hops and the service time");
    let tripped = step_to_callout(&mut session, "opened", 10_000_000);
    assert!(wait_ms(&tripped) > 550 && tripped.headlines[1].warning);
    assert_eq!(tripped.headlines[0].value, "0");
    session.seek(session.time_us() + 400_000);
    let open = scene(&session);
    assert_eq!(open.headlines[0].value, "0");
    assert!((190..=210).contains(&wait_ms(&open)), "two hops");
    assert!(!open.key_moment);
}

#[test]
fn probes_reopen_the_breaker_until_the_service_is_repaired() {
    let mut session = shop().at_ms(1_000, set_n2(HANG)).at_ms(5_000, set_n2(Service::Works)).session_at_ms(0);
    assert_eq!(gate(&step_to_callout(&mut session, "half-open", 10_000_000), PAYMENTS).state, GateState::HalfOpen);
    session.seek(session.time_us() + 30_000);
    save(&session, "half-open");
    assert!(labels(&session).contains(&"probe".to_owned()));
    step_to_callout(&mut session, "reopened", 10_000_000);
    assert_eq!(gate(&step_to_callout(&mut session, "closed", 10_000_000), PAYMENTS).text, "calls pass");
    session.seek(session.time_us() + 2_000_000);
    assert_eq!(scene(&session).callout, None);
}

#[test]
fn the_gateway_counts_the_twenty_calls_of_the_tour() {
    let flaky = shop().set("pattern=three-of-five latency-ms=20..30 open-ms=2000");
    let session = flaky.session_at_ms(6_200);
    save(&session, "flaky");
    assert_eq!(values(&scene(&session), GATEWAY), ["1 of 20", "14", "5"]);
    let session = flaky.set("breaker=off").session_at_ms(6_200);
    save(&session, "flaky-unprotected");
    let unprotected = scene(&session);
    assert_eq!(values(&unprotected, GATEWAY), ["8 of 20", "0", "12"]);
    assert_eq!(outcomes(&unprotected, BUYER), [Ok, Ok, Failed, Failed, Failed, Ok, Ok]);
    assert_eq!([PAYMENTS, SEARCH].map(|service| gate(&unprotected, service).title.as_str()), ["Breaker off"; 2]);
}

#[test]
fn each_variant_has_a_callout_that_the_correct_breaker_never_gets() {
    let late = breaker().seed(20).at_ms(1_000, set_n2(Service::Slow(400))).at_ms(1_100, set_n2(Service::Fails));
    for (variant, scenario, id) in [
        ("late-result-counts", late, "closed-by-late-reply"),
        ("limits-by-successes", shop().at_ms(1_000, set_n2(HANG)), "excess-probes"),
        ("lock-held-during-call", shop(), "lock-queue"),
    ] {
        let mut session = scenario.clone().variant(variant).session_at_ms(0);
        step_to_callout(&mut session, id, 10_000_000);
        save(&session, variant);
        check(&mut scenario.clone().variant(variant).session_at_ms(0), 8_000_000);
        let mut correct = scenario.session_at_ms(0);
        while correct.step() && correct.time_us() < 8_000_000 {
            assert_ne!(callout_id(&correct), id);
        }
    }
}

#[test]
fn a_shared_breaker_opens_both_gates() {
    let mut session = shop().set("failures=1").variant("shared-breaker").at_ms(500, set_n2(HANG)).session_at_ms(2_000);
    save(&session, "shared-breaker");
    let scene = scene(&session);
    assert_eq!(gate(&scene, SEARCH).state, GateState::Open);
    assert!(outcomes(&scene, VISITOR).contains(&Failed));
    assert_eq!(scene.callout.unwrap().text, "Both services share it, so calls to Search are rejected too.");
    check(&mut session, 5_000_000);
}

#[test]
fn a_crash_of_the_gateway_leaves_clients_waiting_and_resets_the_breaker() {
    let outage = shop().at_ms(500, set_n2(HANG)).at_ms(2_000, cmd::crash("n1")).at_ms(4_000, cmd::restart("n1"));
    let mut session = outage.session_at_ms(3_900);
    save(&session, "gateway-down");
    let down = scene(&session);
    assert_eq!(outcomes(&down, BUYER), [Waiting; 7]);
    assert!((1_200..1_500).contains(&wait_ms(&down)), "a wait ends at the ledger's timeout");
    assert!(down.headlines[1].warning && down.callout.is_none());
    session.seek(4_050_000);
    let restarted = scene(&session);
    assert_eq!((gate(&restarted, PAYMENTS).state, &restarted.callout), (GateState::Closed, &None));
    check(&mut outage.session_at_ms(0), 6_000_000);
}

#[test]
fn the_scene_fits_every_window() {
    for scenario in [
        shop(),
        breaker(),
        shop().set("breaker=off"),
        shop().set("pattern=seventy-percent"),
        shop().set("opens-on=failure-rate flaky=random window=100 call-every-ms=20"),
        breaker().set("call-every-ms=10 failures=100 probes=100 open-ms=600000"),
    ] {
        let outage = scenario.at_ms(1_000, set_n2(Service::Slow(2_000))).at_ms(4_000, set_n2(Service::Works));
        check(&mut outage.session_at_ms(0), 8_000_000);
    }
}

#[test]
fn the_switch_changes_the_gate_at_once_and_moves_nothing() {
    let outage = shop()
        .at_ms(500, set_n2(HANG))
        .at_ms(2_000, cmd::set_text("breaker", "off"))
        .at_ms(4_000, cmd::set_text("breaker", "on"));
    let mut session = outage.session_at_ms(1_999);
    assert_eq!(gate(&scene(&session), PAYMENTS).state, GateState::Open);
    for time_us in [2_000_001, 3_900_000] {
        session.seek(time_us);
        let off = scene(&session);
        assert_eq!(
            (gate(&off, PAYMENTS).state, gate(&off, PAYMENTS).title.as_str()),
            (GateState::Closed, "Breaker off")
        );
        assert_eq!(off.callout.unwrap().key.id, "no-breaker");
    }
    save(&session, "switched-off");
    session.seek(4_000_001);
    assert_eq!(gate(&scene(&session), PAYMENTS).text, "opens on a failure");
    check(&mut outage.session_at_ms(0), 6_000_000);
}

#[test]
fn the_gate_shows_the_window_fill_and_the_failure_rate() {
    let flaky = shop().set("opens-on=failure-rate flaky=alternating");
    let mut session = flaky.session_at_ms(1_500);
    assert_eq!(gate(&scene(&session), PAYMENTS).text, "sampling: 6 of 10");
    session.seek(2_300_000);
    assert_eq!(gate(&scene(&session), PAYMENTS).text, "50 % failed");
    let tripped = step_to_callout(&mut session, "opened-by-rate", 10_000_000);
    save(&session, "failure-rate");
    assert_eq!(gate(&tripped, SEARCH).text, "0 % failed");
    assert!(tripped.key_moment && tripped.controls[0].key == "failure-percent");
    check(&mut flaky.session_at_ms(0), 6_000_000);
}

#[test]
fn requests_lost_in_a_crash_do_not_inflate_the_wait_after_recovery() {
    let session = shop().at_ms(1_000, cmd::crash("n1")).at_ms(2_000, cmd::restart("n1")).session_at_ms(6_000);
    assert!((400..440).contains(&wait_ms(&scene(&session))));
}
