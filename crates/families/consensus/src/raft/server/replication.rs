//! Log replication (§5.3) and the commit rule (§5.4.2): first the follower's side, then the leader's.

use sim::{Fx, NodeId, bug};

use super::{Role, Server};
use crate::raft::{
    AppendEntries, AppendOutcome, Conflict, Entry, Log, Msg, Note, Payload, Raft, StepDownReason, Term, Timer,
};

/// The maximum number of entries in one AppendEntries message.
const ENTRIES_PER_MESSAGE_MAX: usize = 16;

/// The follower's side.
impl Server {
    /// The AppendEntries RPC, with the receiver's steps numbered as in Figure 2.
    pub(super) fn on_append_entries(&mut self, leader: NodeId, request: AppendEntries, fx: &mut Fx<'_, Raft>) {
        let AppendEntries { term, prev_log_index, prev_log_term, entries, leader_commit, round } = request;
        let last_new_index = prev_log_index + entries.len() as u64;
        let snapshot_index = self.log.snapshot().index;

        // 1. Reject a leader from an older term (§5.1).
        if term < self.current_term {
            return self.reply_to_leader(leader, round, AppendOutcome::OldTerm, fx);
        }
        if self.is_leader() {
            // Election Safety rules out a second leader in this term.
            return;
        }
        self.follow(leader, fx);

        // 2. Reject the entries unless the log has the entry that precedes them (§5.3).
        if let Some(conflict) = self.check_consistency(prev_log_index, prev_log_term, fx) {
            fx.note(Note::RejectedEntries { conflict });
            if bug!(fx, commits_beyond_verified) {
                // The follower commits its own entries, although its log has just failed the consistency check.
                self.commit_up_to(leader_commit.min(self.log.last_index()), fx);
            }
            return self.reply_to_leader(leader, round, AppendOutcome::Rejected { prev_log_index, conflict }, fx);
        }
        if last_new_index < snapshot_index {
            // The snapshot already covers the whole message.
            return self.reply_to_leader(leader, round, AppendOutcome::Matched(snapshot_index), fx);
        }
        if bug!(fx, truncates_always) && prev_log_index >= snapshot_index {
            // A delayed message deletes entries that were already acknowledged.
            let is_conflict = entries.first().is_some_and(|entry| !self.log.contains(entry));
            self.truncate_log(prev_log_index + 1, is_conflict, fx);
        }

        // 3. Skip the entries that the log already has. If the next one conflicts, truncate the log there (§5.3).
        let new_entries: Vec<Entry> = entries.into_iter().skip_while(|entry| self.log.contains(entry)).collect();
        if let Some(first) = new_entries.first()
            && first.index <= self.log.last_index()
        {
            self.truncate_log(first.index, true, fx);
        }

        // 4. Append the new entries.
        if let Some(first_new_index) = new_entries.first().map(|entry| entry.index) {
            for entry in new_entries {
                self.append_to_log(entry, fx);
            }
            fx.note(Note::Appended { from: first_new_index, to: last_new_index });
            self.note_membership_change(first_new_index, fx);
        }

        // 5. Adopt the leader's commit index, but only up to the last entry that this message has verified.
        if bug!(fx, commits_beyond_verified) {
            // Also commits later entries, which the leader may not have.
            self.commit_up_to(leader_commit.min(self.log.last_index()), fx);
        }
        self.commit_up_to(leader_commit.min(last_new_index), fx);

        self.reply_to_leader(leader, round, AppendOutcome::Matched(last_new_index), fx);
    }

    /// Accepts the leader of the current term, and restarts the election timer. A candidate becomes a follower (§5.2).
    pub(super) fn follow(&mut self, leader: NodeId, fx: &mut Fx<'_, Raft>) {
        if !matches!(self.role, Role::Follower { .. }) {
            self.step_down(self.current_term, StepDownReason::LeaderOfTerm, fx);
        }

        let following = Role::Follower { leader: Some(leader) };
        if self.role != following {
            self.role = following;
            fx.note(Note::FollowsLeader { term: self.current_term, leader });
        }

        self.leader_contact_us = Some(fx.monotonic_us());
        self.reset_election_timer(fx);
        self.repeat_read_index(leader, fx);
    }

    /// The consistency check (§5.3): returns a conflict unless the log has an entry with this index and term.
    fn check_consistency(&self, prev_log_index: u64, prev_log_term: Term, fx: &Fx<'_, Raft>) -> Option<Conflict> {
        if prev_log_index < self.log.snapshot().index {
            // Compacted entries are committed, so they match the leader's.
            return None;
        }
        if bug!(fx, no_consistency_check) && prev_log_index <= self.log.last_index() {
            // Any entry at that index will do, whatever its term.
            return None;
        }
        self.log.conflict_at(prev_log_index, prev_log_term)
    }

    /// Raises `commitIndex` to `index` unless it is already as high, and applies the newly committed entries.
    fn commit_up_to(&mut self, index: u64, fx: &mut Fx<'_, Raft>) {
        if index > self.commit_index {
            self.commit_index = index;
            self.apply_committed(fx);
        }
    }

    /// Answers AppendEntries or InstallSnapshot once all earlier writes are on disk.
    pub(super) fn reply_to_leader(&self, leader: NodeId, round: u64, outcome: AppendOutcome, fx: &mut Fx<'_, Raft>) {
        let reply = Msg::AppendEntriesReply { term: self.current_term, round, outcome };
        if bug!(fx, acks_before_fsync) {
            // A crash can still lose the entries that the leader now counts.
            return fx.send(leader, reply);
        }
        fx.send_durable(leader, reply);
    }
}

/// The leader's side.
impl Server {
    /// Appends a new entry to the leader's log and starts to replicate it. Returns its index.
    pub(super) fn propose(&mut self, payload: Payload, fx: &mut Fx<'_, Raft>) -> u64 {
        let index = self.log.last_index() + 1;
        self.append_to_log(Entry { index, term: self.current_term, payload }, fx);
        fx.note(Note::Proposed { index });

        self.track_members(fx);
        self.note_membership_change(index, fx);

        self.broadcast_append_entries(fx);
        index
    }

    /// Leaders: periodic heartbeats keep the followers' election timers from firing (§5.2).
    pub(super) fn on_heartbeat_timeout(&mut self, fx: &mut Fx<'_, Raft>) {
        self.broadcast_append_entries(fx);
        fx.set_timer(Timer::Heartbeat, fx.config().heartbeat_us);
    }

    /// Starts a new heartbeat round, and sends AppendEntries to every follower.
    pub(super) fn broadcast_append_entries(&mut self, fx: &mut Fx<'_, Raft>) {
        let Role::Leader(leader) = &mut self.role else { return };
        leader.start_round(fx);

        let followers: Vec<NodeId> = leader.progress.keys().copied().collect();
        if self.is_sole_voter(fx) {
            // No member will reply, so the leader's own disk is the majority.
            self.await_sync(fx);
        }
        for follower in followers {
            self.send_append_entries(follower, fx);
        }
    }

    /// Leaders: sends a follower the entries from its `nextIndex` on (§5.3). If there are none, the message is a
    /// heartbeat.
    pub(super) fn send_append_entries(&mut self, follower: NodeId, fx: &mut Fx<'_, Raft>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(progress) = leader.progress.get_mut(&follower) else { return };

        let prev_log_index = progress.next_index - 1;
        let Some(prev_log_term) = self.log.term_at(prev_log_index) else {
            // The entries that the follower needs have been compacted (§7).
            return self.send_snapshot(follower, fx);
        };
        let count_max = if fx.config().one_entry_per_message { 1 } else { ENTRIES_PER_MESSAGE_MAX };
        let entries = self.log.slice(progress.next_index, count_max);

        // Pipelining: assume that the entries will be accepted. A rejection moves `nextIndex` back.
        progress.next_index += entries.len() as u64;

        // The leader counts itself toward the majority, so the entries must be on its own disk first.
        let request = AppendEntries {
            term: self.current_term,
            prev_log_index,
            prev_log_term,
            entries,
            leader_commit: self.commit_index,
            round: leader.round,
        };
        fx.send_durable(follower, Msg::AppendEntries(request));
    }

    /// Leaders: updates a follower's `nextIndex` and `matchIndex`, or backs up and retries after a rejection (§5.3).
    pub(super) fn on_append_entries_reply(
        &mut self,
        follower: NodeId,
        term: Term,
        round: u64,
        outcome: AppendOutcome,
        fx: &mut Fx<'_, Raft>,
    ) {
        if term != self.current_term {
            // The reply answers a request from an earlier term.
            return;
        }
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(progress) = leader.progress.get_mut(&follower) else { return };

        progress.recently_active = true;
        // `OldTerm` answers a request from an earlier leadership of this server, whose rounds were numbered separately.
        if outcome != AppendOutcome::OldTerm {
            progress.round = progress.round.max(round);
        }

        match outcome {
            AppendOutcome::Matched(index) => {
                let last_log_index = self.log.last_index();
                let has_just_caught_up = index > progress.match_index && index == last_log_index;
                progress.match_index = progress.match_index.max(index);
                progress.next_index = progress.next_index.max(progress.match_index + 1);

                if has_just_caught_up && leader.transfer_target == Some(follower) {
                    fx.send(follower, Msg::TimeoutNow { term });
                }
                if progress.next_index <= last_log_index {
                    self.send_append_entries(follower, fx);
                }
            }
            AppendOutcome::Rejected { prev_log_index, conflict } => {
                // A rejection is stale if `prev_log_index` has matched since, or if the leader has already backed up.
                if progress.match_index < prev_log_index && prev_log_index < progress.next_index {
                    progress.next_index = back_up(&self.log, prev_log_index, conflict).max(progress.match_index + 1);
                    self.send_append_entries(follower, fx);
                }
            }
            AppendOutcome::OldTerm => {}
        }

        if !self.has_learner(follower) {
            self.advance_commit_index(fx);
            self.confirm_reads(fx);
        }
    }

    /// Leaders: commits up to the highest index that a majority has, if that entry is from the current term. An entry
    /// from an older term can be overwritten even if a majority has it (§5.4.2, Figure 8).
    pub(super) fn advance_commit_index(&mut self, fx: &mut Fx<'_, Raft>) {
        let Some(leader) = self.leader_state() else { return };
        let majority_index = if self.is_sole_voter(fx) {
            leader.sync.synced_index
        } else {
            self.quorum(fx).highest_reached(|node| self.match_index_of(fx.me(), node))
        };

        let is_from_current_term = self.log.term_at(majority_index) == Some(self.current_term);
        if majority_index > self.commit_index && (is_from_current_term || bug!(fx, commits_old_terms)) {
            self.commit_index = majority_index;
            self.apply_committed(fx);
            self.retry_early_reads(fx);
        }
    }
}

/// Returns the `nextIndex` to try after a rejection, which skips the whole conflicting term at once (§5.3).
fn back_up(log: &Log, rejected_index: u64, conflict: Conflict) -> u64 {
    match conflict.term.and_then(|term| log.last_index_of_term(term)) {
        // The leader has that term too, so it continues after its own last entry of the term.
        Some(last_of_term) if last_of_term < rejected_index => last_of_term + 1,
        _ => conflict.index.min(rejected_index),
    }
}
