//! Leader stability: in a healthy cluster, the leader stays and entries commit.
//!
//! Raft keeps a steady leader as long as messages are much faster than timeouts (§5.6). It is not enough to check that
//! a leader exists: that check also passes if leaders keep replacing each other, or if the leader commits nothing.

use check::{At, Board, Reason};
use sim::NodeId;

use super::EVENTUALLY_A_LEADER;
use crate::raft::Term;

/// The wait for a leader's next commit.
#[derive(Clone, Copy, Debug)]
struct PendingCommit {
    /// The commit index when the wait began.
    commit_index: u64,
    since: At,
    /// The time allowed for the next commit, which includes time for a majority to catch up.
    allowed_us: u64,
}

/// The stability check.
#[derive(Clone, Debug)]
pub(super) struct Stability {
    deadline_us: u64,
    /// The time that followers may take for each entry that they lack.
    per_entry_us: u64,
    /// The start of the current period in which all members are healthy and connected, and no command has interfered.
    healthy_since: Option<At>,
    /// The latest term that has had a leader.
    term: Term,
    /// The leader of that term, and the step at which it was first seen leading.
    leader: Option<(NodeId, u64)>,
    pending: Option<PendingCommit>,
}

impl Stability {
    pub(super) const fn new(deadline_us: u64, per_entry_us: u64) -> Self {
        Self { deadline_us, per_entry_us, healthy_since: None, term: 0, leader: None, pending: None }
    }

    /// Starts a healthy period, unless one is in progress.
    pub(super) fn on_healthy(&mut self, at: At) {
        self.healthy_since.get_or_insert(at);
    }

    /// Restarts the healthy period, because a command has interfered with a cluster that is otherwise healthy.
    pub(super) const fn on_disturbance(&mut self, at: At) {
        self.healthy_since = Some(at);
    }

    /// Ends the healthy period.
    pub(super) const fn on_unhealthy(&mut self) {
        self.healthy_since = None;
    }

    /// Checks a new leader: once the cluster has been healthy for long enough, the previous leader should have stayed.
    pub(super) fn check_new_leader(&self, board: &mut Board, at: At, node: NodeId, term: Term) {
        let Some(since) = self.healthy_since else { return };
        if at.time_us <= since.time_us + self.deadline_us {
            return;
        }

        board.miss_with(&EVENTUALLY_A_LEADER, at, |names| {
            let leader = names.of(node);
            let since_ms = since.time_us / 1_000;
            let later_ms = (at.time_us - since.time_us) / 1_000;
            let text = format!(
                "everything has worked since {since_ms} ms, and {later_ms} ms later {leader} takes over in term {term}: no \
                 leader stays"
            );
            self.with_leader(Reason::new(text)).involves([node]).cites([since.step])
        });
    }

    /// Adds the latest leader and its election to a reason.
    fn with_leader(&self, reason: Reason) -> Reason {
        let (leader, step) = self.leader.unzip();
        reason.involves(leader).cites(step)
    }

    /// Records a leader's last index and commit index.
    pub(super) fn on_progress(&mut self, at: At, leader: NodeId, term: Term, last_index: u64, commit_index: u64) {
        // A server that was paused may win a term that is long over. Its entries are not expected to commit.
        if term < self.term {
            return;
        }
        if term > self.term {
            self.term = term;
            self.leader = Some((leader, at.step));
        }

        let allowed_us = self.deadline_us + (last_index - commit_index) * self.per_entry_us;
        self.pending = match self.pending {
            _ if last_index == commit_index => None,
            // A new leader may have a lower commit index than its predecessor, which is not progress.
            Some(pending) if pending.commit_index >= commit_index => Some(pending),
            _ => Some(PendingCommit { commit_index, since: at, allowed_us }),
        };
    }

    /// Checks how long an entry has waited to commit.
    pub(super) fn check_deadline(&self, board: &mut Board, at: At) {
        let Some(PendingCommit { commit_index, since, allowed_us }) = self.pending else { return };
        let Some(healthy_since) = self.healthy_since else { return };

        let since_us = since.time_us.max(healthy_since.time_us);
        if at.time_us > since_us + allowed_us {
            board.miss_with(&EVENTUALLY_A_LEADER, at, |_| {
                let since_ms = since_us / 1_000;
                let allowed_ms = allowed_us / 1_000;
                let next = commit_index + 1;
                let text = format!(
                    "everything has worked since {since_ms} ms, and {allowed_ms} ms later entry {next} is not committed"
                );
                self.with_leader(Reason::new(text)).cites([since.step, healthy_since.step])
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use check::testing::at;

    use super::super::test_board;
    use super::*;

    /// Returns the violation that a new leader at this time would cause, if any.
    fn takeover_violation(stability: &Stability, time_us: u64, node: NodeId, term: Term) -> Option<String> {
        let mut board = test_board();
        stability.check_new_leader(&mut board, at(time_us), node, term);
        board.evidence(&EVENTUALLY_A_LEADER).map(|evidence| evidence.reason.clone())
    }

    /// Returns the violation for an overdue commit, if any.
    fn commit_violation(stability: &Stability, now_us: u64) -> Option<String> {
        let mut board = test_board();
        stability.check_deadline(&mut board, at(now_us));
        board.evidence(&EVENTUALLY_A_LEADER).map(|evidence| evidence.reason.clone())
    }

    /// Returns a check with a deadline of 6 s, for a cluster that has been healthy since 1 s.
    fn healthy() -> Stability {
        let mut stability = Stability::new(6_000_000, 10_000);
        stability.on_disturbance(at(1_000_000));
        stability
    }

    #[test]
    fn repeated_elections_in_a_healthy_cluster_are_a_violation() {
        let mut stability = healthy();

        // There is a new leader every half second, so the cluster is never without one for long.
        for term in 2..=14 {
            assert_eq!(takeover_violation(&stability, term * 500_000, NodeId(term as u32 % 5), term), None);
            stability.on_healthy(at(term * 500_000));
        }
        let reason = takeover_violation(&stability, 7_500_000, NodeId(1), 15).unwrap();
        assert!(reason.contains("since 1000 ms, and 6500 ms later n2 takes over in term 15"), "{reason}");

        // A command may cause an election.
        let mut disturbed = stability.clone();
        disturbed.on_disturbance(at(7_400_000));
        assert_eq!(takeover_violation(&disturbed, 7_500_000, NodeId(1), 15), None);

        // A fault may cause an election too.
        stability.on_unhealthy();
        assert_eq!(takeover_violation(&stability, 7_500_000, NodeId(1), 15), None);
    }

    #[test]
    fn a_leader_that_commits_nothing_is_a_violation() {
        let mut stability = healthy();
        stability.on_progress(at(2_000_000), NodeId(0), 1, 9, 8);

        // Neither more entries nor a new leader with a lower commit index count as progress.
        stability.on_progress(at(5_000_000), NodeId(0), 1, 12, 8);
        stability.on_progress(at(7_000_000), NodeId(0), 2, 12, 3);
        assert_eq!(commit_violation(&stability, 8_010_000), None);
        let reason = commit_violation(&stability, 8_010_001).unwrap();
        assert!(reason.contains("since 2000 ms, and 6010 ms later entry 9 is not committed"), "{reason}");

        let mut committing = stability.clone();
        committing.on_progress(at(8_000_000), NodeId(0), 2, 12, 9);
        assert_eq!(commit_violation(&committing, 9_000_000), None);
        committing.on_progress(at(8_000_000), NodeId(0), 2, 12, 12);
        assert_eq!(commit_violation(&committing, 90_000_000), None);

        stability.on_unhealthy();
        assert_eq!(commit_violation(&stability, 90_000_000), None);
    }

    #[test]
    fn entries_of_a_stale_leader_need_not_commit() {
        let mut stability = healthy();
        stability.on_progress(at(2_000_000), NodeId(0), 3, 2, 2);

        // A paused candidate resumes, wins term 2 with its queued votes, appends an entry, and then learns of term 3.
        stability.on_progress(at(4_000_000), NodeId(0), 2, 2, 1);
        assert_eq!(commit_violation(&stability, 90_000_000), None);
    }
}
