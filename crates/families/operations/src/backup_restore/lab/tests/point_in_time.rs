//! Point-in-time recovery: its reach, abandoned histories, and live copies.

use lab::cmd;
use testkit::Scenario;
use testkit::scene::{callout_id, callout_title, check, scene};

use super::{BackupLab, drop_table, incident, restore, rewind, scenario};
use crate::backup_restore::Note;
use crate::backup_restore::oracle::RECOVERY_POINT;

/// Drops a table of 120 orders, with backups of 50 and 100, and restores an earlier point at 13 s.
fn rewound(writes: u64) -> Scenario<BackupLab> {
    scenario("").at_ms(12_050, drop_table()).at_ms(12_500, rewind(writes)).at_ms(13_000, restore())
}

#[test]
fn a_point_before_the_oldest_backup_is_refused() {
    let mut run = rewound(100).run_until_ms(13_080);
    assert_eq!(run.detail("n1")["dropped"], true);
    run.apply(rewind(70)).apply(restore()).run_until_ms(13_160);
    assert_eq!(run.assert_no_violation().metrics(["restores", "writes-lost"]), [1, 70]);
    let mut session = rewound(100).session_at_ms(12_400);
    check(&mut session, 13_200_000);
    assert_eq!(callout_id(&session), "point-too-early");
}

#[test]
fn a_point_before_the_first_write_is_refused() {
    assert_eq!(rewound(121).run_until_ms(13_080).assert_no_violation().metrics(["restores", "writes-lost"]), [1, 0]);
}

#[test]
fn a_backup_of_an_abandoned_history_is_never_restored() {
    // Unless backups are off, the first restore is followed by a new one.
    for (interval_ms, orders) in [("5000", 60), ("0", 50)] {
        let again = rewound(60)
            .at_ms(12_600, cmd::set_text("backup-every-ms", interval_ms))
            .at_ms(14_600, drop_table())
            .at_ms(14_700, cmd::set_text("restore-from", "backup"))
            .at_ms(14_800, restore());
        assert_eq!(callout_title(&again.session_at_ms(14_880)), format!("Restored, but {} writes lost.", 75 - orders));
        let mut run = again.run_until_ms(14_880);
        assert_eq!(run.detail("n1")["orders"], orders);
        run.apply(cmd::crash("n3")).apply(cmd::restart("n3")).apply(drop_table()).apply(restore());
        assert_eq!(run.run_until_ms(14_960).assert_no_violation().detail("n1")["orders"], orders);
    }
}

#[test]
fn violates_recovery_point_when_discarded_writes_replace_newer_ones() {
    let _proof = testkit::must_violate("recovery-point");
    let again = rewound(60).at_ms(14_600, drop_table()).at_ms(14_800, restore());
    let run = again.mutant_until_ms(14_880, |record, _| {
        for note in testkit::notes_mut(record) {
            if let Note::Restored { plan, recovered } = note
                && plan.rewind == 0
            {
                recovered.lsn = 75;
            }
        }
    });
    assert_eq!(run.violation(&RECOVERY_POINT), "the restore loses 15 writes, and the RPO allows 0");
}

#[test]
fn violates_recovery_point_when_replay_passes_the_restore_point() {
    let _proof = testkit::must_violate("recovery-point");
    let run = rewound(70).mutant_until_ms(13_080, |record, _| {
        for note in testkit::notes_mut(record) {
            if let Note::Restored { plan, .. } = note {
                plan.rewind = 100;
            }
        }
    });
    assert_eq!(run.violation(&RECOVERY_POINT), "the restore goes back 70 writes instead of 100");
}

#[test]
fn replay_repairs_a_live_copy() {
    // The second point falls into the last backup's copy, so replay starts from the backup before it.
    for writes in [0, 19] {
        let table =
            rewound(writes).variant("inconsistent-copy").run_until_ms(13_080).assert_no_violation().detail("n1");
        assert_eq!([&table["orders"], &table["payments"]], [120 - writes; 2]);
    }
}

#[test]
fn without_a_stored_backup_replay_starts_from_backup_0() {
    let session = incident("corrupt-percent=100", 12_050).session_at_ms(13_080);
    assert!(scene(&session).callout.unwrap().text.contains("backup 0"));
}
