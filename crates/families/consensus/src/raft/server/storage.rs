//! Stable storage: writing the persistent state of Figure 2, and recovering it after a crash.
//!
//! Writes are asynchronous. A message that depends on a write is sent with `send_durable`, which waits for the disk.

use sim::{Actor, Disk, Fx, NodeId, bug};

use super::Server;
use crate::raft::{Cell, Entry, Kv, Log, Members, Note, Raft, Snapshot, StepDownReason, Term};

/// The state that survives a crash.
pub(super) struct PersistentState {
    pub current_term: Term,
    pub voted_for: Option<NodeId>,
    pub log: Log,
}

impl PersistentState {
    /// Reads the state from the disk, and repairs the log file if a crash has damaged it.
    pub(super) fn recover(disk: &Disk<Raft>, fx: &mut Fx<'_, Raft>) -> Self {
        let mut current_term = 0;
        let mut voted_for = None;
        let mut snapshot = None;
        for cell in disk.cells() {
            match cell {
                Cell::HardState { term, voted_for: vote } => {
                    current_term = *term;
                    voted_for = *vote;
                }
                Cell::Snapshot(saved) => snapshot = Some(saved.clone()),
            }
        }

        let snapshot = snapshot.unwrap_or_else(|| initial_snapshot(fx));
        let (log, stale_from) = Log::restore(snapshot, disk.first(), disk.entries());

        // A half-written record was never acknowledged, and would make every later record unreadable.
        let torn_from = disk.torn_tail().then(|| disk.first() + disk.entries().len() as u64);
        if let Some(position) = stale_from.or(torn_from) {
            fx.truncate(position);
        }

        Self { current_term, voted_for, log }
    }
}

/// Returns the empty snapshot of a new server. The initial servers know each other; a server added later knows no
/// members.
fn initial_snapshot(fx: &Fx<'_, Raft>) -> Snapshot {
    let config = fx.config();
    let is_initial = fx.me().0 < config.servers;
    let members = if is_initial { config.initial_members() } else { Members::default() };
    Snapshot { index: 0, term: 0, kv: Kv::default(), members }
}

impl Server {
    /// Writes `currentTerm` and `votedFor` to disk.
    pub(super) fn persist(&self, fx: &mut Fx<'_, Raft>) {
        if bug!(fx, forgets_vote) {
            // The vote stays in memory, so after a restart the server can vote again in this term.
            return fx.save(Cell::HardState { term: self.current_term, voted_for: None });
        }
        fx.save(Cell::HardState { term: self.current_term, voted_for: self.voted_for });
    }

    /// Appends an entry to the log, in memory and on disk.
    pub(super) fn append_to_log(&mut self, entry: Entry, fx: &mut Fx<'_, Raft>) {
        fx.append(entry.clone());
        self.log.push(entry);
    }

    /// Deletes the entries from `index` on, if there are any, in memory and on disk.
    pub(super) fn truncate_log(&mut self, index: u64, is_conflict: bool, fx: &mut Fx<'_, Raft>) {
        let last_log_index = self.log.last_index();
        if index > last_log_index {
            return;
        }

        let old_members = self.log.members().clone();
        let position = self.log.truncate(index);
        fx.truncate(position);

        fx.note(Note::Truncated { from: index, to: last_log_index, is_conflict });
        if *self.log.members() != old_members {
            fx.note(Note::MembersChanged { members: self.log.members().clone() });
        }
    }

    /// Simulates an operator who deletes the server's data and restarts it. This is not part of Raft: the server breaks
    /// every promise that it has made, and should rejoin under a new identity instead (diss. §3.8).
    pub(super) fn restart_with_empty_disk(&mut self, fx: &mut Fx<'_, Raft>) {
        self.step_down(self.current_term, StepDownReason::Wiped, fx);

        let file_end = self.log.file_end();
        *self = Self::boot(&Disk::default(), fx);
        self.log.start_file_at(file_end);

        fx.discard(file_end);
        fx.save(Cell::Snapshot(self.log.snapshot().clone()));
        self.persist(fx);
    }
}
