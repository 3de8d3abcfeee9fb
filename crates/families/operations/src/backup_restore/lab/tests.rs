//! Tests of the backup and restore lab.

mod behavior;
mod oracle;
mod point_in_time;
mod scene;

use lab::cmd::{self, LabCommand};
use testkit::Scenario;

use super::{BackupLab, ENTRY};
use crate::backup_restore::Op;

fn scenario(settings: &str) -> Scenario<BackupLab> {
    Scenario::new(&ENTRY).set(settings)
}

/// Returns a run that drops the table and asks for a restore in the same instant.
fn incident(settings: &str, time_ms: u64) -> Scenario<BackupLab> {
    scenario(settings).at_ms(time_ms, drop_table()).at_ms(time_ms, restore())
}

fn drop_table() -> LabCommand {
    cmd::request("n1", Op::DropTable)
}

fn restore() -> LabCommand {
    cmd::request("n1", Op::Restore)
}

fn rewind(writes: u64) -> LabCommand {
    cmd::request("n1", Op::Rewind(writes))
}
