//! Checks the scene at the key moments of whole runs.

use session::Session;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, headline_values, key_moment, problems, save, scene, step_to_callout,
    step_until,
};

use super::*;
use crate::service_discovery::{ENTRY, Op};

/// Instances take turns to crash by themselves.
fn crashing() -> Scenario<DiscoveryLab> {
    stable().set("crash-every-ms=12000")
}

fn stable() -> Scenario<DiscoveryLab> {
    Scenario::of_story(&ENTRY)
}

fn rows(session: &Session) -> Vec<BarRow> {
    let Content::Ranges(ranges) = scene(session).board.remove(0).content else { panic!("the list comes first") };
    ranges.rows
}

fn results(session: &Session) -> Vec<String> {
    rows(session).into_iter().map(|row| row.result.unwrap().1).collect()
}

#[track_caller]
fn assert_drawable(session: &mut Session, until_us: u64, moments: u64) {
    assert_eq!(problems(session, until_us, moments), [""; 0]);
}

#[test]
fn the_key_moment_ends_with_failed_calls_to_a_listed_instance() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_title(&session), "Instance A is dead: calls to it time out.");
    assert_eq!(results(&session), ["dead, but listed", "alive", "alive", "alive"]);
    assert_eq!(card(&session, "c1").rows[0].value, "A B C D");
    assert_eq!(card(&session, "c1").rows[0].mark, Mark::Wrong);
    assert!(card(&session, "c1").outcomes.unwrap().contains(&CallOutcome::Failed));
    assert!(scene(&session).headlines.iter().all(|headline| headline.warning));
}

#[test]
fn the_bar_of_a_dead_instance_drains_until_its_entry_is_removed() {
    let mut session = crashing().session_at_ms(1_100);
    save(&session, "opening");
    assert_eq!(callout_title(&session), "");
    session.seek(2_000_000);
    assert_eq!(callout_title(&session), "Instance A is dead, but still listed.");
    let width = |session: &Session| rows(session)[0].bars[0].high.1;
    let before = width(&session);
    session.seek(3_000_000);
    assert_eq!(before - width(&session), 200, "one second of five");
    assert!(step_until(&mut session, 5_000_000, |session| scene(session).key_moment));
    session.seek(7_400_000);
    save(&session, "expired");
    assert_eq!(rows(&session)[0].bars[0].text, "Expired, until the next sweep");
    session.seek(7_600_000);
    assert_eq!(callout_title(&session), "Instance A expired and was removed.");
    assert_eq!(headline_values(&session)[1], "1", "a client still has the old list");
    session.seek(8_300_000);
    assert_eq!((rows(&session)[0].bars.len(), headline_values(&session)[1].as_str()), (0, "0"));
    assert_drawable(&mut crashing().session_at_ms(0), 15_000_000, 20);
}

#[test]
fn all_instances_stay_alive_until_the_reader_crashes_one() {
    let mut session = stable().session_at_ms(20_000);
    assert_eq!(results(&session), ["alive"; 4]);
    session.execute_all(&session.goal().actions[0].1).unwrap();
    session.seek(22_000_000);
    assert_eq!(results(&session), ["dead, but listed", "alive", "alive", "alive"]);
}

#[test]
fn no_client_is_stuck_once_the_guide_says_that_the_instance_was_dropped() {
    for press_ms in (1_500..3_500).step_by(170) {
        let mut session = session::Run::of_opening(&ENTRY).unwrap().into_plain().unwrap().open().unwrap();
        session.seek(press_ms * 1_000);
        assert!(card(&session, "c1").rows[0].value.starts_with('A'), "{press_ms}");
        session.execute_all(&session.goal().actions[0].1).unwrap();
        assert!(step_until(&mut session, 8_000_000, |it| it.goal().done.len() == 2));

        let until_us = session.time_us() + 2_000_000;
        let has_stuck_client = |it: &Session| ["c1", "c2"].iter().any(|client| card(it, client).status.is_some());
        assert!(!step_until(&mut session, until_us, has_stuck_client), "{press_ms}");
        assert_eq!(card(&session, "c1").rows[0].value, "B C D");
    }
}

#[test]
fn a_graceful_shutdown_fails_no_call() {
    let mut session = stable().at_ms(7_000, cmd::request("n5", Op::Stop)).session_at_ms(7_500);
    assert_eq!(callout_title(&session), "Instance D deregistered.");
    assert_eq!(card(&session, "n5").status.unwrap().text, "Draining");
    assert_drawable(&mut session, 10_000_000, 4);
    assert_eq!(headline_values(&session), ["0 %", "0"]);
}

#[test]
fn a_partition_removes_a_live_instance() {
    let mut session = stable().at_ms(2_000, cmd::cut("n1", "n3")).session_at_ms(10_500);
    assert_eq!(callout_title(&session), "Instance B is alive, but was removed.");
    assert_drawable(&mut session, 11_000_000, 1);
}

#[test]
fn a_cached_list_outlives_the_entry() {
    let mut session = crashing().set("cache-ms=20000").session_at_ms(8_500);
    step_to_callout(&mut session, "stale-cache", 11_400_000);
    assert_eq!(callout_title(&session), "Instance A is unlisted, yet calls failed.");
}

#[test]
fn a_crash_empties_the_registry() {
    let restart = stable().at_ms(3_000, cmd::crash("n1")).at_ms(4_000, cmd::restart("n1"));
    let mut session = restart.session_at_ms(3_500);
    assert_eq!(callout_id(&session), "registry-down");
    assert_eq!(results(&session), ["unlisted"; 4]);
    assert_drawable(&mut session, 4_500_000, 3);
    assert_eq!(callout_id(&session), "registry-restarted");
}

#[test]
fn a_paused_registry_explains_why_all_bars_run_out() {
    let mut session = stable().at_ms(3_000, cmd::pause("n1")).session_at_ms(9_000);
    assert!(rows(&session).iter().all(|row| row.bars[0].text == "Expired, until the next sweep"));
    assert_eq!(callout_id(&session), "registry-paused");
    assert_drawable(&mut session, 9_500_000, 1);
}

#[test]
fn a_client_that_never_got_a_list_has_no_instance_to_call() {
    let session = stable().at_ms(0, cmd::cut("n1", "c1")).session_at_ms(2_000);
    assert_eq!(callout_id(&session), "empty-list");
}

#[test]
fn a_hundred_instances_fit_all_but_the_smallest_window() {
    let mut session = crashing().set("instances=100").session_at_ms(3_000);
    save(&session, "instances-100");
    assert_eq!(results(&session), ["dead, but listed"]);
    let found = problems(&mut session, 4_000_000, 1);
    assert!(found.iter().all(|it| it.starts_with("there is no room") && it.ends_with("390 × 480")), "{found:?}");
}

#[test]
fn each_bug_has_its_callout() {
    for (variant, title) in [
        ("never-expires", "Instance A is dead and never removed."),
        ("duplicate-registration", "Instance B has duplicate entries."),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        assert_drawable(&mut session, end_us, 5);
        save(&session, variant);
        assert_eq!(callout_title(&session), title);
    }
}

#[test]
fn small_and_large_clusters_fit() {
    for instances in [1, 8, 40] {
        let mut session = crashing().set(&format!("instances={instances}")).session_at_ms(3_000);
        save(&session, &format!("instances-{instances}"));
        assert_drawable(&mut session, 4_000_000, 1);
    }
}
