//! Defines the backup and restore lab: its catalog entry, its setup, and how the page shows it.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::BackupClients;
use super::log::Change;
use super::oracle::{RecoveryMetrics, RecoveryOracle};
use super::panes::{self, BACKUPS};
use super::purposes::PURPOSES;
use super::scene::{BACKUP_HUE, BackupScene, DATA_HUE};
use super::words;
use super::{Bugs, Config, Msg, Node, Note, Op, PRIMARY, Snapshot, Source};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<BackupLab>(&INFO);

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "backup-restore",
    revision: 2,
    title: "Backup and restore",
    listing: ListingInfo {
        family: "Operations",
        summary: "Someone drops a table. Try to get it back from the replica, the last backup and the archived log.",
        topics: &[
            "disaster recovery",
            "point-in-time recovery",
            "PITR",
            "RPO",
            "RTO",
            "recovery point objective",
            "snapshot",
            "WAL archiving",
            "restore test",
            "data loss",
            "PostgreSQL",
            "pg_dump",
            "pgBackRest",
            "MySQL binlog",
            "GitLab",
        ],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("The primary takes snapshots and archives its log. The store tests each backup by restoring it."),
        bug(Bugs::REPLICA_AS_BACKUP).ignoring(&["restore-from", "backup-every-ms", "corrupt-percent", "archive-log"]),
        bug(Bugs::NEVER_TESTED).with(&[("corrupt-percent", Setting::number(100))]),
        bug(Bugs::INCONSISTENT_COPY),
    ],
    params: &[
        param(Config::RESTORE_FROM),
        param(Config::BACKUP_EVERY_MS),
        param(Config::WRITE_EVERY_MS),
        param(Config::CORRUPT_PERCENT),
        param(Config::ARCHIVE_LOG),
        LATENCY,
        DISK_SYNC.by_default_range(0, 0),
        DISTANCE,
    ],
    ops: &[
        op("drop-table", "Drop table", "Destroys the data and stops the writes.")
            .says("drop the table")
            .fault()
            .sent_to(&["n1"]),
        op("restore", "Restore", "Recovers a dropped table from the configured source.")
            .says("restore the table")
            .sent_to(&["n1"]),
        op("rewind", "Move restore point", "After a drop, makes log replay stop this many writes earlier.")
            .says("move the restore point back by {0 write}")
            .with(&[ops::number("Writes", 5, (0, 1_000_000_000))])
            .sent_to(&["n1"]),
    ],
    metrics: RecoveryMetrics::IDS,
    guide: GuideInfo {
        prompt: ("Why back up, if you have a replica?", "Drop the table by mistake. Which copy can restore it?"),
        actions: &[action("Drop the table", || vec![cmd::request("n1", Op::DropTable)])
            .then_watch("The DROP is a write like any other. Compare the replica with the backup.")],
        hints: &[
            hint(
                Predicate::Note("replica-dropped"),
                "Replication is not a backup.",
                "The replica copied the mistake. A backup is a copy from the past, so restore that.",
            )
            .with_actions(&[action("Restore the backup", || {
                vec![cmd::set(Config::RESTORE_FROM, Source::Backup), cmd::request("n1", Op::Restore)]
            })]),
            hint(
                Predicate::Note("restored-from-backup"),
                "The table is back, as of the last backup.",
                "Any later write is lost. Drop it again, and this time replay the archived log too.",
            )
            .with_actions(&[action("Drop, then replay", || {
                let requests = [Op::DropTable, Op::Restore].map(|op| cmd::request("n1", op));
                [cmd::set(Config::RESTORE_FROM, Source::Log)].into_iter().chain(requests).collect()
            })]),
            hint(
                Predicate::Note("restored-from-log"),
                "This restore lost nothing.",
                "The log was replayed up to just before the drop. That is point-in-time recovery.",
            )
            .leads_to("recovering-a-dropped-table"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("restore-from", "backup"), ("write-every-ms", "250"), ("latency-ms", "200..200")],
        speed: 0.4,
        lenses: &[LensKind::Pane(&BACKUPS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("restore-from", "backup"), ("write-every-ms", "250"), ("latency-ms", "200..200")],
        speed: 0.4,
        traffic: &["write-every-ms"],
        needs_load: true,
        nouns: "backup",
        events: &[("backup|backups|backup is stored", "backup-stored")],
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&BACKUPS)], ..Capabilities::DEFAULT },
};

/// The time for which a sweep injects faults. It covers the first backup.
const CHAOS_US: u64 = 8_000_000;
/// The time for which it continues without faults.
const CALM_US: u64 = 3_000_000;
/// The most writes that are played before the lab opens.
const OPENING_WRITES_MAX: u64 = 70;

/// In a sweep, an operator drops and restores the table, moves the restore point, and switches between the safe sources.
const RANDOM_OPS: PlannedOps<Op> = PlannedOps {
    interval_us: 150_000,
    until_us: CHAOS_US + CALM_US / 2,
    swarm: false,
    next: |stream, _| {
        let op = match stream.range(0, 7) {
            0 | 1 => Op::DropTable,
            2 => Op::Rewind(stream.range(0, 30)),
            3 => {
                let source = stream.range(Source::Log as u64, Source::Backup as u64);
                return Some(Command::Set { key: Config::RESTORE_FROM.into(), value: (source, source) });
            }
            _ => Op::Restore,
        };
        Some(Command::Request { node: PRIMARY, op })
    },
};

pub(super) struct BackupLab;

impl Lab for BackupLab {
    type Protocol = Node;
    type Oracle = RecoveryOracle;
    type Clients = BackupClients;

    lab::derived!(narrate);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers(3);
        let oracle = RecoveryOracle::new(names.clone());
        let positions = [(320, 370), (110, 370), (530, 370)].map(|(x, y)| layout::Position { x, y });
        let mut setup = Setup::new(names, config, oracle, positions.into());
        setup.fault_model = FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US);
        setup.fault_model.interval_us = 400_000;
        setup.planned_ops = vec![RANDOM_OPS];
        setup
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().restore_from != Source::Replica
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        // The others talk only to the primary.
        link.ids.contains(&PRIMARY)
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(BackupScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Ship(tail) if tail.last_change() == Some(Change::Drop) => (MessageShape::Square, None),
            Msg::Ship(_) | Msg::Resync(_) => (MessageShape::Circle, hue(DATA_HUE)),
            Msg::Ack(_) => (MessageShape::Ring, None),
            Msg::Upload(_) => (MessageShape::Triangle, hue(BACKUP_HUE)),
            Msg::Fetch(_) => (MessageShape::Triangle, None),
            Msg::Receipt { is_kept: false, .. } | Msg::Recovered(_, Snapshot { table: None, .. }) => {
                (MessageShape::Square, None)
            }
            Msg::Receipt { .. } | Msg::Recovered(..) => (MessageShape::Diamond, hue(BACKUP_HUE)),
        }
    }

    fn detail(node: &Node, _: &Names) -> Value {
        let db = match node {
            Node::Primary(primary) => primary.state.db,
            Node::Replica(replica) => replica.db,
            Node::Store(store) => {
                let backups = &store.archive.backups;
                return json!({
                    "backups": backups.len(),
                    "last_backup_orders": backups.back().map(|backup| backup.table.orders),
                    "archived_lsn": store.archive.log.end(),
                });
            }
        };
        let table = db.table.unwrap_or_default();
        json!({"lsn": db.lsn, "dropped": db.table.is_none(), "orders": table.orders, "payments": table.payments})
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let incident = context.oracle.open_incident()?;
        Some(format!("a table with {} dropped", quantity(incident.writes, "order")))
    }

    fn metrics(oracle: &RecoveryOracle, _: &ClientLedger, now_us: u64) -> Vec<u64> {
        let mut metrics = oracle.metrics;
        if let Some(incident) = oracle.open_incident() {
            metrics.downtime_ms = now_us.saturating_sub(incident.at.time_us) / 1_000;
        }
        metrics.values()
    }

    /// The lab opens a while after its first backup, so that there is something to lose and something to restore.
    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        let config = world.config();
        (config.backup_interval_us * 13 / 10).min(config.write_interval_us * OPENING_WRITES_MAX)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        request.unless_noted(|note| match note {
            Note::Ignored(Op::DropTable) => Some("the table is already dropped"),
            Note::Ignored(_) => Some("the table has not been dropped"),
            Note::RewindRefused(_) => Some("the log does not reach back that far"),
            _ => None,
        })
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::backups(context)
    }
}
