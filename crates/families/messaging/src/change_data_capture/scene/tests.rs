//! Tests of what the stage shows at the key moments, and of its layout.

use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, check, headline_values, key_moment, message_labels, save, scene,
};

use super::*;
use crate::change_data_capture::{ENTRY, Op};

fn watched() -> Scenario<CaptureLab> {
    Scenario::of_story(&ENTRY)
}

#[test]
fn polling_leaves_a_deleted_row_and_lacks_a_late_one() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_title(&session), "Row a is deleted, but the copy keeps it.");
    let rows = scene(&session).spoken().into_iter().find(|it| it.starts_with("Rows:")).unwrap();
    assert!(rows.ends_with("no f (at risk)"), "{rows}");
    let late = watched().at_ms(7_900, cmd::request("n1", Op::CommitLate)).session_at_ms(8_000);
    assert_eq!(callout_title(&late), "Row f committed behind the cursor.");
}

#[test]
fn the_log_and_triggers_carry_a_delete() {
    for capture in ["log", "trigger"] {
        let scenario = watched().set(&format!("capture={capture} write-every-ms=0"));
        let scenario = scenario.at_ms(3_000, cmd::request("n1", Op::Delete));
        assert_eq!(message_labels(&scenario.session_at_ms(3_150)), ["delete a"]);
        let session = scenario.session_at_ms(3_800);
        save(&session, capture);
        assert_eq!(callout_title(&session), "The copy deleted row a too.");
        assert_eq!(headline_values(&session), ["0", "0"]);
    }
}

#[test]
fn the_layout_has_no_faults() {
    check(&mut watched().at_ms(3_000, cmd::request("n1", Op::Delete)).session_at_ms(0), 12_000_000);
    for settings in ["capture=log rows=1000 write-every-ms=50", "capture=trigger rows=1", "scenario=script"] {
        check(&mut watched().set(settings).at_ms(14_000, cmd::crash("n2")).session_at_ms(0), 16_000_000);
    }
}

#[test]
fn each_bug_is_explained() {
    for (variant, id) in [
        ("poll-by-timestamp", "change-skipped"),
        ("no-order-by", "cursor-jumped"),
        ("starts-at-newest", "row-never-copied"),
        ("offset-before-apply", "change-lost"),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id, "{variant}");
    }
}

#[test]
fn the_copy_is_reported_to_catch_up_after_a_restart_or_a_heal() {
    for (fault, repair) in [(cmd::crash("n2"), cmd::restart("n2")), (cmd::cut("n1", "n2"), cmd::heal_all())] {
        let mut session = watched().set("capture=log").at_ms(3_000, fault).at_ms(8_000, repair).session_at_ms(7_900);
        assert_ne!(callout_id(&session), "caught-up");

        testkit::scene::step_to_callout(&mut session, "caught-up", 14_000_000);
        assert_eq!(headline_values(&session)[0], "0");
    }
}
