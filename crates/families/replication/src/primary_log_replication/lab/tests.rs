//! Majority commit, and the scene at its key moments.

use lab::cmd;
use lab::prelude::CellState;
use session::Session;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, check, headline_values, key_moment, message_labels, save, scene, step_to_callout, step_until,
};

use super::super::ENTRY;
use crate::single_leader::lab::ReplicationLab;

fn majority() -> Scenario<ReplicationLab> {
    Scenario::new(&ENTRY)
}

#[test]
fn two_of_five_may_be_down_and_a_third_one_stops_it() {
    let posts = |crashed: usize| {
        let crashes = ["n5", "n4", "n3"].into_iter().take(crashed).map(|node| cmd::crash(node).at_ms(2_000));
        let mut run = majority().commands(crashes).run_until_ms(2_100);
        let before = run.metric("acknowledged");
        run.run_until_ms(8_000).metric("acknowledged") - before
    };
    assert!(posts(2) > 20);
    assert_eq!(posts(3), 0);
}

#[test]
fn whoever_lacks_what_the_log_has_forgotten_gets_a_snapshot() {
    let copied = |back_ms: u64| {
        let scenario = majority().at_ms(1_000, cmd::crash("n5")).at_ms(back_ms, cmd::restart("n5"));
        let mut session = scenario.session_at_ms(back_ms);
        let mut copied = false;
        while session.time_us() < (back_ms + 500) * 1_000 {
            session.step();
            copied |= session.state().in_flight.iter().any(|message| message.kind == "copy");
        }
        let ends = |node: usize| session.state().nodes[node].detail["ends"].as_u64().unwrap();
        assert!(ends(4) + 3 >= ends(0), "{} {}", ends(4), ends(0));
        copied
    };
    assert!(!copied(1_300) && copied(6_000));
}

#[test]
fn what_is_committed_when_appended_goes_with_the_primary() {
    let cuts = ["n2", "n3", "n4", "n5"].map(|other| cmd::cut("n1", other).at_ms(1_000));
    let scenario = majority().commands(cuts).at_ms(1_500, cmd::crash("n1"));
    for (variant, violated) in [("correct", false), ("commits-on-append", true)] {
        let run = scenario.clone().variant(variant).run_until_ms(4_000);
        assert_eq!(run.metric("lost-after-failover") > 0, violated, "{variant}");
        assert_eq!(run.violated().contains(&"durability"), violated, "{variant}");
    }
}

#[test]
fn scripts() {
    testkit::check_folder(&testkit::OfLab::<ReplicationLab>::new(&ENTRY), "src/primary_log_replication/scripts");
}

fn watched() -> Scenario<ReplicationLab> {
    Scenario::of_story(&ENTRY).set("keep-entries=12")
}

/// The number of a server's entries that are in this state.
fn count_cells(session: &Session, server: usize, state: CellState) -> usize {
    scene(session).shelves[server].cells.iter().filter(|cell| cell.state == state).count()
}

fn commit_line(session: &Session) -> u64 {
    scene(session).shelves[0].cursors[0].before
}

#[test]
fn the_commit_line_moves_without_two_replicas() {
    let mut session = watched().commands(["n4", "n5"].map(|node| cmd::crash(node).at_ms(1_001))).session_at_ms(1_000);
    save(&session, "opening");
    assert_eq!(callout_id(&session), "commit-rule");
    let before = commit_line(&session);
    assert!(step_until(&mut session, 1_700_000, |it| message_labels(it)
        .iter()
        .any(|label| label.starts_with("has #"))));
    check(&mut session, 1_700_000);
    assert!(commit_line(&session) > before);
    assert_eq!(callout_id(&session), "majority-suffices");
    assert!(scene(&session).shelves[4].gap.is_some());
}

#[test]
fn the_commit_line_stops_without_a_majority() {
    let mut session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_id(&session), "no-majority");
    assert_eq!(scene(&session).cards[0].status.as_ref().unwrap().text, "Reaches 2, needs 3");
    let before = commit_line(&session);
    check(&mut session, 3_200_000);
    assert_eq!((commit_line(&session), count_cells(&session, 0, CellState::Pending)), (before, 2));
    assert_eq!(headline_values(&session)[0], "2");
    assert!(scene(&session).headlines.iter().all(|headline| headline.warning));
}

#[test]
fn a_compacted_log_has_no_blanks() {
    let snapshot_cells = |scenario: Scenario<ReplicationLab>| {
        let shelf = scene(&scenario.session_at_ms(5_000)).shelves.remove(0);
        assert_eq!(shelf.cells.len(), 12);
        shelf.cells.iter().filter(|cell| cell.text == "snap").count()
    };
    assert_eq!(snapshot_cells(watched()), 0);
    assert!(snapshot_cells(watched().set("keep-entries=2")) >= 8);
}

#[test]
fn a_snapshot_is_explained() {
    let mut session = watched().at_ms(500, cmd::crash("n5")).at_ms(3_500, cmd::restart("n5")).session_at_ms(3_500);
    step_to_callout(&mut session, "snapshot-installed", 3_900_000);
}

#[test]
fn uncommitted_entries_fall_off_a_replaced_primary() {
    let cuts = ["n2", "n3", "n4", "n5", "m1"].map(|other| cmd::cut("n1", other).at_ms(1_000));
    let mut session = watched().commands(cuts).at_ms(2_400, cmd::heal_all()).session_at_ms(2_300);
    save(&session, "replaced");
    assert_eq!(callout_id(&session), "missed-failover");
    assert!(count_cells(&session, 0, CellState::Lost) > 0);
    step_to_callout(&mut session, "truncated", 2_900_000);
    check(&mut session, 2_900_000);
    assert_eq!(count_cells(&session, 0, CellState::Lost), 0);
    assert_eq!(session.metrics()["lost-after-failover"], 0);
}

#[test]
fn the_bug_shows_the_posts_that_it_loses() {
    let (mut session, end_us) = bug_run(&ENTRY, "commits-on-append");
    check(&mut session, end_us);
    session.seek(end_us + 100_000);
    save(&session, "bug");
    assert_eq!(callout_id(&session), "posts-lost");
    assert!(scene(&session).cards.iter().flat_map(|card| &card.status).any(|status| status.text.ends_with(" lost")));
    assert_eq!(session.metrics()["lost-after-failover"], count_cells(&session, 0, CellState::Lost));
}

#[test]
fn the_layout_holds_for_every_cluster() {
    for (name, settings) in [("smallest", "replicas=2 keep-entries=1"), ("largest", "replicas=6 keep-entries=100")] {
        let mut session = watched().set(settings).at_ms(1_200, cmd::crash("n1")).session_at_ms(1_000);
        check(&mut session, 2_400_000);
        save(&session, name);
    }
}

#[test]
fn a_primary_that_reaches_the_monitor_but_no_replica_blocks_writes_until_the_cut_heals() {
    let mut run = majority().at_ms(2_003, cmd::partition(&[&["n1"], &["n2", "n3", "n4", "n5"]])).run_until_ms(2_500);
    let before = run.metric("acknowledged");
    assert_eq!(run.run_until_ms(8_000).metric("acknowledged"), before);
    assert!(run.suspended().contains(&"availability"));
    assert!(run.apply(cmd::heal_all()).run_until_ms(12_000).assert_no_violation().metric("acknowledged") > before);
}

#[test]
fn the_wires_fan_in_to_the_primary_and_out_to_the_replicas() {
    let scene = scene(&majority().session_at_ms(1_000));
    assert_eq!(scene.cards.iter().filter(|card| card.tier == 1).count(), 1);
    assert_eq!(scene.wires.len(), 7);
    assert!(scene.wires.iter().all(|wire| scene.cards[wire.from].tier + 1 == scene.cards[wire.to].tier));
}
