//! The database: what it has on disk, and the calls that wait for its workers.

use algorithms::traffic::{Call, Discipline, Pool};
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, cell};

use super::{Cell, Msg, Node, Op, TIMEOUT_US, Timer};

/// So many calls can wait here.
const ROOM: usize = 10_000;
/// A write, or a look at a version, takes this part of the time of a read.
const SHORT: u64 = 10;

/// The versions of values: a value is as good as its version.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Table {
    /// Those that were written; all begin with 1.
    pub versions: Map<u64, u64>,
    /// The newest write of each session, so that none is made twice.
    writes: Map<(NodeId, u64), u64>,
}

impl Table {
    /// What it has of a key.
    pub fn version(&self, key: u64) -> u64 {
        self.versions.get(&key).copied().unwrap_or(1)
    }
}

/// A call at n2, by its number there.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Task {
    number: u64,
    /// By n2's clock, in µs.
    pub came_us: u64,
    from: NodeId,
    msg: Msg,
}

/// What n2 remembers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Database {
    pub table: Table,
    pub pool: Pool<Task>,
    number: u64,
}

impl Database {
    fn begin(&mut self, fx: &mut Fx<'_, Node>) {
        self.pool.expire(fx.monotonic_us());
        while let Some(Call { id: Task { number, msg, .. }, .. }) = self.pool.start() {
            let (version, known) = match msg {
                Msg::Read { key, known, .. } => (self.table.version(*key), *known),
                _ => (0, 0),
            };
            let service_us = fx.config().service_us / if version == known { SHORT } else { 1 };
            fx.set_timer(Timer::Serve { number: *number, version }, service_us);
        }
    }
}

impl Actor<Node> for Database {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let table = cell!(disk, Cell::Table).cloned().unwrap_or_default();
        let pool = Pool::new(fx.config().workers as usize, Discipline::Fifo, ROOM);
        Self { table, pool, number: 0 }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let came_us = fx.monotonic_us();
        let deadline_us = if matches!(msg, Msg::Read { .. }) { came_us + TIMEOUT_US } else { u64::MAX };
        self.number += 1;
        let id = Task { number: self.number, came_us, from, msg };
        // Where there is no room, its client will notice by itself.
        let _ = self.pool.submit(Call { id, priority: 0, deadline_us });
        self.begin(fx);
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        let Timer::Serve { number, version } = timer else { return };
        let done = self.pool.running().iter().find(|call| call.id.number == number).map(|call| call.id.clone());
        let Some(task) = done.and_then(|id| self.pool.end(&id)).map(|call| call.id) else { return };
        // Whoever reads something learns only what is on disk.
        match task.msg {
            Msg::Read { read, key, lease_us, known } => {
                fx.send_durable(task.from, Msg::Value { read, key, lease_us, version, changed: version != known });
            }
            Msg::Write { origin, key, sent_us } => {
                let newest = self.table.writes.entry((origin.client, origin.session)).or_default();
                if *newest < origin.number {
                    *newest = origin.number;
                    let version = self.table.version(key) + 1;
                    self.table.versions.insert(key, version);
                    fx.save(Cell::Table(self.table.clone()));
                }
                let version = self.table.version(key);
                fx.send_durable(task.from, Msg::Written { origin, key, sent_us, version });
            }
            _ => {}
        }
        self.begin(fx);
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}
