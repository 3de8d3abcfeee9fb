//! A server's rows: a sorted table in memory, and a log with checkpoints on disk.

use std::rc::Rc;

use sim::{Disk, Fx, Map, NodeId, cell};

use super::{Cell, Config, Key, Node, RETAINED, Row, Version};

/// The number of log entries between checkpoints.
const CHECKPOINT_EVERY: u64 = 256;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Store {
    pub rows: Map<Key, Version>,
    log_end: u64,
}

impl Store {
    /// Recovers the rows, and cuts off a torn log record.
    pub fn recover(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        if disk.torn_tail() {
            fx.truncate(disk.end());
        }
        Self::read(disk, fx.me(), fx.config())
    }

    /// Reads the rows from the latest checkpoint, or the initial keys, and the log after it.
    pub fn read(disk: &Disk<Node>, me: NodeId, config: &Config) -> Self {
        let (rows, log_start) = match cell!(disk, Cell::Checkpoint { rows, log_end } => (rows, *log_end)) {
            Some((rows, log_end)) => (rows.iter().copied().collect(), log_end),
            None => {
                let routing = config.initial_routing();
                let own = (0..config.keys).map(Key).filter(|&key| routing.server_of(key, config) == me);
                (own.map(|key| (key, 0)).collect(), 0)
            }
        };
        let mut store = Self { rows, log_end: disk.end() };
        for (_, rows) in (disk.first()..).zip(disk.entries()).filter(|&(position, _)| position >= log_start) {
            store.apply(rows, config);
        }
        store
    }

    /// Stores rows. The higher version of a key wins, so duplicates and late copies are harmless.
    pub fn write(&mut self, rows: Rc<[Row]>, fx: &mut Fx<'_, Node>) {
        self.apply(&rows, fx.config());
        fx.append(rows);
        self.log_end += 1;
        if self.log_end.is_multiple_of(CHECKPOINT_EVERY) {
            self.checkpoint(fx);
        }
    }

    /// Deletes the rows that fail a test, and returns their number.
    pub fn retain(&mut self, keep: impl Fn(Key) -> bool, fx: &mut Fx<'_, Node>) -> u32 {
        let before = self.rows.len();
        self.rows.retain(|&key, _| keep(key));
        if self.rows.len() < before {
            self.checkpoint(fx);
        }
        (before - self.rows.len()) as u32
    }

    fn apply(&mut self, rows: &[Row], config: &Config) {
        for &(key, version) in rows {
            let stored = self.rows.entry(key).or_default();
            *stored = version.max(*stored);
        }
        let mut timestamps = self.rows.range(Key(config.keys)..);
        if timestamps.len() > RETAINED as usize
            && let Some((&oldest_kept, _)) = timestamps.nth(timestamps.len() - RETAINED as usize)
        {
            self.rows.retain(|&key, _| key.0 < config.keys || key >= oldest_kept);
        }
    }

    fn checkpoint(&self, fx: &mut Fx<'_, Node>) {
        let rows = self.rows.iter().map(|(&key, &version)| (key, version)).collect();
        fx.save(Cell::Checkpoint { rows, log_end: self.log_end });
        fx.discard(self.log_end);
    }
}
