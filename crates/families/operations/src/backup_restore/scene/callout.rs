//! Chooses the callout that explains the current situation.

use lab::prelude::*;

use super::{BackupScene, Restore, next_plan};
use crate::backup_restore::lab::PACE;
use crate::backup_restore::oracle::{archive, database, primary};
use crate::backup_restore::words::count;
use crate::backup_restore::{Node, PRIMARY, REPLICA, STORE, Source};

pub(super) fn explain(scene: &BackupScene, world: &World<Node>) -> Option<Callout> {
    let state = primary(world)?;
    if !world.is_up(PRIMARY) {
        return Some(at(PRIMARY, "The primary is down.", "A crash needs no backup: the disk survives it."));
    }
    if let Some(plan) = state.restore {
        let source = plan.source.node();
        let is_running = world.is_up(source) && !world.is_paused(source);
        if !(is_running && world.link_up(PRIMARY, source) && world.link_up(source, PRIMARY)) {
            return Some(at(
                PRIMARY,
                "The restore cannot reach its source.",
                "It keeps trying, and the outage goes on.",
            ));
        }
        return None;
    }
    if next_plan(world).zip(archive(world)).is_some_and(|(plan, archive)| archive.is_too_early(plan)) {
        let text = "Replay only goes forward, and no backup is old enough to start from.";
        return Some(at(STORE, "This restore point cannot be reached.", text));
    }
    let is_dropped = state.db.table.is_none();
    if let Some(restore) = scene.last_restore
        && (is_dropped || world.time_us() < restore.time_us + PACE.callout_us)
    {
        return Some(explain_restore(restore, world));
    }
    if is_dropped && state.rewind > 0 && world.config().restore_from == Source::Log {
        let text = "The restore will load a backup, replay the log up to there, and skip the rest.";
        return Some(at(STORE, "The log can restore an earlier moment.", text));
    }
    if is_dropped && database(REPLICA, world).lsn == state.db.lsn {
        return Some(at(
            REPLICA,
            "The replica dropped the table too.",
            "Replication copies a mistake as fast as any other change.",
        ));
    }
    if is_dropped {
        return Some(at(
            PRIMARY,
            "The primary dropped the table.",
            "The DROP goes into the log, like any other change.",
        ));
    }
    let text = "It was rejected. You found out now, while the data is still there.";
    state.is_backup_failing.then(|| at(STORE, "A backup failed its test restore.", text))
}

fn explain_restore(Restore { plan, recovered, lost, met_corruption, .. }: Restore, world: &World<Node>) -> Callout {
    let Some(table) = recovered.table else {
        return if plan.source == Source::Replica {
            at(
                REPLICA,
                "The replica has nothing to restore.",
                "It keeps only the present, and the present has no table.",
            )
        } else {
            at(STORE, "No backup can be read.", "Every backup job reported success, but nobody had tested a restore.")
        };
    };
    if table.orders != table.payments {
        let text =
            format!("Orders: {}. Payments: {}. They were copied at different times.", table.orders, table.payments);
        return at(PRIMARY, "This state never existed.", &text);
    }
    let title = if lost == 0 {
        "Restored, with no write lost.".into()
    } else {
        format!("Restored, but {} lost.", count(lost, "write"))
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
    at(PRIMARY, &title, text)
}

fn at(node: NodeId, title: &str, text: &str) -> Callout {
    Callout::new(Target::Node(node.index()), title, text)
}
