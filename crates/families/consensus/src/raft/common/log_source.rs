//! A server's log for display: from memory while the server runs, and from its disk while it is down.

use sim::{NodeId, World};

use crate::raft::{Cell, Entry, Raft, Role};

/// The number of entries shown after a conflict: few enough that the narrowest stage still shows the conflict and the
/// entry before it.
const ENTRIES_AFTER_CONFLICT: u64 = 4;

/// A read-only view of a server's log.
pub struct LogSource<'a> {
    /// The index of the last entry that the snapshot replaces.
    pub snapshot: u64,
    /// The stored entries. On disk, they can overlap the snapshot.
    pub entries: &'a [Entry],
}

impl<'a> LogSource<'a> {
    /// Returns a server's log.
    pub fn of(world: &'a World<Raft>, node: NodeId) -> Self {
        if let Some(server) = world.node(node).and_then(Raft::server) {
            return Self { snapshot: server.log.snapshot().index, entries: server.log.entries() };
        }

        let disk = world.disk(node);
        let snapshot = disk.cells().iter().find_map(|cell| match cell {
            Cell::Snapshot(snapshot) => Some(snapshot.index),
            Cell::HardState { .. } => None,
        });
        Self { snapshot: snapshot.unwrap_or(0), entries: disk.entries() }
    }

    /// Returns the index of the last entry.
    pub fn last_index(&self) -> u64 {
        self.entries.last().map_or(self.snapshot, |entry| entry.index.max(self.snapshot))
    }

    /// Returns an entry, unless the snapshot has replaced it.
    pub fn entry(&self, index: u64) -> Option<&'a Entry> {
        let first = self.entries.first()?.index;
        let position = usize::try_from(index.checked_sub(first)?).ok()?;
        (index > self.snapshot).then(|| self.entries.get(position)).flatten()
    }
}

/// Returns the last log index to display, if the newest leader or candidate could overwrite a longer log. The conflict
/// is then at the end of the shorter log, and scrolling to the end of the longer log would hide the conflict.
pub fn conflict_view_end(world: &World<Raft>) -> Option<u64> {
    let servers = world.node_ids().filter_map(|node| world.node(node)?.server());
    let contenders = servers.filter(|server| matches!(server.role, Role::Leader(_) | Role::Candidate { .. }));
    let contender_last = contenders.max_by_key(|server| server.current_term)?.log.entries().last()?;

    let end = contender_last.index + ENTRIES_AFTER_CONFLICT;
    let mut last_entries = world.node_ids().filter_map(|node| LogSource::of(world, node).entries.last());
    last_entries.any(|other| other.index > end && other.term < contender_last.term).then_some(end)
}
