//! The scene at the key moments, and its layout.

use lab::prelude::Content;
use session::Session;
use testkit::Scenario;
use testkit::scene::{bug_run, callout_id, callout_title, check, headline_values, key_moment, save, scene, step_until};

use super::*;

/// The delay that slows each shipping call.
const SLOW_MS: u64 = 1_500;

/// The run that the page opens with.
fn watched() -> Scenario<BulkheadLab> {
    Scenario::of_story(&ENTRY)
}

/// Returns the text of the cells in each row of the pools.
fn rows(session: &Session) -> Vec<String> {
    let Content::Strips(strips) = scene(session).board.remove(0).content else { panic!("the board has no strips") };
    strips.rows.iter().map(|row| row.cells.iter().map(|it| it.text.as_str()).collect::<Vec<_>>().join(" ")).collect()
}

#[test]
fn the_opening_is_healthy() {
    let session = watched().session_at_ms(3_000);
    save(&session, "opening");
    assert_eq!(callout_title(&session), "");
    assert_eq!(headline_values(&session), ["0 %", "0 %"]);
}

#[test]
fn slow_shipping_fills_only_its_own_pool() {
    let scenario = watched().at_ms(500, slow_shipping(SLOW_MS));
    let mut session = scenario.session_at_ms(500);
    assert!(step_until(&mut session, 2_200_000, |it| scene(it).key_moment), "ten seconds of playback");
    session.seek(session.time_us() + 50_000);
    save(&session, "key");
    let callout = scene(&session).callout.unwrap();
    assert_eq!(callout.title, "The Shipping pool filled up.");
    assert!(callout.text.ends_with("Payments has its own threads and keeps working."));
    assert_eq!(rows(&session)[2..], ["ship ship ship", "ship ship"]);
    assert_eq!(headline_values(&scenario.session_at_ms(5_000)), ["0 %", "100 %"]);
    check(&mut scenario.session_at_ms(0), 4_000_000);
}

#[test]
fn slow_shipping_starves_payments_in_a_shared_pool() {
    let session = watched().variant("shared-pool").at_ms(680, slow_shipping(SLOW_MS)).session_at_ms(1_930);
    save(&session, "shared");
    assert_eq!(callout_id(&session), "pool-starved");
    assert!(scene(&session).headlines[0].warning);
    assert_eq!(scene(&session).controls[1].label, "Threads per service");
}

#[test]
fn splitting_the_pool_saves_the_payments() {
    let shared = watched().set("separate-pools=off patience-ms=6000").at_ms(500, cmd::request("n3", STALL));
    let scenario = shared.at_ms(4_000, cmd::set(Config::SEPARATE_POOLS, true));

    let mut session = scenario.session_at_ms(3_999);
    assert_eq!(headline_values(&session), ["100 %", "100 %"]);
    session.seek(4_000_000);
    assert_eq!(rows(&session).len(), 2, "the caller has yet to rebuild its pools");

    session.seek(7_000_000);
    assert_eq!(headline_values(&session), ["0 %", "100 %"]);
    assert_eq!(rows(&session)[2], "ship ship ship");
    assert!(session.violation().is_none());
    check(&mut session, 7_500_000);
}

#[test]
fn calls_that_nobody_answers_count_as_bad() {
    let mut session = watched().at_ms(500, cmd::crash("n1")).session_at_ms(4_000);
    assert_eq!(callout_id(&session), "caller-down");
    assert_eq!(headline_values(&session), ["100 %", "100 %"]);
    assert_eq!(rows(&session), [""; 4]);
    check(&mut session, 4_100_000);
}

#[test]
fn the_key_moment_and_the_bug_runs_end_with_their_callouts() {
    assert_eq!(callout_title(&key_moment(&ENTRY)), "The Shipping pool filled up.");
    for (variant, id) in [("shared-pool", "pool-starved"), ("zombie-work", "abandoned-call")] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        session.seek(end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id);
    }
}

#[test]
fn the_smallest_and_largest_settings_fit() {
    for settings in ["workers=1 queue=0", "workers=100 queue=1000 call-every-ms=5", "scenario=priorities"] {
        check(&mut bulkhead().set(settings).at_ms(0, slow_shipping(SLOW_MS)).session_at_ms(0), 1_000_000);
    }
}
