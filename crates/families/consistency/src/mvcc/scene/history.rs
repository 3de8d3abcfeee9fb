//! The past that the scene shows: replaced versions, each client's latest snapshot, and the latest incident.

use algorithms::bounded::LastN;
use lab::prelude::*;
use sim::{Map, cell};

use super::super::database::Database;
use super::super::oracle::MvccMetrics;
use super::super::{
    ALICE, AbortReason, BOB, CHECKING, Cell, DATABASE, Isolation, LIKES, Msg, Node, Note, ORDER1, ROWS, Request, Row,
    SAVINGS, Seen, Statement, Table, Version,
};
use crate::mvcc::lab::PACE;

/// A client's latest transaction.
#[derive(Clone, Copy, Debug)]
pub struct TxView {
    pub tx: u64,
    pub state: TxState,
    /// Whether it reads from a snapshot, not from the latest data.
    pub has_snapshot: bool,
    /// The version of each row that it sees, or saw last.
    pub rows: [Seen; ROWS.len()],
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TxState {
    Open,
    Committed,
    Aborted(AbortReason),
}

/// The result of a client's latest read.
#[derive(Clone, Copy, Debug)]
pub enum LastRead {
    Row(Seen),
    Count(Table, u64),
}

#[derive(Clone, Copy, Debug, Default)]
pub struct ClientView {
    pub latest: Option<TxView>,
    pub last_read: Option<LastRead>,
    /// The time at which it first sent its unanswered statement.
    pub asked_us: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IncidentKind {
    /// A write skew that took the last doctor off call.
    NobodyOnCall,
    WriteSkew,
    LostUpdate,
    StaleLockedRead,
    DirtyRead,
    NonrepeatableRead,
    Phantom,
    /// An abort of a FOR UPDATE statement whose row had changed.
    LockedRowChanged(Row),
    Abort(AbortReason),
}

impl IncidentKind {
    const fn is_anomaly(self) -> bool {
        !matches!(self, Self::LockedRowChanged(_) | Self::Abort(_))
    }
}

/// An event that deserves a callout.
#[derive(Clone, Copy, Debug)]
pub struct Incident {
    pub kind: IncidentKind,
    pub client: NodeId,
    pub at_us: u64,
}

#[derive(Clone)]
pub struct History {
    /// The rows on the stage, from the table that was used last.
    pub shown: [Option<Row>; 2],
    current: [Version; ROWS.len()],
    previous: [Option<Version>; ROWS.len()],
    pub clients: Map<NodeId, ClientView>,
    requests: LastN<Request, 32>,
    pub incident: Option<Incident>,
    /// The time at which the latest lock wait began.
    pub lock_wait_us: Option<u64>,
    metrics: MvccMetrics,
    pub on_call_level: Level,
    pub anomalies: Level,
    pub aborts: Level,
}

/// The database, if it is running.
pub fn database(world: &World<Node>) -> Option<&Database> {
    world.node(DATABASE).and_then(Node::database)
}

fn initial_versions() -> [Version; ROWS.len()] {
    ROWS.map(|(_, _, value)| Version { value, tx: 0, at: 0 })
}

impl History {
    pub fn new() -> Self {
        let mut history = Self {
            shown: [Some(ALICE), Some(BOB)],
            current: initial_versions(),
            previous: Default::default(),
            clients: Map::new(),
            requests: LastN::new(),
            incident: None,
            lock_wait_us: None,
            metrics: MvccMetrics::default(),
            on_call_level: Level::new(PACE.window_us),
            anomalies: Level::new(PACE.window_us),
            aborts: Level::new(PACE.window_us),
        };
        history.on_call_level.set(0, history.on_call());
        history
    }

    pub fn table(&self) -> Table {
        self.shown[0].map_or(Table::Doctors, Table::of)
    }

    /// The position of a row on the stage.
    pub fn line_of(&self, row: Row) -> Option<usize> {
        self.shown.iter().position(|&shown| shown == Some(row))
    }

    /// A row's newest committed version; from the disk while the database is down.
    pub fn current(&self, row: Row) -> Version {
        self.current[usize::from(row)]
    }

    /// The version that the current one replaced, even if it has been vacuumed.
    pub fn previous(&self, row: Row) -> Option<Version> {
        self.previous[usize::from(row)]
    }

    pub fn on_call(&self) -> u64 {
        Table::Doctors.rows().filter(|&row| self.current(row).value > 0).count() as u64
    }

    /// A recent statement, by its transaction and number.
    pub fn request(&self, tx: u64, number: u64) -> Option<&Request> {
        self.requests.iter().rfind(|request| (request.tx, request.call.1) == (tx, number))
    }

    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>, metrics: MvccMetrics) {
        let on_call_before = self.on_call();
        self.track_versions(world);
        self.on_call_level.set(record.time_us, self.on_call());
        if let Event::Deliver { id, msg: Msg::Ask { session, number, tx, statement } } = record.event
            && record.notes().next().is_some()
        {
            self.requests.push(Request { client: id.from, call: (session, number), tx, statement });
            self.show_table_of(statement);
        }
        let mut before = std::mem::replace(&mut self.metrics, metrics);
        for note in record.notes() {
            if let Some(client) = self.on_note(note, record.time_us)
                && let Some(kind) = self.incident_kind(note, &mut before, on_call_before)
            {
                self.report(Incident { kind, client, at_us: record.time_us });
            }
        }
        self.track_clients(record, world);
    }

    fn track_versions(&mut self, world: &World<Node>) {
        let newest: [Version; ROWS.len()] = match database(world) {
            Some(database) => std::array::from_fn(|row| database.newest(row as Row)),
            None if world.node_ids().any(|node| node == DATABASE) => {
                let saved = cell!(world.disk(DATABASE), Cell::Rows { rows, .. } => rows);
                saved.map_or_else(initial_versions, |rows| std::array::from_fn(|row| rows[row]))
            }
            None => return,
        };
        for ((current, previous), newest) in self.current.iter_mut().zip(&mut self.previous).zip(newest) {
            if newest != *current {
                *previous = (newest.at > current.at).then_some(*current);
                *current = newest;
            }
        }
    }

    fn show_table_of(&mut self, statement: Statement) {
        let row = match statement {
            Statement::Read(row) | Statement::ReadForUpdate(row) | Statement::Write(row, _) => Some(row),
            Statement::Count(table) | Statement::CountForUpdate(table) if table != self.table() => table.rows().next(),
            _ => None,
        };
        let Some(row) = row else { return };
        if self.line_of(row).is_some() {
            return;
        }
        self.shown = match Table::of(row) {
            Table::Doctors => [Some(ALICE), Some(BOB)],
            Table::Posts => [Some(LIKES), None],
            Table::Accounts => [Some(SAVINGS), Some(CHECKING)],
            Table::Orders if row <= ORDER1 + 1 => [Some(ORDER1), Some(ORDER1 + 1)],
            Table::Orders => [Some(row - 1), Some(row)],
        };
        self.incident = None;
    }

    /// Updates the view of the note's transaction, and returns its client.
    fn on_note(&mut self, note: &Note, now_us: u64) -> Option<NodeId> {
        let tx = match *note {
            Note::Began { tx, client } => {
                let rows = [Seen { row: 0, value: 0, from: 0, at: 0 }; ROWS.len()];
                self.clients.entry(client).or_default().latest =
                    Some(TxView { tx, state: TxState::Open, has_snapshot: false, rows });
                return None;
            }
            Note::LockWait { .. } => {
                self.lock_wait_us = Some(now_us);
                return None;
            }
            Note::Read { tx, .. } | Note::Committed { tx, .. } | Note::Aborted { tx, .. } => tx,
            Note::Wrote { .. } | Note::Locked { .. } | Note::NobodyOnCall => return None,
        };
        let is_owner = |view: &ClientView| view.latest.is_some_and(|it| it.tx == tx && it.state == TxState::Open);
        let (&client, _) = self.clients.iter().find(|(_, view)| is_owner(view))?;
        let view = self.clients.get_mut(&client)?;
        match note {
            Note::Read { table: Some(table), seen, .. } => {
                view.last_read = Some(LastRead::Count(*table, seen.iter().filter(|it| it.value > 0).count() as u64));
            }
            Note::Read { seen, .. } => view.last_read = seen.first().copied().map(LastRead::Row),
            Note::Aborted { why, .. } => view.latest.as_mut()?.state = TxState::Aborted(*why),
            _ => view.latest.as_mut()?.state = TxState::Committed,
        }
        Some(client)
    }

    /// Attributes the anomalies that the oracle has counted since `before` to the first note that can have caused them.
    fn incident_kind(&self, note: &Note, before: &mut MvccMetrics, on_call_before: u64) -> Option<IncidentKind> {
        let now = self.metrics;
        let grew = |before: &mut u64, now: u64| std::mem::replace(before, now) < now;
        let skew = if on_call_before > 0 && self.on_call() == 0 {
            IncidentKind::NobodyOnCall
        } else {
            IncidentKind::WriteSkew
        };
        let candidates = match *note {
            Note::Committed { .. } => [
                (grew(&mut before.stale_locked_reads, now.stale_locked_reads), IncidentKind::StaleLockedRead),
                (grew(&mut before.write_skews, now.write_skews), skew),
                (grew(&mut before.lost_updates, now.lost_updates), IncidentKind::LostUpdate),
            ],
            Note::Read { .. } => [
                (grew(&mut before.dirty_reads, now.dirty_reads), IncidentKind::DirtyRead),
                (grew(&mut before.nonrepeatable_reads, now.nonrepeatable_reads), IncidentKind::NonrepeatableRead),
                (grew(&mut before.phantoms, now.phantoms), IncidentKind::Phantom),
            ],
            Note::Aborted { tx, why: AbortReason::Overwritten(row) } if self.is_locking(tx) => {
                return Some(IncidentKind::LockedRowChanged(row));
            }
            Note::Aborted { why, .. } if why != AbortReason::Asked => return Some(IncidentKind::Abort(why)),
            _ => return None,
        };
        candidates.into_iter().find_map(|(happened, kind)| happened.then_some(kind))
    }

    /// Whether a transaction's latest statement has FOR UPDATE.
    fn is_locking(&self, tx: u64) -> bool {
        self.requests.iter().rfind(|request| request.tx == tx).is_some_and(|request| request.statement.is_for_update())
    }

    fn report(&mut self, incident: Incident) {
        let figure = if incident.kind.is_anomaly() { &mut self.anomalies } else { &mut self.aborts };
        figure.set(incident.at_us, figure.get() + 1);
        let is_held =
            self.incident.is_some_and(|it| it.kind.is_anomaly() && incident.at_us < it.at_us + PACE.callout_us);
        if incident.kind.is_anomaly() || !is_held {
            self.incident = Some(incident);
        }
    }

    fn track_clients(&mut self, record: &Record<Node>, world: &World<Node>) {
        for node in world.node_ids().filter(|&node| node != DATABASE) {
            let view = self.clients.entry(node).or_default();
            let client = world.node(node).and_then(Node::client);
            if client.is_none_or(|client| client.asked.is_none()) {
                view.asked_us = None;
            } else if view.asked_us.is_none() || matches!(record.event, Event::Deliver { id, .. } if id.to == node) {
                view.asked_us = Some(record.time_us);
            }
            if database(world).is_none() {
                // The crash may have undone a commit that was not on disk yet.
                view.latest.take_if(|latest| latest.state == TxState::Committed);
            }
            let Some(latest) = view.latest.as_mut().filter(|latest| latest.state == TxState::Open) else { continue };
            match database(world) {
                Some(database) if database.open.contains_key(&latest.tx) => {
                    latest.has_snapshot = database.open[&latest.tx].isolation >= Isolation::Snapshot;
                    latest.rows = std::array::from_fn(|row| database.visible(latest.tx, row as Row, false));
                }
                // A crash ends every open transaction without a note.
                _ => {
                    latest.state = TxState::Aborted(AbortReason::Gone);
                    self.aborts.set(record.time_us, self.aborts.get() + 1);
                }
            }
        }
        self.clients.retain(|&node, _| world.node_ids().any(|known| known == node));
    }
}
