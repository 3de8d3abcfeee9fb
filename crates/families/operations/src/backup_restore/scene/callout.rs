//! Chooses the callout that explains the current situation.

use lab::prelude::*;

use super::{BackupScene, Restore, next_plan};
use crate::backup_restore::lab::PACE;
use crate::backup_restore::oracle::{archive, database, primary};
use crate::backup_restore::{Node, PRIMARY, REPLICA, STORE, Source};

pub(super) fn explain(scene: &BackupScene, world: &World<Node>) -> Option<Finding> {
    let state = primary(world)?;
    if !world.is_up(PRIMARY) {
        let text = "A crash needs no backup: the disk survives it.";
        return Some(Finding::at(PRIMARY, "primary-down", "The primary is down.", text));
    }
    if let Some(plan) = state.restore {
        let source = plan.source.node();
        let is_running = world.is_up(source) && !world.is_paused(source);
        if !(is_running && world.link_up(PRIMARY, source) && world.link_up(source, PRIMARY)) {
            let text = "It keeps trying, and the outage goes on.";
            return Some(Finding::at(PRIMARY, "source-unreachable", "The restore cannot reach its source.", text));
        }
        return None;
    }
    if next_plan(world).zip(archive(world)).is_some_and(|(plan, archive)| archive.is_too_early(plan)) {
        let text = "Replay only goes forward, and no backup is old enough to start from.";
        return Some(Finding::at(STORE, "point-too-early", "This restore point cannot be reached.", text));
    }
    let is_dropped = state.db.table.is_none();
    if let Some(restore) = scene.last_restore
        && (is_dropped || world.time_us() < restore.time_us + PACE.callout_us)
    {
        return Some(explain_restore(restore, world));
    }
    if is_dropped && state.rewind > 0 && world.config().restore_from == Source::Log {
        let text = "The restore will load a backup, replay the log up to there, and skip the rest.";
        return Some(Finding::at(STORE, "point-in-time", "The log can restore an earlier moment.", text));
    }
    if is_dropped && database(REPLICA, world).lsn == state.db.lsn {
        let text = "Replication copies a mistake as fast as any other change.";
        return Some(Finding::at(REPLICA, "drop-replicated", "The replica dropped the table too.", text));
    }
    if is_dropped {
        let text = "The DROP goes into the log, like any other change.";
        return Some(Finding::at(PRIMARY, "table-dropped", "The primary dropped the table.", text));
    }
    let text = "It was rejected. You found out now, while the data is still there.";
    state
        .is_backup_failing
        .then(|| Finding::at(STORE, "test-restore-failed", "A backup failed its test restore.", text))
}

fn explain_restore(Restore { plan, recovered, lost, met_corruption, .. }: Restore, world: &World<Node>) -> Finding {
    let Some(table) = recovered.table else {
        return if plan.source == Source::Replica {
            let text = "It keeps only the present, and the present has no table.";
            Finding::at(REPLICA, "replica-empty", "The replica has nothing to restore.", text)
        } else {
            let text = "Every backup job reported success, but nobody had tested a restore.";
            Finding::at(STORE, "backups-unreadable", "No backup can be read.", text)
        };
    };
    if table.orders != table.payments {
        let text =
            format!("Orders: {}. Payments: {}. They were copied at different times.", table.orders, table.payments);
        return Finding::at(PRIMARY, "inconsistent-restore", "This state never existed.", text);
    }
    let (id, title) = if lost == 0 {
        ("restored", "Restored, with no write lost.".into())
    } else {
        ("restored-with-loss", format!("Restored, but {} lost.", quantity(lost, "write")))
    };
    let text = match plan.source {
        _ if met_corruption => "The last backup was corrupt, so the restore fell back to an older one.",
        Source::Log if archive(world).is_none_or(|archive| archive.backups.is_empty()) => {
            "No backup was stored yet, so replay began at backup 0: the empty database."
        }
        Source::Log if plan.rewind > 0 => "The log was replayed up to the restore point that you chose.",
        Source::Log => "The log was replayed up to just before the DROP.",
        _ if recovered.lsn == 0 => "No backup had any data yet, so the table starts out empty.",
        _ => "A backup holds nothing that was written after its snapshot.",
    };
    Finding::at(PRIMARY, id, title, text)
}
