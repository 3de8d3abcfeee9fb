//! Tests of whole runs.

use lab::prelude::*;
use testkit::Scenario;

use super::super::Op;
use super::super::oracle::{ADDS_UP, CONSISTENT_CUT, TERMINATION};
use super::{ENTRY, SnapshotLab};

fn quiet() -> Scenario<SnapshotLab> {
    Scenario::new(&ENTRY).set("transfer-every-ms=0 latency-ms=40")
}

fn with_money_in_flight() -> Scenario<SnapshotLab> {
    quiet().at_ms(10, cmd::request("n2", Op::Transfer(NodeId(0), 20))).at_ms(10, cmd::request("n1", Op::Snapshot))
}

#[test]
fn a_snapshot_takes_one_marker_per_channel_and_adds_up_even_with_two_initiators() {
    for nodes in 2..=8 {
        for second in ["n1", "n2"] {
            let scenario =
                Scenario::<SnapshotLab>::new(&ENTRY).seed(nodes).set(&format!("nodes={nodes} transfer-every-ms=30"));
            let run = scenario
                .at_ms(200, cmd::request("n1", Op::Snapshot))
                .at_ms(201, cmd::request(second, Op::Snapshot))
                .run_until_ms(500);
            run.assert_no_violation();
            assert_eq!(
                run.metrics(["snapshots", "markers", "total", "recorded-total"]),
                [1, nodes * (nodes - 1), 100 * nodes, 100 * nodes]
            );
        }
    }
}

#[test]
fn money_in_flight_is_missing_without_channel_state() {
    let sum = |variant| {
        session::diagram_sheet::on_stage(
            &with_money_in_flight().variant(variant).session_at_ms(200),
            (900.0, 400.0),
            None,
        )
        .description()
        .to_owned()
    };
    assert!(
        sum("correct").ends_with("Snapshot: consistent. Alice $100, Bob $80, Carol $100, In flight $20, Total $300.")
    );
    assert!(sum("no-channel-state").contains("$20 is missing"));
    assert_eq!(with_money_in_flight().variant("no-channel-state").run_until_ms(200).violated(), [ADDS_UP.id]);
}

#[test]
fn recording_by_wall_clock_fails_only_with_skew() {
    let scenario = quiet()
        .variant("wall-clock")
        .at_ms(10, cmd::request("n1", Op::Snapshot))
        .at_ms(220, cmd::request("n1", Op::Transfer(NodeId(1), 20)));
    assert_eq!(scenario.run_until_ms(500).assert_no_violation().metric("recorded-total"), 300);
    let skewed = scenario.at_ms(0, cmd::clock("n2", -90_000, 0));
    let run = skewed.run_until_ms(500);
    assert_eq!((run.violated(), run.metric("recorded-total")), (vec![CONSISTENT_CUT.id, ADDS_UP.id], 320));
    assert_eq!(skewed.at_ms(1, cmd::crash("n3")).run_until_ms(500).violated(), [CONSISTENT_CUT.id]);
}

#[test]
fn a_crash_only_delays_a_snapshot() {
    let mut run =
        with_money_in_flight().at_ms(20, cmd::crash("n1")).at_ms(5_000, cmd::restart("n1")).run_until_ms(4_000);
    assert!(run.suspension(&TERMINATION).is_some());
    assert_eq!(run.run_until_ms(6_000).assert_no_violation().metrics(["markers", "recorded-total"]), [6, 300]);
}

#[test]
fn violates_termination_if_a_lost_marker_is_not_sent_again() {
    let _proof = testkit::must_violate("termination");
    let scenario =
        quiet().at_ms(10, cmd::request("n1", Op::Snapshot)).at_ms(20, cmd::cut("n1", "n2")).at_ms(30, cmd::heal_all());
    scenario.run_until_ms(4_000).assert_no_violation();
    assert_eq!(
        scenario.adjust(|setup| setup.config.retry_us = 60_000_000).run_until_ms(4_000).violated(),
        [TERMINATION.id]
    );
}

#[test]
fn the_diagram_opens_with_few_words_and_the_network_view_fits() {
    let mut session = Scenario::<SnapshotLab>::opening(&ENTRY).session_at_ms(super::EXAMPLE_END_US / 1_000);
    let sheet = session::diagram_sheet::on_stage(&session, (1_366.0, 409.0), None);
    assert!(sheet.texts().flat_map(|(text, _)| text.split_whitespace()).count() <= 60);
    testkit::scene::check(&mut session, 400_000);
}

#[test]
fn a_repaired_disk_gets_time_to_catch_up() {
    let slow =
        Command::<Op>::Disk { node: NodeId(1), mode: sim::DiskMode::Normal, sync_us: Some((5_000_000, 5_000_000)) };
    let run =
        with_money_in_flight().at_ms(20, slow).at_ms(60, cmd::disk("n2", sim::DiskMode::Normal)).run_until_ms(12_000);
    assert_eq!(run.assert_no_violation().metric("snapshots"), 1);
}

#[test]
fn a_blocked_snapshot_names_its_obstacle_and_is_announced_once_it_finishes() {
    for (fault, repair, title) in [
        (cmd::crash("n2"), cmd::restart("n2"), "The snapshot waits for Bob."),
        (cmd::cut("n1", "n2").one_way(), cmd::heal_all(), "The snapshot waits for a marker."),
    ] {
        let scenario = quiet().at_ms(0, fault).at_ms(10, cmd::request("n1", Op::Snapshot)).at_ms(500, repair);
        let mut session = scenario.session_at_ms(400);
        assert_eq!(testkit::scene::callout_title(&session), title);
        testkit::scene::step_to_callout(&mut session, "nothing-in-flight", 3_000_000);
    }
}
