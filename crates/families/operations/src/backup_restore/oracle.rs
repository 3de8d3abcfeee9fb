//! Compares each restored table with the table that was dropped.

use algorithms::bounded::LastN;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Metrics, NodeId, Observer, Record, World, cell};

use super::{
    Archive, Backup, Cell, Config, Fork, Msg, Node, Note, PRIMARY, Plan, PrimaryState, STORE, Snapshot, Source,
};

pub(super) const RECOVERY_POINT: Property = Property::always(
    "recovery-point",
    "Recovery Point",
    "A restore loses at most one backup interval of writes, and none with the archived log",
);
pub(super) const RESTORABLE: Property = Property::always(
    "restorable",
    "Restorable Backups",
    "A backup that is needed restores to a state that once existed",
);
pub(super) const RESTORED: Property = Property::sometimes("restored", "Restored Table", "A dropped table comes back");

/// The properties, in display order.
const PROPERTIES: [Property; 3] = [RECOVERY_POINT, RESTORABLE, RESTORED];

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct RecoveryMetrics {
    pub writes: u64,
    /// Committed writes that the primary does not have now. While the table is dropped, that is all of them.
    pub writes_lost: u64,
    /// Backups that the store has kept, including those that have expired since.
    pub backups: u64,
    pub failed_tests: u64,
    /// Restores that brought a table back.
    pub restores: u64,
    /// The time from the last drop until its restore, or until now if there is none yet.
    pub downtime_ms: u64,
}

/// A drop of the table.
#[derive(Clone, Copy, Debug)]
pub(super) struct Incident {
    lsn: u64,
    /// The writes that the table held.
    pub writes: u64,
    pub at: At,
}

/// The loosest schedule over a period. Backups or writes that are off have an infinite interval.
#[derive(Clone, Copy, Debug)]
struct Schedule {
    longest_backup_interval_us: u64,
    shortest_write_interval_us: u64,
}

impl Schedule {
    const EMPTY: Self = Self { longest_backup_interval_us: 0, shortest_write_interval_us: u64::MAX };

    fn include(&mut self, config: &Config) {
        let infinite_if_off = |interval_us| if interval_us == 0 { u64::MAX } else { interval_us };
        self.longest_backup_interval_us =
            self.longest_backup_interval_us.max(infinite_if_off(config.backup_interval_us));
        self.shortest_write_interval_us =
            self.shortest_write_interval_us.min(infinite_if_off(config.write_interval_us));
    }
}

#[derive(Clone, Debug)]
pub(super) struct RecoveryOracle {
    board: Board,
    /// The primary's database after its previous step.
    db: Snapshot,
    /// The latest drops. A crash can undo the last one, if it was not synced.
    incidents: LastN<Incident, 2>,
    /// The newest backup that the store has kept, and the step at which it did.
    newest_backup: Option<(u64, u64)>,
    /// The newest backup that failed its test.
    failed_backup: Option<Backup>,
    /// The schedule that sets the RPO. It reaches back to the start of a backup that the store has kept.
    schedule: Schedule,
    /// The latest backup to start, and the schedule since then.
    started_backup: (u64, Schedule),
    /// The latest restores that discarded writes, each with the number of writes that it kept.
    forks: LastN<(Fork, u64), 64>,
    /// The writes of the dropped table that the last restore did not bring back.
    pub last_loss: u64,
    pub metrics: RecoveryMetrics,
}

impl Observer<Node> for RecoveryOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.observe_schedule(record, world);
        if let Event::Command(Command::RemoveNode(node @ (PRIMARY | STORE))) = record.event {
            self.board.concede_with(&RESTORABLE, at, "a disk is gone", |names| {
                Reason::new(format!("no restore is possible without {}", names.of(node))).involves([node])
            });
        }
        match record.event.node() {
            Some(STORE) => self.observe_store(at, record, world),
            Some(PRIMARY) => self.observe_primary(at, record, world),
            _ => {}
        }
        if let Some(incident) = self.open_incident() {
            self.metrics.downtime_ms = (at.time_us - incident.at.time_us) / 1_000;
        }
    }
}

impl Oracle<Node> for RecoveryOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            RECOVERY_POINT => format!("restores checked: {}", self.metrics.restores),
            RESTORABLE => format!("backups stored: {}", self.metrics.backups),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

impl RecoveryOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            db: Snapshot::default(),
            incidents: LastN::new(),
            newest_backup: None,
            failed_backup: None,
            schedule: Schedule::EMPTY,
            started_backup: (0, Schedule::EMPTY),
            forks: LastN::new(),
            last_loss: 0,
            metrics: RecoveryMetrics::default(),
        }
    }

    /// Returns the drop that no restore has undone yet.
    pub fn open_incident(&self) -> Option<Incident> {
        self.incidents.iter().copied().find(|incident| self.db.table.is_none() && incident.lsn == self.db.lsn)
    }

    /// Follows the settings. Those from before a stored backup no longer excuse a loss.
    fn observe_schedule(&mut self, record: &Record<Node>, world: &World<Node>) {
        for note in record.notes() {
            match *note {
                Note::BackupStarted(number) => self.started_backup = (number, Schedule::EMPTY),
                Note::BackupStored(number) if number == self.started_backup.0 => self.schedule = self.started_backup.1,
                _ => {}
            }
        }
        self.schedule.include(world.config());
        self.started_backup.1.include(world.config());
    }

    fn observe_store(&mut self, at: At, record: &Record<Node>, world: &World<Node>) {
        let (Event::Deliver { msg, .. }, Some(archive)) = (&record.event, archive(world)) else { return };
        match *msg {
            Msg::Upload(backup) if archive.backups.back().is_some_and(|kept| kept.is_copy_of(backup)) => {
                let is_new = self.newest_backup.is_none_or(|(number, _)| number < backup.number);
                if is_new {
                    self.newest_backup = Some((backup.number, at.step));
                    self.metrics.backups += 1;
                }
            }
            Msg::Upload(backup) if record.notes().any(|note| matches!(note, Note::TestFailed(_))) => {
                let is_new = self.failed_backup.is_none_or(|failed| failed.number < backup.number);
                if backup.is_corrupt && is_new {
                    self.failed_backup = Some(backup);
                    self.metrics.failed_tests += 1;
                }
            }
            Msg::Fetch(plan) => {
                if let Some(&Backup { number, is_corrupt: true, .. }) = archive.bases(plan).next() {
                    let stored = self.newest_backup.filter(|&(newest, _)| newest == number).map(|(_, step)| step);
                    self.board.violate_with(&RESTORABLE, at, |names| {
                        Reason::new(format!(
                            "the restore needs backup {number}, and the copy on {} is corrupt",
                            names.of(STORE)
                        ))
                        .blames([STORE])
                        .cites(stored)
                    });
                }
            }
            _ => {}
        }
    }

    fn observe_primary(&mut self, at: At, record: &Record<Node>, world: &World<Node>) {
        // A node that is down and has saved nothing has a new database. One that is removed has none.
        let state = primary(world);
        let mut db = state.map_or_else(Snapshot::default, |state| state.db);
        if world.node_ids().any(|node| node == PRIMARY) {
            self.metrics.writes = state.map_or(0, |state| state.writes);
        } else {
            db.table = None;
        }
        for note in record.notes() {
            match *note {
                Note::Dropped => {
                    self.incidents.retain(|incident| incident.lsn < db.lsn);
                    self.incidents.push(Incident { lsn: db.lsn, writes: self.db.writes(), at });
                }
                // The table is read from the primary itself.
                Note::Restored { plan, recovered } => {
                    self.judge(at, plan, Snapshot { lsn: recovered.lsn, ..db }, world)
                }
                _ => {}
            }
        }
        self.db = db;
        self.metrics.writes_lost = self.metrics.writes.saturating_sub(db.writes());
    }

    /// Counts the dropped table's writes that a restored one lacks. Writes of an abandoned history do not make up for them.
    fn record_loss(&mut self, incident: Incident, restored: Snapshot) -> u64 {
        // A crash may have undone an earlier restore of this drop.
        self.forks.retain(|(fork, _)| fork.drop_lsn < incident.lsn);
        let forks = self.forks.iter().filter(|(fork, _)| fork.abandons(restored.lsn));
        let shared = forks.map(|&(_, kept)| kept).fold(restored.writes(), u64::min);
        self.last_loss = incident.writes.saturating_sub(shared);
        if self.last_loss > 0 && restored.table.is_some() {
            self.forks.push((Fork { restored_lsn: restored.lsn, drop_lsn: incident.lsn }, shared));
        }
        self.last_loss
    }

    fn judge(&mut self, at: At, plan: Plan, restored: Snapshot, world: &World<Node>) {
        let Some(incident) = self.open_incident() else { return };
        let source = plan.source.node();
        let reason = |text: String| Reason::new(text).blames([PRIMARY]).involves([source]).cites([incident.at.step]);
        self.metrics.downtime_ms = (at.time_us - incident.at.time_us) / 1_000;
        let lost = self.record_loss(incident, restored);
        let Some(table) = restored.table else {
            // Refusing a point that has expired loses nothing: the operator can choose a later one.
            let has_expired = plan.rewind > 0 && archive(world).is_some_and(|archive| archive.is_too_early(plan));
            if lost > 0 && !has_expired {
                self.board.violate_with(&RECOVERY_POINT, at, |names| {
                    reason(format!("{} has no table to restore, so all writes are lost: {lost}", names.of(source)))
                });
            }
            return;
        };
        self.metrics.restores += 1;
        self.board
            .see(&RESTORED, at, |names| format!("{} has its table again; writes lost: {lost}", names.of(PRIMARY)));
        if table.orders != table.payments || table.orders > self.metrics.writes {
            let (orders, payments) = (table.orders, table.payments);
            self.board.violate_with(&RESTORABLE, at, |_| {
                reason(format!("the restored table has {orders} orders and {payments} payments, which it never had"))
            });
        }
        if lost < plan.rewind {
            self.board.violate_with(&RECOVERY_POINT, at, |_| {
                reason(format!("the restore goes back {lost} writes instead of {}", plan.rewind))
            });
        }
        let (allowed, excuse) = self.objective(plan, restored);
        if lost > allowed {
            let too_many = |_: &Names| reason(format!("the restore loses {lost} writes, and the RPO allows {allowed}"));
            match excuse {
                Some(why) => self.board.concede_with(&RECOVERY_POINT, at, why, too_many),
                None => self.board.violate_with(&RECOVERY_POINT, at, too_many),
            }
        }
    }

    /// Returns the RPO as a number of writes, and the reason why it is not promised, if there is one.
    fn objective(&self, plan: Plan, restored: Snapshot) -> (u64, Option<&'static str>) {
        if plan.source == Source::Log {
            return (plan.rewind, None);
        }
        let Schedule { longest_backup_interval_us, shortest_write_interval_us } = self.schedule;
        if longest_backup_interval_us == u64::MAX {
            return (0, Some("backups were turned off"));
        }
        let has_failed = self.failed_backup.is_some_and(|failed| failed.lsn >= restored.lsn);
        // After a pause, one overdue write can come before the overdue backup.
        let allowed = longest_backup_interval_us.div_ceil(shortest_write_interval_us) + 1;
        (allowed, has_failed.then_some("a newer backup had failed its test"))
    }
}

/// Returns the primary's state, from its disk if it is down.
pub(super) fn primary(world: &World<Node>) -> Option<&PrimaryState> {
    let running = world.node(PRIMARY).and_then(Node::primary).map(|primary| &primary.state);
    running.or_else(|| cell!(world.disk(PRIMARY), Cell::Primary)).map(|state| &**state)
}

/// Returns the store's files, from its disk if it is down.
pub(super) fn archive(world: &World<Node>) -> Option<&Archive> {
    let running = world.node(STORE).and_then(Node::store).map(|store| &store.archive);
    running.or_else(|| cell!(world.disk(STORE), Cell::Archive))
}

/// Returns the database of the primary or a replica, from its disk if it is down.
pub(super) fn database(node: NodeId, world: &World<Node>) -> Snapshot {
    if node == PRIMARY {
        return primary(world).map(|state| state.db).unwrap_or_default();
    }
    let running = world.node(node).and_then(Node::replica).map(|replica| &replica.db);
    running.or_else(|| cell!(world.disk(node), Cell::Replica)).copied().unwrap_or_default()
}
