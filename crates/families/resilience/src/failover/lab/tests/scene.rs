//! The scene at its key moments.

use lab::cmd;
use lab::prelude::CellState;
use session::Session;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, save, scene, values,
};

use super::{ENTRY, FailoverLab, failover, set_n2};
use crate::services::Service;

fn watched() -> Scenario<FailoverLab> {
    Scenario::of_story(&ENTRY)
}

/// Returns the numbers of a region's writes that are in this state.
fn cells(session: &Session, region: usize, state: CellState) -> Vec<String> {
    let cells = scene(session).shelves.remove(region).cells;
    cells.into_iter().filter(|cell| cell.state == state).map(|cell| cell.text).collect()
}

#[test]
fn the_lab_opens_with_unreplicated_writes() {
    let session = watched().session_at_opening();
    save(&session, "opening");
    let at_risk = cells(&session, 0, CellState::AtRisk).len();
    assert!(at_risk >= 2, "{at_risk}");
    assert_eq!(headline_values(&session), [at_risk.to_string(), "0 ms".into()]);
    assert!(scene(&session).shelves[1..].iter().all(|shelf| shelf.gap.is_some()));
}

#[test]
fn the_writes_at_risk_in_a_crash_are_the_ones_that_the_failover_loses() {
    let mut session = key_moment(&ENTRY);
    save(&session, "key");
    let lost = cells(&session, 0, CellState::Lost);
    assert_eq!(session.metrics()["lost-writes"], lost.len());
    assert_eq!(callout_title(&session), format!("{} acknowledged writes are lost.", lost.len()));
    assert_eq!(values(&card(&session, "n2")), ["old primary"]);
    session.seek(2_500_000);
    save(&session, "crashed");
    assert_eq!(callout_title(&session), "US East is down.");
    assert_eq!(cells(&session, 0, CellState::AtRisk), lost);
    assert!(scene(&session).headlines[1].warning, "waiting writes count before they time out");
}

#[test]
fn a_crash_at_any_moment_loses_writes_within_ten_seconds_of_playback() {
    for time_ms in (1_300..6_000).step_by(130) {
        let run = watched().at_ms(time_ms, cmd::crash("n2")).run_until_ms(time_ms + 1_400);
        assert!(run.metric("lost-writes") > 0, "{time_ms} ms");
    }
}

#[test]
fn the_old_primary_discards_its_writes_and_takes_over_again() {
    let mut session = watched().at_ms(1_900, cmd::crash("n2")).at_ms(4_000, cmd::restart("n2")).session_at_ms(3_900);
    let down_ms = session.metrics()["down-ms"].as_u64().unwrap();
    assert_eq!(headline_values(&session)[1], format!("{}.{} s", down_ms / 1_000, down_ms / 100 % 10));
    let mut titles = Vec::new();
    for time_ms in (4_000..7_500).step_by(50) {
        session.seek(time_ms * 1_000);
        titles.push(callout_title(&session));
    }
    titles.dedup();
    assert_eq!(
        titles[1..],
        ["US East discarded its extra writes.", "A failback is under way.", "The failback lost nothing."]
    );
    assert!(cells(&session, 0, CellState::Lost).is_empty());
}

#[test]
fn a_partition_leaves_two_histories_under_the_same_numbers() {
    let others = ["n1", "n3", "n4", "c1", "c2", "c3"];
    let session = watched().at_ms(1_900, cmd::partition(&[&["n2"], &others])).session_at_ms(4_200);
    save(&session, "diverged");
    assert_eq!(session.metrics()["lost-writes"], cells(&session, 0, CellState::Lost).len());
    let shelves = scene(&session).shelves;
    let (old, new) =
        shelves[0].cells.iter().zip(&shelves[1].cells).find(|(old, _)| old.state == CellState::Lost).unwrap();
    assert!(old.text == new.text && old.hue != new.hue, "{old:?} and {new:?}");
    assert_eq!(["n2", "n3"].map(|node| card(&session, node).token.unwrap().valid), [false, true]);
}

#[test]
fn a_pause_of_the_primary_is_explained_with_an_added_client() {
    let paused = watched().at_ms(500, cmd::add_node("n5")).at_ms(1_900, cmd::pause("n2"));
    let mut session = paused.session_at_ms(1_000);
    check(&mut session, 2_400_000);
    assert_eq!(callout_title(&session), "US East is paused.");
}

#[test]
fn a_gray_failure_shows_downtime_without_a_bad_check() {
    let session = watched().set("deep-checks=off").at_ms(1_300, set_n2(Service::Fails)).session_at_ms(3_500);
    save(&session, "gray");
    assert_eq!(callout_id(&session), "gray-failure");
    assert_eq!(values(&card(&session, "n1")), ["US East", "0/3"]);
    assert!(scene(&session).headlines[1].warning);
}

#[test]
fn each_bug_is_explained() {
    for (variant, id) in [("flapping", "hasty-failover"), ("primary-eats-deadline", "reads-starved")] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id);
    }
}

#[test]
fn the_layout_holds_through_a_failover_and_a_failback() {
    let outage = |it: Scenario<FailoverLab>| it.at_ms(1_900, cmd::crash("n2")).at_ms(4_000, cmd::restart("n2"));
    check(&mut outage(watched()).session_at_ms(0), 8_000_000);
    check(&mut outage(failover()).session_at_ms(0), 9_000_000);
}

#[test]
fn the_layout_holds_with_extreme_settings_and_faults() {
    let largest = watched().set("failures=1000 call-every-ms=10 lag-ms=5000");
    check(&mut largest.at_ms(500, cmd::crash("n2")).at_ms(1_500, cmd::crash("n1")).session_at_ms(0), 2_000_000);
    let smallest = watched().set("failures=1 successes=1 call-every-ms=60000 lag-ms=0");
    check(&mut smallest.at_ms(500, cmd::remove_node("n2")).session_at_ms(0), 2_000_000);
}

#[test]
fn a_restart_by_hand_ends_the_offer_to_repair() {
    let crashed = Scenario::<FailoverLab>::of_story(&ENTRY).at_ms(3_000, cmd::crash("n2"));
    assert_eq!(crashed.session_at_ms(8_000).goal().actions.len(), 1);
    assert!(crashed.at_ms(8_000, cmd::restart("n2")).session_at_ms(8_010).goal().actions.is_empty());
}
