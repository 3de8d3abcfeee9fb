//! The scene at the key moments of each variant.

use lab::cmd;
use lab::prelude::{Content, Lanes};
use session::Session;
use testkit::Scenario;
use testkit::scene::{
    act_on_board, callout_id, callout_title, check, headline_values, key_moment, save, scene, step_to_callout,
};

use super::{BackupLab, ENTRY, drop_table, restore};
use crate::backup_restore::scene::board::{DROP, RESTORE, RESTORE_POINT};

/// Returns the run that the page opens with.
fn opening() -> Scenario<BackupLab> {
    Scenario::opening(&ENTRY)
}

fn lanes(session: &Session) -> Lanes {
    let Content::Lanes(lanes) = scene(session).board.remove(0).content else { panic!("the board has no lanes") };
    lanes
}

/// Returns the texts in a lane.
fn texts(session: &Session, lane: usize) -> Vec<String> {
    lanes(session).lanes.remove(lane).spans.into_iter().map(|span| span.text).filter(|text| !text.is_empty()).collect()
}

#[test]
fn the_key_moment_ends_with_the_replica_dropping_the_table() {
    let mut session = key_moment(&ENTRY);
    save(&session, "key");
    for time_us in [14_200_000, 14_600_000] {
        session.seek(time_us);
        assert_eq!(callout_id(&session), "drop-replicated");
    }
}

#[test]
fn the_replica_follows_a_drop_at_once_whenever_it_comes() {
    for press_ms in [0, 5_100, 6_500, 9_990] {
        let mut session = opening().session_at_ms(press_ms);
        act_on_board(&mut session, DROP, 0);
        session.seek(press_ms * 1_000 + 100_000);
        save(&session, "drop-in-flight");
        step_to_callout(&mut session, "drop-replicated", (press_ms + 2_100) * 1_000);
        assert!(scene(&session).key_moment);
    }
}

#[test]
fn a_restore_loses_the_writes_that_were_marked_at_risk() {
    let mut session = opening().session_at_ms(6_600);
    save(&session, "opening");
    assert_eq!((callout_title(&session), lanes(&session).marker), (String::new(), None));
    session.seek(8_100_000);
    act_on_board(&mut session, DROP, 0);
    session.seek(60_000_000);
    assert_eq!(texts(&session, 0), ["to restore", "12 at risk", "no table"]);
    assert_eq!(headline_values(&session), ["32", "12"]);
    act_on_board(&mut session, RESTORE, 0);
    let limit_us = session.time_us() + 2_000_000;
    step_to_callout(&mut session, "restored-with-loss", limit_us);
    assert_eq!(callout_title(&session), "Restored, but 12 writes lost.");
    session.seek(63_000_000);
    save(&session, "restored");
    assert_eq!(texts(&session, 0)[..2], ["12 lost", "no table"]);
}

#[test]
fn a_restore_from_the_replica_puts_every_write_at_risk() {
    let session = opening().set("restore-from=replica").at_ms(6_100, drop_table()).session_at_ms(7_000);
    assert_eq!(texts(&session, 0), ["24 at risk", "no table"]);
    assert_eq!(lanes(&session).marker.unwrap().drag, None);
}

#[test]
fn dragging_the_restore_point_chooses_a_point_in_time() {
    let mut session = opening().at_ms(13_100, drop_table()).session_at_ms(14_000);
    let marker = lanes(&session).marker.unwrap();
    let drag = marker.drag.unwrap();
    assert_eq!((marker.at, drag.min, drag.max), (10_000_000, 5_000_000, 13_000_000));
    act_on_board(&mut session, RESTORE_POINT, 8_040_000);
    session.seek(14_100_000);
    save(&session, "dragged");
    assert_eq!((lanes(&session).marker.unwrap().at, texts(&session, 0).remove(1)), (8_000_000, "20 at risk".into()));
    act_on_board(&mut session, RESTORE, 0);
    let limit_us = session.time_us() + 2_000_000;
    step_to_callout(&mut session, "restored-with-loss", limit_us);
    assert_eq!(callout_title(&session), "Restored, but 20 writes lost.");
}

#[test]
fn each_bug_has_a_callout_that_the_correct_variant_does_not_get() {
    let scenario = opening().at_ms(12_100, drop_table()).at_ms(12_500, restore());
    for (variant, id) in [
        ("correct", "restored"),
        ("replica-as-backup", "replica-empty"),
        ("never-tested", "backups-unreadable"),
        ("inconsistent-copy", "inconsistent-restore"),
    ] {
        let source = if variant == "inconsistent-copy" { "restore-from=backup" } else { "restore-from=log" };
        let mut session = scenario.clone().set(source).variant(variant).session_at_ms(13_500);
        save(&session, variant);
        assert_eq!(callout_id(&session), id, "{variant}");
        session.seek(11_000_000);
        check(&mut session, 14_000_000);
    }
}

#[test]
fn a_restore_reveals_the_corrupt_backups_and_falls_back() {
    let settings = "archive-log=off corrupt-percent=0 backup-every-ms=2000 latency-ms=100..100";
    let breaking =
        opening().variant("never-tested").set(settings).at_ms(2_700, cmd::set_text("corrupt-percent", "100"));
    let mut session = breaking.at_ms(8_600, drop_table()).at_ms(9_100, restore()).session_at_ms(9_000);
    assert_eq!(texts(&session, 2), ["?", "untested", "untested"]);
    save(&session, "untested");
    session.seek(9_350_000);
    save(&session, "fallback");
    assert_eq!(texts(&session, 2)[1..], ["corrupt"; 3]);
    assert!(scene(&session).callout.unwrap().text.contains("fell back"));
}

#[test]
fn trouble_is_explained() {
    let mut failing = opening().set("corrupt-percent=100").session_at_ms(5_000);
    step_to_callout(&mut failing, "test-restore-failed", 7_000_000);
    save(&failing, "test-failed");
    let cut_off = opening().at_ms(900, cmd::crash("n3")).at_ms(1_000, drop_table()).at_ms(1_000, restore());
    step_to_callout(&mut cut_off.session_at_ms(900), "source-unreachable", 2_900_000);
    step_to_callout(&mut opening().at_ms(900, cmd::crash("n1")).session_at_ms(800), "primary-down", 2_800_000);
}

#[test]
fn the_scene_fits_the_smallest_and_largest_settings() {
    for (name, settings) in [
        ("smallest", "write-every-ms=0 backup-every-ms=0 archive-log=off"),
        ("fastest", "write-every-ms=10 backup-every-ms=100 latency-ms=0..0"),
        ("largest", "write-every-ms=60000 backup-every-ms=600000 latency-ms=10000..10000"),
    ] {
        let mut session = opening().set(settings).at_ms(1_550, drop_table()).at_ms(2_000, restore()).session_at_ms(0);
        check(&mut session, 2_500_000);
        save(&session, name);
    }
}
